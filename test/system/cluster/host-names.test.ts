import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'vitest';
import { until } from '../../support/poll.ts';
import { mokv, NodeProcess } from '../../support/processes/mokv-process.ts';
import { NetworkLab } from '../../support/processes/network-lab.ts';

const hasLab = await NetworkLab.isAvailable('the tests of host names');
/** Each lookup of an unlisted name takes over 5 minutes, so a test that waits for one times out. */
const resolvConf = `${'nameserver 127.0.0.1\n'.repeat(3)}options timeout:30 attempts:5\n`;
const ipOf = (n: number): string => `127.0.0.1${n}`;

/** A machine with its own /etc/hosts and a name server that never responds. Node nN advertises the name nN.test. */
async function createMachine(context: TestContext) {
  const home = await mkdtemp(join(tmpdir(), 'mokv-names-'));
  const lab = await NetworkLab.create();
  const machine = await lab.machine('10.9.0.1');
  const silent = "require('dgram').createSocket('udp4').bind(53, () => console.log())";
  const [enter = '', ...words] = [...machine.prefix, process.execPath, '--eval', silent];
  const nameServer = spawn(enter, words);
  const nodes = new Map<number, NodeProcess>();
  context.onTestFinished(async () => {
    await Promise.all([...nodes.values()].map((node) => node.end('SIGKILL')));
    nameServer.kill('SIGKILL');
    await lab.close();
    await rm(home, { recursive: true });
  });
  await once(nameServer.stdout, 'data');
  await writeFile(join(home, 'resolv.conf'), resolvConf);
  const mounts = 'for f in hosts resolv.conf; do mount --bind "$0/$f" /etc/$f || exit; done';
  const prefix = [...machine.prefix, 'unshare', '-m', 'sh', '-c', `${mounts}; exec "$@"`, home];
  const endpoints = [1, 2, 3].map((n) => `${ipOf(n)}:8400`).join();
  const env = { HOME: home, MOKV_INSECURE: 'true', MOKV_ENDPOINTS: endpoints };
  const run = (line: string, ...wrapper: string[]) =>
    mokv(line.split(' '), { env, prefix: [...prefix, ...wrapper] });
  const succeeds = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await run(line);
    context.expect(code, stderr).toBe(0);
    return stdout;
  };
  const publish = (...numbers: number[]) =>
    writeFile(
      join(home, 'hosts'),
      numbers.map((n) => `${ipOf(n)} n${n}.test\n${ipOf(n)} all.test\n`).join(''),
    );
  const start = async (n: number, flags = ''): Promise<void> => {
    const seeds = [1, 2, 3].map((one) => `${ipOf(one)}:8401`).join();
    const line = `--insecure --node-name n${n} --data-dir ${home}/n${n} --bind-addr ${ipOf(n)}:8401
      --advertise-rpc-addr n${n}.test:8400 --advertise-client-addr ${ipOf(n)}:8400 --metrics-port 400${n}
      --start-join-addrs ${seeds} ${flags}`;
    const node = (await NodeProcess.create(home)).withOnly(...line.trim().split(/\s+/));
    node.prefix = prefix;
    node.spawn();
    nodes.set(n, node);
  };
  await publish(1, 2, 3);
  await Promise.all([1, 2, 3].map((n) => start(n, '--founders n1,n2,n3')));
  await succeeds('wait --nodes 3 --timeout 60s');
  const leader = Number((await succeeds('leader show'))[1]);
  const node = (n: number): NodeProcess => nodes.get(n) ?? context.expect.fail();
  return { run, succeeds, publish, start, node, leader, follower: (leader % 3) + 1 };
}

describe.runIf(hasLab).concurrent('a cluster with host names', () => {
  it('replaces a member whose name no longer resolves', async (context) => {
    const { run, succeeds, publish, start, node, follower } = await createMachine(context);
    await publish(...[1, 2, 3, 4].filter((n) => n !== follower));
    await node(follower).end('SIGKILL');
    const finding = `the DNS lookup of n${follower}.test fails`;
    await until(finding, async () => (await run('doctor')).stdout.includes(finding) || undefined);
    await succeeds(`member remove n${follower} --yes`);
    await start(4);
    await succeeds('wait --nodes 3 --timeout 60s');
  });

  it('elects a leader and shuts down while DNS is down', async (context) => {
    const { succeeds, publish, start, node, leader, follower } = await createMachine(context);
    // The followers may still be connected to each other from the first election.
    await node(follower).end('SIGKILL');
    await start(follower);
    await succeeds(`-e ${ipOf(follower)} wait --ready --timeout 60s`);
    await until('two rounds of lookups, which run every second', async () => {
      const status = JSON.parse(await succeeds(`-e ${ipOf(follower)} status -o json`));
      return status.node.uptime_ms > 2500 || undefined;
    });
    await publish();
    await node(leader).end('SIGKILL');
    await succeeds('set a 1 --timeout 60s');
    context.expect(await node(follower).end('SIGTERM')).toBe(0);
  });

  it('serves a client whose name is silent, or has a frozen first address', async (context) => {
    const { run, succeeds, node } = await createMachine(context);
    const value = 'v'.repeat(100_000);
    await succeeds(`set a ${value}`);
    const [found, failed] = await Promise.all([
      // The next command on the same pipe must find it in blocking mode.
      run(
        `-e silent.test,${ipOf(2)} get a`,
        'sh',
        '-c',
        '("$@" && grep flags /proc/self/fdinfo/1) | cat',
        'sh',
      ),
      run('-e silent.test get a --timeout 1s'),
    ]);
    context.expect(found.stdout).toBe(`${value}flags:\t01\n`);
    context
      .expect(failed)
      .toMatchObject({ code: 6, stderr: context.expect.stringContaining('cannot resolve') });
    node(1).signal('SIGSTOP');
    await succeeds('-e all.test set a 2 --timeout 60s');
  });
});
