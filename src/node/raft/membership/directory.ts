import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import type { DirectoryRecord, RaftMessage, RaftResponse } from '../messages.ts';
import type { Leadership, RaftState } from '../state.ts';
import { type Configuration, type Server, type ServerId, serverOf } from './configuration.ts';
import { type ConfigurationResult, invalidChange } from './membership.ts';
import { relocatedFrom } from './relocation.ts';

/**
 * Whether the configuration records a data directory for this server, and it is not `directoryId`.
 *
 * A member is its name and its data directory together. A replacement keeps the name, but has none of the old
 * directory's votes and entries, so Raft must treat the two as different servers: a vote, an acknowledgment or a read
 * confirmation counts only if it comes from the recorded directory. While none is recorded, any directory counts.
 */
export function recordsOtherDirectory(
  configuration: Configuration,
  id: ServerId,
  directoryId: string | undefined,
): boolean {
  const recorded = serverOf(configuration, id)?.directoryId;
  return recorded !== undefined && recorded !== directoryId;
}

/**
 * Whether a response must be ignored because its sender's data directory was replaced. A node that started with an
 * empty disk is exempt: it may be the next replacement, and withholds whatever could count by itself (blank.ts).
 */
export function isFromReplacedDirectory(state: RaftState, response: RaftResponse): boolean {
  const { from, directoryId, isBlank } = response;
  return !isBlank && recordsOtherDirectory(state.membership.configuration, from, directoryId);
}

/**
 * Returns the directory ID to send in responses. A node that started with an empty disk thereby asks to replace the
 * recorded directory, so it waits until it knows that it can hold the data, and runs at the member's address.
 * Elsewhere, it may be a duplicate of a member that is still running (relocation.ts).
 */
export function reportedDirectoryId(state: RaftState): string | undefined {
  const { id, directoryId, membership, persistence } = state;
  if (!persistence.hardState.blank) return directoryId;
  const isListed = serverOf(membership.configuration, id) !== undefined;
  return isListed && state.conditions.isAdmitted && relocatedFrom(state) === undefined
    ? directoryId
    : undefined;
}

/** Returns the server's data directory according to the committed configuration, if one is recorded. */
export function committedDirectory(
  { membership, commitIndex }: RaftState,
  id: ServerId,
): DirectoryRecord | undefined {
  const server = serverOf(membership.at(commitIndex).configuration, id);
  if (server?.directoryId === undefined) return undefined;
  return { id, directoryId: server.directoryId, address: server.address, commitIndex };
}

/** Reports if this node's own log, or the sender's, shows that its data directory was replaced. */
export function checkReplaced(state: RaftState, message?: RaftMessage): void {
  const { id, directoryId, membership, persistence } = state;
  const record = message ? message.toDirectory : committedDirectory(state, id);
  if (record?.id !== id || record.directoryId === directoryId) return;
  if (state.isReplaced || persistence.hardState.blank) return;
  // A lagging peer still has the directory that this one replaced. Its commit index precedes the replacement.
  const ownIndex = membership.lastIndexWhere((one) => !recordsOtherDirectory(one, id, directoryId));
  if (record.commitIndex <= ownIndex) return;
  state.isReplaced = true;
  state.outbox.report({ type: 'replaced', by: record });
}

/** Returns the servers whose directory the leader may record, now or once they are demoted. */
export function unrecordedServers(state: RaftState, leadership: Leadership): readonly ServerId[] {
  return state.membership.configuration.servers
    .filter((server) => directoryToRecord(state, leadership, server) !== undefined)
    .map(({ id }) => id);
}

/**
 * Returns the configuration with the directory that the server runs on. A voter that started with an empty disk must be
 * demoted first, because {n1, new n3} and {n2, old n3} would both be majorities.
 */
export function withDirectoryRecorded(
  state: RaftState,
  leadership: Leadership,
  id: ServerId,
): ConfigurationResult {
  const { configuration } = state.membership;
  const server = serverOf(configuration, id);
  const directoryId = server && directoryToRecord(state, leadership, server);
  if (directoryId === undefined) return invalidChange(`${id} has no directory to record`);
  if (server?.suffrage === 'voter' && leadership.peers.get(id)?.isBlank)
    return invalidChange(`${id} must be demoted before its directory is replaced`);
  const servers = configuration.servers.map((one) =>
    one === server ? { ...one, directoryId } : one,
  );
  return { type: 'changed', configuration: { servers } };
}

function directoryToRecord(
  state: RaftState,
  { cluster, versionIndex, peers }: Leadership,
  server: Server,
): string | undefined {
  const peer = peers.get(server.id);
  const directoryId = server.id === state.id ? state.directoryId : peer?.directoryId;
  if (directoryId === server.directoryId || state.commitIndex < versionIndex) return undefined;
  if (cluster === undefined || cluster.version < clusterVersions.directories) return undefined;
  // A single node keeps its bootstrap configuration, which shows that it has never had other members.
  if (state.membership.configuration.servers.length === 1) return undefined;
  if (peer?.isBlank) return directoryId;
  // Recording a first ID only narrows what counts, so it is safe for a voter. Wait until the peer has stored the
  // version entry: until then, it can be rolled back to a release that drops the ID.
  const isFinal = !peer || (peer.acceptsHeartbeats && peer.matchIndex >= versionIndex);
  return server.directoryId === undefined && isFinal ? directoryId : undefined;
}
