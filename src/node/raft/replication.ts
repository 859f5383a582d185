import { invariant } from '../../shared/invariant.ts';
import { appendAsLeader } from './append.ts';
import { entryTypes, noBytes, type SnapshotMeta } from './entry.ts';
import { onHeartbeatResponse } from './heartbeat.ts';
import type { AppendEntriesResponse, InstallSnapshotResponse } from './messages.ts';
import type { ProgressState } from './output.ts';
import {
  type Inflight,
  newProgress,
  type Progress,
  recordMatch,
  takeInflight,
} from './progress.ts';
import { type Leadership, type RaftState, requestEnvelope } from './state.ts';

const limits = {
  /** Bounds for the exponential backoff after a failed request. */
  retryMinMs: 10,
  retryMaxMs: 500,
  /** A snapshot transfer is considered lost if the transport reports neither success nor failure within this time. */
  snapshotTimeoutMs: 30 * 60 * 1000,
  /** How long the leader tries to notify a peer of its removal, in election timeouts. */
  removedPeerTimeouts: 1,
  /**
   * Maximum no-op entries that the leader appends so that its next snapshot is newer than a stuck peer's entire log
   * (see `awaitNewerSnapshot`). If more are needed, the peer waits until client writes have extended the leader's log.
   */
  noopsMax: 10_000,
} as const;

/** Sends each peer its missing entries, up to its in-flight window (Raft paper §5.3). */
export function replicate(state: RaftState, leadership: Leadership): void {
  for (const peer of leadership.peers.values()) {
    while (isDue(state, leadership, peer)) sendEntries(state, peer);
  }
}

/**
 * Whether to send a request to a peer: it is missing entries or the commit index, or it is being probed. An idle peer
 * also gets a periodic request, so that it receives the commit index after an undetected restart.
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
  // Cap the commit index at the last index that this request covers. A hashicorp/raft follower commits its whole log up
  // to `leaderCommit`, even entries that do not match the leader's (raft-wire §7).
  const leaderCommit = Math.min(commitIndex, lastIndex);
  const request = requestEnvelope(state, peer);
  state.outbox.send({
    ...request,
    type: 'appendEntries',
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit,
    heartbeat: false,
  });
  trackInflight(state, peer, { rpcId: request.rpcId, prevLogIndex, lastIndex });
  peer.sentCommit = Math.max(peer.sentCommit, leaderCommit);
  if (peer.state === 'pipeline') peer.nextIndex = lastIndex + 1;
}

/** Sends a snapshot because the entries that the peer needs have been compacted (Raft paper §7). */
function sendSnapshot(state: RaftState, peer: Progress): void {
  const snapshot: SnapshotMeta | undefined = state.snapshot;
  invariant(snapshot !== undefined, 'a compacted log must have a snapshot');
  setProgressState(state, peer, 'snapshot');
  const request = requestEnvelope(state, peer);
  state.outbox.send({ ...request, type: 'installSnapshot', snapshot });
  trackInflight(state, peer, {
    rpcId: request.rpcId,
    prevLogIndex: snapshot.index,
    lastIndex: snapshot.index,
  });
}

function trackInflight(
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
  // A node that started with an empty disk acknowledges committed entries, which confirms no leadership.
  if (response.success && !response.isBlank)
    peer.confirmedRpcId = Math.max(peer.confirmedRpcId, response.rpcId);
  if (peer.heartbeats.has(response.rpcId)) {
    onHeartbeatResponse(state, peer, response);
    return;
  }
  const request = takeInflight(peer, response.rpcId);
  if (request === undefined) return;
  if (!peer.reportsDiskLatency && response.success && request.lastIndex > request.prevLogIndex) {
    peer.lastWriteMs = Math.round(state.now - Math.min(peer.servedAt, request.sentAt));
  }
  peer.servedAt = state.now;
  if (response.success) onAppendAccepted(state, peer, request);
  else onAppendRejected(state, peer, request, response);
}

function onAppendAccepted(state: RaftState, peer: Progress, request: Inflight): void {
  invariant(
    request.lastIndex <= state.log.lastIndex,
    "acknowledged entries must be in the leader's log",
  );
  recordMatch(peer, request.lastIndex);
  setProgressState(state, peer, 'pipeline');
}

/** Handles a rejected append by backtracking to an index where the logs may match (raft-wire §7). */
function onAppendRejected(
  state: RaftState,
  peer: Progress,
  request: Inflight,
  { lastLogIndex, noRetryBackoff }: AppendEntriesResponse,
): void {
  const hasLostEntries = lastLogIndex < request.matchIndex;
  if (hasLostEntries) {
    // The peer's log is shorter than it had acknowledged. Its disk lost entries, which must no longer count toward a
    // quorum.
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
    // The peer reports a mismatch at an entry it already acknowledged. It will keep rejecting entries until it installs
    // a newer snapshot.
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
    recordMatch(peer, request.lastIndex);
    peer.snapshotFrom = undefined;
    probeFrom(state, peer, peer.nextIndex);
  } else {
    backOff(state, peer);
  }
}

/** Handles a request that got no response. The peer may have restarted, so resend everything unacknowledged. */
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
 * Treats timed-out requests as lost. The timeout restarts whenever the peer reports that it is receiving or writing.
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

/** Starts probing from this index for the point where the logs match. */
function probeFrom(state: RaftState, peer: Progress, index: number): void {
  invariant(index > peer.matchIndex, 'the probe index must be greater than matchIndex');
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
  // Forget the in-flight requests, so that responses to requests sent in the previous replication state are ignored.
  peer.inflight = [];
  state.outbox.report({ type: 'peerStateChanged', peer: peer.id, state: progressState });
}

/**
 * Syncs the peer set with the latest configuration. Removed peers are kept until they are notified of their removal.
 */
export function syncPeers(state: RaftState, leadership: Leadership): void {
  const { configuration, configurationIndex } = state.membership.latest;
  const current = new Map(configuration.servers.map((server) => [server.id, server]));
  current.delete(state.id);
  for (const { id, address } of current.values()) {
    const known = leadership.peers.get(id);
    // Start with fresh replication state if the peer was re-added (it may have lost its disk) or has a new address (it
    // may be running from a copy of the original's disk).
    if (known === undefined || known.removedBy !== undefined || known.address !== address) {
      const progress = newProgress(id, address, state.log.lastIndex, state.now);
      // If only the peer's address changed, keep its last contact time. Otherwise the leader would appear to lose its
      // quorum when many peers change addresses at once.
      if (known?.removedBy === undefined) progress.contactAt = known?.contactAt;
      leadership.peers.set(id, progress);
    }
  }
  for (const peer of leadership.peers.values()) {
    if (!current.has(peer.id)) peer.removedBy ??= { index: configurationIndex, until: undefined };
  }
}

/**
 * Drops removed peers once they have been notified that their removal is committed, or after a timeout (raft-wire §7).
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

/** Returns the last index that may be sent to this peer. For a removed peer, this is the entry that removed it. */
function lastIndexFor(state: RaftState, peer: Progress): number {
  return peer.removedBy?.index ?? state.log.lastIndex;
}

/**
 * Pauses replication to the peer until there is a snapshot newer than its entire log.
 *
 * A hashicorp/raft (1.7) node keeps its log when it installs a snapshot. If that log came from a deposed leader and
 * extends past the snapshot, the node rejects all further entries: it looks up the snapshot's last entry in its log and
 * finds it missing or different. Only a snapshot newer than the entire log fixes this.
 *
 * An idle cluster would never reach the required index, so the leader pads its log with noops. A request with no
 * previous entry would be accepted immediately, but it could append correct entries after stale ones, and the peer
 * would replicate both if it became leader.
 */
function awaitNewerSnapshot(state: RaftState, peer: Progress, lastLogIndex: number): void {
  const { log, role } = state;
  peer.snapshotFrom = lastLogIndex + 1;
  const missing = peer.snapshotFrom - log.lastIndex;
  if (role.type !== 'leader' || missing <= 0 || missing > limits.noopsMax) return;
  const noop = { type: entryTypes.noop, data: noBytes };
  appendAsLeader(
    state,
    role,
    Array.from({ length: missing }, () => noop),
  );
}

/** Whether a peer is waiting for a newer snapshot, and one taken at `appliedIndex` would suffice. */
export function isSnapshotAwaited({ role, snapshot }: RaftState, appliedIndex: number): boolean {
  if (role.type !== 'leader') return false;
  const newest = snapshot?.index ?? 0;
  for (const { snapshotFrom = 0 } of role.peers.values()) {
    if (newest < snapshotFrom && snapshotFrom <= appliedIndex) return true;
  }
  return false;
}
