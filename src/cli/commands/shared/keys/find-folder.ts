import { singleKeyRange } from '../../../../client/keys/key-range.ts';
import { hasKey } from '../../../../client/keys/read-keys.ts';
import type { ReadOptions } from '../../../../client/kv-api.ts';
import type { KvClient } from '../../../../client/kv-client.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { orFailure } from '../../../../shared/failures.ts';
import { checkText } from '../../../../shared/keys/check-key.ts';
import { sh } from '../../../../shared/text/hint.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { resolvePath, splitPath } from '../../../../terminal/key-path.ts';
import { checkPath } from '../../../advice/check-path.ts';
import { slashHint } from '../../../advice/slash-hint.ts';
import { argument } from '../../../framework/arguments/flags.ts';
import { isTyped, type LocalRun } from '../../../framework/command-context.ts';
import { type FolderContext, relativeKeyPath } from '../../../framework/output/key-to-paste.ts';
import { printWarning } from '../../../framework/output/output.ts';
import type { Traits } from '../../../framework/traits.ts';

export const folderArgument = argument(
  '[folder]',
  'folder name, .. for the parent, or ~/name from the root',
);

/** Suggests quoting a folder name that the REPL has split at its spaces. */
export function quotingHint(name: string): NonNullable<Traits['excessHint']> {
  return ({ operands, flags }) => {
    const kept = flags.flatMap(({ option }) => option.short?.match(/^-[fl]$/) ?? []);
    return `put a name with spaces in quotes: ${[name, ...kept, sh`${operands.join(' ')}`].join(' ')}`;
  };
}

/** The argument of `cd`, `ls` or `tree`. */
export interface Target {
  readonly path: string;
  readonly prefix: string;
}

/**
 * Resolves the argument of `cd`, `ls` or `tree` to a key prefix, using the same path rules as other commands.
 * `toPrefix` adds the trailing separator.
 */
export function resolveTarget(
  place: FolderContext,
  path: string,
  toPrefix: (name: string) => string,
): Target {
  checkPath(place, 'folder', checkText('the folder', path));
  return { path, prefix: toPrefix(resolvePath(place.folder?.prefix ?? '', path)) };
}

/**
 * Returns the target folder's key prefix, or undefined if the folder has no keys. In interactive mode, the path `/`
 * means the root if no key starts with a slash. Scripts don't get this fallback, so that a path always refers to the
 * same folder regardless of which keys exist.
 */
export async function findFolder(
  run: LocalRun,
  client: KvClient,
  read: ReadOptions,
  { path, prefix }: Target,
): Promise<string | undefined> {
  // Always allow moving to a parent folder, even if the cluster is down or the keys were deleted.
  const isAncestor = run.folder?.prefix.startsWith(prefix) && /^\.[./]*$/.test(path);
  if (prefix === '' || isAncestor || (await hasKey(client, { prefix }, read))) return prefix;
  if (path !== '/' || !isTyped(run)) return undefined;
  await printWarning(run, 'no key starts with "/"; using the root (~) instead');
  return '';
}

/** Creates the error for a folder with no keys. `fallbackHint` is the hint to use if no similar name exists. */
export async function folderNotFound(
  run: LocalRun,
  client: KvClient,
  read: ReadOptions,
  { path, prefix, fallbackHint }: Target & { readonly fallbackHint?: string | undefined },
): Promise<MokvError> {
  const key = prefix.replace(/\/$/, '');
  const isKey = key !== '' && (await orFailure(hasKey(client, singleKeyRange(key), read))) === true;
  const hint = isKey
    ? `${quoted(key)} is a key, not a folder; to read it: ${sh`get ${relativeKeyPath(run, key)}`}`
    : await slashHint(run, client, read, splitPath('', path).rest);
  return new MokvError('NOT_FOUND', `folder ${quoted(prefix)} not found`, {
    hint: hint ?? fallbackHint,
  });
}
