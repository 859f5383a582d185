import { copyFile, mkdir, mkdtemp, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connect } from '../../../src/client/connect.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { createNextAuthority } from '../../../src/pki/rotation.ts';
import { parseEndpoint } from '../../../src/shared/net/host-port.ts';
import { runCommand } from '../../support/cli/command-run.ts';
import { until } from '../../support/poll.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { makeLeader, untilVoters } from '../../support/processes/node-clusters.ts';
import { SteadyWriter } from '../../support/processes/steady-writer.ts';

// The tests run in order, and each continues from the previous one.
describe('CA rotation in an invited cluster under steady writes', () => {
  let directory: string;
  const nodes: NodeProcess[] = [];
  let n1: NodeProcess;
  let n2: NodeProcess;
  let n3: NodeProcess;
  let client: KvClient;
  let writer: SteadyWriter;
  let oldKey: string;

  const file = ({ home }: NodeProcess, name: string) => join(home, '.mokv', name);
  const readAll = (name: string) =>
    Promise.all(nodes.map((one) => readFile(file(one, name), 'utf8')));
  const wordsOf = (line: string) => `${line} --timeout 30s`.split(' ');
  const run = ({ home, endpoint }: NodeProcess, line: string) =>
    runCommand(wordsOf(line), { environment: { home, endpoints: endpoint } });
  const invite = () => `invite -q --address ${n1.endpoint}`;
  const failure = (exit: number, text: string) => ({ exit, stderr: expect.stringContaining(text) });

  async function mustRun(node: NodeProcess, line: string): Promise<string> {
    const { exit, stdout, stderr } = await run(node, line);
    expect(exit, stderr).toBe(0);
    return stdout.trim();
  }

  /** Runs a command on a machine that has only an access file. */
  async function runWith(name: string, line: string) {
    const access = await readFile(join(directory, name), 'utf8');
    return runCommand(wordsOf(line), { environment: { home: directory, access } });
  }

  async function start(name: string, ...flags: string[]): Promise<NodeProcess> {
    await mkdir(join(directory, name));
    const node = await NodeProcess.create(join(directory, name), ['--node-name', name, ...flags]);
    nodes.push(node);
    await node.start();
    return node;
  }

  /** Lists the logs and files, including Raft and audit logs, that contain a private key. */
  async function findKey(pem = ''): Promise<string[]> {
    const secret = pem.split('\n')[2] ?? '';
    const found = nodes
      .filter(({ log }) => log.includes(secret))
      .map(({ home }) => `log of ${home}`);
    for (const name of await readdir(directory, { recursive: true })) {
      const content = await readFile(join(directory, name)).catch(() => undefined);
      if (content?.includes(secret)) found.push(name);
    }
    return found.sort();
  }

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'mokv-ca-rotation-'));
    n1 = await start('n1');
    n2 = await start('n2', '--join', await mustRun(n1, invite()));
    n3 = await start('n3', '--join', await mustRun(n1, invite()));
    await untilVoters(n1, ['n1', 'n2', 'n3']);
    await mustRun(n1, 'token enable');
    await mustRun(n1, `user add ann --admin --out ${directory}/ann`);
    await mustRun(n1, `user add ci --read a/ --credential token --out ${directory}/ci`);
    oldKey = await readFile(file(n1, 'ca-key.pem'), 'utf8');
    client = await connect(n2.endpoint, {
      ca: file(n2, 'ca.pem'),
      cert: file(n2, 'root-client.pem'),
      key: file(n2, 'root-client-key.pem'),
      timeoutMs: 30_000,
    });
    writer = new SteadyWriter('w', (key) => client.set(key, 'v'), 25);
  });

  afterAll(async () => {
    await writer?.end();
    await client?.close();
    await Promise.all(nodes.map((one) => one.end('SIGKILL')));
    await rm(directory, { recursive: true });
  });

  it('does not start while a member is unmanaged, even with --force', async () => {
    const before = await readAll('ca.pem');
    await rename(file(n3, 'managed.yaml'), file(n3, 'aside'));
    expect(await run(n1, 'cert rotate-ca trust --force')).toMatchObject(
      failure(4, 'n3 does not manage'),
    );
    await rename(file(n3, 'aside'), file(n3, 'managed.yaml'));
    expect(await readAll('ca.pem')).toEqual(before);
  });

  it('refuses a separate rotation in a copy of the CA', async () => {
    const copy = await mkdtemp(join(directory, 'copy-'));
    for (const name of ['ca.pem', 'ca-key.pem', 'root-client.pem', 'root-client-key.pem'])
      await copyFile(file(n1, name), join(copy, name));
    const trust = `cert rotate-ca trust --dir ${copy}`;
    expect(await run(n1, `${trust} --force -y`)).toMatchObject(failure(2, '[separate-rotation]'));
    await mustRun(n1, `${trust} --offline`);
    await rm(copy, { recursive: true });
  });

  it('lets a member that missed trust accept new files, and can be canceled', async () => {
    const before = await readAll('ca.pem');
    await n3.end('SIGKILL');
    await mustRun(n1, 'cert rotate-ca trust --force');
    const key = await readFile(file(n1, 'rotation/new-key.pem'), 'utf8');
    await mustRun(n1, `user add eve --read a/ --out ${directory}/eve`);
    await n3.start();
    await until('doctor to name n3', async () => {
      const { stdout } = await run(n1, 'doctor');
      return (
        /n3 has not applied.*\n.*key.*\n.*on n1: mokv cert rotate-ca trust/.exec(stdout) ??
        undefined
      );
    });
    await makeLeader(n1, 'n3');
    expect(await runWith('eve', 'list a/')).toMatchObject({ exit: 0 });
    expect(await run(n3, `user issue eve --out ${directory}/eve2`)).toMatchObject(
      failure(0, 'from the old CA'),
    );
    expect(await findKey(key)).toHaveLength(2);
    await mustRun(n1, 'cert rotate-ca trust');
    expect(await mustRun(n1, 'doctor')).toContain('the last step was trust');

    expect(await run(n1, 'cert rotate-ca cancel')).toMatchObject(
      failure(2, 'from the new CA: eve'),
    );
    expect(await mustRun(n1, 'cert rotate-ca cancel -y')).toMatch(
      /no longer work: eve \(certificate \w+\)\n/,
    );
    expect([await readAll('ca.pem'), await findKey(key)]).toEqual([before, []]);
    expect(await runWith('eve2', 'list a/')).toMatchObject({ exit: 0 });
    await mustRun(n1, 'user remove eve -y');
  });

  it('cancels invitations, and settles on one CA after interrupted and concurrent attempts', async () => {
    await mustRun(n1, invite());
    const { certificatePem: certificate, keyPem: key } = await createNextAuthority('', new Date());
    const advance = (step: string) => client.access.advanceRotation({ step, certificate });
    const install = () =>
      client.access.installAuthority({ certificate, key }, { at: parseEndpoint(n3.endpoint) });
    expect(await advance('distribute')).toMatchObject({ canceledInvitations: 1 });
    await install();
    await expect(advance('drop')).rejects.toThrow('not the next step');
    expect(await mustRun(n2, 'invite list -o name')).toBe('');
    expect(await run(n2, 'cert rotate-ca')).toMatchObject(failure(8, 'trust did not finish'));
    expect(await run(n2, 'cert rotate-ca issue')).toMatchObject(failure(2, 'trust did not finish'));

    const results = await Promise.all([n1, n2].map((one) => run(one, 'cert rotate-ca trust')));
    expect(results.map(({ stdout }) => stdout).join()).toContain('at the next step: ann, ci');
    for (const late of [install, () => advance('trust'), () => advance('distribute')])
      await expect(late()).rejects.toThrow('concurrently');
    const bundles = [...new Set(await readAll('ca.pem'))];
    expect(bundles.map((pem) => pem.match(/BEGIN/g)?.length)).toEqual([2]);
    expect(await findKey(key)).toEqual([]);
  });

  it('replaces a member in the middle of the rotation', async () => {
    const names = await readdir(file(n3, 'rotation'));
    await n3.end('SIGKILL');
    await rm(file(n3, 'rotation'), { recursive: true });
    const token = await until(
      'an invitation',
      async () => (await run(n1, `${invite()} --replace n3`)).stdout.trim() || undefined,
    );
    n3 = n3.with('--join', token);
    nodes[2] = n3;
    await n3.start();
    expect(await readdir(file(n3, 'rotation'))).toEqual(names);
    expect((await stat(file(n3, 'rotation/new-key.pem'))).mode & 0o077).toBe(0);
    await mustRun(n1, 'wait --nodes 3');
  });

  it('issues node certificates only once the users have new files', async () => {
    expect(await run(n3, 'cert rotate-ca issue')).toMatchObject(
      failure(2, 'lack the new CA: ann, ci'),
    );
    await runWith('ann', `user issue ann --out ${directory}/ann2`);
    await runWith('ann', `user issue ci --credential token --out ${directory}/ci2`);
    await mustRun(n2, `user add bob --read a/ --out ${directory}/bob`);
    expect(await runWith('ann2', 'user list')).toMatchObject({ exit: 0 });
    const [oldCertificate] = JSON.parse(
      await mustRun(n1, 'cert rotate-ca -j'),
    ).outdated_credentials;
    await mustRun(n1, `cert revoke ${oldCertificate.id}`);
    expect(await run(n3, 'cert rotate-ca issue -y --strict')).toMatchObject(
      failure(2, '[outdated-credentials]'),
    );
    const issued = await run(n3, 'cert rotate-ca issue');
    expect(issued).toMatchObject(failure(0, 'hold these credentials: ci (token'));
    expect(JSON.parse(await mustRun(n1, 'cert rotate-ca issue -j'))).toMatchObject({
      step: 'issue',
      outdated_users: [],
      outdated_credentials: [{ user: 'ci', type: 'token' }],
    });
    expect(await runWith('ci', 'list a/')).toMatchObject(failure(6, 'is not trusted'));
  });

  it('is blocked by a member that is down, which catches up after being skipped', async () => {
    await n3.end('SIGKILL');
    expect(await run(n2, 'cert rotate-ca drop')).toMatchObject(failure(8, 'n3 does not answer'));
    // n3 has another copy among the files that its replacement set aside.
    expect(await findKey(oldKey)).toHaveLength(4);
    expect(await run(n2, 'cert rotate-ca drop --force')).toMatchObject(failure(0, 'skipped n3'));
    await n3.start();
    await until(
      'n3 to drop the old CA',
      async () => !(await readdir(file(n3, ''))).includes('rotation') || undefined,
    );
    expect(await mustRun(n3, 'cert rotate-ca')).toContain('no CA rotation is in progress');
    for (const name of ['ci2', 'bob'])
      expect(await runWith(name, 'list a/')).toMatchObject({ exit: 0 });
    expect(await runWith('ann2', invite())).toMatchObject({ exit: 0 });
  });

  it('can run again immediately, fails no write, and leaves only the newest key', async () => {
    const [secondKey] = await readAll('ca-key.pem');
    for (const step of ['trust', 'issue', 'drop', 'drop'])
      await mustRun(n3, `cert rotate-ca ${step} -y`);
    await writer.waitForWrites(50);
    expect(writer.failures).toEqual([]);
    expect(await mustRun(n1, 'events')).toContain('n2  admin  InstallAuthority step=drop');
    await mustRun(n1, `snapshot save ${directory}/backup.snap`);
    const [newKey] = await readAll('ca-key.pem');
    expect([await findKey(oldKey), await findKey(secondKey)]).toEqual([[], []]);
    expect(await findKey(newKey)).toEqual(
      nodes.map((one) => relative(directory, file(one, 'ca-key.pem'))),
    );
  });
});
