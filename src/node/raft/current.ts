import { quorumIndex } from './membership/quorum.ts';
import type { WriteTimes } from './persistence.ts';
import type { Progress } from './progress.ts';
import type { Leadership, RaftState } from './state.ts';

const limits = {
  /** In election timeouts: how far a current node may lag in a cluster with fast disks. */
  lagTimeouts: 3,
  /**
   * A node may lag by so many writes of the majority more. Its own write may have begun just before
   * an entry came, and one that also changes the head of the log has three syncs.
   */
  lagWrites: 3,
  /** In election timeouts: a majority that is slower than this counts as this slow. */
  paceTimeoutsMax: 5,
  /** In election timeouts: a follower whose writes take this long, and ... */
  heldUpTimeouts: 0.25,
  /** ... so many times as long as those of the majority, is too slow for reads. */
  heldUpFactor: 4,
} as const;

/**
 * The one definition of "current" (docs/running/half-broken.md): the node has applied what a
 * majority had committed a few seconds ago. Where a majority of the disks is slow, it gets more
 * time. A node that knows no leader is not current either (status.ts).
 */
export function isCurrent({ settings, paceMs }: RaftState, lagMs: number | undefined): boolean {
  const { electionTimeoutMs } = settings;
  const lagMsMax = limits.lagTimeouts * electionTimeoutMs + limits.lagWrites * paceMs;
  return lagMs !== undefined && lagMs <= lagMsMax;
}

/** Whether a linearizable read would wait much longer on this follower than on its leader. */
export function isHeldUp(state: RaftState): boolean {
  const { role, settings, persistence, lag, paceMs, now } = state;
  if (role.type !== 'follower' || role.leader === undefined) return false;
  const slowMs = limits.heldUpTimeouts * settings.electionTimeoutMs;
  const times = persistence.writeTimes(now);
  const isSlow =
    times.writingMs > 0 && diskMs(times) >= Math.max(slowMs, limits.heldUpFactor * paceMs);
  return isSlow || !isCurrent(state, lag.msAt(now) ?? 0);
}

/**
 * Returns an index after which nothing is committed. Until its noop is, a leader does not know what
 * the leaders before it have committed.
 */
export function commitBound({ commitIndex }: RaftState, { startIndex }: Leadership): number {
  return Math.max(commitIndex, startIndex);
}

/** Notes what is committed now, for the leader and each of its peers, and how fast a majority writes. */
export function measureLag(state: RaftState, leadership: Leadership): void {
  const index = commitBound(state, leadership);
  state.lag.committed(index, state.now);
  for (const peer of leadership.peers.values()) peer.lag.committed(index, state.now);
  // The majority with the shortest times is the one with the highest negative times.
  const negativeMs = quorumIndex(state.membership.configuration, (voter) => {
    if (voter === state.id) return -diskMs(state.persistence.writeTimes(state.now));
    const peer = leadership.peers.get(voter);
    return peer !== undefined && isResponsive(state, peer)
      ? -diskMs(peer)
      : Number.NEGATIVE_INFINITY;
  });
  if (!Number.isFinite(negativeMs)) return;
  const paceMsMax = limits.paceTimeoutsMax * state.settings.electionTimeoutMs;
  state.paceMs = Math.round(Math.min(Math.abs(negativeMs), paceMsMax));
}

/** Whether the peer accepts heartbeats within the lease, so that its vote can be had. */
export function isResponsive({ now, settings }: RaftState, peer: Progress): boolean {
  const { acceptsHeartbeats, contactAt = Number.NEGATIVE_INFINITY } = peer;
  return acceptsHeartbeats && now - contactAt < settings.leaderLeaseTimeoutMs;
}

/** How long a write to a node's disk takes, by the last one and the one under way. */
export function diskMs(times: WriteTimes): number {
  return Math.max(times.writingMs, times.lastWriteMs);
}

export function isSilent({ now, settings }: RaftState, { contactAt }: Progress): boolean {
  return contactAt === undefined || now - contactAt >= settings.leaderLeaseTimeoutMs;
}

/** Whether entries do not reach this peer, though heartbeats do. */
export function isUnreached(state: RaftState, peer: Progress): boolean {
  return state.now - peer.servedAt >= stallMs(state);
}

/** How long replication may make no progress. It is enough to replace a connection that broke silently. */
export function stallMs({ settings }: RaftState): number {
  return settings.rpcTimeoutMs + settings.electionTimeoutMs;
}
