import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { markAsRename } from '../../shared/keys/changeset.ts';
import type { CallOptions, NoteOptions } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';

/**
 * Returns call options that group a command's revisions into a changeset, so `mokv revert` can undo them together.
 * Returns `call` unchanged if the server runs Go mökv, which has no changesets, or denies permission. A denial is
 * ignored because the caller's write will fail with a more specific error.
 */
export async function inChangeset(
  client: KvClient,
  call: CallOptions,
  isRename = false,
): Promise<CallOptions & NoteOptions> {
  const id = await orFailure(client.newChangeset(call), ['UNIMPLEMENTED', 'PERMISSION_DENIED']);
  if (id instanceof MokvError) return call;
  return { ...call, changeset: isRename ? markAsRename(id) : id };
}
