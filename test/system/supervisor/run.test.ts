import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { until } from '../../support/poll.ts';
import { KeyCluster } from '../../support/processes/key-cluster.ts';
import { CommandProcess, mokv } from '../../support/processes/mokv-process.ts';

let cluster: KeyCluster;
let env: Record<string, string>;

beforeAll(async () => {
  cluster = await KeyCluster.start();
  env = {
    HOME: cluster.home,
    MOKV_ENDPOINTS: cluster.nodes.map(({ endpoint }) => endpoint).join(),
  };
});

afterAll(() => cluster?.end());

function start(flags: string, script: string): CommandProcess {
  const running = new CommandProcess(
    ['run', '--settle=50ms', ...flags.split(' '), '--', 'sh', '-c', script],
    env,
  );
  onTestFinished(async () => void (await running.end('SIGTERM')));
  return running;
}

it('forwards signals and the exit code, and keeps watching keys after SIGHUP', async () => {
  const client = cluster.client();
  await client.set('s/a', '1');
  const traps = 'for s in HUP QUIT USR1 USR2; do trap "echo $s" $s; done; trap "exit 9" TERM';
  const running = start('--prefix s/', `${traps}; echo a=$A; while sleep 0.05; do :; done`);
  await running.printed('a=1');
  for (const name of ['HUP', 'QUIT', 'USR1', 'USR2'] as const) {
    running.child.kill(`SIG${name}`);
    await running.printed(name);
  }
  await client.set('s/a', '2');
  await running.printed('a=2');
  expect(await running.end('SIGTERM')).toMatchObject({
    code: 9,
    stdout: 'a=1\nHUP\nQUIT\nUSR1\nUSR2\na=2\n',
  });
});

it('does not start the program if registration is denied', async () => {
  const nobody = { ...env, ...(await cluster.leader()).credentials('nobody') };
  expect(
    await mokv(['run', '--register', 'web/a', '--', 'echo', 'up'], { env: nobody }),
  ).toMatchObject({ code: 5, stdout: '' });
});

it('keeps a program and its key through an election, a lost quorum and a restore', async () => {
  const client = cluster.client({ timeoutMs: 30_000 });
  const backup = join(cluster.home, `${Date.now()}.snap`);
  await client.set('c/a', 'saved');
  await mokv(['snapshot', 'save', backup], { env });
  await client.set('c/a', '1');
  const running = start('--prefix c/ --register web/a', 'echo a=$A; exec cat');
  await running.printed('is registered');
  const { createRevision } = (await client.find('web/a')) ?? {};
  const killed = [await cluster.killLeader(), await cluster.leader()] as const;
  await killed[1].end('SIGKILL');
  await running.printed('disconnected from the cluster');
  await Promise.all(killed.map((node) => node.start()));
  await running.printed('reconnected to the cluster');
  expect(await client.find('web/a')).toMatchObject({ createRevision });
  await mokv(['snapshot', 'restore', backup, '-y'], { env });
  await running.printed('a=saved');
  await until('the key to be back', () => client.find('web/a'));
  running.child.stdin.end('typed\n');
  expect(await running.end()).toMatchObject({ code: 0, stdout: 'a=1\na=saved\ntyped\n' });
  expect(await client.find('web/a')).toBeUndefined();
});

it('finishes a rollout although the leader dies during the first attempt', async () => {
  const client = cluster.client({ timeoutMs: 30_000 });
  await client.set('r/a', '1');
  const flags = '--prefix r/ --rolling rollout --min-uptime 1s --ttl 30s';
  const instances = [1, 2].map(() => start(flags, 'echo a=$A; exec sleep 100'));
  for (const one of instances) await one.printed('a=1');
  await client.set('r/a', '2');
  await until('an attempt', () => client.find('rollout/status'));
  await cluster.changeLeader();
  for (const one of instances) await one.printed(': healthy');
  for (const one of instances) expect((await one.end('SIGTERM')).stdout).toBe('a=1\na=2\n');
});

it('halts a rollout when an instance dies during its attempt', async () => {
  const client = cluster.client();
  await client.set('h/a', '1');
  const flags = '--prefix h/ --rolling halting --min-uptime 1h --ttl 1h';
  const instances = [1, 2].map(() => start(flags, 'echo a=$A; exec sleep 100'));
  for (const one of instances) await one.printed('a=1');
  await client.set('h/a', '2');
  const first = await until('an attempt', () =>
    instances.find(({ stdout }) => stdout.includes('a=2')),
  );
  await first.end('SIGKILL');
  // Revoking the lease of the lock's oldest key stands in for its expiry.
  const { entries } = await client.range({ prefix: 'halting/' });
  const [holder] = entries
    .filter((entry) => entry.type === 'item')
    .filter(({ leaseId }) => leaseId)
    .sort((one, other) => one.createRevision - other.createRevision);
  await client.revokeLease(holder?.leaseId ?? 0);
  await expect.poll(() => client.text().get('halting/status')).toMatch(/"halted".*died/);
  expect(instances.find((one) => one !== first)?.stdout).toBe('a=1\n');
});
