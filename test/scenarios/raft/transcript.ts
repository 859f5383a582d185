import { diagnose } from '../../../src/node/observability/progress-alarms.ts';
import { type Entry, entryTypes } from '../../../src/node/raft/entry.ts';
import {
  type Configuration,
  decodeConfiguration,
  type Server,
} from '../../../src/node/raft/membership/configuration.ts';
import type {
  AppendEntries,
  AppendEntriesResponse,
  RaftMessage,
} from '../../../src/node/raft/messages.ts';
import type { Output, RaftEvent, ReadOutcome } from '../../../src/node/raft/output.ts';
import type { Write } from '../../../src/node/raft/persistence.ts';
import type { NodeFreshness, RaftStatus } from '../../../src/node/raft/status.ts';
import { decodeClusterIdentity } from '../../../src/shared/cluster/cluster-identity.ts';

/** Formats a node's output as transcript lines, using the Raft paper's terminology. */
export function linesOfOutput(id: string, output: Output): string[] {
  const { events, messages, restore, committed, reads } = output;
  return [
    ...events.map((event) => `${id} ${eventLine(event)}`),
    ...messages.map(messageLine),
    ...(restore === undefined
      ? []
      : [`${id} restores the snapshot at ${restore.index}@${restore.term}`]),
    ...(committed.length === 0 ? [] : [`${id} applies ${entriesText(committed)}`]),
    ...reads.map((read) => `${id} ${readLine(read)}`),
  ];
}

export function writeLine(id: string, write: Write): string {
  const { hardState, resetTo, truncateFrom, entries, compactTo } = write;
  const vote = hardState?.votedFor === '' ? '' : ` vote ${hardState?.votedFor}`;
  const blank = hardState?.blank ? ' blank' : '';
  const parts = [
    hardState === undefined ? '' : `term ${hardState.term}${vote}${blank}`,
    resetTo === undefined ? '' : `reset to ${resetTo.index}@${resetTo.term}`,
    truncateFrom === undefined ? '' : `truncate from ${truncateFrom}`,
    entries.length === 0 ? '' : entriesText(entries),
    compactTo === undefined ? '' : `compact to ${compactTo}`,
  ];
  return `${id} writes ${parts.filter((part) => part !== '').join(', ')}`;
}

export function messageLine(message: RaftMessage): string {
  return `${message.from} -> ${message.to} ${contentOf(message)}`;
}

export function statusLine(id: string, status: RaftStatus): string {
  const { role, term, leader, commitIndex, lastIndex, durableIndex, snapshotIndex, isRemoved } =
    status;
  return (
    `${id} ${role} t${term} leader ${leader?.id ?? '-'} commit ${commitIndex} last ${lastIndex} ` +
    `durable ${durableIndex} snapshot ${snapshotIndex} [${membersText(status.configuration)}]${isRemoved ? ' removed' : ''}`
  );
}

export function peerLines(status: RaftStatus): string[] {
  return status.peers.map(
    ({ id, state, matchIndex, nextIndex, inflight }) =>
      `  ${id} ${state} match ${matchIndex} next ${nextIndex} inflight ${inflight}`,
  );
}

/** Formats whether the node and its peers are up to date, followed by the node's alarms. */
export function progressLines(id: string, status: RaftStatus): string[] {
  const wordOf = ({ isCurrent }: NodeFreshness) => (isCurrent ? 'current' : 'behind');
  const peers = status.peers.map((peer) => `, ${peer.id} ${wordOf(peer)}`).join('');
  const alarms = diagnose(status).map(({ kind, message }) => `  ${kind}: ${message}`);
  return [`${id} ${status.role}, ${wordOf(status)}${peers}`, ...alarms];
}

export function entriesText(entries: readonly Entry[]): string {
  return entries.map(entryText).join(' ');
}

function entryText({ index, term, type, data }: Entry): string {
  const at = `${index}@${term}`;
  switch (type) {
    case entryTypes.command:
      return `${at}:${Buffer.from(data).toString()}`;
    case entryTypes.noop:
      return `${at}:noop`;
    case entryTypes.barrier:
      return `${at}:barrier`;
    case entryTypes.configuration:
      return `${at}:[${membersText(decodeConfiguration(data))}]`;
    case entryTypes.cluster:
      return `${at}:version ${decodeClusterIdentity(data).version}`;
  }
}

function membersText({ servers }: Configuration): string {
  return servers.map(memberText).join(' ');
}

/** A recorded directory stands in for the name. A non-voter is in parentheses, with `^` if it will be promoted again. */
function memberText({ id, directoryId = id, suffrage, isStaging }: Server): string {
  return suffrage === 'voter' ? directoryId : `(${directoryId}${isStaging ? '^' : ''})`;
}

function contentOf(message: RaftMessage): string {
  const term = `t${message.term}`;
  switch (message.type) {
    case 'appendEntries':
      return appendText(message);
    case 'appendEntriesResponse':
      return answerText(message);
    case 'requestVote': {
      const transfer = message.leadershipTransfer ? ' for a transfer' : '';
      return `Vote ${term} last ${message.lastLogIndex}@${message.lastLogTerm}${transfer}`;
    }
    case 'preVote':
      return `PreVote ${term} last ${message.lastLogIndex}@${message.lastLogTerm}`;
    case 'requestVoteResponse':
      return `VoteResponse ${term} ${message.granted ? 'yes' : 'no'}`;
    case 'preVoteResponse':
      return `PreVoteResponse ${term} ${message.granted ? 'yes' : 'no'}`;
    case 'installSnapshot':
      return `Snapshot ${term} ${message.snapshot.index}@${message.snapshot.term}`;
    case 'installSnapshotResponse':
      return `SnapshotResponse ${term} ${message.success ? 'ok' : 'no'}`;
    case 'timeoutNow':
      return `TimeoutNow ${term}`;
    case 'timeoutNowResponse':
      return `TimeoutNowResponse ${term}`;
    case 'readIndex':
      return `ReadIndex ${term}`;
    case 'readIndexResponse':
      return `ReadIndexResponse ${term} ${message.index}`;
  }
}

function appendText(message: AppendEntries): string {
  const { term, prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
  if (message.heartbeat) return `Heartbeat t${term}`;
  const carried = entries.length === 0 ? 'nothing' : entriesText(entries);
  return `Append t${term} after ${prevLogIndex}@${prevLogTerm}: ${carried}, commit ${leaderCommit}`;
}

function answerText(message: AppendEntriesResponse): string {
  const outcome = message.success ? 'ok' : 'no';
  const retry = message.noRetryBackoff ? ', try earlier' : '';
  return `AppendResponse t${message.term} ${outcome}, had ${message.lastLogIndex}${retry}`;
}

function eventLine(event: RaftEvent): string {
  switch (event.type) {
    case 'roleChanged':
      return `becomes ${event.role} in t${event.term}: ${event.cause}`;
    case 'leaderChanged':
      return `reports leader ${event.leader?.id ?? '-'} in t${event.term}`;
    case 'configurationChanged':
      return `uses [${membersText(event.configuration)}] of ${event.index}`;
    case 'peerStateChanged':
      return `sends to ${event.peer} by ${event.state}`;
    case 'peerLostEntries':
      return `reports that ${event.peer} lost entries ${event.lastIndex + 1} to ${event.acknowledgedIndex}`;
    case 'electionTimeoutChanged':
      return `runs by an election timeout of ${event.electionTimeoutMs} ms`;
    case 'blanknessEnded':
      return `is not blank any more: ${event.cause}`;
    case 'foreignCluster': {
      const { peer, clusterId, ownClusterId, isClaimed } = event;
      const claim = isClaimed ? ', which has it as a member' : '';
      return `finds ${peer.id} in cluster ${clusterId ?? '-'}${claim}; its own is ${ownClusterId}`;
    }
    case 'removed':
      return `is removed, as ${event.peer} reports`;
    case 'peerOutdated':
      return `reports that ${event.peer} follows version ${event.version} and not ${event.needed}`;
    case 'replaced':
      return `stops: directory ${event.by.directoryId} has replaced its own`;
    case 'handingOver':
      return `hands over to ${event.peer}: ${event.cause}`;
    case 'messageRefused':
      return `refuses a message of ${event.peer}: ${event.reason}`;
  }
}

function readLine(outcome: ReadOutcome): string {
  return outcome.type === 'confirmed'
    ? `may read ${outcome.id} at ${outcome.index}`
    : `cannot read ${outcome.id}, leader ${outcome.leader?.id ?? '-'}`;
}
