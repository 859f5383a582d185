import { underPrefix } from '../../client/keys/key-range.ts';
import type { ReadOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { escapePattern, hasPatternCharacters } from '../../shared/keys/key-pattern.ts';
import { sh } from '../../shared/text/hint.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { splitPath } from '../../terminal/key-path.ts';
import { quoteWord } from '../../terminal/shell-words.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { widthOf } from '../../terminal/terminal-text.ts';
import { treePrefix } from '../../trees/tree-prefix.ts';
import { warnIfRestricted } from '../advice/restricted-reads.ts';
import { consistencyFlags, withReadClient } from '../framework/arguments/consistency-option.ts';
import { argument, flag, parseWholeNumber } from '../framework/arguments/flags.ts';
import { emptySelectionError, type Selection } from '../framework/arguments/key-selection.ts';
import { defineCommand, type Run, withOptions } from '../framework/command-context.ts';
import { relativeKeyPath } from '../framework/output/key-to-paste.ts';
import { printNote } from '../framework/output/output.ts';
import { writeStyledLines } from '../framework/output/styled-output.ts';
import { command as list } from './list.ts';
import { columnFlags, printEntries } from './shared/keys/entry-output.ts';
import {
  findFolder,
  folderNotFound,
  quotingHint,
  resolveTarget,
} from './shared/keys/find-folder.ts';
import {
  afterFlag,
  type ListedEntry,
  listEntries,
  reverseFlag,
} from './shared/keys/list-entries.ts';
import { isHumanOutput, recordFlags } from './shared/keys/record-printer.ts';

const limits = { entriesOnScreen: 1000, gapColumns: 2 } as const;

const flags = [
  flag('-a, --all', 'ignored; ls always shows hidden names'),
  flag('-l, --long', 'show values and the key count of each folder'),
  flag(
    '--limit <n>',
    `print at most n entries (default on a terminal: ${limits.entriesOnScreen})`,
    parseWholeNumber,
  ),
  ...columnFlags,
  afterFlag,
  reverseFlag,
  ...consistencyFlags,
  ...recordFlags,
];

export const command = defineCommand({
  ...list,
  sentence: 'List the keys and folders directly in a folder.',
  examples: ['ls', 'ls -l config/api', 'ls *.json'],
  exitCodes: [0, 2, 3, 5, 6],
  notes: `Piped output contains full keys. Use 'list' to print all levels. In a script, or
with a flag that only list supports, ls is an alias for list.`,
  arguments: [argument('[entry]', 'a folder or a pattern')],
  flags,
  traits: ({ values, long }) => ({
    isPaged: true,
    shows: (values ?? long) && 'listing',
    excessHint: quotingHint('ls'),
  }),
  action: ls,
});

async function ls(typed: Run<typeof flags>, path: string | undefined): Promise<void> {
  const { long, values = long && !typed.options.meta } = typed.options;
  const run = withOptions(typed, { ...typed.options, values: values ?? false });
  const { limit = run.stdout.isTTY ? limits.entriesOnScreen : undefined } = run.options;
  await withReadClient(run, async (client, read) => {
    const selection = await selectionAt(run, client, read, path ?? '.');
    const request = {
      ...run.options,
      ...read,
      ...warnIfRestricted(run, selection.range),
      delimiter: '/',
      keysOnly: !values,
    };
    if (limit === undefined) {
      const printed = await printEntries(run, listEntries(client, selection, request));
      return reportEmpty(run, selection, path, printed);
    }
    const entries: ListedEntry[] = [];
    for await (const entry of listEntries(client, selection, { ...request, limit: limit + 1 }))
      entries.push(entry);
    const shown = entries.slice(0, limit);
    await print(run, shown, (selection.range.prefix ?? '').replace(/[^/]*$/, ''));
    await reportEmpty(run, selection, path, shown.length);
    const last = shown.at(-1);
    if (last === undefined || entries.length === shown.length) return;
    const hint = `to see more, add ${sh`--after=${relativeKeyPath(run, nameOf(last))}`}`;
    await printNote(run, `only the first ${limit} entries are shown`, hint);
  });
}

/**
 * Resolves a path to the keys to list. If the folder exists, this is the same range that `delete -r` would delete.
 * Otherwise the path is tried as a pattern.
 */
async function selectionAt(
  run: Run<typeof flags>,
  client: KvClient,
  read: ReadOptions,
  path: string,
): Promise<Selection> {
  const target = resolveTarget(run, path, treePrefix);
  const folder = await findFolder(run, client, read, target);
  if (folder !== undefined) return { range: underPrefix(folder), matching: {} };
  if (!hasPatternCharacters(path)) {
    const fallbackHint = path.endsWith('/')
      ? undefined
      : `to list names with this prefix: ${sh`ls ${path}*`}`;
    throw await folderNotFound(run, client, read, { ...target, fallbackHint });
  }
  const { base, rest } = splitPath(run.folder?.prefix ?? '', path);
  const parent = rest.replace(/[^/]*[*?[\\].*/s, '');
  return { range: underPrefix(base + parent), matching: { match: escapePattern(base) + rest } };
}

async function reportEmpty(
  run: Run<typeof flags>,
  selection: Selection,
  path: string | undefined,
  printed: number,
): Promise<void> {
  if (printed > 0 || run.options.after !== undefined) return;
  const error = emptySelectionError(run, 'list', selection);
  if (path !== undefined) throw error;
  await printNote(run, error.message);
}

/** Prints relative names on a terminal. Piped output uses full keys, because the consumer has no current folder. */
async function print(
  run: Run<typeof flags>,
  entries: readonly ListedEntry[],
  folder: string,
): Promise<void> {
  if (!isHumanOutput(run)) return void (await printEntries(run, entries));
  const relative = entries.map((entry): ListedEntry => {
    const name = nameOf(entry).slice(folder.length) || '.';
    if (entry.type === 'group') return { ...entry, prefix: name };
    return { ...entry, key: name, fullKey: entry.key };
  });
  if (run.options.values || run.options.meta) await printEntries(run, relative);
  else await writeStyledLines(run, layoutColumns(relative, run.stdout.columns || 80));
}

function nameOf(entry: ListedEntry): string {
  return entry.type === 'group' ? entry.prefix : entry.key;
}

/** Lays out the entries in columns, filled top to bottom like Unix `ls`. */
function layoutColumns(entries: readonly ListedEntry[], columns: number): Line[] {
  const cells = entries.map((entry) => {
    const name = escapeLine(quoteWord(nameOf(entry)));
    const tone = entry.type === 'group' ? ('name' as const) : ('normal' as const);
    return { text: name, tone };
  });
  const widest = cells.reduce((most, { text }) => Math.max(most, widthOf(text)), 0);
  const width = widest + limits.gapColumns;
  const rows = Math.ceil(cells.length / Math.max(Math.floor(columns / width), 1));
  const lines = Map.groupBy(cells, (_, index) => index % rows);
  return [...lines.values()].map((line) =>
    line.flatMap((cell, index) =>
      index === line.length - 1 ? [cell] : [cell, ...plain(' '.repeat(width - widthOf(cell.text)))],
    ),
  );
}
