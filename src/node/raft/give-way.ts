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
   * Other disks are better when two writes in a row take this many times as long as theirs. On equal disks an append
   * takes one sync, or three if it starts a segment.
   */
  betterFactor: 4,
  /**
   * The same for a single write, which can take seven syncs: three for the append, two for the head of the log and two
   * for a new format version. The rest allows for jitter.
   */
  singleWriteFactor: 10,
  /** In election timeouts: a write that takes this long is slow, ... */
  slowWriteTimeouts: 0.5,
  /** ... and so is a disk whose slow writes in a row have taken this long. */
  slowDiskTimeouts: 5,
  /** In election timeouts: a leader that gave way in vain tries that again after this time. */
  retryTimeouts: 20,
} as const;

/**
 * A leader that makes no progress gives way if a majority of the voters could do better without it.
 * Otherwise it stays: a slow leader is better than none, and one that cannot commit still serves
 * reads (docs/internals/decisions.md, "A leader is judged by its progress").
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

/** Whether a peer that answers heartbeats lacks entries that it should be getting. */
function awaitsEntries(state: RaftState, peer: Progress): boolean {
  // A large snapshot can take any time, so it is not a stall unless the link has already failed.
  const hasLinkFailed = peer.hasLostSnapshot || isUnreached(state, peer);
  const getsSnapshot = peer.state === 'snapshot' && !hasLinkFailed;
  const isExcused = isSilent(state, peer) || getsSnapshot || peer.snapshotFrom !== undefined;
  return peer.matchIndex < state.log.lastIndex && !isExcused;
}

/** The leader applies only what its own disk holds, so that disk sets the pace for all clients. */
function hasWorseDisk(state: RaftState, leadership: Leadership): boolean {
  const own = state.persistence.writeTimes(state.now);
  if (own.writingMs < state.settings.electionTimeoutMs && !hasSlowDisk(state)) return false;
  // What an older program or mökv does not report shows in how long it has owed an answer.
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
 * Whether nothing is committed only because of the peers that entries do not reach, and the other
 * voters could elect a leader. Whether they reach each other shows only when they try.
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

/** Whether entries reach a majority whose disks are at work, each at about the pace of its last write. */
function isOnlySlow(state: RaftState, { peers }: Leadership): boolean {
  return hasQuorum(state.membership.configuration, (voter) => {
    const peer = peers.get(voter);
    if (peer === undefined) return voter === state.id;
    const isReached = isResponsive(state, peer) && !isUnreached(state, peer);
    return isReached && peer.writingMs <= limits.betterFactor * peer.lastWriteMs;
  });
}

/**
 * Whether the peers that could vote, and pass the test, are a majority without the leader. A voter
 * that the leader does not reach counts if it campaigns among them.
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

/** Counts the write that has just become durable. */
export function noteWrite(state: RaftState): void {
  const { lastWriteMs: ms } = state.persistence.writeTimes(state.now);
  const isSlow = ms >= limits.slowWriteTimeouts * state.settings.electionTimeoutMs;
  state.slowWritesMs = isSlow ? state.slowWritesMs + ms : 0;
}

/** Whether the last writes were all slow, for some seconds. */
export function hasSlowDisk({ slowWritesMs, settings, persistence, now }: RaftState): boolean {
  if (persistence.writeTimes(now).lastWriteMs === 0) return false;
  return slowWritesMs >= limits.slowDiskTimeouts * settings.electionTimeoutMs;
}
