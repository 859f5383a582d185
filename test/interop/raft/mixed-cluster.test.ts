import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFailed } from 'vitest';
import { buildGoProgram, hasGo } from '../go-program.ts';
import type { NodeState } from './control-protocol.ts';
import { goDirectory, MixedCluster, type NodeKind } from './mixed-cluster.ts';
import type { RaftProcess } from './raft-process.ts';

const go = hasGo();
const kinds = ['go', 'mokv'] as const;
const other = { go: 'mokv', mokv: 'go' } as const;
/** Logged by mokv and Go nodes after installing a snapshot from the leader. */
const snapshotInstalled = /snapshotRestored|Installed remote snapshot/;

let program: ReturnType<typeof buildGoProgram>;
let cluster: MixedCluster;

beforeAll(() => {
  if (go) program = buildGoProgram(goDirectory);
});

afterEach(async () => {
  await cluster?.close();
});

afterAll(() => program?.remove());

async function createCluster(...mix: readonly NodeKind[]): Promise<MixedCluster> {
  cluster = await MixedCluster.create(program.path, ...mix);
  const { nodes } = cluster;
  onTestFailed(() => {
    for (const { id, log } of nodes) process.stderr.write(`--- ${id}\n${log.slice(-4000)}\n`);
  });
  return cluster;
}

const mixes: readonly { readonly name: string; readonly mix: readonly NodeKind[] }[] = [
  { name: 'two Go nodes and a mokv node', mix: ['go', 'go', 'mokv'] },
  { name: 'a Go node and two mokv nodes', mix: ['go', 'mokv', 'mokv'] },
];

describe.runIf(go).each(mixes)('a cluster of $name', ({ mix }) => {
  /** Always bootstraps with a mokv node, which is immediate. A Go node would wait for its election timeout. */
  async function ledBy(kind: NodeKind): Promise<RaftProcess> {
    await createCluster(...mix);
    const founder = first(cluster.ofKind('mokv'));
    await cluster.found(founder, ...cluster.nodes.filter((node) => node !== founder));
    const leader = first(cluster.ofKind(kind));
    if (leader !== founder) await founder.transferTo(leader);
    await leader.until('leads', ({ role }) => role === 'leader');
    return leader;
  }

  it('commits writes under both kinds of leader, and transfers leadership both ways', async () => {
    const goNode = await ledBy('go');
    const mokv = first(cluster.ofKind('mokv'));
    await cluster.write(goNode, 100);
    // hashicorp/raft fails a transfer if it has compacted entries that the target still needs.
    await cluster.expectEqualContents();
    await goNode.transferTo(mokv);
    expect((await cluster.leader()).id).toBe(mokv.id);
    await cluster.write(mokv, 100);
    await cluster.expectEqualContents();
    await mokv.transferTo(goNode);
    expect((await cluster.leader()).id).toBe(goNode.id);
    await cluster.write(goNode, 100);
    await cluster.expectEqualContents();
  });

  it.each(kinds)('survives kill -9 of a %s leader amid writes', async (kind) => {
    const leader = await ledBy(kind);
    await cluster.write(leader, 20);
    await cluster.writeUntilKilled(leader);
    const successor = await cluster.leader();
    await cluster.write(successor, 100);
    await cluster.expectEqualContents();
    // A Go leader can reinstall its snapshot forever on a Go node with uncommitted entries (raft-wire.md, 8.1).
    if (kind === 'go' && cluster.ofKind('go').includes(successor)) {
      const mokv = first(cluster.ofKind('mokv'));
      await successor.transferTo(mokv);
      await mokv.until('leads', ({ role }) => role === 'leader');
    }
    await leader.start();
    await cluster.expectEqualContents();
  });

  it.each(kinds)('replaces a hung %s leader, which rejoins as a follower', async (kind) => {
    const leader = await ledBy(kind);
    await cluster.write(leader, 10);
    leader.pause();
    const successor = await cluster.leader();
    await cluster.write(successor, 10);
    leader.resume();
    await cluster.expectEqualContents();
    expect((await cluster.leader()).id).not.toBe(leader.id);
  });

  it.each(kinds)(
    'catches up a killed %s follower with a snapshot from the other implementation',
    async (kind) => {
      const leader = await ledBy(other[kind]);
      const follower = first(cluster.ofKind(kind));
      await cluster.write(leader, 20);
      await cluster.expectEqualContents();
      const { lastIndex } = await follower.state();
      await follower.kill();
      await leader.until('misses it', ({ responsive }) => !responsive?.includes(follower.id));
      await cluster.write(leader, 100);
      await leader.until('has a newer snapshot', (state) => state.snapshotIndex > lastIndex + 10);
      await follower.start();
      await cluster.expectEqualContents();
      expect(follower.log).toMatch(snapshotInstalled);
      expect((await cluster.leader()).id).toBe(leader.id);
    },
  );

  it('keeps everything when all nodes are killed at once', async () => {
    const leader = await ledBy('mokv');
    await cluster.write(leader, 100);
    await Promise.all(cluster.nodes.map((node) => node.kill()));
    await Promise.all(cluster.nodes.map((node) => node.start()));
    await cluster.write(await cluster.leader(), 10);
    await cluster.expectEqualContents();
  });

  it.each(kinds)('keeps working when a %s leader removes itself', async (kind) => {
    const leader = await ledBy(kind);
    await cluster.write(leader, 10);
    await leader.remove(leader);
    await leader.kill();
    await cluster.write(await cluster.leader(), 10);
    await cluster.expectEqualContents();
  });
});

describe.runIf(go)('a Go leader that restarts with uncommitted entries', () => {
  // When it installs a snapshot, hashicorp/raft keeps any later entries, and earlier ones according to `trailingLogs`.
  it.each([
    { kept: 'nothing', trailingLogs: 8 },
    { kept: 'everything', trailingLogs: 10_240 },
  ])('catches up in an idle cluster, $kept kept before the snapshot', async ({ trailingLogs }) => {
    await createCluster('go', 'mokv', 'mokv');
    const [goNode, founder, other] = cluster.nodes as [RaftProcess, RaftProcess, RaftProcess];
    await cluster.found(founder, goNode, other);
    await founder.transferTo(goNode);
    await goNode.until('leads', ({ role }) => role === 'leader');
    await cluster.write(goNode, 20);
    await cluster.expectEqualContents();

    const { lastIndex: shared } = await goNode.state();
    await appendUnreplicated(goNode, 200);
    const leader = await cluster.leader();
    await cluster.write(leader, 80);
    const newer = ({ snapshotIndex }: NodeState) => snapshotIndex > shared + 10;
    await leader.until('has compacted what they share', newer);
    expect((await leader.state()).lastIndex).toBeLessThan(shared + 200);

    await goNode.start('--trailing-logs', `${trailingLogs}`);
    await goNode.until('is past what it took', (state) => state.appliedIndex > shared + 200);
    await cluster.expectEqualContents();

    await goNode.kill();
    await goNode.start();
    await leader.transferTo(goNode);
    await cluster.write(goNode, 20);
    await cluster.expectEqualContents();
  });
});

describe.runIf(go).each(kinds)('a %s leader', (kind) => {
  it.each(kinds)('adds, promotes, demotes and removes a %s node', async (joining) => {
    await createCluster(kind, other[kind], joining);
    const [leader, follower, node] = cluster.nodes as [RaftProcess, RaftProcess, RaftProcess];
    const is = (suffrage: string) => (state: NodeState) =>
      state.servers.some((server) => server.id === node.id && server.suffrage === suffrage);
    await cluster.found(leader, follower);
    await cluster.write(leader, 100);
    await leader.until('has a snapshot', ({ snapshotIndex }) => snapshotIndex > 40);

    await node.start();
    await leader.addNonvoter(node);
    await node.until('is a non-voter', is('nonvoter'));
    await cluster.expectEqualContents();
    expect(node.log).toMatch(snapshotInstalled);

    await leader.addVoter(node);
    await node.until('is a voter', is('voter'));
    await cluster.write(leader, 10);
    await leader.demote(node);
    await node.until('is a non-voter again', is('nonvoter'));
    await cluster.write(leader, 10);
    await cluster.expectEqualContents();

    await leader.remove(node);
    await node.kill();
    await cluster.write(leader, 10);
    await cluster.expectEqualContents();
    const { servers } = await follower.state();
    expect(servers.map(({ id }) => id).sort()).toEqual([leader.id, follower.id].sort());
  });
});

function first(nodes: readonly RaftProcess[]): RaftProcess {
  const [node] = nodes;
  if (node === undefined) throw new Error('no such node');
  return node;
}

/**
 * Kills the followers, appends `count` unreplicated entries on the leader, then kills it and restarts the followers.
 */
async function appendUnreplicated(leader: RaftProcess, count: number): Promise<void> {
  const others = cluster.running.filter((node) => node !== leader);
  const { lastIndex } = await leader.state();
  await Promise.all(others.map((node) => node.kill()));
  const writes = Array.from({ length: count }, (_, at) =>
    leader.set(`lost ${at}`, Buffer.from('x')),
  );
  const settled = Promise.allSettled(writes);
  await leader.until('has what it took', (state) => state.lastIndex >= lastIndex + count);
  await leader.kill();
  await settled;
  await Promise.all(others.map((node) => node.start()));
}
