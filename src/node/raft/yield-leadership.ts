import { isInGrace } from './clock.ts';
import { diskMs, isReplicationStalled, isResponsive, isSilent, stallMs } from './freshness.ts';
import type { ServerId } from './membership/configuration.ts';
import { hasQuorum } from './membership/quorum.ts';
import type { Progress } from './progress.ts';
import { slowWriteMs } from './ranking.ts';
import { stepDown } from './role.ts';
import type { Leadership, RaftState } from './state.ts';
import { transferOrStepDown } from './transfer.ts';

const limits = {
  /**
   * The leader's disk is considered slower than a peer's if two consecutive writes each take this many times as long as
   * the peer's. The factor exceeds normal variation: an append takes one fsync, or three if it starts a new log
   * segment.
   */
  slowerDiskFactor: 4,
  /**
   * The leader's disk is also considered slower than a peer's if a single write takes this many times as long. A normal
   * write can take up to seven fsyncs (three to append, two to update the log head and two to upgrade the storage
   * format), and the factor adds a margin for jitter.
   */
  singleWriteFactor: 10,
  /** A disk is slow once its consecutive slow writes add up to this many election timeouts. */
  slowDiskTimeouts: 5,
  /**
   * Cooldown, in election timeouts, after stepping down because of stalled replication. Until it ends, the node ranks
   * as unfit to lead, and does not step down for that reason again if it is re-elected.
   */
  retryTimeouts: 20,
} as const;

/**
 * Gives up leadership if this leader's disk or network links are blocking progress and a majority of voters could do
 * better without it. Otherwise the node remains leader: a slow leader is better than none, and a leader that cannot
 * commit still serves reads (docs/internals/decisions.md, "Leaders must make progress").
 */
export function tickProgress(state: RaftState, leadership: Leadership): void {
  for (const peer of leadership.peers.values()) {
    if (isSilent(state, peer)) peer.hasLostSnapshot = false;
    if (!awaitsEntries(state, peer)) peer.servedAt = state.now;
  }
  if (state.commitIndex === state.log.lastIndex) leadership.committedAt = state.now;
  if (isInGrace(state) || leadership.transfer !== undefined) return;
  if (hasWorseDisk(state, leadership)) {
    recordYield(state, leadership);
    transferOrStepDown(state, leadership, 'its disk is much slower than those of the others');
  } else if (hasWorseLinks(state, leadership)) {
    recordYield(state, leadership);
    state.unfitUntil = state.now + limits.retryTimeouts * state.settings.electionTimeoutMs;
    stepDown(state, 'its entries do not reach a majority, its heartbeats do');
  }
}

function recordYield(state: RaftState, { peers }: Leadership): void {
  const peerWriteMs = Math.max(...[...peers.values()].map(({ lastWriteMs }) => lastWriteMs));
  state.lastYield = { at: state.now, term: state.persistence.term, peerWriteMs };
}

/** Whether a peer that responds to heartbeats is missing entries that it should be receiving. */
function awaitsEntries(state: RaftState, peer: Progress): boolean {
  // Sending a large snapshot can take arbitrarily long, so a transfer in progress counts as stalled replication only if
  // an earlier transfer failed or replication was already stalled.
  const hasLinkFailed = peer.hasLostSnapshot || isReplicationStalled(state, peer);
  const getsSnapshot = peer.state === 'snapshot' && !hasLinkFailed;
  const isExcused = isSilent(state, peer) || getsSnapshot || peer.snapshotFrom !== undefined;
  return peer.matchIndex < state.log.lastIndex && !isExcused;
}

/**
 * Whether the leader's disk is much slower than a majority's. The leader applies only locally durable entries, so a
 * slow disk delays every client.
 */
function hasWorseDisk(state: RaftState, leadership: Leadership): boolean {
  const own = state.persistence.writeTimes(state.now);
  if (own.writingMs < state.settings.electionTimeoutMs && !hasSlowDisk(state)) return false;
  // Go mökv does not report disk latency, so infer it from how long its response has been outstanding.
  const peerMs = (peer: Progress): number =>
    peer.reportsDiskLatency && isReplicationStalled(state, peer)
      ? diskMs(peer)
      : Math.max(diskMs(peer), state.now - peer.servedAt);
  const betterMs = Math.max(
    Math.min(own.lastWriteMs, own.writingMs) / limits.slowerDiskFactor,
    diskMs(own) / limits.singleWriteFactor,
  );
  return areMajority(state, leadership, (peer) => peerMs(peer) <= betterMs);
}

/**
 * Whether the leader's network links appear to be at fault: commits are blocked only by stalled replication to some
 * peers, and the other voters are numerous enough to elect a new leader. The only way to find out whether those voters
 * can reach each other is to let them hold an election.
 */
function hasWorseLinks(state: RaftState, leadership: Leadership): boolean {
  const { now, settings, lastYield } = state;
  if (now - leadership.committedAt < stallMs(state)) return false;
  if (lastYield && now - lastYield.at < limits.retryTimeouts * settings.electionTimeoutMs)
    return false;
  if (isOnlySlow(state, leadership)) return false;
  const peers = [...leadership.peers.values()];
  const responsive = peers.filter((peer) => isResponsive(state, peer));
  const isCutOff = (peer: Progress): boolean =>
    isReplicationStalled(state, peer) ||
    (isSilent(state, peer) && hasRequestedPreVote(responsive, peer.id));
  const wouldAcknowledge = (peer: Progress | undefined): boolean =>
    peer !== undefined && (isCutOff(peer) || peer.matchIndex > state.commitIndex);
  const wouldCommit = hasQuorum(
    state.membership.configuration,
    (voter) => voter === state.id || wouldAcknowledge(leadership.peers.get(voter)),
  );
  const isIdle = (peer: Progress): boolean => peer.writingMs === 0;
  return wouldCommit && peers.some(isCutOff) && areMajority(state, leadership, isIdle);
}

/**
 * Whether replication is merely slow rather than stuck: a majority of voters are receiving entries, and their current
 * disk writes are not taking much longer than their previous ones.
 */
function isOnlySlow(state: RaftState, { peers }: Leadership): boolean {
  return hasQuorum(state.membership.configuration, (voter) => {
    const peer = peers.get(voter);
    if (peer === undefined) return voter === state.id;
    const isReached = isResponsive(state, peer) && !isReplicationStalled(state, peer);
    return isReached && peer.writingMs <= limits.slowerDiskFactor * peer.lastWriteMs;
  });
}

/**
 * Whether the responsive peers that pass `test` form a majority without the leader. A voter that the leader cannot
 * reach counts if it is requesting pre-votes from those peers.
 */
function areMajority(
  state: RaftState,
  leadership: Leadership,
  test: (peer: Progress) => boolean,
): boolean {
  const eligible = [...leadership.peers.values()].filter(
    (peer) => isResponsive(state, peer) && test(peer),
  );
  return hasQuorum(state.membership.configuration, (voter) => {
    const peer = leadership.peers.get(voter);
    if (peer === undefined) return false;
    if (isResponsive(state, peer)) return eligible.includes(peer);
    return hasRequestedPreVote(eligible, voter);
  });
}

/**
 * Whether `voter` recently requested a pre-vote from any of these peers. If so, it is alive even if the leader cannot
 * reach it.
 */
function hasRequestedPreVote(peers: readonly Progress[], voter: ServerId): boolean {
  return peers.some(({ candidates }) => candidates?.includes(voter));
}

/**
 * Called after each disk write. Adds a slow write's duration to `slowWritesMs`, and resets the total after a fast
 * write.
 */
export function recordWriteLatency(state: RaftState): void {
  const { lastWriteMs: ms } = state.persistence.writeTimes(state.now);
  const isSlow = ms >= slowWriteMs(state);
  state.slowWritesMs = isSlow ? state.slowWritesMs + ms : 0;
}

/** Whether every write in the last several seconds was slow. */
export function hasSlowDisk({ slowWritesMs, settings, persistence, now }: RaftState): boolean {
  if (persistence.writeTimes(now).lastWriteMs === 0) return false;
  return slowWritesMs >= limits.slowDiskTimeouts * settings.electionTimeoutMs;
}
