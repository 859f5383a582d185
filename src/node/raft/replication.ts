import { invariant } from '../../shared/invariant.ts';
import { appendOwn } from './append.ts';
import { entryTypes, noBytes, type SnapshotMeta } from './entry.ts';
import { onHeartbeatResponse } from './heartbeat.ts';
import type { AppendEntriesResponse, InstallSnapshotResponse } from './messages.ts';
import type { ProgressState } from './output.ts';
import { type Inflight, matched, newProgress, type Progress, takeInflight } from './progress.ts';
import { type Leadership, type RaftState, requestTo } from './state.ts';

const limits = {
  /** The pause after a failed request doubles from the minimum to the maximum. */
  retryMinMs: 10,
  retryMaxMs: 500,
  /**
   * A snapshot counts as lost if the transport has neither finished it nor given it up after this
   * time.
   */
  snapshotTimeoutMs: 30 * 60 * 1000,
  /** In election timeouts: a removed peer is sent its removal for at most this long. */
  removedPeerTimeouts: 1,
  /**
   * If the log of a peer is longer than the leader's by more entries than this, the peer waits
   * until clients have written as much.
   */
  noopsMax: 10_000,
} as const;

/** Sends each peer the entries that it lacks, as far as its window allows (Raft paper §5.3). */
export function replicate(state: RaftState, leadership: Leadership): void {
  for (const peer of leadership.peers.values()) {
    while (isDue(state, leadership, peer)) sendEntries(state, peer);
  }
}

/**
 * Whether a peer needs a request: it lacks entries or the commit index, or a probe must find out
 * where the logs match. Now and then a peer gets a request without any of these, so that a peer
 * that restarted unnoticed learns the commit index.
 */
function isDue(state: RaftState, { commitToSend }: Leadership, peer: Progress): boolean {
  const { settings, now } = state;
  const window = peer.state === 'pipeline' ? settings.inflightMax : 1;
  if (now < peer.retryAt || peer.inflight.length >= window) return false;
  if (peer.snapshotFrom !== undefined) return (state.snapshot?.index ?? 0) >= peer.snapshotFrom;
  if (peer.state !== 'pipeline' || peer.nextIndex <= lastIndexFor(state, peer)) return true;
  const isIdle = now - peer.sentAt >= settings.electionTimeoutMs;
  return isIdle || peer.sentCommit < Math.min(commitToSend, peer.nextIndex - 1);
}

function sendEntries(state: RaftState, peer: Progress): void {
  const { log, settings, commitIndex } = state;
  const prevLogIndex = peer.nextIndex - 1;
  const prevLogTerm = log.termAt(prevLogIndex);
  const isBeforeLog = prevLogTerm === undefined || peer.nextIndex < log.firstIndex;
  if (isBeforeLog || peer.snapshotFrom !== undefined) {
    sendSnapshot(state, peer);
    return;
  }
  if (peer.state === 'snapshot') setProgressState(state, peer, 'probe');
  const limit = { entriesMax: settings.appendEntriesMax, bytesMax: settings.appendBytesMax };
  const entries = log.batch(peer.nextIndex, lastIndexFor(state, peer), limit);
  const lastIndex = prevLogIndex + entries.length;
  // A Go follower commits everything that it holds up to this index, even entries that do not match
  // (raft-wire §7).
  const leaderCommit = Math.min(commitIndex, lastIndex);
  const request = requestTo(state, peer);
  state.outbox.send({
    ...request,
    type: 'appendEntries',
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit,
    heartbeat: false,
  });
  sent(state, peer, { rpcId: request.rpcId, prevLogIndex, lastIndex });
  peer.sentCommit = Math.max(peer.sentCommit, leaderCommit);
  if (peer.state === 'pipeline') peer.nextIndex = lastIndex + 1;
}

/** Sends a snapshot, because the log does not reach back to what the peer lacks (Raft paper §7). */
function sendSnapshot(state: RaftState, peer: Progress): void {
  const snapshot: SnapshotMeta | undefined = state.snapshot;
  invariant(snapshot !== undefined, 'a log is compacted only after a snapshot');
  setProgressState(state, peer, 'snapshot');
  const request = requestTo(state, peer);
  state.outbox.send({ ...request, type: 'installSnapshot', snapshot });
  sent(state, peer, {
    rpcId: request.rpcId,
    prevLogIndex: snapshot.index,
    lastIndex: snapshot.index,
  });
}

function sent(
  state: RaftState,
  peer: Progress,
  request: Pick<Inflight, 'rpcId' | 'prevLogIndex' | 'lastIndex'>,
): void {
  peer.inflight.push({ ...request, sentAt: state.now, matchIndex: peer.matchIndex });
  peer.sentAt = state.now;
}

export function onAppendResponse(
  state: RaftState,
  peer: Progress,
  response: AppendEntriesResponse,
): void {
  peer.contactAt = state.now;
  if (response.success) peer.confirmedRpcId = Math.max(peer.confirmedRpcId, response.rpcId);
  if (peer.heartbeats.has(response.rpcId)) {
    onHeartbeatResponse(state, peer, response);
    return;
  }
  const request = takeInflight(peer, response.rpcId);
  if (request === undefined) return;
  if (!peer.tellsOfDisk && response.success && request.lastIndex > request.prevLogIndex) {
    peer.lastWriteMs = Math.round(state.now - Math.min(peer.servedAt, request.sentAt));
  }
  peer.servedAt = state.now;
  if (response.success) accepted(state, peer, request);
  else rejected(state, peer, request, response);
}

function accepted(state: RaftState, peer: Progress, request: Inflight): void {
  invariant(request.lastIndex <= state.log.lastIndex, 'a peer accepts only what the leader has');
  matched(peer, request.lastIndex);
  setProgressState(state, peer, 'pipeline');
}

/**
 * The logs do not match where the leader expected. It goes back to where they can match (raft-wire
 * §7).
 */
function rejected(
  state: RaftState,
  peer: Progress,
  request: Inflight,
  { lastLogIndex, noRetryBackoff }: AppendEntriesResponse,
): void {
  const hasLostEntries = lastLogIndex < request.matchIndex;
  if (hasLostEntries) {
    // The peer held more when the request was sent. Its disk has lost entries, which must not count
    // any more.
    peer.matchIndex = 0;
    state.outbox.report({
      type: 'peerLostEntries',
      peer: peer.id,
      acknowledgedIndex: request.matchIndex,
      lastIndex: lastLogIndex,
    });
  }
  const earlier = Math.min(request.prevLogIndex, lastLogIndex + 1);
  probeFrom(state, peer, Math.max(earlier, peer.matchIndex + 1));
  if (!noRetryBackoff) {
    backOff(state, peer);
  } else if (!hasLostEntries && request.prevLogIndex <= request.matchIndex) {
    // The peer had acknowledged the entry before, and would reject everything after it for ever.
    awaitNewerSnapshot(state, peer, lastLogIndex);
  }
}

export function onSnapshotResponse(
  state: RaftState,
  peer: Progress,
  response: InstallSnapshotResponse,
): void {
  peer.contactAt = state.now;
  const request = takeInflight(peer, response.rpcId);
  if (request === undefined) return;
  peer.servedAt = state.now;
  peer.hasLostSnapshot = false;
  if (response.success) {
    matched(peer, request.lastIndex);
    peer.snapshotFrom = undefined;
    probeFrom(state, peer, peer.nextIndex);
  } else {
    backOff(state, peer);
  }
}

/** The request got no response. The peer may have restarted, so it is sent everything again. */
export function onRequestLost(state: RaftState, peer: Progress, rpcId: number): void {
  if (peer.heartbeats.delete(rpcId)) {
    peer.heartbeatMs = Number.POSITIVE_INFINITY;
    peer.sentCommit = 0;
  } else if (takeInflight(peer, rpcId) !== undefined) {
    peer.hasLostSnapshot = peer.state === 'snapshot';
    if (peer.state === 'pipeline') probeFrom(state, peer, peer.matchIndex + 1);
    backOff(state, peer);
  }
}

/**
 * Counts requests without a response as lost once their time is over. That time starts again while
 * the peer says that it receives or writes.
 */
export function expireRequests(state: RaftState, peer: Progress): void {
  const { settings, now } = state;
  const appendMs = settings.rpcTimeoutMs;
  const timeoutMs = peer.state === 'snapshot' ? limits.snapshotTimeoutMs : appendMs;
  const [oldest] = peer.inflight;
  if (oldest !== undefined && now - Math.max(oldest.sentAt, peer.busyAt) >= timeoutMs) {
    onRequestLost(state, peer, oldest.rpcId);
  }
  for (const [rpcId, sentAt] of peer.heartbeats) {
    if (now - sentAt >= appendMs) onRequestLost(state, peer, rpcId);
  }
}

/** Searches from this index for the place where the logs match. */
function probeFrom(state: RaftState, peer: Progress, index: number): void {
  invariant(index > peer.matchIndex, 'a probe starts after what is known to match');
  setProgressState(state, peer, 'probe');
  peer.nextIndex = index;
  peer.sentCommit = 0;
}

function backOff(state: RaftState, peer: Progress): void {
  const doubled = limits.retryMinMs * 2 ** Math.min(peer.failures, 16);
  peer.failures += 1;
  peer.retryAt = state.now + Math.min(doubled, limits.retryMaxMs);
}

function setProgressState(state: RaftState, peer: Progress, progressState: ProgressState): void {
  if (peer.state === progressState) return;
  peer.state = progressState;
  // Responses to the requests of the old state mean nothing to the new one.
  peer.inflight = [];
  state.outbox.report({ type: 'peerStateChanged', peer: peer.id, state: progressState });
}

/**
 * Adapts the peers to the latest configuration. Removed ones stay until they know of their removal.
 */
export function syncPeers(state: RaftState, leadership: Leadership): void {
  const { configuration, configurationIndex } = state.membership.latest;
  const current = new Map(configuration.servers.map((server) => [server.id, server]));
  current.delete(state.id);
  for (const { id, address } of current.values()) {
    const known = leadership.peers.get(id);
    // A peer that comes back after its removal may have lost its disk, and one at another address
    // may be a copy.
    if (known === undefined || known.removedBy !== undefined || known.address !== address) {
      const progress = newProgress(id, address, state.log.lastIndex, state.now);
      // Otherwise the leader would seem to lose contact when many peers move at once.
      if (known?.removedBy === undefined) progress.contactAt = known?.contactAt;
      leadership.peers.set(id, progress);
    }
  }
  for (const peer of leadership.peers.values()) {
    if (!current.has(peer.id)) peer.removedBy ??= { index: configurationIndex, until: undefined };
  }
}

/**
 * Forgets removed peers once they know that their removal is committed, or after a while (raft-wire
 * §7).
 */
export function dropRemovedPeers(state: RaftState, leadership: Leadership): void {
  for (const peer of leadership.peers.values()) {
    if (peer.removedBy === undefined || peer.removedBy.index > state.commitIndex) continue;
    const timeoutMs = limits.removedPeerTimeouts * state.settings.electionTimeoutMs;
    const { index, until = state.now + timeoutMs } = peer.removedBy;
    peer.removedBy = { index, until };
    const isNotified = peer.sentCommit >= index && peer.inflight.length === 0;
    if (isNotified || state.now >= until) leadership.peers.delete(peer.id);
  }
}

/**
 * Returns the last entry that this peer may get. For a removed peer that is the entry with its
 * removal.
 */
function lastIndexFor(state: RaftState, peer: Progress): number {
  return peer.removedBy?.index ?? state.log.lastIndex;
}

/**
 * Sends the peer nothing more until there is a snapshot that is newer than its whole log.
 *
 * A node of hashicorp/raft (1.7) keeps its log when it installs a snapshot. If that is the log of a
 * deposed leader and continues after the snapshot, the node rejects all further entries: it looks
 * in its log for the last entry of the snapshot, and finds none or a different one. Only a snapshot
 * that is newer than the whole log helps.
 *
 * An idle cluster would never reach the index of such a snapshot, so the leader appends noops up to
 * it. A request without a previous entry would be accepted at once. But it could put the right
 * entries after stale ones, and as a leader the peer would send both to others (docs/internals/decisions.md,
 * "Clusters with nodes of mökv").
 */
function awaitNewerSnapshot(state: RaftState, peer: Progress, lastLogIndex: number): void {
  const { log, role } = state;
  peer.snapshotFrom = lastLogIndex + 1;
  const missing = peer.snapshotFrom - log.lastIndex;
  if (role.type !== 'leader' || missing <= 0 || missing > limits.noopsMax) return;
  const noop = { type: entryTypes.noop, data: noBytes };
  appendOwn(
    state,
    role,
    Array.from({ length: missing }, () => noop),
  );
}

/**
 * Whether a peer waits for a snapshot that is newer than the last one and can be taken at this
 * index.
 */
export function isSnapshotAwaited({ role, snapshot }: RaftState, appliedIndex: number): boolean {
  if (role.type !== 'leader') return false;
  const newest = snapshot?.index ?? 0;
  for (const { snapshotFrom = 0 } of role.peers.values()) {
    if (newest < snapshotFrom && snapshotFrom <= appliedIndex) return true;
  }
  return false;
}
