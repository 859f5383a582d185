import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { sh } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { asFolder } from '../../terminal/key-path.ts';
import { checkFolderIsKnown } from '../advice/check-path.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { flag } from '../framework/arguments/flags.ts';
import { defineCommand, isTyped, type Run } from '../framework/command-context.ts';
import { printNote, writeLines } from '../framework/output/output.ts';
import {
  findFolder,
  folderArgument,
  folderNotFound,
  quotingHint,
  resolveTarget,
  type Target,
} from './shared/keys/find-folder.ts';

const cdFlags = [flag('-f, --force', 'enter the folder even if it has no keys yet')];

export const cdCommand = defineCommand({
  sentence: 'Change the current folder. Keys, prefixes and patterns are relative to it.',
  examples: ['cd config/api', 'cd ..', 'cd -', 'cd'],
  exitCodes: [0, 2, 3, 5],
  notes: `'cd' with no argument goes to the root; 'cd -' returns to the previous folder.
In any command, . is the current folder, ../a is in its parent, and ~/a is the
full key a. A key that starts with / is always a full key.`,
  arguments: [folderArgument],
  flags: cdFlags,
  formats: [],
  traits: { excessHint: quotingHint('cd') },
  action: async (run, path: string | undefined) =>
    run.folder?.change(await resolveDestination(run, path ?? '~')),
});

export const pwdCommand = defineCommand({
  sentence: 'Print the current folder, or ~ at the root.',
  examples: ['pwd'],
  exitCodes: [0, 2],
  formats: [],
  connection: 'none',
  action: async (run) => {
    checkFolderIsKnown(run);
    await writeLines(run.stdout, [run.folder?.prefix || '~']);
  },
});

async function resolveDestination(run: Run<typeof cdFlags>, path: string): Promise<string> {
  if (path === '-') return previousFolder(run);
  const target = resolveTarget(run, path, asFolder);
  if (run.options.force) return target.prefix;
  if (isTyped(run)) return requireFolder(run, target);
  // Skip the existence check in scripts, whose behavior must not depend on which keys exist.
  if (path !== '/') return target.prefix;
  throw new MokvError('USAGE', '"cd /" is ambiguous in a script', {
    hint: "use 'cd' for the root, or 'cd -f /' for the keys that start with /",
  });
}

function previousFolder(run: Run<typeof cdFlags>): string {
  checkFolderIsKnown(run);
  if (run.folder?.previous !== undefined) return run.folder.previous;
  throw new MokvError('USAGE', 'there is no previous folder', { hint: "use 'cd FOLDER' first" });
}

function requireFolder(run: Run<typeof cdFlags>, target: Target): Promise<string> {
  return withClient(run, async (client, call) => {
    const found = await orFailure(findFolder(run, client, call, target), [
      'PERMISSION_DENIED',
      'UNIMPLEMENTED',
    ]);
    // Enter the folder even if it cannot be checked: a user may have permission to write keys but not to list them.
    if (found instanceof MokvError) {
      await printNote(run, `cannot check that ${quoted(target.prefix)} exists: ${found.message}`);
      return target.prefix;
    }
    if (found !== undefined) return found;
    const hint = `the folder has no keys that you can read; to enter it anyway: ${sh`cd -f ${target.path}`}`;
    throw await folderNotFound(run, client, call, { ...target, fallbackHint: hint });
  });
}
