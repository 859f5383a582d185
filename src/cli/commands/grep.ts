import { isUtf8 } from 'node:buffer';
import { hasKey } from '../../client/keys/read-keys.ts';
import type { ReadOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { bufferOf } from '../../shared/keys/byte-string.ts';
import { checkText } from '../../shared/keys/check-key.ts';
import { keyFields } from '../../shared/keys/key-json.ts';
import { compileContains } from '../../shared/keys/key-pattern.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { printable, widthOf } from '../../terminal/terminal-text.ts';
import { clipAround, highlight, type TextRange } from '../../terminal/text-search.ts';
import {
  allowPartialFlag,
  reportPartialRead,
  warnIfRestricted,
} from '../advice/restricted-reads.ts';
import { consistencyFlags, withReadClient } from '../framework/arguments/consistency-option.ts';
import { argument, flag } from '../framework/arguments/flags.ts';
import {
  emptySelectionError,
  matchFlag,
  parsePrefixSelection,
  prefixArgument,
  type Selection,
} from '../framework/arguments/key-selection.ts';
import { revealFlag } from '../framework/arguments/reveal-flag.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { ReportedExit } from '../framework/exit-codes.ts';
import { maskerOf } from '../framework/output/masking.ts';
import { isJson, printNote } from '../framework/output/output.ts';
import { writeStyledLines } from '../framework/output/styled-output.ts';
import { type ListedEntry, listEntries } from './shared/keys/list-entries.ts';
import { isHumanOutput, nullFlag, RecordPrinter } from './shared/keys/record-printer.ts';

const limits = {
  /** A matching line gets this much room even after a long key. */
  lineCellsMin: 40,
} as const;

const flags = [
  flag('-i, --ignore-case', 'ignore case in the text and in --match'),
  flag('-l, --keys-only', 'print only the keys'),
  // Otherwise -v would mean --verbose, and print the opposite of what it does in grep.
  flag('-v, --invert-match', '').hideHelp(),
  flag('--prefix [prefix]', 'key prefix (alternative to the argument)'),
  matchFlag,
  allowPartialFlag,
  ...consistencyFlags,
  nullFlag,
  revealFlag,
];

type GrepRun = Run<typeof flags>;
type Match = Extract<ListedEntry, { type: 'item' }>;

export const command = defineCommand({
  sentence:
    'Search values for a text, and print each matching line; exits with 3 if there is none.',
  examples: [
    'mokv grep db1.internal',
    'mokv grep -i timeout cfg/prod/',
    "mokv grep db1.internal --match '*.yaml' -l",
    'mokv grep db1.internal -j | jq -r .key',
  ],
  exitCodes: [0, 2, 3, 5, 6],
  notes: `The server searches for the literal text, which is not a regular expression. To search key names,
use 'mokv list --match'. For a match in a secret or a binary value, only the key is printed.
Secrets are masked in every output format. Only a terminal shortens long lines.`,
  arguments: [argument('<text>', 'text to search for, up to 256 bytes'), prefixArgument],
  flags,
  formats: ['plain', 'json', 'ndjson'],
  // One JSON document per key.
  schema: ({ z, keySchema, rawKeyShape }) =>
    z.object({
      key: keySchema,
      ...rawKeyShape,
      lines: z.array(z.string()).optional().describe('the matching lines; omitted with -l'),
      hidden: z.enum(['secret', 'binary']).optional().describe('why there are no lines'),
    }),
  traits: ({ keysOnly }) => ({ isPaged: true, shows: keysOnly ? undefined : 'search' }),
  action: grep,
});

async function grep(run: GrepRun, text: string, prefix: string | undefined): Promise<void> {
  const { match, ignoreCase, keysOnly, quiet } = run.options;
  checkSearch(run, text);
  const selection = parsePrefixSelection(prefix, {
    prefix: run.options.prefix,
    match,
    ignoreCase: Boolean(match && ignoreCase),
  });
  const { range } = selection;
  const isSilent = Boolean(quiet) && !isJson(run.options.output);
  const printer = new RecordPrinter(run);
  let [hasMatch, isRestricted] = [false, false];
  const onRestricted = (): void => {
    isRestricted = true;
  };
  await withReadClient(run, async (client, read) => {
    const search = {
      ...read,
      valueContains: text,
      ignoreCase,
      keysOnly: keysOnly || isSilent,
      limit: isSilent ? 1 : undefined,
      onRestricted,
    };
    for await (const entry of listEntries(client, selection, search)) {
      hasMatch = true;
      if (entry.type === 'item' && !isSilent) await printMatch(run, printer, entry, text);
    }
    if (hasMatch) return;
    if (isRestricted) reportPartialRead(run, range, 'a matching key may be hidden');
    await explainNoMatch(run, { client, read }, selection, text);
  }).finally(() => printer.flush());
  if (!hasMatch) throw new ReportedExit(3);
  if (isRestricted) warnIfRestricted(run, range).onRestricted?.();
  printer.skipped.end();
}

function checkSearch({ options }: GrepRun, text: string): void {
  if (checkText('the text', text) === '' || text.includes('\n'))
    throw new MokvError('USAGE', 'the text to search for must be one line that is not empty');
  if (options.invertMatch) {
    throw new MokvError('USAGE', 'the search cannot be inverted', {
      hint: 'to log the requests, write --verbose',
    });
  }
}

async function printMatch(
  run: GrepRun,
  printer: RecordPrinter,
  item: Match,
  text: string,
): Promise<void> {
  const { key, rawKey } = item;
  const found = run.options.keysOnly ? {} : await findLines(run, item, text);
  const { lines = [], hidden } = found;
  const json = () => ({ ...keyFields(item), ...found });
  if (isHumanOutput(run) && !run.options.keysOnly) {
    const cells = Math.max((run.stdout.columns || 80) - widthOf(key) - 2, limits.lineCellsMin);
    const pattern = new RegExp(
      RegExp.escape(onOneLine(text)),
      run.options.ignoreCase ? 'giu' : 'gu',
    );
    const shown = hidden
      ? [plain(`(${hidden})`, 'dim')]
      : lines.map((one) => excerpt(one, pattern, cells));
    return writeStyledLines(
      run,
      shown.map((one) => [...plain(key, 'name'), ...plain('  '), ...one]),
    );
  }
  if (isJson(run.options.output) || lines.length === 0) return printer.add({ key, rawKey, json });
  for (const line of lines) await printer.add({ key, rawKey, json, after: Buffer.from(line) });
}

/** Searches the masked value, so that a line is printed only for a match outside of its secrets. */
async function findLines(
  run: GrepRun,
  { key, value }: Match,
  text: string,
): Promise<{ readonly lines?: string[]; readonly hidden?: 'secret' | 'binary' }> {
  const shown = (await maskerOf(run, 'search')?.value(key, value)) ?? value;
  if (!isUtf8(shown) || shown.includes(0)) return { lines: [], hidden: 'binary' };
  const lines = `${bufferOf(shown)}`.split('\n').filter(compileContains(text, run.options));
  return lines.length > 0
    ? { lines: lines.map((one) => one.replace(/\r$/, '')) }
    : { lines, hidden: 'secret' };
}

/** Returns the part of the line around its first match. */
function excerpt(line: string, pattern: RegExp, cells: number): Line {
  const rangesIn = (text: string): IteratorObject<TextRange> =>
    text
      .matchAll(pattern)
      .map(({ index, 0: { length } }) => ({ start: index, end: index + length }));
  const whole = onOneLine(line.trim());
  const [first = { start: 0, end: 0 }] = rangesIn(whole);
  const text = clipAround(whole, first, cells, 'unicode');
  return highlight(plain(text), [...rangesIn(text)]);
}

function onOneLine(text: string): string {
  return printable(text.replaceAll('\t', ' '), 'unicode');
}

/** A mistyped prefix or a regular expression must not pass for "no key mentions it". */
async function explainNoMatch(
  run: GrepRun,
  { client, read }: { readonly client: KvClient; readonly read: ReadOptions },
  selection: Selection,
  text: string,
): Promise<void> {
  if (!(await hasKey(client, selection.range, { ...read, ...selection.matching }))) {
    const { message, hint } = emptySelectionError(run, 'grep TEXT', selection);
    return printNote(run, message, hint);
  }
  if (/[*\\^$|[]/.test(text))
    return printNote(run, 'no value contains the text, which is literal and not a pattern');
  if (run.stdout.isTTY) return printNote(run, 'no value contains the text');
}
