import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { shellWord } from '../../shared/text/shell-word.ts';
import { isAbsolutePath, looksLikeFullKey, pathTo, resolvePath } from '../../terminal/key-path.ts';
import { commandAtRoot, type FolderContext } from '../framework/output/key-to-paste.ts';

/** Rejects an ambiguous path. `kind` is the noun used in the error message, such as "key". */
export function checkPath(place: FolderContext, kind: string, path: string): void {
  if (!isAbsolutePath(path)) checkFolderIsKnown(place);
  const folder = place.folder?.prefix ?? '';
  if (path === '' && folder !== '') {
    throw new MokvError('USAGE', `the ${kind} is empty`, {
      hint: "'.' is the current folder, and '~' is the root",
    });
  }
  // Catch full keys pasted from a listing, which would otherwise resolve relative to the folder.
  if (!looksLikeFullKey(folder, path)) return;
  const nested = quoted(resolvePath(folder, path));
  throw new MokvError(
    'USAGE',
    `${quoted(path)} looks like a full key, but keys are relative to the current folder`,
    {
      hint: `use ${shellWord(pathTo(folder, path))}, or ${shellWord(`./${path}`)} if you mean ${nested}`,
    },
  );
}

export function checkFolderIsKnown({ folder }: FolderContext): void {
  if (!folder?.isUnknown) return;
  throw new MokvError(
    'USAGE',
    'the current folder is unknown, because an earlier cd failed or was skipped',
    {
      hint: "run 'cd' or 'cd ~/FOLDER' to set the current folder",
    },
  );
}

/**
 * Rejects a command that reads key names from its input, unless the current folder is the root. It would be ambiguous
 * whether those names are relative to the folder.
 */
export function rejectFullKeyInput(
  place: FolderContext,
  name: string,
  hint = `run it at the root: ${commandAtRoot(place, `${name} FILE`)}`,
): void {
  checkFolderIsKnown(place);
  const folder = place.folder?.prefix;
  if (!folder) return;
  const message = `keys in the ${name} input are absolute and may be outside the current folder ${quoted(folder)}`;
  throw new MokvError('USAGE', message, { hint });
}
