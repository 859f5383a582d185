import { majorityOf } from '../../shared/cluster/majority.ts';
import { commitBound } from './freshness.ts';
import { votersOf } from './membership/configuration.ts';
import { committedDirectory, recordsOtherDirectory } from './membership/directory.ts';
import { type AppendEntriesResponse, isBusy } from './messages.ts';
import type { Progress } from './progress.ts';
import { type Leadership, type RaftState, type ReadRound, requestEnvelope } from './state.ts';
import { advertisedTimeout } from './timeouts.ts';

const limits = {
  /** Maximum unacknowledged heartbeats per peer. A transport failure or timeout frees the slot. */
  inflightMax: 32,
} as const;

/** Sends the heartbeats that are due, however busy replication is (raft-wire §6). */
export function tickHeartbeats(state: RaftState, leadership: Leadership): void {
  for (const peer of leadership.peers.values()) {
    if (state.now >= peer.heartbeatAt) sendHeartbeat(state, leadership, peer);
  }
}

/**
 * Sends the heartbeats that confirm leadership for a batch of linearizable reads. Only the fastest voters needed for a
 * quorum are contacted, which halves the leader's cost. The other voters are saved in `round.spares` as a fallback.
 */
export function heartbeatQuorum(state: RaftState, leadership: Leadership, round: ReadRound): void {
  const voters = votersOf(state.membership.configuration);
  const peers: Progress[] = [];
  for (const { id } of voters) {
    const peer = leadership.peers.get(id);
    if (peer !== undefined) peers.push(peer);
  }
  const ownVotes = voters.length - peers.length;
  for (let votes = ownVotes; votes < majorityOf(voters.length); votes += 1) {
    const peer = takeFastest(state, peers);
    if (peer === undefined) break;
    sendHeartbeat(state, leadership, peer);
  }
  round.spares = peers;
}

/**
 * Sends heartbeats to the voters that `heartbeatQuorum` skipped. Used when the fastest voters have not confirmed a batch of
 * reads in time.
 */
export function heartbeatSpares(state: RaftState, leadership: Leadership, round: ReadRound): void {
  for (const peer of round.spares) sendHeartbeat(state, leadership, peer);
  round.spares = [];
}

function takeFastest(state: RaftState, peers: Progress[]): Progress | undefined {
  let fastest = 0;
  let fastestMs = Number.POSITIVE_INFINITY;
  for (const [position, peer] of peers.entries()) {
    const ms = expectedMs(state, peer);
    if (ms >= fastestMs) continue;
    fastest = position;
    fastestMs = ms;
  }
  return peers.splice(fastest, 1)[0];
}

/**
 * Estimates heartbeat latency: the last round trip or the age of the oldest unacknowledged heartbeat, whichever is
 * greater.
 */
function expectedMs({ now }: RaftState, { heartbeats, heartbeatMs }: Progress): number {
  const oldest = heartbeats.values().next().value ?? now;
  return Math.max(heartbeatMs, now - oldest);
}

/** Sends a heartbeat in the form that hashicorp/raft peers handle without waiting for disk I/O (raft-wire §1). */
function sendHeartbeat(state: RaftState, leadership: Leadership, peer: Progress): void {
  peer.heartbeatAt = state.now + state.settings.heartbeatIntervalMs;
  if (peer.heartbeats.size >= limits.inflightMax) return;
  const request = requestEnvelope(state, peer);
  peer.heartbeats.set(request.rpcId, state.now);
  const isOther = recordsOtherDirectory(state.membership.configuration, peer.id, peer.directoryId);
  state.outbox.send({
    ...request,
    type: 'appendEntries',
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
    heartbeat: true,
    commitBound: commitBound(state, leadership),
    committed: { index: state.commitIndex, term: state.log.termAt(state.commitIndex) ?? 0 },
    paceMs: state.paceMs,
    priorityHandovers: state.priorityHandovers || undefined,
    toDirectory: isOther ? committedDirectory(state, peer.id) : undefined,
    electionTimeoutMs: advertisedTimeout(state.settings.electionTimeoutMs),
  });
}

export function onHeartbeatResponse(
  { now, settings }: RaftState,
  peer: Progress,
  response: AppendEntriesResponse,
): void {
  const { rpcId, success, writingMs = 0, lastWriteMs, unapplied = 0 } = response;
  const sentAt = peer.heartbeats.get(rpcId) ?? now;
  peer.heartbeats.delete(rpcId);
  peer.heartbeatMs = success ? now - sentAt : Number.POSITIVE_INFINITY;
  peer.acceptsHeartbeats = success;
  // A rejected heartbeat indicates a peer that started with an empty disk. Resend the commit index, which the peer
  // needs to determine that it has caught up.
  if (!success) peer.sentCommit = 0;
  peer.writingMs = writingMs;
  peer.reportsDiskLatency = lastWriteMs !== undefined;
  peer.lastWriteMs = lastWriteMs ?? peer.lastWriteMs;
  if (isBusy(response)) {
    // The peer reports that it is writing to disk or still receiving a request. A disk write always counts as
    // replication progress. Receiving counts only if reported twice in quick succession, because a faulty link may
    // deliver the first bytes of each request and drop the rest.
    if (writingMs > 0 || now - peer.busyAt < settings.rpcTimeoutMs / 2) peer.servedAt = now;
    peer.busyAt = now;
  }
  peer.unapplied = unapplied;
  peer.candidates = response.candidates;
  peer.isDrained = response.isDrained ?? false;
  peer.isUnfit = response.isUnfit ?? false;
  peer.priority = response.priority ?? 0;
  peer.lag.recordProgress(peer.matchIndex - unapplied);
}
