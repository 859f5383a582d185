import { consistencyFlags, withReadClient } from '../../arguments/consistency-option.ts';
import { defineCommand, type Run } from '../../command-context.ts';
import { printNote, printWarning } from '../../output/output.ts';
import {
  noneSelected,
  prefixArgument,
  refusePattern,
  selectionFlags,
  selectionOf,
} from '../key-selection.ts';
import { recordFlags, recordFormats } from '../record-printer.ts';
import { noteIfRestricted } from '../restricted-reads.ts';
import { columnFlags, printEntries } from './entry-output.ts';
import { boundsFlags, listEntries } from './list-entries.ts';

const flags = [
  ...selectionFlags('the same as the argument'),
  ...columnFlags,
  ...boundsFlags,
  ...consistencyFlags,
  ...recordFlags,
];

export const command = defineCommand({
  sentence: 'List keys in byte order, all from one point in time.',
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
  notes: `-o json prints one document on each line, not an array, so that a million keys need no memory.
Read them with jq .key in place of jq '.[].key'; jq -s makes an array of them.`,
  arguments: [prefixArgument],
  flags,
  formats: recordFormats,
  // One document for each key or, under --delimiter, for each group.
  schema: ({ z, keyValueSchema, rawKeyShape }) => {
    const groupSchema = z.object({
      prefix: z.string().describe('what its keys start with, up to and with the delimiter'),
      keys: z.number().describe('how many'),
    });

    return z.union([keyValueSchema.extend(rawKeyShape), groupSchema]);
  },
  action: list,
});

async function list(run: Run<typeof flags>, argument: string | undefined): Promise<void> {
  const { stdout, options } = run;
  const selection = selectionOf(argument, options);
  const printed = await withReadClient(run, async (client, read) => {
    await refusePattern(run, client, read, { command: 'list', argument });
    const request = {
      ...options,
      ...read,
      ...noteIfRestricted(run, selection.range),
      keysOnly: !options.values,
    };
    return printEntries(run, listEntries(client, selection, request));
  });
  const isPart = (options.after ?? options.from ?? options.to) !== undefined;
  const { message, hint } = noneSelected(run, 'list', selection);
  // A person at a terminal hears why the output is empty, and so does anybody who may have meant something else.
  if (printed === 0 && !isPart && (hint || stdout.isTTY)) await printNote(run, message, hint);
  if (printed > 1 && options.output === 'json' && stdout.isTTY) {
    const note = 'each line is a JSON document; jq -s makes an array of them';
    await printWarning(run, note);
  }
}
