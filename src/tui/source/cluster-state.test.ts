import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { completeStatus } from '../../../test/support/client/complete-status.ts';
import { mokv } from '../../api/gen/messages.js';
import type { NodeResponses } from '../../client/administration/cluster-probe.ts';
import { toEventRow } from '../lists/events.ts';
import { paneColumns } from '../lists/nodes.ts';
import { buildClusterState, type PollResults } from './cluster-state.ts';

const nowMs = Date.UTC(2026, 0, 1);
const server = (id: string, voter = true) => ({ id, addr: `10.0.0.${id.slice(1)}:8400`, voter });
const member = (name: string, status = 'alive') => ({
  name,
  status,
  tags: { rpc_addr: server(name).addr, mokv: '1.2.0' },
});
const servers = [server('n1'), server('n10'), server('n2')];
const leader: mokv.v1.IStatusResponse = {
  nodeId: 'n1',
  role: 'leader',
  leaderId: 'n1',
  version: '1.2.0',
  ready: true,
  term: 7,
  commitIndex: 100,
  appliedIndex: 100,
  lastIndex: 100,
  operationsPerSecond: 5,
  certificateExpiryMs: nowMs + 90 * 86_400_000,
  servers,
  peers: [
    { id: 'n2', state: 'pipeline', matchIndex: 100, nextIndex: 101, lastContactMs: 12 },
    { id: 'n10', state: 'snapshot', matchIndex: 25, nextIndex: 26, lastContactMs: 2400 },
  ],
};
const follower = {
  nodeId: 'n2',
  role: 'follower',
  leaderId: 'n1',
  version: '1.2.0',
  ready: true,
  term: 7,
  appliedIndex: 98,
  commitIndex: 98,
  servers,
} satisfies mokv.v1.IStatusResponse;

function answered(status: mokv.v1.IStatusResponse, rttMs = 3): NodeResponses {
  const value = completeStatus(status);
  return { last: { value, atMs: nowMs - 500 }, attempt: { type: 'answered', rttMs } };
}

function failed({ last }: NodeResponses): NodeResponses {
  return { last, attempt: { type: 'failed' } };
}

function heardOf(change: {
  readonly first?: mokv.v1.IStatusResponse;
  readonly nodes?: Readonly<Record<string, NodeResponses>>;
  readonly members?: readonly mokv.v1.IPoolMember[];
}): PollResults {
  const {
    first = follower,
    nodes = {},
    members = ['n1', 'n2', 'n10'].map((id) => member(id)),
  } = change;
  const pool = { nodeId: 'n1', encrypted: true, members: [...members] };
  return {
    first: { value: completeStatus(first), atMs: nowMs - 1000 },
    nodes: new Map(Object.entries({ n1: answered(leader), n2: answered(follower), ...nodes })),
    pool: { value: mokv.v1.MembersResponse.create(pool), atMs: nowMs - 2000 },
  };
}

describe('buildClusterState', () => {
  it("combines the leader's view with each node's own status", () => {
    const cluster = buildClusterState(heardOf({}), nowMs);
    expect(cluster).toMatchObject({
      connectedId: 'n2',
      leaderId: 'n1',
      term: 7,
      commitIndex: 100,
      quorum: { voters: 3, healthy: 2, needed: 2, canLose: 0 },
      heard: { statusAtMs: nowMs - 1000, leaderAtMs: nowMs - 500, poolAtMs: nowMs - 2000 },
    });
    expect(cluster.nodes.map(({ id }) => id)).toEqual(['n1', 'n2', 'n10']);
    expect(cluster.nodes[1]).toEqual({
      id: 'n2',
      addr: '10.0.0.2:8400',
      raft: 'voter',
      ghost: undefined,
      gossip: 'alive',
      role: 'follower',
      appliedIndex: 98,
      lag: 0,
      contactMs: 12,
      rtt: { type: 'measured', ms: 3 },
      operationsPerSecond: 0,
      rssBytes: 0,
      keys: 0,
      uptimeMs: 0,
      certificateExpiryMs: undefined,
      version: '1.2.0',
      ready: true,
      drained: false,
      problem: undefined,
      state: 'healthy',
      condition: { type: 'well', remark: '' },
    });
  });

  it("uses the leader's view and the last known status for an unreachable node", () => {
    const silent = failed(answered({ ...follower, nodeId: 'n10', certificateExpiryMs: 77 }));
    const { nodes, alarms } = buildClusterState(heardOf({ nodes: { n10: silent } }), nowMs);
    expect(nodes[2]).toMatchObject({
      appliedIndex: undefined,
      lag: 75,
      rtt: { type: 'timeout' },
      contactMs: 2400,
      keys: undefined,
      certificateExpiryMs: 77,
      problem: 'unreachable',
    });
    expect(alarms).toEqual([
      'n10, a voter, is unreachable',
      'one more failure will cause a loss of quorum',
    ]);
  });

  it('shows APPLIED and LAG that add up to the commit index, whenever each node was polled', async () => {
    const index = fc.integer({ min: 90, max: 110 });
    await fc.assert(
      fc.property(
        index,
        index,
        fc.nat(5),
        fc.boolean(),
        (first, commitIndex, unapplied, hasLeader) => {
          const n1 = { ...leader, commitIndex: first, appliedIndex: first };
          const lost = { ...n1, role: 'follower', leaderId: '', peers: [] };
          const n2 = answered({ ...follower, commitIndex, appliedIndex: commitIndex - unapplied });
          const own = hasLeader ? n1 : lost;
          const cluster = buildClusterState(
            heardOf({ first: own, nodes: { n1: answered(own), n2 } }),
            nowMs,
          );
          const columns = paneColumns({ cluster, nowMs, stepMs: 0, charset: 'unicode' });
          const [applied = 0, lag = 0] = ['APPLIED', 'LAG'].map((name) =>
            Number(
              cluster.nodes
                .slice(1, 2)
                .map((row) => columns.find((one) => one.name === name)?.text(row)),
            ),
          );
          expect(applied + lag).toBe(cluster.commitIndex);
          // An operator compares the nodes' own indexes to choose one for recovery.
          if (!hasLeader) expect(applied).toBe(commitIndex - unapplied);
        },
      ),
    );
  });

  it('counts unapplied entries as lag, but not writes since the node responded', () => {
    const n2 = answered({ ...follower, commitIndex: 40, appliedIndex: 37 });
    expect(buildClusterState(heardOf({ nodes: { n2 } }), nowMs).nodes[1]?.lag).toBe(3);
  });

  it("shows each follower's progress", () => {
    expect(buildClusterState(heardOf({}), nowMs).peers).toEqual([
      expect.objectContaining({ id: 'n2', state: 'pipeline', lag: 0, progress: 1 }),
      expect.objectContaining({ id: 'n10', state: 'snapshot', lag: 75, progress: 0.25 }),
    ]);
  });

  it('marks gossip-only and Raft-only nodes', () => {
    const members = [member('n1'), member('n2'), member('n4')];
    const { nodes } = buildClusterState(heardOf({ members }), nowMs);
    expect(nodes.map(({ id, ghost, problem }) => [id, ghost, problem])).toEqual([
      ['n1', undefined, undefined],
      ['n2', undefined, undefined],
      ['n4', 'gossip-only', 'in gossip, not in raft'],
      ['n10', 'raft-only', 'unreachable'],
    ]);
  });

  it('trusts the leader with the highest term, and counts responding nodes if there is none', () => {
    const deposed = answered({ ...leader, nodeId: 'n10', term: 6, leaderId: 'n10' });
    expect(buildClusterState(heardOf({ nodes: { n10: deposed } }), nowMs).leaderId).toBe('n1');
    const lost = { ...follower, leaderId: '', role: 'candidate', term: 9 };
    const without = { n1: failed(answered(leader)), n2: answered(lost) };
    expect(buildClusterState(heardOf({ first: lost, nodes: without }), nowMs)).toMatchObject({
      leaderId: undefined,
      term: 9,
      peers: [],
      quorum: { voters: 3, healthy: 1, needed: 2, canLose: -1 },
      heard: { leaderAtMs: undefined },
    });
  });
});

describe('the nodes pane', () => {
  function rowOf(id: string, results: PollResults): string {
    const cluster = buildClusterState(results, nowMs);
    const row = cluster.nodes.find((node) => node.id === id);
    return paneColumns({ cluster, nowMs, stepMs: 0, charset: 'unicode' })
      .filter(({ name }) => ['', 'ROLE', 'GOSSIP', 'APPLIED', 'LAG', 'REMARK'].includes(name))
      .map(({ text }) => row && text(row))
      .join(' ');
  }

  it('shows no role or metrics for an unreachable node', () => {
    const members = [member('n10', 'failed')];
    expect(rowOf('n10', heardOf({ members }))).toBe('✗ - failed - - last seen 3 s ago');
  });

  it('shows no leader when no node responds', () => {
    const nodes = { n1: failed(answered(leader)), n2: failed(answered(follower)) };
    const results = { ...heardOf({ first: leader, nodes }), isStale: true };
    expect(rowOf('n1', results)).toBe('✗ - - - - last seen 1 s ago');
  });

  it('does not mark a node as lost while it responds to the leader', () => {
    const results = heardOf({ first: leader, nodes: { n2: failed(answered(follower)) } });
    expect(rowOf('n2', results)).toBe('! follower alive 100 0 unreachable from here');
  });

  it("uses the leader's own election time", () => {
    const events = ['n2', 'n1'].map((nodeId, second) => {
      const timeMs = new Date(2026, 0, 1, 14, 2, second).getTime();
      return toEventRow(
        mokv.v1.ClusterEvent.create({ nodeId, timeMs, fields: { leader: 'n1', term: '7' } }),
      );
    });
    const results = { ...heardOf({ nodes: { n1: answered({ ...leader, ready: true }) } }), events };
    expect(rowOf('n1', results)).toBe('★ leader alive 100 0 elected at 14:02:01');
  });

  const alarms = [
    { kind: 'behind', message: 'it is behind' },
    { kind: 'disk-slow', message: 'its disk is slow' },
  ];
  it.each([
    { cause: 'disk-slow', own: { alarms } },
    { cause: 'partitioned', peer: { lastContactMs: 5000 } },
    { cause: 'loading-snapshot', peer: { state: 'snapshot' } },
    { cause: 'busy: event loop delay 300ms', loopDelayUs: 300_000 },
    { cause: '10 entries behind, high RTT: 180ms from n1', rttMs: 180 },
    { cause: '10 entries behind' },
  ])('explains a lagging node: $cause', ({ cause, own, peer, loopDelayUs = 0, rttMs = 1 }) => {
    const peers = [{ id: 'n2', matchIndex: 90, lastContactMs: 5, behind: true, ...peer }];
    const nodes = {
      n1: answered({ ...leader, peers }),
      n2: answered({ ...follower, ...own }, rttMs),
    };
    const bucket = {
      ...mokv.v1.StatsBucket.create({ loopDelayUs }),
      operations: [],
      keysWritten: 0,
    };
    const load = new Map([['n2', [bucket, bucket, bucket]]]);
    const results = { ...heardOf({ nodes, members: [{ ...member('n2'), rttMs }] }), load };
    expect(rowOf('n2', results)).toBe(`! follower alive 90 10 ${cause}`);
  });
});

it("notes the cluster's clock only if it differs from this machine's", () => {
  const offsetOf = (aheadMs: number) => {
    const first = { ...leader, wallClockMs: nowMs + aheadMs };
    return buildClusterState(heardOf({ first, nodes: {} }), nowMs).clockOffsetMs;
  };
  expect([offsetOf(-500), offsetOf(3_600_000)]).toEqual([undefined, expect.closeTo(3_600_000, -4)]);
});

it("colors a node's free space by its finding, and has none for a node that does not report it", () => {
  const diskOf = (own: mokv.v1.IStatusResponse) =>
    buildClusterState(heardOf({ nodes: { n2: answered({ ...follower, ...own }) } }), nowMs).nodes[1]
      ?.disk;
  const disk = { diskBytes: 1000, diskFreeBytes: 0 };
  const alarmed = (kind: string, severity: string) =>
    diskOf({ ...disk, alarms: [{ kind, severity }] });
  expect(diskOf({})).toBeUndefined();
  expect(diskOf(disk)).toEqual({ bytes: 1000, freeBytes: 0, tone: 'normal' });
  expect(alarmed('disk-slow', 'warning')?.tone).toBe('normal');
  expect(alarmed('disk-nearly-full', 'warning')?.tone).toBe('warning');
  expect(alarmed('disk-full', 'critical')?.tone).toBe('bad');
});
