import { hasKey, readKeys } from '../../client/keys/read-keys.ts';
import { sh } from '../../shared/text/hint.ts';
import { folderHint, showsHints } from '../advice/folder-hint.ts';
import { allowPartialFlag, reportPartialRead } from '../advice/restricted-reads.ts';
import { consistencyFlags, withReadClient } from '../framework/arguments/consistency-option.ts';
import { argument } from '../framework/arguments/flags.ts';
import {
  emptySelectionError,
  keysNotFound,
  parseKeySelection,
  type Selection,
  selectionFlags,
} from '../framework/arguments/key-selection.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { ReportedExit } from '../framework/exit-codes.ts';
import { isJson, printJson, printNote, write } from '../framework/output/output.ts';

const flags = [
  ...selectionFlags('succeed if any key has this prefix'),
  allowPartialFlag,
  ...consistencyFlags,
];

export const command = defineCommand({
  sentence: 'Check whether keys exist at a single revision; exits with 3 if not.',
  examples: [
    'mokv exists cfg/a && echo yes',
    'if ! mokv exists cfg/a; then echo no; fi',
    'mokv exists cfg/a cfg/b',
    'mokv exists --prefix jobs/',
  ],
  exitCodes: [0, 2, 3, 5, 6],
  arguments: [argument('[keys...]', 'keys that must all exist')],
  flags,
  // One JSON document per key, or a single one with --prefix or --match.
  schema: ({ z, keySchema }) =>
    z.object({
      key: keySchema.optional().describe('omitted with --prefix and --match'),
      exists: z.boolean(),
    }),
  action: async (run, keys: string[]) => {
    const selection = parseKeySelection(keys, run.options);
    const exists = await (selection ? anyExists(run, selection) : allExist(run, keys));
    // The REPL does not show exit codes.
    if (run.host.name !== 'shell' && run.stdout.isTTY)
      await write(run.stderr, exists ? 'yes\n' : 'no\n');
    if (!exists) throw new ReportedExit(3);
  },
});

async function allExist(run: Run<typeof flags>, keys: readonly string[]): Promise<boolean> {
  const { items, absent, folderSuggestion } = await withReadClient(run, async (client, read) => {
    const items = await readKeys(client, keys, read);
    const absent = keys.filter((_, index) => items[index] === undefined);
    const suggest = (folder: string) => sh`mokv exists --prefix=${folder}`;
    // Missing keys are routine in a script, so save requests there by checking only names that end in /.
    const candidates = absent.filter((key) => run.stderr.isTTY || key.endsWith('/'));
    const hintRequest = { keys: showsHints(run) ? candidates : [], suggest };
    return { items, absent, folderSuggestion: await folderHint(run, client, read, hintRequest) };
  });
  const records = keys.map((key, index) => ({ key, exists: items[index] !== undefined }));
  if (isJson(run.options.output)) await printJson(run, records);
  if (absent.length === 0) return true;
  const { message, hint } = keysNotFound(run, 'exists', absent, folderSuggestion);
  // Print a note when the exit code isn't enough: to show which of several keys is missing, or to give a hint, e.g.
  // that a pattern was treated literally.
  if (keys.length > 1 || hint !== undefined) await printNote(run, message, hint);
  return false;
}

async function anyExists(run: Run<typeof flags>, selection: Selection): Promise<boolean> {
  let isRestricted = false;
  const onRestricted = (): void => {
    isRestricted = true;
  };
  const exists = await withReadClient(run, (client, read) =>
    hasKey(client, selection.range, { ...read, ...selection.matching, onRestricted }),
  );
  if (isRestricted && !exists)
    reportPartialRead(run, selection.range, 'a matching key may be hidden');
  if (isJson(run.options.output)) await printJson(run, [{ exists }]);
  if (exists) return true;
  const { message, hint } = emptySelectionError(run, 'exists', selection);
  if (hint !== undefined) await printNote(run, message, hint);
  return false;
}
