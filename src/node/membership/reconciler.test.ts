import { afterEach, describe, expect, it } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { advanceUntil, fakeClockForEachTest } from '../../../test/support/fake-clock.ts';
import { healthyNodeFields } from '../../../test/support/raft/leader-status.ts';
import type { Member } from '../gossip/core/output.ts';
import type { Server } from '../raft/membership/configuration.ts';
import { type ConfigurationChange, configurationAfter } from '../raft/membership/membership.ts';
import type { PeerStatus, RaftStatus } from '../raft/status.ts';
import type { AuditObject } from '../server/audit.ts';
import { buildGossipTags } from './own-tags.ts';
import { MembershipReconciler } from './reconciler.ts';

fakeClockForEachTest();

/** In-memory gossip pool and Raft, in which membership changes apply immediately. */
class World {
  readonly log = new CapturedLog();
  readonly changes: string[] = [];
  readonly deeds: string[] = [];
  readonly members = new Map<string, ReadonlyMap<string, string>>();
  servers: readonly Server[] = [server('n1')];
  role: RaftStatus['role'] = 'leader';
  refusals = 0;
  readonly blank = new Set<string>();
  /** Members that accept connections but never respond. */
  readonly hanging = new Set<string>();
  readonly lagging = new Set<string>();
  readonly expelled = new Set<string>();
  readonly pending = {
    names: [] as string[],
    remove: async (_: unknown, id: string): Promise<boolean> => {
      this.pending.names = this.pending.names.filter((name) => name !== id);
      return true;
    },
  };
  readonly #running: MembershipReconciler[] = [];

  run(id: string, joinToken?: string, nonVoter = false): void {
    const tags = { rpcAddress: `${id}:8400`, joinToken, nonVoter };
    this.members.set(id, buildGossipTags(tags, []));
    const pool = {
      members: () => [...this.members].map(([name, shown]) => memberOf(name, shown)),
      setTags: (shown: ReadonlyMap<string, string>) => void this.members.set(id, shown),
      prune: (name: string) => void this.members.delete(name),
    };
    const membership = {
      verify: async (member: { readonly id: string; readonly address: string }) => {
        if (this.hanging.has(member.id)) await new Promise(() => {});
        return { ...member, speaksMokv: true, clusterId: undefined, clusterVersion: 2 };
      },
      changeNow: async (_: unknown, change: ConfigurationChange) => this.#change(change),
    };
    const raft = () => ({
      ...statusOf(id === 'n1' ? this.role : 'follower', this.servers),
      leader: { id: 'n1', address: 'n1:8400' },
      isBlank: this.blank.has(id),
      isRemoved: false,
      expelled: this.expelled,
      peers: this.servers.map((one) =>
        peerOf(one.id, this.lagging.has(one.id), this.blank.has(one.id)),
      ),
    });
    const options = {
      id,
      tags,
      pool,
      raft,
      membership,
      pendingVoters: this.pending,
      log: this.log,
      audit: this,
    };
    this.#running.push(new MembershipReconciler({ ...options, removeDeadAfterMs: undefined }));
  }

  recordNodeAction(method: string, { member }: AuditObject): void {
    this.deeds.push(`${method} ${member}`);
  }

  tag(id: string, tag: string): string | undefined {
    return this.members.get(id)?.get(tag);
  }

  close(): void {
    for (const one of this.#running) one.close();
  }

  #change(change: ConfigurationChange): boolean {
    if (this.refusals > 0) {
      this.refusals -= 1;
      throw new Error('not now');
    }
    const after = configurationAfter({ servers: this.servers }, change);
    if (after.type !== 'changed') throw new Error(JSON.stringify(after));
    this.servers = after.configuration.servers;
    if (change.type === 'demoteVoter') this.blank.delete(change.id);
    if ('id' in change) this.changes.push(`${change.type} ${change.id}`);
    return true;
  }
}

function peerOf(id: string, isLagging: boolean, isBlank: boolean): PeerStatus {
  const progress = { state: 'pipeline', matchIndex: 1, nextIndex: 2, inflight: 0 } as const;
  const times = { lastContactMs: 0, lagMs: 0, writingMs: 0, unreachedMs: 0, isStale: false };
  const health = { acceptsHeartbeats: !isBlank, isResponsive: !isBlank, isCurrent: !isLagging };
  return { id, ...progress, ...times, ...health, isBlank };
}

describe('invited nodes', () => {
  let world: World;

  afterEach(() => world.close());

  function invite(...names: string[]): void {
    world = new World();
    world.pending.names = names;
    world.run('n1');
  }

  const joined = (id: string) => advanceUntil(`${id} to join`, () => !world.tag(id, 'join'));
  const pendingCount = (count: number) =>
    advanceUntil('the list to shrink', () => world.pending.names.length === count);

  it('stay non-voters until three nodes have caught up', async () => {
    invite('n2', 'n3');
    world.lagging.add('n3');
    for (const id of ['n2', 'n3']) {
      world.run(id, id);
      await joined(id);
    }
    await advanceUntil('the next poll', () => !world.tag('n1', 'joined'));
    expect(world.changes).toEqual(['addNonvoter n2', 'addNonvoter n3']);
    world.lagging.clear();
    await pendingCount(0);
    expect(world.deeds.slice(2)).toEqual(['PromoteMember n2', 'PromoteMember n3']);
  });

  it.each([
    ['empty', 'token'],
    ['with their data', undefined],
  ])('can return %s after an expulsion', async (_, token) => {
    invite('n3');
    world.servers = [server('n1'), server('n2')];
    world.expelled.add('n3');
    world.run('n3', token);
    await pendingCount(0);
    expect(world.changes).toEqual(['addNonvoter n3', 'addVoter n3']);
  });

  it('are never promoted if they are configured as non-voters', async () => {
    invite('n3');
    world.servers = [server('n1'), server('n2')];
    world.run('n3', 'token', true);
    await pendingCount(0);
    expect(world.changes).toEqual(['addNonvoter n3']);
  });
});

describe('MembershipReconciler', () => {
  let world: World;

  afterEach(() => world.close());

  it('promotes a joining node once, then both nodes clear their tags', async () => {
    world = new World();
    world.run('n1');
    world.run('n2', 'token');
    await advanceUntil('the wish to be fulfilled', () => world.changes.length > 0);
    await advanceUntil('the node to take its tag back', () => !world.tag('n2', 'join'));
    await advanceUntil('the leader to take its tag back', () => !world.tag('n1', 'joined'));
    expect(world.changes).toEqual(['addNonvoter n2', 'addVoter n2']);
    expect(world.deeds).toEqual(['AddMember n2']);
  });

  it('updates relocated servers, including itself, and swaps addresses in one change', async () => {
    world = new World();
    world.servers = [
      { ...server('n1'), address: 'n2:8400' },
      { ...server('n2'), address: 'n1:8400' },
    ];
    world.run('n1');
    world.run('n2');
    await advanceUntil('the move', () => world.servers[0]?.address === 'n1:8400');
    expect(world.servers.map(({ address }) => address)).toEqual(['n1:8400', 'n2:8400']);
    expect(world.deeds.toSorted()).toEqual(['MoveMember n1', 'MoveMember n2']);
  });

  it('does nothing on a follower', async () => {
    world = new World();
    world.role = 'follower';
    world.run('n1');
    world.run('n2', 'token');
    world.run('n3', 'done');
    world.members.set('n4', new Map([['joined', 'done']]));
    await advanceUntil('a poll of all', () => !world.tag('n3', 'join'));
    expect(world.changes).toEqual([]);
  });

  it('demotes and promotes a voter that asks to join, and never removes it', async () => {
    world = new World();
    world.servers = [server('n1'), server('n2')];
    world.blank.add('n2');
    world.run('n1');
    world.run('n2', 'token');
    await advanceUntil('the node to take its tag back', () => !world.tag('n2', 'join'));
    expect(world.changes).toEqual(['demoteVoter n2', 'addVoter n2']);
    expect(world.deeds).toEqual(['ReplaceMember n2']);
  });

  it('promotes a demoted voter whose volume returns, under a new leader and without a request', async () => {
    world = new World();
    world.servers = ['n1', 'n2', 'n3'].map(server);
    world.blank.add('n3');
    world.lagging.add('n3');
    world.run('n1');
    world.run('n3', 'token');
    await advanceUntil('the demotion', () => world.changes.length > 0);
    world.close();
    world.lagging.clear();
    world.run('n1');
    world.run('n3');
    await advanceUntil('the promotion', () => world.changes.length > 1);
    expect(world.changes).toEqual(['demoteVoter n3', 'addVoter n3']);
  });

  it('promotes an empty node that an earlier leader has demoted', async () => {
    world = new World();
    world.servers = [server('n1'), { ...server('n2'), suffrage: 'nonvoter' }];
    world.run('n1');
    world.run('n2', 'token');
    await advanceUntil('the node to take its tag back', () => !world.tag('n2', 'join'));
    expect(world.changes).toEqual(['demoteVoter n2', 'addVoter n2']);
  });

  it('skips a voter that requested to join but has resumed voting', async () => {
    world = new World();
    world.servers = [server('n1'), server('n2')];
    world.run('n1');
    world.run('n2', 'token');
    await advanceUntil('the node to take its tag back', () => !world.tag('n2', 'join'));
    expect(world.changes).toEqual([]);
  });

  it('withdraws the join request of a non-voter that was added while alone in the pool', async () => {
    world = new World();
    world.servers = [server('n1'), { ...server('n2'), suffrage: 'nonvoter' }];
    world.run('n2', 'token');
    expect(world.tag('n2', 'join')).toBe('token');
    await advanceUntil('the node to take its tag back', () => !world.tag('n2', 'join'));
  });

  it('promotes other nodes while one identity check hangs', async () => {
    world = new World();
    world.hanging.add('n2');
    world.run('n1');
    for (const id of ['n2', 'n3', 'n4']) world.run(id, `token of ${id}`);
    await advanceUntil('the others to be added', () => world.changes.length === 4);
    expect(world.servers).toEqual(['n1', 'n3', 'n4'].map(server));
  });

  it('forgets a node that has left the pool', async () => {
    world = new World();
    world.expelled.add('n2');
    world.run('n1');
    const tags = buildGossipTags(
      { rpcAddress: 'n2:8400', joinToken: 'token', nonVoter: false },
      [],
    );
    const warnings = () => world.log.lines.filter(({ message }) => message.includes('was removed'));
    world.members.set('n2', tags);
    await expect.poll(warnings).toHaveLength(1);
    world.members.delete('n2');
    world.run('n3', 'other');
    await advanceUntil('a later poll', () => world.changes.length > 0);
    world.members.set('n2', tags);
    await expect.poll(warnings).toHaveLength(2);
  });

  it('retries a failed step and logs why', async () => {
    world = new World();
    world.refusals = 1;
    world.run('n1');
    world.run('n2', 'token');
    await advanceUntil('the second attempt', () => world.changes.length > 0);
    expect(world.log.lines[0]).toEqual({
      level: 'warn',
      facts: { member: 'n2', step: 'add', reason: 'not now', delayMs: 1000 },
      message: 'membership does not follow gossip yet',
    });
  });
});

function server(id: string): Server {
  return { id, address: `${id}:8400`, suffrage: 'voter' };
}

function memberOf(name: string, tags: ReadonlyMap<string, string>): Member {
  const place = { address: Uint8Array.of(127, 0, 0, 1), port: 8401 };
  const versions = { statusLTime: 1, incarnation: 1, vsn: new Uint8Array(6) };
  return { name, tags, status: 'alive', ...place, ...versions };
}

function statusOf(role: RaftStatus['role'], servers: readonly Server[]): RaftStatus {
  return {
    role,
    term: 1,
    leader: undefined,
    ...healthyNodeFields,
    leaderContactMs: 0,
    isBlank: false,
    isRemoved: false,
    commitIndex: 1,
    lastIndex: 1,
    durableIndex: 1,
    snapshotIndex: 0,
    logBytes: 0,
    configuration: { servers },
    configurationIndex: 1,
    peers: [],
  };
}
