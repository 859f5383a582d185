import { randomBytes } from 'node:crypto';
import { appendFile, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommand } from '../../support/cli/command-run.ts';
import { until } from '../../support/poll.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { makeLeader, untilVoters } from '../../support/processes/node-clusters.ts';

// The tests run in order, and each continues from the previous one.
describe('the policy and gossip keys of a managed cluster', () => {
  let directory: string;
  const nodes: NodeProcess[] = [];
  let n1: NodeProcess;
  let n2: NodeProcess;
  let n3: NodeProcess;
  let basePolicy: string;

  const file = ({ home }: NodeProcess, name: string) => join(home, '.mokv', name);
  const read = (node: NodeProcess, name: string) => readFile(file(node, name), 'utf8');
  const rule = (user: string) => `p, ${user}, a, read\n`;
  const run = ({ home, endpoint }: NodeProcess, line: string) =>
    runCommand(line.split(' '), { environment: { home, endpoints: endpoint } });

  async function mustRun(node: NodeProcess, line: string): Promise<string> {
    const { exit, stdout, stderr } = await run(node, `${line} --timeout 30s`);
    expect(exit, stderr).toBe(0);
    return stdout.trim();
  }

  async function start(name: string, via?: NodeProcess): Promise<NodeProcess> {
    const flags = via ? ['--join', await mustRun(via, `invite -q --address ${via.endpoint}`)] : [];
    await mkdir(join(directory, name));
    const node = await NodeProcess.create(join(directory, name), ['--node-name', name, ...flags]);
    nodes.push(node);
    await node.start();
    return node;
  }

  async function policyFile(...users: string[]): Promise<string> {
    const path = join(directory, 'wanted.csv');
    await writeFile(path, basePolicy + users.map(rule).join(''));
    return path;
  }

  /** The users that the node's policy file adds to the default policy. */
  async function usersOn(node: NodeProcess): Promise<string[]> {
    const added = (await read(node, 'policy.csv')).slice(basePolicy.length);
    return [...added.matchAll(/^p, (\w+)/gm)].map(([, user]) => user ?? '');
  }

  async function findings(node: NodeProcess, code: string) {
    const { findings: all } = JSON.parse((await run(node, 'doctor -j')).stdout);
    return all.filter((one: { code: string }) => one.code === code);
  }

  const eventually = <Value>(probe: () => Promise<Value>) =>
    expect.poll(probe, { timeout: 40_000 });

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'mokv-shared-state-'));
    n1 = await start('n1');
    basePolicy = await read(n1, 'policy.csv');
    await appendFile(file(n1, 'policy.csv'), rule('shop'));
    await n1.logged('access control reloaded');
    n2 = await start('n2', n1);
    n3 = await start('n3', n1);
    await untilVoters(n1, ['n1', 'n2', 'n3']);
    await mustRun(n1, 'user add ann --read a');
  });

  afterAll(async () => {
    await Promise.all(nodes.map((one) => one.end('SIGKILL')));
    await rm(directory, { recursive: true });
  });

  it('hands out an edit that every member has made', async () => {
    expect(await Promise.all(nodes.map(usersOn))).toEqual([['shop'], ['shop'], ['shop']]);
  });

  it('brings a member that was off up to date, and stores no key in the log', async () => {
    const [oldKey, newKey] = [(await read(n1, 'gossip.key')).trim(), randomBytes(32)];
    const text = newKey.toString('base64');
    await n3.end('SIGTERM');
    await mustRun(n1, `acl policy set ${await policyFile('bank')} --skip-silent`);
    await eventually(() => mustRun(n2, 'gossip members')).toMatch(/n3.*failed/);
    for (const change of [`install ${text}`, `use ${text}`, `remove ${oldKey}`])
      await mustRun(n2, `gossip keys ${change}`);
    await n3.start();
    await eventually(() => usersOn(n3)).toEqual(['bank']);
    await eventually(() => read(n3, 'gossip.key')).toBe(await read(n2, 'gossip.key'));
    await eventually(async () => (await run(n3, 'doctor')).exit).toBe(0);

    await mustRun(n1, `snapshot save ${join(directory, 'backup.snap')}`);
    const holders = [];
    for (const name of await readdir(directory, { recursive: true })) {
      const content = await readFile(join(directory, name)).catch(() => undefined);
      if (content?.includes(text) || content?.includes(newKey)) holders.push(name);
    }
    expect(holders.sort()).toEqual(['n1', 'n2', 'n3'].map((id) => `${id}/.mokv/gossip.key`));
    const audits = () => Promise.all([n1, n2].map((one) => read(one, 'data/audit.log')));
    await eventually(audits).toContainEqual(expect.stringMatching(/"node n3".*FetchKeys/));
  });

  it('gives the keys to a member that also has a new address', async () => {
    const key = randomBytes(32).toString('base64');
    const [oldKey] = JSON.parse(await read(n1, 'gossip.key'));
    await n3.end('SIGTERM');
    await eventually(() => mustRun(n2, 'gossip members')).toMatch(/n3.*failed/);
    for (const change of [`install ${key}`, `use ${key}`, `remove ${oldKey}`])
      await mustRun(n2, `gossip keys ${change}`);
    n3 = await NodeProcess.create(n3.home);
    nodes.push(n3);
    await n3.start();
    await eventually(() => read(n3, 'gossip.key')).toBe(await read(n2, 'gossip.key'));
    await eventually(async () => (await run(n1, 'doctor')).exit).toBe(0);
  });

  it('keeps every key when several members install one at the same time', async () => {
    const keys = [1, 2].map(() => randomBytes(32).toString('base64'));
    const install = (node: NodeProcess, index: number) =>
      mustRun(node, `gossip keys install ${keys[index % 2]}`);
    await Promise.all([n1, n2, n3].map(install));
    // A later version makes each member drop any key that was not committed.
    await install(n1, 0);
    const listed = async () => JSON.parse(await mustRun(n1, 'gossip keys list -j')).keys;
    await eventually(listed).toEqual(
      expect.arrayContaining(keys.map((key) => ({ key, members: 3, primary: 0 }))),
    );
  });

  it('keeps an edit on its node until the next set, and does not hand it out', async () => {
    await appendFile(file(n1, 'policy.csv'), rule('debug'));
    await n1.end('SIGKILL');
    await n1.start();
    await eventually(() => findings(n2, 'policies-differ')).toMatchObject([
      { subjects: ['n1'], remedy: expect.not.stringContaining('sync') },
    ]);
    await eventually(async () => (await run(n2, 'acl policy get')).stderr).toContain('different');
    await makeLeader(n1, 'n1');
    await eventually(
      async () => (await run(n1, `invite --address ${n1.endpoint}`)).stderr,
    ).toContain('without local edits');
    const n4 = await start('n4', n1);
    expect([await usersOn(n1), await usersOn(n4)]).toEqual([['bank', 'debug'], ['bank']]);
    await mustRun(n4, 'leave --yes');
    await mustRun(n2, `acl policy set ${await policyFile('bank')} --skip-silent`);
    expect(await usersOn(n1)).toEqual(['bank']);
  });

  it('is not changed by a restore', async () => {
    await mustRun(n2, `acl policy set ${await policyFile()} --skip-silent`);
    await mustRun(n1, `snapshot restore ${join(directory, 'backup.snap')} --with-users --yes`);
    expect(await mustRun(n3, 'acl policy get --node n3')).toBe(basePolicy.trim());
  });

  it('is enforced by a member that cannot save it, also after a restart without a quorum', async () => {
    const allows = async (user: string) => (await run(n3, `acl test ${user} read a`)).exit === 0;
    await mustRun(n2, `acl policy set ${await policyFile('shop')} --skip-silent`);
    // Unlike a file mode, this also stops root.
    const obstacle = file(n3, 'policy.csv.new');
    await mkdir(obstacle);
    expect(await mustRun(n2, `acl policy set ${await policyFile()}`)).toMatch(
      /n3.*enforced, but not saved/,
    );
    expect(await mustRun(n3, 'acl policy get --node n3')).toBe(basePolicy.trim());
    expect(await usersOn(n3)).toEqual(['shop']);
    await eventually(async () => (await run(n1, 'doctor')).stdout).toContain('from memory');

    await Promise.all([n1, n2, n3].map((one) => one.end('SIGKILL')));
    n3.spawn();
    await eventually(() => allows('root')).toBe(true);
    expect(await allows('shop')).toBe(false);
    await rm(obstacle, { recursive: true });
    await Promise.all([n1.start(), n2.start()]);
    await eventually(() => usersOn(n3)).toEqual([]);
  });

  it('edits the files without a quorum, and says so', async () => {
    // After the restart above, n1 must meet the others before it can see them fail.
    await eventually(async () =>
      (await mustRun(n1, 'gossip members')).match(/^n[23].*alive/gm),
    ).toHaveLength(2);
    await Promise.all([n2.end('SIGKILL'), n3.end('SIGKILL')]);
    await until('the quorum to be lost', async () => !(await n1.isReady()) || undefined);
    const set = await run(
      n1,
      `acl policy set ${await policyFile('oncall')} --skip-silent --timeout 6s`,
    );
    expect(set).toMatchObject({
      exit: 0,
      stderr: expect.stringContaining('only a local edit on n1'),
    });
    await eventually(() => mustRun(n1, 'gossip members')).not.toMatch(/n[23].*alive/);
    const key = randomBytes(32).toString('base64');
    const install = await run(n1, `gossip keys install ${key} --timeout 6s`);
    expect(install).toMatchObject({ exit: 0, stderr: expect.stringContaining('only the members') });

    // Otherwise n1 could still be retransmitting its query, which would deliver the key once the others are back.
    await n1.end('SIGKILL');
    await Promise.all([n1, n2, n3].map((one) => one.start()));
    await eventually(() => findings(n2, 'gossip-keys-differ')).toMatchObject([
      { subjects: ['n1'] },
    ]);
    expect(await Promise.all([n1, n2].map(usersOn))).toEqual([['oncall'], []]);
    await mustRun(n1, `gossip keys install ${key}`);
    await mustRun(n2, 'acl policy sync --from n1');
    expect(await usersOn(n3)).toEqual(['oncall']);
    await eventually(() => read(n3, 'gossip.key')).toContain(key);
  });

  it('lets only the use command choose between the keys of a split pool', async () => {
    const [own, added] = [1, 2].map(() => randomBytes(32).toString('base64'));
    const before = await read(n1, 'gossip.key');
    await n3.end('SIGKILL');
    await writeFile(file(n3, 'gossip.key'), `${own}\n`);
    await n3.start();
    expect(await run(n3, `gossip keys install ${added}`)).toMatchObject({
      exit: 0,
      stderr: expect.stringContaining('other keys in use on n1, n2'),
    });
    expect(await read(n1, 'gossip.key')).toBe(before);
    await mustRun(n3, `gossip keys use ${own}`);
    await eventually(async () => JSON.parse(await read(n1, 'gossip.key'))).toEqual([own, added]);
  });

  it('keeps the newer policy and keys of the others when a member that missed them is restored', async () => {
    await mustRun(n1, `acl policy set ${await policyFile('shop')}`);
    await n3.end('SIGKILL');
    await mustRun(n1, `acl policy set ${await policyFile('bank')} --skip-silent`);
    const [kept, removed] = JSON.parse(await read(n1, 'gossip.key'));
    const haveRemovedKey = () =>
      Promise.all(
        [n1, n2, n3].map(async (one) => (await read(one, 'gossip.key')).includes(removed)),
      );
    await eventually(() => mustRun(n1, 'gossip members')).toMatch(/n3.*failed/);
    await mustRun(n1, `gossip keys remove ${removed}`);
    await Promise.all([n1.end('SIGKILL'), n2.end('SIGKILL')]);
    await Promise.all([n1, n2, n3].map((one) => rm(file(one, 'data'), { recursive: true })));
    expect(await n3.run(['data', 'restore', join(directory, 'backup.snap')])).toMatchObject({
      stderr: expect.stringContaining('starts with the policy of n3'),
      code: 0,
    });
    await n3.start();
    await Promise.all([n1.start(), n2.start()]);
    await eventually(() => findings(n1, 'policies-differ')).toMatchObject([
      { subjects: ['n3'], remedy: expect.stringContaining('mokv acl policy get --node n1') },
    ]);
    expect(await Promise.all([n1, n2, n3].map(usersOn))).toEqual([['bank'], ['bank'], ['shop']]);
    await mustRun(n1, 'acl policy sync --yes');
    expect(await Promise.all([n1, n2, n3].map(usersOn))).toEqual([['bank'], ['bank'], ['bank']]);
    expect(await haveRemovedKey()).toEqual([false, false, true]);
    expect(await findings(n1, 'gossip-keys-differ')).toMatchObject([
      { subjects: ['n3'], remedy: expect.stringContaining('gossip keys use') },
    ]);
    await mustRun(n1, `gossip keys use ${kept}`);
    await eventually(haveRemovedKey).toEqual([false, false, false]);
  });
});
