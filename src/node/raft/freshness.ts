import { quorumIndex } from './membership/quorum.ts';
import type { WriteTimes } from './persistence.ts';
import type { Progress } from './progress.ts';
import type { Leadership, RaftState } from './state.ts';

const limits = {
  /** How far an up-to-date node may lag in a cluster with fast disks, in election timeouts. */
  lagTimeouts: 3,
  /**
   * Additional lag allowed for slow disks, as a multiple of the quorum's disk write latency. One write's latency is not
   * enough: an entry may have to wait for the previous write to finish, and some writes need three fsyncs.
   */
  lagWrites: 3,
  /** Upper bound on the estimate of the quorum's disk write latency (`paceMs`), in election timeouts. */
  paceTimeoutsMax: 5,
  /**
   * Minimum disk write latency, in election timeouts, at which a follower is considered too slow to serve linearizable
   * reads.
   */
  slowFollowerTimeouts: 0.25,
  /**
   * A follower is considered too slow to serve linearizable reads only if its disk write latency is also at least this
   * many times the quorum's.
   */
  slowFollowerFactor: 4,
} as const;

/**
 * The single definition of "up to date" (docs/running/slow-nodes.md): the node has applied everything that was
 * committed as of a few seconds ago. The allowance grows if a majority of disks is slow. A node without a leader is
 * never up to date (status.ts).
 */
export function isWithinLagLimit(
  { settings, paceMs }: RaftState,
  lagMs: number | undefined,
): boolean {
  const { electionTimeoutMs } = settings;
  const lagMsMax = limits.lagTimeouts * electionTimeoutMs + limits.lagWrites * paceMs;
  return lagMs !== undefined && lagMs <= lagMsMax;
}

/** Whether a linearizable read would wait much longer on this follower than on its leader. */
export function isTooSlowForReads(state: RaftState): boolean {
  const { role, settings, persistence, lag, paceMs, now } = state;
  if (role.type !== 'follower' || role.leader === undefined) return false;
  const slowMs = limits.slowFollowerTimeouts * settings.electionTimeoutMs;
  const times = persistence.writeTimes(now);
  const isSlow =
    times.writingMs > 0 && diskMs(times) >= Math.max(slowMs, limits.slowFollowerFactor * paceMs);
  return isSlow || !isWithinLagLimit(state, lag.msAt(now) ?? 0);
}

/**
 * Returns an upper bound on the cluster's commit index. Until the no-op entry that starts its term commits, a new
 * leader cannot tell how many entries earlier leaders committed.
 */
export function commitBound({ commitIndex }: RaftState, { startIndex }: Leadership): number {
  return Math.max(commitIndex, startIndex);
}

/**
 * Updates the lag trackers of the leader and its peers with the current upper bound on the commit index, and recomputes
 * the quorum's disk write latency.
 */
export function measureLag(state: RaftState, leadership: Leadership): void {
  const index = commitBound(state, leadership);
  state.lag.recordCommit(index, state.now);
  for (const peer of leadership.peers.values()) peer.lag.recordCommit(index, state.now);
  // Find the write latency of the slowest disk in the fastest majority. `quorumIndex` treats higher values as better,
  // so the latencies are negated.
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

/** Whether the peer has accepted a heartbeat within the lease timeout, and is therefore available to vote. */
export function isResponsive({ now, settings }: RaftState, peer: Progress): boolean {
  const { acceptsHeartbeats, contactAt = Number.NEGATIVE_INFINITY } = peer;
  return acceptsHeartbeats && now - contactAt < settings.leaderLeaseTimeoutMs;
}

/** Estimates a node's disk write latency from its last write and the write in progress. */
export function diskMs(times: WriteTimes): number {
  return Math.max(times.writingMs, times.lastWriteMs);
}

export function isSilent({ now, settings }: RaftState, { contactAt }: Progress): boolean {
  return contactAt === undefined || now - contactAt >= settings.leaderLeaseTimeoutMs;
}

/** Whether replication to this peer is stalled even though heartbeats get through. */
export function isReplicationStalled(state: RaftState, peer: Progress): boolean {
  return state.now - peer.servedAt >= stallMs(state);
}

/**
 * How long replication may make no progress before it counts as stalled. Long enough to replace a silently broken
 * connection.
 */
export function stallMs({ settings }: Pick<RaftState, 'settings'>): number {
  return settings.rpcTimeoutMs + settings.electionTimeoutMs;
}
