import type { DirectoryRecord, RaftMessage, RaftResponse } from '../messages.ts';
import type { RaftState } from '../state.ts';
import { type Configuration, type ServerId, serverOf } from './configuration.ts';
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
  return isListed && state.isAdmitted() && relocatedFrom(state) === undefined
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
