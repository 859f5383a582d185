import type { CallOptions, NoteOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../errors.ts';

/**
 * The call options for a command that takes several revisions, so that `mokv revert` can undo all of them. Older servers
 * have no changesets, and a missing permission is reported more precisely by the write.
 */
export async function inChangeset(
  client: KvClient,
  call: CallOptions,
): Promise<CallOptions & NoteOptions> {
  const id = await orFailure(client.newChangeset(call), ['UNIMPLEMENTED', 'PERMISSION_DENIED']);
  return id instanceof MokvError ? call : { ...call, changeset: id };
}
