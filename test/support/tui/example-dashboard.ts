import { mokv } from '../../../src/api/gen/messages.js';
import { Secrets } from '../../../src/shared/guards/secrets.ts';
import type { EventRow } from '../../../src/tui/lists/events.ts';
import type { KeyEntry } from '../../../src/tui/lists/keys.ts';
import type { NodeRow } from '../../../src/tui/lists/nodes.ts';
import type { PeerRow } from '../../../src/tui/lists/peers.ts';
import { type SealedValue, sealValue } from '../../../src/tui/lists/sealed.ts';
import type { Update } from '../../../src/tui/state/actions.ts';
import type { ClusterState, LoadBucket } from '../../../src/tui/state/model.ts';
import { type DashboardState, initialState, type Setup } from '../../../src/tui/state/state.ts';
import { reduce } from '../../../src/tui/state/store.ts';
import { subscriptionsOf } from '../../../src/tui/state/subscriptions.ts';
import { exampleClients } from './example-clients.ts';

/** 12:04:00 in UTC. */
export const exampleNowMs = Date.UTC(2026, 2, 14, 12, 4, 0);

interface ExampleOptions {
  readonly size: { readonly columns: number; readonly rows: number };
  readonly setup?: Partial<Setup>;
  readonly writes?: 'on' | 'off' | 'forbidden';
}

/** Dashboard state for a three-node cluster with an unresponsive third node, plus a gossip-only member. */
export function exampleDashboard({
  size,
  setup = {},
  writes = 'off',
}: ExampleOptions): DashboardState {
  const begun = initialState({
    setup: { clusterName: 'prod', isProduction: false, charset: 'unicode', ...setup },
    nowMs: exampleNowMs - 60_000,
    intervalMs: 2000,
    writes,
    size,
  });
  const earlier = arrive(begun, exampleNowMs - 30_000, [
    { type: 'connected' },
    { type: 'secrets', value: Secrets.builtIn },
    { type: 'quotas', value: new Map([['cfg/', { quotaBytes: 10_240, usedBytes: 9500 }]]) },
    {
      type: 'cluster',
      value: { ...exampleCluster, atMs: exampleNowMs - 30_000, commitIndex: 47_100 },
    },
  ]);
  return arrive(earlier, exampleNowMs, [
    { type: 'cluster', value: exampleCluster },
    { type: 'load', nodeId: 'n1', buckets: exampleBuckets(412) },
    { type: 'load', nodeId: 'n2', buckets: exampleBuckets(3) },
    { type: 'events', value: exampleEvents },
    ...keysUpdate(earlier),
  ]);
}

export function arrive(
  state: DashboardState,
  nowMs: number,
  updates: readonly Update[],
): DashboardState {
  return reduce(state, { type: 'received', nowMs, updates });
}

/** Returns an update with the page that the keys pane is subscribed to, if any. */
export function keysUpdate(state: DashboardState): readonly Update[] {
  const query = subscriptionsOf({ ...state, ui: { ...state.ui, view: 'keys' } }).keys;
  if (query === undefined) return [];
  const entries = exampleEntries.map((entry) =>
    entry.type === 'key' && query.values === 'hidden' ? { ...entry, value: undefined } : entry,
  );
  const page = { query, entries, more: false, earlier: false, total: 20_114 };
  return [{ type: 'keys', value: page }];
}

const aliveNode: NodeRow = {
  id: 'n1',
  addr: '10.0.0.1:8400',
  raft: 'leader',
  ghost: undefined,
  gossip: 'alive',
  role: 'leader',
  appliedIndex: 48_213,
  lag: 0,
  contactMs: undefined,
  rtt: { type: 'measured', ms: 0.4 },
  operationsPerSecond: 1200,
  rssBytes: 84 * 1024 * 1024,
  disk: { bytes: 40 * 2 ** 30, freeBytes: 31 * 2 ** 30, tone: 'normal' },
  keys: 20_114,
  uptimeMs: 76 * 3_600_000,
  certificateExpiryMs: exampleNowMs + 21.5 * 86_400_000,
  version: '1.2.0',
  ready: true,
  drained: false,
  problem: undefined,
  state: 'healthy',
  condition: { type: 'well', remark: 'elected at 12:01:02' },
};

const silentNode: NodeRow = {
  ...aliveNode,
  id: 'n3',
  addr: '10.0.0.3:8400',
  raft: 'voter',
  gossip: 'suspect',
  role: undefined,
  appliedIndex: 48_102,
  lag: 111,
  contactMs: 2100,
  rtt: { type: 'timeout' },
  operationsPerSecond: undefined,
  ...{ rssBytes: undefined, disk: undefined },
  keys: undefined,
  uptimeMs: undefined,
  certificateExpiryMs: undefined,
  version: '1.1.0',
  ready: undefined,
  drained: undefined,
  problem: 'does not answer',
  condition: { type: 'lost', heardAtMs: exampleNowMs - 2100 },
};

const exampleNodes: readonly NodeRow[] = [
  aliveNode,
  {
    ...aliveNode,
    id: 'n2',
    addr: '10.0.0.2:8400',
    raft: 'voter',
    role: 'follower',
    contactMs: 12,
    rtt: { type: 'measured', ms: 0.9 },
    operationsPerSecond: 640,
    condition: { type: 'well', remark: '' },
  },
  silentNode,
  {
    ...silentNode,
    id: 'n4',
    addr: '10.0.0.4:8400',
    raft: undefined,
    ghost: 'gossip-only',
    gossip: 'alive',
    appliedIndex: undefined,
    lag: undefined,
    contactMs: undefined,
    rtt: { type: 'unknown' },
    problem: 'in gossip, not in raft',
    condition: { type: 'trouble', remark: 'in gossip, not in raft' },
  },
];

const examplePeers: readonly PeerRow[] = [
  {
    id: 'n2',
    voter: true,
    state: 'pipeline',
    matchIndex: 48_213,
    nextIndex: 48_214,
    inFlight: 0,
    lag: 0,
    contactMs: 12,
    progress: 1,
  },
  {
    id: 'n3',
    voter: true,
    state: 'probe',
    matchIndex: 48_102,
    nextIndex: 48_103,
    inFlight: 1,
    lag: 111,
    contactMs: 2100,
    progress: 0.998,
  },
];

const what = 'n3 is not responding';

export const exampleCluster: ClusterState = {
  clusterId: '3fa9c1d27b40e865',
  atMs: exampleNowMs,
  connectedId: 'n1',
  electionTimeoutMs: 1000,
  leaderId: 'n1',
  term: 7,
  commitIndex: 48_213,
  revision: 48_213,
  keys: 20_114,
  quorum: { voters: 3, healthy: 2, needed: 2, canLose: 0, isKnown: true },
  findings: [{ code: 'unreachable', severity: 'warning', what, evidence: '', fix: 'start n3' }],
  alarms: [what],
  nodes: exampleNodes,
  peers: examplePeers,
  heard: {
    statusAtMs: exampleNowMs,
    leaderAtMs: exampleNowMs,
    poolAtMs: exampleNowMs,
  },
};

const exampleEvents: readonly EventRow[] = [
  {
    id: 'n1/1',
    timeMs: exampleNowMs - 178_000,
    seenBy: ['n1', 'n2'],
    type: 'leader',
    text: 'leader n2 -> n1',
    cause: 'transfer, by ops',
  },
  {
    id: 'n1/2',
    timeMs: exampleNowMs - 61_000,
    seenBy: ['n1'],
    type: 'denied',
    text: 'batch may not delete cfg/a',
    cause: undefined,
  },
  {
    id: 'n1/3',
    timeMs: exampleNowMs - 21_000,
    seenBy: ['n1', 'n2'],
    type: 'member-suspect',
    text: 'n3 suspect',
    cause: 'no ack for 1.2s, asked n2',
  },
];

const exampleLease = {
  holder: { address: '10.0.3.7:53122', program: 'mokv lock' },
  id: 7,
  owner: 'batch',
  ttlMs: 60_000,
  expiresAtMs: exampleNowMs + 30_000,
  keysCount: 1,
  keys: ['job/7'],
};

/** Example data for the panes that load only when opened. */
export const exampleDetails: readonly Update[] = [
  {
    type: 'raft',
    value: {
      nodeId: 'n1',
      firstIndex: 40_001,
      entries: Array.from({ length: 20 }, (_, at) => ({
        index: 48_194 + at,
        term: 7,
        type: at === 3 ? 'configuration' : 'command',
        bytes: 120 + at,
        commands: at === 3 ? 0 : 1 + (at % 4),
        committed: at < 19,
      })),
    },
  },
  {
    type: 'changes',
    value: {
      rows: [
        {
          revision: 48_213,
          key: 'greeting',
          type: 'changed',
          author: {
            user: 'alice',
            timeMs: exampleNowMs - 3000,
            note: 'greet the guests of the sale',
          },
          before: previewOf('hi'),
          after: previewOf('hello'),
        },
        {
          revision: 48_100,
          key: 'cfg/a',
          type: 'deleted',
          before: previewOf('1'),
          after: undefined,
        },
        {
          revision: 47_000,
          key: 'lock\n',
          type: 'created',
          before: undefined,
          after: previewOf('{}'),
        },
      ],
      total: 3,
      compactedUntil: undefined,
    },
  },
  {
    type: 'leases',
    value: {
      leases: [exampleLease],
      locks: [
        {
          name: 'job',
          key: 'job/7',
          place: 0,
          fencingToken: 47_000,
          leaseId: 7,
          lease: exampleLease,
          value: previewOf('n1'),
          since: { atMs: exampleNowMs - 192_000, isExact: true },
        },
        {
          name: 'job',
          key: 'job/9',
          place: 1,
          fencingToken: 47_100,
          leaseId: 9,
          lease: undefined,
          value: previewOf(''),
          since: undefined,
        },
      ],
      hasMoreLeases: false,
      hasMoreLocks: false,
    },
  },
  { type: 'clients', value: exampleClients(exampleNowMs) },
  {
    type: 'nodeDetail',
    value: {
      id: 'n1',
      info: new mokv.v1.NodeInfoResponse({
        version: '1.2.0',
        nodeVersion: 'v24.21.0',
        pid: 4242,
        logLevel: 'info',
        loopDelayP99Us: 4200,
        heapBytes: 40 * 1024 * 1024,
        rssBytes: 84 * 1024 * 1024,
        configuration: { 'rpc-port': '8400', 'node-name': 'n1' },
        certificates: [
          { use: 'server', subject: 'CN=n1', expiryMs: exampleNowMs + 21.5 * 86_400_000 },
        ],
        log: [
          'not JSON \x1b[31m',
          '{"level":"info","time":"2026-03-14T12:01:02.000Z","node":"n1","term":7,"msg":"became the leader"}',
          '{"level":"warn","time":"2026-03-14T12:03:39.000Z","node":"n1","peer":"n3","error":{"message":"connection refused","stack":"at dial"},"msg":"peer is not responding"}',
        ],
      }),
    },
  },
  {
    type: 'keyDetail',
    value: {
      key: 'lock\n',
      item: {
        value: previewOf('{"owner":"n1","of":[1,2]}'),
        createRevision: 47_000,
        revision: 48_001,
        version: 2,
        expiresAtMs: exampleNowMs + 30_000,
        leaseId: 7,
      },
      history: [
        {
          revision: 48_001,
          author: { user: 'alice', timeMs: exampleNowMs - 60_000, note: 'take over' },
          change: { type: 'set', value: previewOf('{"owner":"n1","of":[1,2]}') },
        },
        {
          revision: 47_000,
          change: { type: 'set', value: previewOf('{}') },
        },
      ],
    },
  },
];

/** Generates a server's full load history, as a wave that ends at `perSecond`. */
function exampleBuckets(perSecond: number): readonly LoadBucket[] {
  const end = Math.floor(exampleNowMs / 1000);
  const seconds = 900;
  return Array.from({ length: seconds }, (_, index) => {
    const ago = seconds - 1 - index;
    const wave = 0.55 + 0.25 * Math.cos(ago / 9) + 0.2 * Math.cos(ago / 70);
    const count = ago < 5 ? perSecond : Math.round(perSecond * wave);
    return {
      second: end - ago,
      revision: 48_213 - 10 * ago,
      operations: [
        { kind: 'set', count, errors: 0, p50Us: 600, p99Us: 3100, maxUs: 41_000 },
        { kind: 'get', count: count * 4, errors: 0, p50Us: 300, p99Us: 900, maxUs: 12_000 },
        ...(index % 20 === 0
          ? [{ kind: 'range', count: 2, errors: 1, p50Us: 900, p99Us: 2000, maxUs: 2000 } as const]
          : []),
      ],
      keysWritten: count,
      loopDelayUs: 4200,
    };
  });
}

const exampleEntries: readonly KeyEntry[] = [
  { type: 'group', prefix: 'cfg/', keys: 214, bytes: 9500 },
  { type: 'group', prefix: 'users/', keys: 19_897, bytes: 3_400_000 },
  exampleKey('greeting', 48_213, 'hello, wide 値 and \x1b[31mred'),
  exampleKey('lock\n', 48_001, '{"owner":"n1"}', exampleNowMs + 30_000),
  exampleKey('zero', 12, ''),
];

function exampleKey(
  key: string,
  revision: number,
  text: string,
  expiresAtMs: number | undefined = undefined,
): KeyEntry {
  return {
    type: 'key',
    key,
    revision,
    expiresAtMs,
    leaseId: 0,
    value: previewOf(text),
    changedAtMs: key === 'greeting' ? exampleNowMs - 2000 : undefined,
  };
}

function previewOf(text: string): SealedValue {
  return sealValue({ key: '', value: Buffer.from(text) }, Number.POSITIVE_INFINITY);
}
