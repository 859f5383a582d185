import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import type { Member } from '../gossip/core/output.ts';
import type { Server } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import { reconnectPool } from './reconnect-pool.ts';

type Pool = Readonly<Record<string, Member['status']>>;

const servers: readonly Server[] = [
  { id: 'n1', address: 'n1:8400', suffrage: 'voter' },
  { id: 'n2', address: 'n2:8400', suffrage: 'voter' },
  { id: 'n3', address: 'n3:8400', suffrage: 'nonvoter' },
];
const harness = new ReplicaHarness(['n1', 'n2', 'n3']);
harness.lead();
const status = { ...harness.replica.status(), configuration: { servers } };

const leading = (lastContactMs: number | undefined = 10): RaftStatus => ({
  ...status,
  peers: status.peers.map((peer) => ({ ...peer, lastContactMs })),
});
const following = (isBlank: boolean): RaftStatus => ({
  ...status,
  role: 'follower',
  leaderContactMs: 10,
  isBlank,
  peers: [],
  leader: { id: 'n1', address: 'n1:8400' },
});

describe('reconnectPool', () => {
  beforeEach(
    () => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }),
  );
  afterEach(() => void vi.useRealTimers());

  it.each<[string, string, RaftStatus, Pool, string[]]>([
    [
      'does not reconnect when all members are alive',
      'n1',
      leading(),
      { n2: 'alive', n3: 'alive' },
      [],
    ],
    [
      'reconnects to failed followers',
      'n1',
      leading(),
      { n2: 'failed', n3: 'failed' },
      ['n2:1', 'n3:1'],
    ],
    [
      'reconnects to an unknown voter, but waits for an unknown non-voter',
      'n1',
      leading(),
      {},
      ['n2:1'],
    ],
    [
      'does not reconnect to members that have left',
      'n1',
      leading(),
      { n2: 'left', n3: 'leaving' },
      [],
    ],
    ['reconnects a voter that restarted empty to the leader', 'n2', following(true), {}, ['n1:1']],
    [
      'reconnects to a failed leader',
      'n2',
      following(false),
      { n1: 'failed', n3: 'alive' },
      ['n1:1'],
    ],
    [
      'reconnects to the leader when a server is missing from the pool',
      'n2',
      following(false),
      { n1: 'alive' },
      ['n1:1'],
    ],
    [
      'does not reconnect a follower to a failed follower',
      'n2',
      following(false),
      { n1: 'alive', n3: 'failed' },
      [],
    ],
    ['reconnects a non-voter to the leader', 'n3', following(false), {}, ['n1:1']],
    [
      'does not reconnect while a non-voter may still request promotion',
      'n3',
      following(true),
      {},
      [],
    ],
    [
      'does not reconnect before the node is in its Raft configuration',
      'n4',
      following(false),
      {},
      [],
    ],
  ])('%s', async (_, ...[id, raft, pool, expected]) => {
    expect(await triedWithin(1000, { id, raft: () => raft, pool })).toEqual(expected);
  });

  it('skips a member with no Raft contact since it failed', async () => {
    const stoppedAt = performance.now();
    const raft = () => leading(performance.now() - stoppedAt);
    expect(await triedWithin(60_000, { id: 'n1', raft, pool: { n2: 'failed' } })).toEqual([]);
  });

  it('backs off between attempts', async () => {
    const tried = await triedWithin(120_000, { id: 'n1', raft: leading, pool: { n2: 'failed' } });
    expect(tried.length).toBe(7);
  });

  it('falls back to the last known gossip address', async () => {
    const scene = { id: 'n1', raft: leading, tells: false };
    expect(await triedWithin(1000, { ...scene, pool: { n2: 'failed' } })).toEqual(['10.0.0.9:2']);
    expect(await triedWithin(1000, { ...scene, pool: {} })).toEqual([]);
  });
});

interface Scene {
  readonly id: string;
  readonly raft: () => RaftStatus;
  readonly pool: Pool;
  readonly tells?: boolean;
}

async function triedWithin(ms: number, { id, raft, pool, tells = true }: Scene): Promise<string[]> {
  const tried: string[] = [];
  const members = Object.entries<Member['status']>({ ...pool, [id]: 'alive' }).map(
    ([name, status]): Member => ({
      name,
      status,
      address: Uint8Array.of(10, 0, 0, 9),
      port: 2,
      tags: new Map(),
      statusLTime: 1,
      incarnation: 1,
      vsn: new Uint8Array(6),
    }),
  );
  const end = reconnectPool({
    id,
    raft,
    log: new CapturedLog(),
    pool: {
      members: () => members,
      reconnect: async (address) => void tried.push(formatHostPort(address)),
    },
    transport: {
      probe: async (peer) => ({
        speaksMokv: true,
        clusterId: undefined,
        clusterVersion: 1,
        gossipAddress: tells ? `${peer.id}:1` : undefined,
      }),
    },
  });
  await vi.advanceTimersByTimeAsync(ms);
  end();
  return tried;
}
