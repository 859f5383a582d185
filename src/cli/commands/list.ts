import { warnIfRestricted } from '../advice/restricted-reads.ts';
import { consistencyFlags, withReadClient } from '../framework/arguments/consistency-option.ts';
import {
  emptySelectionError,
  parsePrefixSelection,
  prefixArgument,
  rejectPattern,
  selectionFlags,
} from '../framework/arguments/key-selection.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { printNote, printWarning } from '../framework/output/output.ts';
import { columnFlags, printEntries } from './shared/keys/entry-output.ts';
import { boundsFlags, listEntries } from './shared/keys/list-entries.ts';
import { recordFlags, recordFormats } from './shared/keys/record-printer.ts';

const flags = [
  ...selectionFlags('key prefix (alternative to the argument)'),
  ...columnFlags,
  ...boundsFlags,
  ...consistencyFlags,
  ...recordFlags,
];

export const command = defineCommand({
  sentence: 'List keys in byte order at a single revision.',
  examples: [
    'mokv list',
    'mokv list cfg/ --values',
    "mokv list --match 'user/*/email'",
    'mokv list --delimiter /',
    'mokv list cfg/ --limit 100 --after cfg/k99',
    'mokv list log/ -r --limit 1',
    'mokv list cfg/ -j | jq -r .key',
    'mokv list tmp/ -0 | xargs -0 mokv delete --',
  ],
  exitCodes: [0, 2, 5, 6],
  notes: `A table shortens each value to one line. For whole values, use -o plain or mokv get.
-o json streams one document per line instead of an array, so large listings use little memory.
Use jq .key rather than jq '.[].key', or jq -s to collect the lines into an array.`,
  arguments: [prefixArgument],
  flags,
  formats: recordFormats,
  // One JSON document per key, or per group with --delimiter.
  schema: ({ z, keyValueSchema, rawKeyShape }) => {
    const groupSchema = z.object({
      prefix: z.string().describe('common prefix of the group, including the delimiter'),
      keys: z.number().describe('number of keys in the group'),
    });

    return z.union([keyValueSchema.extend(rawKeyShape), groupSchema]);
  },
  traits: ({ values }) => ({ isPaged: true, shows: values && 'listing' }),
  action: list,
});

async function list(run: Run<typeof flags>, argument: string | undefined): Promise<void> {
  const { stdout, options } = run;
  const selection = parsePrefixSelection(argument, options);
  const printed = await withReadClient(run, async (client, read) => {
    await rejectPattern(run, client, read, { command: 'list', argument });
    const request = {
      ...options,
      ...read,
      ...warnIfRestricted(run, selection.range),
      keysOnly: !options.values,
    };
    return printEntries(run, listEntries(client, selection, request));
  });
  const isBounded = (options.after ?? options.from ?? options.to) !== undefined;
  const { message, hint } = emptySelectionError(run, 'list', selection);
  // Explain empty output on a terminal, or whenever there is a hint about a likely mistake.
  if (printed === 0 && !isBounded && (hint || stdout.isTTY)) await printNote(run, message, hint);
  if (printed > 1 && options.output === 'json' && stdout.isTTY) {
    const note = 'each line is a JSON document; use jq -s to collect them into an array';
    await printWarning(run, note);
  }
}
