import {
  type ClusterIdentity,
  clusterVersions,
  decodeClusterIdentity,
} from '../../shared/cluster/cluster-identity.ts';
import type { MokvError } from '../../shared/errors.ts';
import { onAppendEntries } from './append.ts';
import { onPreVoteResponse, onVoteResponse } from './election.ts';
import { type Entry, entryTypes, type SnapshotMeta } from './entry.ts';
import { isForeign, reportForeign, reportIfOutdated } from './membership/cluster.ts';
import { decodeConfiguration, findConfigurationError } from './membership/configuration.ts';
import { checkReplaced, isFromReplacedDirectory } from './membership/directory.ts';
import {
  isFromRemovedMember,
  noteMemberContact,
  onRemovalNotice,
  onReportedLeader,
} from './membership/removed-members.ts';
import {
  type AppendEntries,
  type InstallSnapshot,
  isRequest,
  type RaftMessage,
  type RaftRequest,
  type RaftResponse,
} from './messages.ts';
import type { Progress } from './progress.ts';
import { onReadIndex, onReadIndexResponse } from './read-index.ts';
import { onAppendResponse, onRequestLost, onSnapshotResponse } from './replication.ts';
import { buildRejection } from './responses.ts';
import { becomeFollower, stepDown } from './role.ts';
import { holdsLostEntries, provesLostEntries } from './rollback.ts';
import { onInstallSnapshot } from './snapshot.ts';
import type { RaftState } from './state.ts';
import { onReportedTimeout } from './timeouts.ts';
import { onTimeoutNow } from './transfer.ts';
import { onPreVote, onRequestVote } from './vote.ts';

const limits = {
  /**
   * A peer whose term is further ahead than this is considered faulty. Accepting its term could exhaust the term range.
   */
  termJumpMax: 1_000_000,
} as const;

/** Handles a message. Invalid messages are rejected without changing the term, the vote or the log. */
export function step(state: RaftState, message: RaftMessage): void {
  const reason = findMessageError(state, message);
  if (reason !== undefined) {
    state.outbox.report({ type: 'messageRefused', peer: message.from, reason });
    if (isRequest(message)) state.outbox.send(buildRejection(state, message));
  } else if (isForeign(state, message)) {
    reportForeign(state, message);
    if (isRequest(message)) state.outbox.send(buildRejection(state, message));
    else forgetRequest(state, message);
  } else {
    noteMemberContact(state, message);
    checkReplaced(state, message);
    handleMessage(state, message);
  }
  // Even an ignored response ends the transfer. A peer can reject a snapshot without adopting this node's term, and
  // would otherwise get nothing until the snapshot's long timeout.
  if (message.type === 'installSnapshotResponse') forgetRequest(state, message);
}

function handleMessage(state: RaftState, message: RaftMessage): void {
  if (isRequest(message)) {
    if (isFromRemovedMember(state, message))
      state.outbox.send({ ...buildRejection(state, message), isRemovalNotice: true });
    else handleRequest(state, message);
    return;
  }
  noteDirectory(state, message);
  if (isFromReplacedDirectory(state, message)) forgetRequest(state, message);
  else {
    if (message.isRemovalNotice === true) onRemovalNotice(state, message);
    onReportedTimeout(state, message);
    handleResponse(state, message);
  }
}

/**
 * Whether a snapshot would be rejected on arrival. If so, it must not be stored, because the next startup would load it
 * as this node's own.
 */
export function willReject(state: RaftState, request: InstallSnapshot): boolean {
  return (
    isForeign(state, request) ||
    isFromRemovedMember(state, request) ||
    holdsLostEntries(state) ||
    provesLostEntries(state, request) ||
    findVersionError(state, request.snapshot.cluster) !== undefined
  );
}

function handleRequest(state: RaftState, request: RaftRequest): void {
  if (!holdsLostEntries(state) && provesLostEntries(state, request)) {
    state.persistence.record({ holdsLostEntries: true });
    stepDown(state, `${request.from} leads without entries that are committed here`);
  }
  if (holdsLostEntries(state)) {
    state.outbox.send(buildRejection(state, request));
    return;
  }
  switch (request.type) {
    case 'appendEntries':
      onAppendEntries(state, request);
      break;
    case 'requestVote':
      onRequestVote(state, request);
      break;
    case 'preVote':
      onPreVote(state, request);
      break;
    case 'installSnapshot':
      onInstallSnapshot(state, request);
      break;
    case 'timeoutNow':
      onTimeoutNow(state, request);
      break;
    case 'readIndex':
      onReadIndex(state, request);
      break;
  }
}

function handleResponse(state: RaftState, response: RaftResponse): void {
  if (showsNewerTerm(response, state.persistence.term)) {
    becomeFollower(state, response.term, undefined, `${response.from} is in a higher term`);
    return;
  }
  switch (response.type) {
    case 'appendEntriesResponse':
      withPeer(state, response, (peer) => onAppendResponse(state, peer, response));
      break;
    case 'requestVoteResponse':
      onVoteResponse(state, response);
      break;
    case 'preVoteResponse':
      onReportedLeader(state, response);
      onPreVoteResponse(state, response);
      break;
    case 'installSnapshotResponse':
      withPeer(state, response, (peer) => onSnapshotResponse(state, peer, response));
      break;
    case 'readIndexResponse':
      onReadIndexResponse(state, response);
      break;
    case 'timeoutNowResponse':
      // Nothing to do for a TimeoutNow response. If the target accepts the leadership transfer, it starts an election.
      break;
  }
}

function noteDirectory({ role }: RaftState, { from, directoryId, isBlank }: RaftResponse): void {
  const peer = role.type === 'leader' ? role.peers.get(from) : undefined;
  if (peer === undefined) return;
  peer.directoryId = directoryId;
  peer.isBlank = isBlank === true;
}

/** Treats the request as lost if it is still in flight. For a response that is ignored, including its term. */
function forgetRequest(state: RaftState, { from, rpcId }: RaftResponse): void {
  const peer = state.role.type === 'leader' ? state.role.peers.get(from) : undefined;
  if (peer !== undefined) onRequestLost(state, peer, rpcId);
}

/**
 * Whether a response reveals a newer term (Raft paper §5.1). Pre-vote responses are excluded, since they may carry a
 * term that no node has entered.
 */
function showsNewerTerm(response: RaftResponse, term: number): boolean {
  return response.type !== 'preVoteResponse' && response.term > term;
}

/** Runs the callback with the responding peer's progress. Ignores responses from earlier terms. */
function withPeer(
  state: RaftState,
  response: RaftResponse,
  handle: (peer: Progress) => void,
): void {
  if (state.role.type !== 'leader' || response.term !== state.persistence.term) return;
  const leadership = state.role;
  const peer = leadership.peers.get(response.from);
  if (peer === undefined) return;
  const isHeartbeat = peer.heartbeats.has(response.rpcId);
  peer.clusterVersion = response.clusterVersion ?? clusterVersions.first;
  peer.holdsVersion = response.holdsVersion === true;
  handle(peer);
  if (isHeartbeat && peer.acceptsHeartbeats) reportIfOutdated(state, leadership, peer);
}

/**
 * Returns why a message is invalid, or undefined if it is valid. Entries are validated before they are stored or
 * forwarded, because a malformed entry crashes Go peers and could take down the whole cluster (raft-wire §8.7).
 */
function findMessageError(state: RaftState, message: RaftMessage): string | undefined {
  if (message.from === state.id) return "the sender has this node's ID";
  if (message.term > state.persistence.term + limits.termJumpMax) {
    return `term ${message.term} is too far ahead`;
  }
  if (message.type === 'appendEntries') return findEntriesError(state, message);
  if (message.type === 'installSnapshot') {
    const { snapshot, term } = message;
    return findSnapshotError(snapshot, term) ?? findVersionError(state, snapshot.cluster);
  }
  return undefined;
}

function findEntriesError(state: RaftState, request: AppendEntries): string | undefined {
  if (request.heartbeat && (request.entries.length > 0 || request.prevLogIndex > 0)) {
    return 'heartbeat contains entries';
  }
  let index = request.prevLogIndex;
  let term = request.prevLogTerm;
  for (const entry of request.entries) {
    index += 1;
    if (entry.index !== index) return `expected entry ${index}, got ${entry.index}`;
    if (entry.term < term || entry.term > request.term) {
      return `entry ${index} has out-of-order term ${entry.term}`;
    }
    const fault = findEntryError(state, entry);
    if (fault !== undefined) return `entry ${index} ${fault}`;
    term = entry.term;
  }
  return undefined;
}

function findEntryError(state: RaftState, entry: Entry): string | undefined {
  switch (entry.type) {
    case entryTypes.command:
      return entry.data.length === 0 ? 'is an empty command' : undefined;
    case entryTypes.noop:
    case entryTypes.barrier:
      return undefined;
    case entryTypes.configuration:
      return findDecodeError(() => decodeConfiguration(entry.data));
    case entryTypes.cluster:
      return (
        findDecodeError(() => decodeClusterIdentity(entry.data)) ??
        findVersionError(state, decodeClusterIdentity(entry.data))
      );
  }
  // The switch covers every known entry type, but a peer can send any value.
  return `has unknown type ${String(entry.type)}`;
}

function findDecodeError(decode: () => unknown): string | undefined {
  try {
    decode();
    return undefined;
  } catch (error) {
    return `contains ${(error as MokvError).message}`;
  }
}

/**
 * Returns an error message if this build does not support the cluster version. Without this check, the node would apply
 * later entries under an older version's rules.
 */
function findVersionError(
  { clusterVersion }: RaftState,
  cluster: ClusterIdentity | undefined,
): string | undefined {
  if (cluster === undefined || cluster.version <= clusterVersion) return undefined;
  return `requires cluster version ${cluster.version}, but this node supports up to ${clusterVersion}: upgrade mokv`;
}

function findSnapshotError(snapshot: SnapshotMeta, term: number): string | undefined {
  if (snapshot.index < 1 || snapshot.term < 1 || snapshot.term > term) {
    return `snapshot has an invalid index or term (index ${snapshot.index}, term ${snapshot.term})`;
  }
  if (snapshot.configurationIndex > snapshot.index)
    return 'snapshot is older than its configuration';
  const fault = findConfigurationError(snapshot.configuration);
  return fault === undefined ? undefined : `snapshot has an invalid configuration: ${fault}`;
}
