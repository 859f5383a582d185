import { describe, expect, it } from 'vitest';
import { completeStatus } from '../../../../test/support/client/complete-status.ts';
import type { mokv } from '../../../api/gen/messages.js';
import { assess } from '../../../client/health/assess.ts';
import { formatStatus, statusRecord } from './status.ts';

const now = Date.UTC(2026, 0, 1);
const dayMs = 86_400_000;

const healthy: mokv.v1.IStatusResponse = {
  nodeId: 'n2',
  version: '0.1.0',
  role: 'follower',
  leaderId: 'n1',
  leaderAddr: '10.0.0.1:8400',
  term: 7,
  electionTimeoutMs: 1000,
  commitIndex: 48_213,
  appliedIndex: 48_213,
  lastIndex: 48_215,
  servers: [
    { id: 'n1', addr: '10.0.0.1:8400', voter: true },
    { id: 'n2', addr: '10.0.0.2:8400', voter: true },
    { id: 'n3', addr: '10.0.0.3:8400', voter: true },
    { id: 'n4', addr: '10.0.0.4:8400', voter: false },
  ],
  revision: 4000,
  keys: 20_114,
  storeBytes: 88_080_384,
  logBytes: 1536,
  snapshotIndex: 40_000,
  uptimeMs: 76 * 3_600_000,
  certificateExpiryMs: now + 21.5 * dayMs,
  ready: true,
  storeBytesMax: 1_073_741_824,
  rssBytes: 104_857_600,
  operationsPerSecond: 1200,
};

describe('formatStatus', () => {
  it('shows a healthy cluster', () => {
    expect(screenOf({})).toMatchInlineSnapshot(`
      "node:        n2 (follower), mokv 0.1.0, up 3d4h
      state:       ready
      leader:      n1 at 10.0.0.1:8400
      term:        7
      quorum:      3 voters, needs 2, can lose 1
      log:         last 48215, commit 48213, applied 48213, snapshot 40000, 1.5 KiB
      store:       20114 keys, 84.0 MiB of 1.0 GiB, revision 4000
      load:        1200 ops/s, memory 100.0 MiB
      certificate: expires in 21 days, on 2026-01-22
      cluster:     without an id yet
      server:      n1 at 10.0.0.1:8400, leader
      server:      n2 at 10.0.0.2:8400, voter
      server:      n3 at 10.0.0.3:8400, voter
      server:      n4 at 10.0.0.4:8400, non-voter"
    `);
  });

  it('shows a new node with no leader', () => {
    const screen = screenOf({
      leaderId: '',
      leaderAddr: '',
      role: 'candidate',
      servers: [],
      snapshotIndex: 0,
      logBytes: 0,
      storeBytes: 0,
      uptimeMs: 4999,
      certificateExpiryMs: 0,
    });
    expect(screen).toMatchInlineSnapshot(`
      "node:        n2 (candidate), mokv 0.1.0, up 4s
      state:       ready
      leader:      none
      term:        7
      quorum:      0 voters, needs 1, can lose 0
      log:         last 48215, commit 48213, applied 48213, no snapshot, 0 B
      store:       20114 keys, 0 B of 1.0 GiB, revision 4000
      load:        1200 ops/s, memory 100.0 MiB
      certificate: none
      cluster:     without an id yet"
    `);
  });

  it.each([
    [0.5, '! expires in 12h0m, on 2026-01-01'],
    [1.5, '! expires in 1 day, on 2026-01-02'],
    [13.9, '! expires in 13 days, on 2026-01-14'],
    [14, 'expires in 14 days, on 2026-01-15'],
    [-1, '! expired on 2025-12-31'],
  ])('describes a certificate with %d days left: %s', (days, text) => {
    const screen = screenOf({ certificateExpiryMs: now + days * dayMs });
    expect(screen.split('\n')[8]).toBe(`certificate: ${text}`);
  });

  it('shows the certificate that needs attention, and rejected files', () => {
    const days = (use: string, from: number, to: number) => ({
      use,
      validFromMs: now + from * dayMs,
      expiryMs: now + to * dayMs,
    });
    const screen = screenOf({
      certificates: [days('server', -0.5, 0.5), days('peer', -1, 2), days('ca', -300, 9)],
      tlsFiles: [{ use: 'server' }, { use: 'peer', refusal: 'a is not the key of b' }],
    });
    expect(screen.split('\n').slice(8, 10)).toEqual([
      'certificate: ! ca expires in 9 days, on 2026-01-10 (server 12h0m, peer 2d)',
      'certificate: ! new peer files were rejected: a is not the key of b',
    ]);
  });

  it.each([
    [1, '1 voter, needs 1, can lose 0'],
    [2, '2 voters, needs 2, can lose 0'],
    [3, '3 voters, needs 2, can lose 1'],
    [4, '4 voters, needs 3, can lose 1'],
    [5, '5 voters, needs 3, can lose 2'],
  ])('computes the quorum for %d voters', (count, text) => {
    const servers = Array.from({ length: count }, () => ({ id: 'n', addr: 'a', voter: true }));
    expect(screenOf({ servers }).split('\n')[4]).toBe(`quorum:      ${text}`);
  });

  it.each<[string, (id: string) => number | undefined, string]>([
    ['n3', (id) => (id === 'n3' ? 2000 : 10), '2 of 3 voters in contact, needs 2, can lose 0 more'],
    ['n2 and n3', () => undefined, '1 of 3 voters in contact, needs 2, quorum lost'],
    ['the non-voter', (id) => (id === 'n4' ? 9000 : 10), '3 voters, needs 2, can lose 1'],
  ])(
    'shows the remaining fault tolerance when the leader cannot reach %s',
    (_who, contactMs, text) => {
      const screen = screenOf({}, leaderOf(healthy.servers ?? [], contactMs));
      expect(screen.split('\n')[4]).toBe(`quorum:      ${text}`);
    },
  );

  it('does not count a voter that responds but cannot vote', () => {
    const leader = leaderOf(healthy.servers ?? [], () => 10);
    leader.servers = leader.servers.map((one) =>
      one.id === 'n3' ? { ...one, state: 'not-voting' } : one,
    );
    expect(screenOf({}, leader)).toContain('2 of 3 voters can vote, needs 2, can lose 0 more');
    expect(statusRecord(leader, assessed(leader))).toMatchObject({
      quorum: { in_contact: 3, can_lose_now: 0 },
    });
  });

  it('does not report all voters as reachable without a leader', () => {
    const status = completeStatus({ ...healthy, leaderContactMs: 10 });
    const leaderless = formatStatus(status, assessed(status));
    expect(leaderless.split('\n')[4]).toBe(
      'quorum:      3 voters, needs 2, failure tolerance unknown',
    );
  });

  it.each([
    [59_000, '59s'],
    [60_000, '1m'],
    [3_600_000, '1h0m'],
    [90_000_000, '1d1h'],
  ])('writes an age of %d ms as %s', (uptimeMs, text) => {
    expect(screenOf({ uptimeMs }).split('\n')[0]).toMatch(new RegExp(`up ${text}$`));
  });

  it('escapes terminal control sequences', () => {
    expect(screenOf({ nodeId: '\x1b[2J' })).toContain('\\x1b[2J');
  });
});

it('shows the alarms of the node', () => {
  const alarm = { kind: 'damaged-file', severity: 'critical', message: 'torn', remedy: 'fix it' };
  const status = completeStatus({
    ...healthy,
    alarms: [{ ...alarm, sinceMs: now }],
  });
  expect(formatStatus(status, assessed(status))).toContain('\nalarm:       ! torn\n');
  expect(statusRecord(status, assessed(status))).toMatchObject({
    alarms: [{ ...alarm, subject: null, since_ms: now }],
  });
});

it('shows the age of the latest backup, and nodes whose backup failed', () => {
  const backup = {
    intervalMs: 3_600_000,
    lastSuccessMs: now - 7_200_000,
    lastSuccessNode: 'n2',
    failure: 'backup-command exited with code 1',
    failingNodes: ['n3'],
  };
  const status = completeStatus({ ...healthy, backup });
  const lines = formatStatus(status, assessed(status)).split('\n');
  expect(lines.filter((line) => line.startsWith('backup'))).toEqual([
    'backup:      ! last backup 2h0m ago by n2, expected every 1h0m',
    'backup:      ! backup-command exited with code 1',
    "backup:      ! failed on n3: run 'mokv check' for details",
  ]);
});

it('has the same numbers in JSON', () => {
  const leader = leaderOf(healthy.servers ?? [], (id) => (id === 'n3' ? 5000 : 10));
  const status = completeStatus(healthy);
  expect(statusRecord(status, { ...assessed(leader), findings: [] })).toMatchInlineSnapshot(`
    {
      "alarms": [],
      "backup": null,
      "certificate_expiry_ms": 1769083200000,
      "certificates": [
        {
          "expiry_ms": 1769083200000,
          "subject": "",
          "use": "server",
          "valid_from_ms": 0,
        },
      ],
      "clients": null,
      "cluster": {
        "id": null,
        "version": 1,
      },
      "disk": null,
      "election_timeout_ms": 1000,
      "findings": [],
      "hold": null,
      "leader": {
        "addr": "10.0.0.1:8400",
        "id": "n1",
      },
      "log": {
        "applied_index": 48213,
        "bytes": 1536,
        "commit_index": 48213,
        "last_index": 48215,
        "snapshot_index": 40000,
      },
      "memory": null,
      "node": {
        "behind": null,
        "commit": null,
        "drained": false,
        "id": "n2",
        "lag_ms": null,
        "leader_contact_ms": null,
        "not_ready_reason": null,
        "operations_per_second": 1200,
        "ready": true,
        "role": "follower",
        "rss_bytes": 104857600,
        "uptime_ms": 273600000,
        "version": "0.1.0",
      },
      "quorum": {
        "can_lose": 1,
        "can_lose_now": 0,
        "in_contact": 2,
        "needed": 2,
        "voters": 3,
      },
      "refused_files": [],
      "servers": [
        {
          "addr": "10.0.0.1:8400",
          "id": "n1",
          "state": "healthy",
          "voter": true,
        },
        {
          "addr": "10.0.0.2:8400",
          "id": "n2",
          "state": "healthy",
          "voter": true,
        },
        {
          "addr": "10.0.0.3:8400",
          "id": "n3",
          "state": "unreachable",
          "voter": true,
        },
        {
          "addr": "10.0.0.4:8400",
          "id": "n4",
          "state": "healthy",
          "voter": false,
        },
      ],
      "store": {
        "bytes": 88080384,
        "bytes_max": 1073741824,
        "compacted_revision": 0,
        "keys": 20114,
        "revision": 4000,
      },
      "term": 7,
    }
  `);
});

function screenOf(changes: mokv.v1.IStatusResponse, leader = healthyLeader(changes)): string {
  const status = completeStatus({ ...healthy, ...changes });
  return formatStatus(status, assessed(leader ?? status));
}

function assessed(status: mokv.v1.StatusResponse) {
  return assess({ status, pool: undefined, nodes: new Map([[status.nodeId, status]]), now });
}

/** Returns a leader that can reach every member. */
function healthyLeader({ leaderId, servers }: mokv.v1.IStatusResponse) {
  return leaderId === '' ? undefined : leaderOf(servers ?? healthy.servers ?? [], () => 10);
}

function leaderOf(
  servers: readonly mokv.v1.IRaftServer[],
  contactMs: (id: string) => number | undefined,
): mokv.v1.StatusResponse {
  const peers = servers.map(({ id }) => {
    const lastContactMs = contactMs(id ?? '');
    return {
      id: id ?? '',
      matchIndex: 48_213,
      ...(lastContactMs === undefined ? {} : { lastContactMs }),
    };
  });
  return completeStatus({
    ...healthy,
    nodeId: 'n1',
    role: 'leader',
    servers: [...servers],
    peers: peers.filter(({ id }) => id !== 'n1'),
  });
}

describe('memory usage', () => {
  const MiB = 2 ** 20;
  const used = { log: 30, store: 345, incoming: 0, history: 15, sessions: 2, clients: 22 };
  const queue = { name: 'requests', usedBytes: 0, waiting: 12, rejections: 1, stalls: 2 };
  const memory = {
    poolBytes: 784 * MiB,
    consumers: Object.entries(used).map(([name, size]) => ({ name, usedBytes: size * MiB })),
    queues: [queue, queue],
  };
  const clients = { connections: 16_384, watches: 100_000, leases: 100_000, pendingWrites: 4096 };

  it('shows the largest consumers that fit 80 columns', () => {
    const lines = screenOf({ memory, clients }).split('\n').slice(8, 11);
    expect(lines).toEqual([
      'memory:      414M of 784M pool: store 345M, log 30M, clients 22M, history 15M',
      'memory:      ! 24 calls waiting for memory',
      'clients:     16384 connected, 100000 watches, 100000 leases, 4096 pending writes',
    ]);
  });

  it('is null if the node reports none', () => {
    const status = completeStatus(healthy);
    expect(statusRecord(status, assessed(status))).toMatchObject({
      memory: null,
      clients: null,
    });
  });
});
