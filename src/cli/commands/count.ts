import { warnIfRestricted } from '../advice/restricted-reads.ts';
import { consistencyFlags, withReadClient } from '../framework/arguments/consistency-option.ts';
import { flag } from '../framework/arguments/flags.ts';
import {
  emptySelectionError,
  matchFlags,
  parsePrefixSelection,
  prefixArgument,
  rejectPattern,
} from '../framework/arguments/key-selection.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { printData, printNote } from '../framework/output/output.ts';

const flags = [
  flag('--prefix <prefix>', 'key prefix (alternative to the argument)'),
  ...matchFlags,
  ...consistencyFlags,
];

export const command = defineCommand({
  sentence: 'Count keys.',
  examples: [
    'mokv count',
    'mokv count cfg/',
    'mokv count --prefix cfg/ -j',
    "mokv count --match '*.json'",
  ],
  exitCodes: [0, 2, 5, 6],
  arguments: [prefixArgument],
  flags,
  schema: ({ z, revisionSchema }) => z.object({ count: z.number(), rev: revisionSchema }),
  action: countKeys,
});

async function countKeys(run: Run<typeof flags>, prefix: string | undefined): Promise<void> {
  const selection = parsePrefixSelection(prefix, run.options);
  const { count, revision } = await withReadClient(run, async (client, read) => {
    await rejectPattern(run, client, read, { command: 'count', argument: prefix });
    return client.count(selection.range, {
      ...read,
      ...selection.matching,
      ...warnIfRestricted(run, selection.range, 'the count may be too low'),
    });
  });
  await printData(run, { text: `${count}`, record: { count, rev: revision } });
  const { message, hint } = emptySelectionError(run, 'count', selection);
  if (count === 0 && hint !== undefined) await printNote(run, message, hint);
}
