import type { ReadOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { asFolder, looksLikeFullKey, resolvePath } from '../../../terminal/key-path.ts';
import { argument } from '../../arguments/flags.ts';
import { checkText } from '../../arguments/key-argument.ts';
import { hasKey } from '../../keys/read-keys.ts';

export const folderArgument = argument(
  '[folder]',
  'a name, .. for the parent, or ~/name from the root',
);

/** The folder that a path names, whether or not it has keys. `/` is the top of the tree that the user is in. */
export function folderOf(current: string, path: string): string {
  if (path === '/' && !current.startsWith('/')) return '';
  return asFolder(resolvePath(current, checkText('the folder', path)));
}

/**
 * The folder that a typed path names; undefined if it has no keys. Browsing changes nothing, so it also accepts
 * `/config` for `config/`, and a full name that was pasted.
 */
export async function findFolder(
  client: KvClient,
  current: string,
  path: string,
  read: ReadOptions,
): Promise<string | undefined> {
  const candidates = [
    // Without this, `ls /` and `cd /` could not enter a store whose keys all start with a slash.
    ...(path === '/' && current === '' ? ['/'] : []),
    folderOf(current, path),
    ...(/^\/./.test(path) ? [asFolder(path.slice(1))] : []),
    ...(looksLikeFullKey(current, path) ? [asFolder(path)] : []),
  ];
  for (const prefix of candidates) {
    // The way up stays open, even if the cluster is down or the keys are gone.
    const isAbove = current.startsWith(prefix) && (prefix === '' || /^[./]*$/.test(path));
    if (isAbove || (await hasKey(client, { prefix }, read))) return prefix;
  }
  return undefined;
}

export function folderNotFound(folder: string, hint?: string): MokvError {
  return new MokvError('NOT_FOUND', `folder ${quoted(folder)} not found`, { hint });
}
