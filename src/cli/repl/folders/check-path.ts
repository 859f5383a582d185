import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { shellWord } from '../../../shared/text/shell-word.ts';
import {
  isAbsolutePath,
  looksLikeFullKey,
  pathTo,
  resolvePath,
} from '../../../terminal/key-path.ts';
import type { Place } from '../../keys/key-to-paste.ts';

/** Rejects a path that may not name what the user means. `kind` is its name in the message, such as "key". */
export function checkPath(place: Place, kind: string, path: string): void {
  if (!isAbsolutePath(path)) checkFolderIsKnown(place);
  const folder = place.folder?.prefix ?? '';
  if (path === '' && folder !== '') {
    throw new MokvError('USAGE', `the ${kind} is empty`, {
      hint: "'.' is the current folder, and '~' is the root",
    });
  }
  // Listings print full keys, and people paste them.
  if (!looksLikeFullKey(folder, path)) return;
  const nested = quoted(resolvePath(folder, path));
  throw new MokvError(
    'USAGE',
    `${quoted(path)} looks like a full key, but keys are relative here`,
    {
      hint: `write ${shellWord(pathTo(folder, path))}, or ${shellWord(`./${path}`)} if you mean ${nested}`,
    },
  );
}

export function checkFolderIsKnown({ folder }: Place): void {
  if (!folder?.isUnknown) return;
  throw new MokvError(
    'USAGE',
    'the current folder is unknown, because an earlier cd failed or was skipped',
    {
      hint: "relative paths work again after 'cd' or 'cd ~/FOLDER'",
    },
  );
}
