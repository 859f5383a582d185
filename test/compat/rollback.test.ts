import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { clusterVersions } from '../../src/shared/cluster/cluster-identity.ts';
import { until } from '../support/poll.ts';
import { KeyCluster } from '../support/processes/key-cluster.ts';
import { KeyLoad } from '../support/processes/key-load.ts';
import { currentProgram, NodeProcess } from '../support/processes/mokv-process.ts';
import { connectAsRoot, untilVoters } from '../support/processes/node-clusters.ts';
import {
  hasReleased,
  newestRelease,
  releasedProgram,
  versionOf,
} from '../support/processes/released-build.ts';
import { createGuards, expectGuards, expectOnlyBuiltInGuards } from '../support/released/guards.ts';
import { connectWithAccess, ManagedCluster } from '../support/released/managed-cluster.ts';
import { seededRandom, testSeed } from '../support/seeded-random.ts';

/** Each test starts about a dozen nodes sequentially. */
const timeoutMs = 300_000;

const hold = { MOKV_HOLD_VERSION: 'true' };

describe.runIf(hasReleased(newestRelease, 'the rollback tests'))(
  'after an upgrade with hold-version',
  () => {
    const release = { version: versionOf(newestRelease), program: '' };
    beforeAll(async () => {
      release.program = await releasedProgram(newestRelease);
    });

    it('three nodes go back under load', () => rollBackThree(release), timeoutMs);
    it('one node goes back', () => rollBackOne(release), timeoutMs);
    it('guards need the hold to be removed', () => holdBackGuards(release), timeoutMs);
    it('a managed cluster goes back', () => rollBackManaged(release), timeoutMs);
  },
);

interface Release {
  readonly version: string;
  readonly program: string;
}

async function rollBackThree({ version, program }: Release): Promise<void> {
  const cluster = await KeyCluster.start(program);
  onTestFinished(() => cluster.end());
  const [n1, n2, n3] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  const random = seededRandom(testSeed + 2);
  const load = new KeyLoad(cluster, {
    random,
    callersPerClient: 1,
    timeoutMs: 30_000,
    pauseMs: 20,
  });
  const untilChanges = (): Promise<unknown> => {
    const enough = load.changes + 50;
    return until('more changes', () => load.changes >= enough || undefined);
  };
  await load.start();
  await untilChanges();
  const { cluster: before } = await statusOf(n1);
  // One member is enough, whether it leads or follows.
  await restart(n3, currentProgram, hold);
  for (const node of [n2, n1]) await restart(node, currentProgram);
  for (const leader of [n2, n3]) {
    await cluster.makeLeader(leader);
    await untilChanges();
    await cluster.compact(leader);
    expect(await statusOf(leader)).toMatchObject({
      cluster: before,
      hold: { members: ['n3'], release: version },
    });
  }
  // The member that holds the version comes back with an empty disk, and gets a snapshot.
  await cluster.makeLeader(n2);
  expect(await n3.end('SIGTERM')).toBe(0);
  await untilChanges();
  expect((await statusOf(n2)).hold.members).toEqual(['n3']);
  await rm(join(cluster.home, 'n3'), { recursive: true });
  await n3.start();
  await n2.run(['wait', '--nodes', '3', '--timeout', '60s']);
  await untilVoters(n2, ['n1', 'n2', 'n3']);
  await untilChanges();
  await cluster.restartAll();
  await untilChanges();
  await cluster.compact(n1);

  for (const node of cluster.nodes) await restart(node, program, hold);
  await cluster.makeLeader(n3);
  await untilChanges();
  expect((await statusOf(n3)).cluster).toEqual(before);
  expect((await load.finish()).wrong).toEqual([]);
}

async function rollBackOne({ version, program }: Release): Promise<void> {
  const home = await mkdtemp(join(tmpdir(), 'mokv-rollback-'));
  const node = await NodeProcess.create(home, ['--node-name', 'n1']);
  onTestFinished(async () => {
    await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });
  const backup = join(home, 'held.snap');
  node.program = program;
  await node.start();
  await succeed(node, 'set before 1');
  await restart(node, currentProgram, hold);
  await succeed(node, 'set compacted 2');
  await succeed(node, 'raft compact n1');
  await succeed(node, 'set logged 3');
  const writeTyped = async (): Promise<unknown> => {
    const stdin = '{"key":"pin","value":"1","value_type":"string"}\n';
    expect(await node.run(['import', '-'], { stdin })).toMatchObject({ code: 0 });
    return JSON.parse(await succeed(node, 'get pin -j')).value_type;
  };
  expect(await writeTyped()).toBeUndefined();
  await succeed(node, `snapshot save ${backup}`);
  expect((await statusOf(node)).hold).toMatchObject({ members: ['n1'], release: version });
  const data = await succeed(node, 'export -o json');

  await restart(node, program, hold);
  expect(await succeed(node, 'export -o json')).toBe(data);
  await succeed(node, `snapshot restore ${backup} -y`, program);

  await restart(node, currentProgram, hold);
  await node.end('SIGTERM');
  // The command does not get the variable, as under sudo.
  const recovery = await node.run(['data', 'recover', '-y']);
  expect(recovery.code, recovery.stderr).toBe(0);
  expect(recovery.stderr).not.toContain('cannot go back');
  node.program = program;
  await node.start();
  expect(await succeed(node, 'get logged')).toBe('3');

  await restart(node, currentProgram);
  await node.logged('hold-version was removed');
  await expect
    .poll(() => statusOf(node))
    .toMatchObject({ cluster: { version: clusterVersions.current }, hold: null });
  expect(await writeTyped()).toBe('string');
}

async function holdBackGuards({ program }: Release): Promise<void> {
  const root = await mkdtemp(join(tmpdir(), 'mokv-rollback-'));
  const create = async (): Promise<NodeProcess> =>
    NodeProcess.create(await mkdtemp(join(root, 'home-')), ['--node-name', 'n1']);
  const [source, held] = [await create(), await create()];
  onTestFinished(async () => {
    await Promise.all([source, held].map((node) => node.end('SIGKILL')));
    await rm(root, { recursive: true });
  });
  held.program = program;
  await Promise.all([source.start(), held.start()]);
  const backup = join(root, 'guards.snap');
  await using ofSource = await connectAsRoot(source);
  await createGuards(ofSource);
  await succeed(source, `snapshot save ${backup}`);
  await succeed(held, 'set before 1');
  await restart(held, currentProgram, hold);

  await using client = await connectAsRoot(held);
  await expectOnlyBuiltInGuards(client);
  await expect(createGuards(client)).rejects.toMatchObject({
    code: 'UNIMPLEMENTED',
    message: expect.stringMatching(/guards.*hold-version/),
  });
  const { code, stderr } = await held.run(['snapshot', 'restore', backup, '-y']);
  expect(code).not.toBe(0);
  expect(stderr).toMatch(/this backup's guards.*hold-version/s);
  expect(await succeed(held, 'get before')).toBe('1');

  await restart(held, currentProgram);
  await succeed(held, `snapshot restore ${backup} -y`);
  // A restore removes no guard.
  expect(await client.guards.list()).toContainEqual(expect.objectContaining({ name: '*token*' }));
  await client.guards.remove('*token*');
  await expectGuards(client);
}

async function rollBackManaged({ version, program }: Release): Promise<void> {
  await using cluster = new ManagedCluster(program);
  const first = await cluster.init([]);
  const second = await cluster.join(await cluster.invite(first));
  await cluster.join(await cluster.invite(first));
  await untilVoters(first, ['n1', 'n2', 'n3']);
  await cluster.install(currentProgram, hold);
  expect((await statusOf(first)).hold).toMatchObject({
    members: ['n1', 'n2', 'n3'],
    release: version,
  });

  const run = (line: string, stdin = '') => cluster.run(first, line.split(' '), stdin);
  await run('set app/color blue');
  const access = await run('user add ann --credential certificate --out -');
  const policy = await readFile(join(first.home, '.mokv/policy.csv'), 'utf8');
  await run('acl policy set -', `${policy}p, ann, app/*, read\n`);
  await cluster.run(second, ['init', '--leader-priority', '50']);
  await cluster.join(await cluster.invite(first));
  await run('wait --nodes 4');
  await cluster.run(second, ['raft', 'compact', 'n2']);

  await cluster.install(program, hold);
  await run('wait --nodes 4');
  expect(await readFile(join(second.home, '.mokv/managed.yaml'), 'utf8')).toContain(
    'leader-priority',
  );
  for (const node of cluster.nodes) {
    await using ann = await connectWithAccess(access, node);
    const { value } = await ann.get('app/color', { consistency: 'stale' });
    expect(Buffer.from(value).toString()).toBe('blue');
  }
}

async function statusOf(node: NodeProcess) {
  return JSON.parse(await succeed(node, 'status -j'));
}

async function succeed(node: NodeProcess, line: string, program = currentProgram): Promise<string> {
  const env = { MOKV_TIMEOUT: '60s' };
  const { code, stdout, stderr } = await node.run(line.split(' '), { program, env });
  expect(code, `mokv ${line}: ${stderr}`).toBe(0);
  return stdout;
}

async function restart(node: NodeProcess, program: string, env = {}): Promise<void> {
  expect(await node.end('SIGTERM')).toBe(0);
  Object.assign(node, { program, env });
  await node.start();
}
