import { isInGrace } from './clock.ts';
import { diskMs, isResponsive, isSilent, isUnreached, stallMs } from './current.ts';
import type { ServerId } from './membership/configuration.ts';
import { hasQuorum } from './membership/quorum.ts';
import type { Progress } from './progress.ts';
import { stepDown } from './role.ts';
import type { Leadership, RaftState } from './state.ts';
import { handOver } from './transfer.ts';

const limits = {
  /**
   * The leader's disk counts as slower when two consecutive writes take this many times as long as the peers' writes.
   * On identical disks, an append takes one fsync, or three if it starts a segment.
   */
  betterFactor: 4,
  /**
   * Like `betterFactor`, but for a single write, which can take seven fsyncs: three for the append, two for the log
   * head and two for a new format version. The remainder allows for jitter.
   */
  singleWriteFactor: 10,
  /** A write is slow if it takes this many election timeouts. */
  slowWriteTimeouts: 0.5,
  /** A disk is slow once its consecutive slow writes add up to this many election timeouts. */
  slowDiskTimeouts: 5,
  /** How long a leader waits before yielding again if yielding did not help, in election timeouts. */
  retryTimeouts: 20,
} as const;

/**
 * A leader that makes no progress yields if a majority of voters could do better without it. Otherwise it stays: a slow
 * leader is better than none, and a leader that cannot commit still serves reads (docs/internals/decisions.md, "Leaders
 * must make progress").
 */
export function tickProgress(state: RaftState, leadership: Leadership): void {
  for (const peer of leadership.peers.values()) {
    if (isSilent(state, peer)) peer.hasLostSnapshot = false;
    if (!awaitsEntries(state, peer)) peer.servedAt = state.now;
  }
  if (state.commitIndex === state.log.lastIndex) leadership.committedAt = state.now;
  if (isInGrace(state) || leadership.transfer !== undefined) return;
  if (hasWorseDisk(state, leadership)) {
    noteGivingWay(state, leadership);
    handOver(state, leadership, 'its disk is much slower than those of the others');
  } else if (hasWorseLinks(state, leadership)) {
    noteGivingWay(state, leadership);
    stepDown(state, 'its entries do not reach a majority, its heartbeats do');
  }
}

function noteGivingWay(state: RaftState, { peers }: Leadership): void {
  const peerWriteMs = Math.max(...[...peers.values()].map(({ lastWriteMs }) => lastWriteMs));
  state.gaveWay = { at: state.now, term: state.persistence.term, peerWriteMs };
}

/** Whether a peer that responds to heartbeats is missing entries that it should be receiving. */
function awaitsEntries(state: RaftState, peer: Progress): boolean {
  // A large snapshot can take arbitrarily long, so it is not a stall unless the link has already failed.
  const hasLinkFailed = peer.hasLostSnapshot || isUnreached(state, peer);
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
  // Older versions and mökv do not report disk latency, so infer it from how long their response has been outstanding.
  const peerMs = (peer: Progress): number =>
    peer.tellsOfDisk && isUnreached(state, peer)
      ? diskMs(peer)
      : Math.max(diskMs(peer), state.now - peer.servedAt);
  const betterMs = Math.max(
    Math.min(own.lastWriteMs, own.writingMs) / limits.betterFactor,
    diskMs(own) / limits.singleWriteFactor,
  );
  return areMajority(state, leadership, (peer) => peerMs(peer) <= betterMs);
}

/**
 * Whether commits are blocked only by stalled replication to some peers, and the other voters could elect a leader.
 * Only an election can show whether they can reach each other.
 */
function hasWorseLinks(state: RaftState, leadership: Leadership): boolean {
  const { now, settings, gaveWay } = state;
  if (now - leadership.committedAt < stallMs(state)) return false;
  if (gaveWay && now - gaveWay.at < limits.retryTimeouts * settings.electionTimeoutMs) return false;
  if (isOnlySlow(state, leadership)) return false;
  const peers = [...leadership.peers.values()];
  const responsive = peers.filter((peer) => isResponsive(state, peer));
  const isCutOff = (peer: Progress): boolean =>
    isUnreached(state, peer) || (isSilent(state, peer) && campaignsAmong(responsive, peer.id));
  const wouldAcknowledge = (peer: Progress | undefined): boolean =>
    peer !== undefined && (isCutOff(peer) || peer.matchIndex > state.commitIndex);
  const wouldCommit = hasQuorum(
    state.membership.configuration,
    (voter) => voter === state.id || wouldAcknowledge(leadership.peers.get(voter)),
  );
  const isIdle = (peer: Progress): boolean => peer.writingMs === 0;
  return wouldCommit && peers.some(isCutOff) && areMajority(state, leadership, isIdle);
}

/** Whether entries reach a majority whose disks are making progress, each at roughly the latency of its last write. */
function isOnlySlow(state: RaftState, { peers }: Leadership): boolean {
  return hasQuorum(state.membership.configuration, (voter) => {
    const peer = peers.get(voter);
    if (peer === undefined) return voter === state.id;
    const isReached = isResponsive(state, peer) && !isUnreached(state, peer);
    return isReached && peer.writingMs <= limits.betterFactor * peer.lastWriteMs;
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
  const fit = [...leadership.peers.values()].filter(
    (peer) => isResponsive(state, peer) && test(peer),
  );
  return hasQuorum(state.membership.configuration, (voter) => {
    const peer = leadership.peers.get(voter);
    if (peer === undefined) return false;
    if (isResponsive(state, peer)) return fit.includes(peer);
    return campaignsAmong(fit, voter);
  });
}

/** A voter that asks these peers for pre-votes is alive, even if the leader cannot reach it. */
function campaignsAmong(peers: readonly Progress[], voter: ServerId): boolean {
  return peers.some(({ candidates }) => candidates?.includes(voter));
}

/** Updates the slow-write total after a write becomes durable. */
export function noteWrite(state: RaftState): void {
  const { lastWriteMs: ms } = state.persistence.writeTimes(state.now);
  const isSlow = ms >= limits.slowWriteTimeouts * state.settings.electionTimeoutMs;
  state.slowWritesMs = isSlow ? state.slowWritesMs + ms : 0;
}

/** Whether every write in the last several seconds was slow. */
export function hasSlowDisk({ slowWritesMs, settings, persistence, now }: RaftState): boolean {
  if (persistence.writeTimes(now).lastWriteMs === 0) return false;
  return slowWritesMs >= limits.slowDiskTimeouts * settings.electionTimeoutMs;
}
