import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { shellWord } from '../../../shared/shell-word.ts';
import { withClient } from '../../arguments/connection-options.ts';
import { flag } from '../../arguments/flags.ts';
import { onlyKey } from '../../arguments/key-argument.ts';
import type { Declaration, Run } from '../../command-context.ts';
import { orFailure } from '../../errors.ts';
import { hasKey } from '../../keys/read-keys.ts';
import { printNote, writeLines } from '../../output/output.ts';
import { findFolder, folderArgument, folderNotFound, folderOf } from './find-folder.ts';

interface CdOptions {
  readonly force?: boolean;
}

export const cdCommand: Declaration = {
  sentence: 'Change the current folder. Keys, prefixes and patterns are relative to it.',
  examples: ['cd config/api', 'cd ..', 'cd -', 'cd'],
  exitCodes: [0, 2, 3, 5],
  notes: `Without an argument it returns to the root, and with - to the previous folder.
In any command, . is the current folder, ../a is in its parent, and ~/a is the
full key a. A key that starts with / is always a full key.`,
  arguments: [folderArgument],
  flags: [flag('-f, --force', 'enter the folder even if it has no keys yet')],
  formats: [],
  action: async (run: Run<CdOptions>, path: string | undefined) =>
    run.folder?.change(await targetOf(run, path ?? '~')),
};

export const pwdCommand: Declaration = {
  sentence: 'Print the current folder, or ~ at the root.',
  examples: ['pwd'],
  exitCodes: [0, 2],
  formats: [],
  connection: 'none',
  action: ({ stdout, folder }) => writeLines(stdout, [folder?.prefix || '~']),
};

async function targetOf(run: Run<CdOptions>, path: string): Promise<string> {
  const { prefix: current = '', previous, isTyped } = run.folder ?? {};
  if (path === '-') {
    if (previous !== undefined) return previous;
    throw new MokvError('USAGE', 'there is no previous folder', { hint: "use 'cd FOLDER' first" });
  }
  const folder = folderOf(current, path);
  // After a failed cd, a script under --continue would run its commands in the wrong folder.
  if (run.options.force || !isTyped) return folder;
  return withClient(run, async (client, call) => {
    const found = await orFailure(findFolder(client, current, path, call), [
      'PERMISSION_DENIED',
      'UNIMPLEMENTED',
    ]);
    // A user may be allowed to write keys but not to list them.
    if (found instanceof MokvError) {
      await printNote(run, `cannot check that ${quoted(folder)} exists: ${found.message}`);
      return folder;
    }
    if (found !== undefined) return found;
    const key = folder.slice(0, -1);
    const isKey = key !== '' && (await orFailure(hasKey(client, onlyKey(key), call))) === true;
    throw folderNotFound(
      folder,
      isKey
        ? `${quoted(key)} is a key: get ${shellWord(path.replace(/\/$/, ''))}`
        : `no key that you can read is in it; to enter it anyway: cd -f ${shellWord(path)}`,
    );
  });
}
