import { invariant } from '../../shared/invariant.ts';
import { mayVote } from './membership/blank.ts';
import { recordsOtherDirectory } from './membership/directory.ts';
import { hasQuorum } from './membership/quorum.ts';
import type { ReadIndex, ReadIndexResponse } from './messages.ts';
import type { Leader } from './output.ts';
import { buildRejection, responseEnvelope } from './responses.ts';
import {
  type Follower,
  type Leadership,
  type RaftState,
  type Read,
  type ReadRound,
  requestEnvelope,
} from './state.ts';

const limits = {
  /** Maximum reads waiting for leadership confirmation. Additional reads fail immediately. */
  waitingMax: 65_536,
} as const;

/** Requests a read index. The outcome appears in a later output (Raft thesis §6.4). */
export function requestReadIndex(state: RaftState, id: number): void {
  const { role, outbox } = state;
  const waiting = role.type === 'candidate' ? 0 : role.reads.waiting.length;
  if (role.type === 'leader' && waiting < limits.waitingMax) {
    role.reads.waiting.push({ type: 'local', id });
  } else if (role.type === 'follower' && role.leader !== undefined && waiting < limits.waitingMax) {
    role.reads.waiting.push(id);
  } else {
    outbox.completeRead({ id, type: 'failed', leader: undefined });
  }
}

/** Handles a follower's request for a read index. */
export function onReadIndex(state: RaftState, request: ReadIndex): void {
  const { role, outbox } = state;
  if (role.type !== 'leader' || role.reads.waiting.length >= limits.waitingMax) {
    outbox.send(buildRejection(state, request));
  } else if (state.commitIndex >= role.startIndex && completesQuorum(state, role, request)) {
    confirm(state, role, { type: 'remote', request }, state.commitIndex);
  } else {
    role.reads.waiting.push({ type: 'remote', request });
  }
}

/**
 * Whether the request itself confirms leadership. It was sent after its reads began, so for those reads it proves as much
 * as a heartbeat response would. With up to three voters, the sender and the leader are a quorum.
 */
function completesQuorum(state: RaftState, { peers }: Leadership, request: ReadIndex): boolean {
  const { from, fromAddress, term, directoryId } = request;
  if (!request.mayVote || term !== state.persistence.term) return false;
  // A node at another address may be running on a copy of the member's disk.
  if (peers.get(from)?.address !== fromAddress) return false;
  const { configuration } = state.membership;
  if (recordsOtherDirectory(configuration, from, directoryId)) return false;
  return hasQuorum(configuration, (voter) => voter === state.id || voter === from);
}

/**
 * Starts a heartbeat round that confirms leadership for all waiting reads, unless one is in progress. Returns the round
 * so that the caller can send the heartbeats. Reads wait until the leader has committed an entry from its own term,
 * because its commit index may be out of date until then (Raft thesis §6.4).
 */
export function beginReadRound(state: RaftState, leadership: Leadership): ReadRound | undefined {
  const { reads, startIndex } = leadership;
  if (reads.round !== undefined || reads.waiting.length === 0) return undefined;
  if (state.commitIndex < startIndex) return undefined;
  reads.round = {
    index: state.commitIndex,
    afterRpcId: state.nextRpcId - 1,
    startedAt: state.now,
    reads: reads.waiting,
    spares: [],
  };
  reads.waiting = [];
  return reads.round;
}

/**
 * Confirms the round's reads once a quorum of voters has acknowledged requests sent after the round started. If that
 * took an election timeout or longer, another node may now be leader, so the round restarts (invariant I21 in
 * simulator.md).
 */
export function finishReadRound(state: RaftState, leadership: Leadership): void {
  const { reads, peers } = leadership;
  const { round } = reads;
  if (round === undefined) return;
  const confirmed = hasQuorum(state.membership.configuration, (voter) => {
    if (voter === state.id) return true;
    return (peers.get(voter)?.confirmedRpcId ?? 0) > round.afterRpcId;
  });
  if (!confirmed) return;
  invariant(round.index <= state.commitIndex, 'the commit index must never decrease');
  reads.round = undefined;
  if (state.now - round.startedAt >= state.settings.electionTimeoutMs) {
    reads.waiting = [...round.reads, ...reads.waiting];
  } else {
    for (const read of round.reads) confirm(state, leadership, read, round.index);
  }
}

function confirm(state: RaftState, leadership: Leadership, read: Read, index: number): void {
  const { outbox } = state;
  if (read.type === 'local') outbox.completeRead({ id: read.id, type: 'confirmed', index });
  else {
    outbox.send({ ...responseEnvelope(state, read.request), type: 'readIndexResponse', index });
    // Send the commit index now. The follower cannot serve the read until its own commit index reaches the read index.
    leadership.commitToSend = state.commitIndex;
  }
}

/** Fails all reads because this node is no longer the leader. */
export function failLeaderReads(
  state: RaftState,
  leadership: Leadership,
  leader: Leader | undefined,
): void {
  const { reads } = leadership;
  for (const read of [...(reads.round?.reads ?? []), ...reads.waiting]) {
    if (read.type === 'local') state.outbox.completeRead({ id: read.id, type: 'failed', leader });
    else state.outbox.send(buildRejection(state, read.request));
  }
  reads.round = undefined;
  reads.waiting = [];
}

/** Batches all waiting reads into one request to the leader, unless a request is already in flight. */
export function forwardReads(state: RaftState, follower: Follower): void {
  const { reads, leader } = follower;
  if (reads.request !== undefined || reads.waiting.length === 0) return;
  invariant(leader !== undefined, 'cannot forward pending reads without a known leader');
  const request: ReadIndex = {
    ...requestEnvelope(state, leader),
    type: 'readIndex',
    mayVote: mayVote(state),
    directoryId: state.directoryId,
  };
  reads.request = { rpcId: request.rpcId, sentAt: state.now, ids: reads.waiting };
  reads.waiting = [];
  state.outbox.send(request);
}

export function onReadIndexResponse(state: RaftState, response: ReadIndexResponse): void {
  const { role } = state;
  if (role.type !== 'follower' || role.reads.request?.rpcId !== response.rpcId) return;
  const answered = response.index > 0 && response.term === state.persistence.term;
  if (answered) {
    for (const id of role.reads.request.ids) {
      state.outbox.completeRead({ id, type: 'confirmed', index: response.index });
    }
    role.reads.request = undefined;
  } else {
    failReadRequest(state, role);
  }
}

export function expireForwardedReads(state: RaftState): void {
  const { role, now, settings } = state;
  if (role.type !== 'follower' || role.reads.request === undefined) return;
  if (now - role.reads.request.sentAt >= settings.rpcTimeoutMs) failReadRequest(state, role);
}

/** Fails the reads that were waiting on this follower's ReadIndex request, after the request was lost or rejected. */
export function failReadRequest(state: RaftState, follower: Follower): void {
  for (const id of follower.reads.request?.ids ?? []) {
    state.outbox.completeRead({ id, type: 'failed', leader: follower.leader });
  }
  follower.reads.request = undefined;
}

/** Fails all reads that were directed at a former leader. */
export function failForwardedReads(
  state: RaftState,
  follower: Follower,
  leader: Leader | undefined,
): void {
  const { reads } = follower;
  for (const id of [...(reads.request?.ids ?? []), ...reads.waiting]) {
    state.outbox.completeRead({ id, type: 'failed', leader });
  }
  reads.request = undefined;
  reads.waiting = [];
}
