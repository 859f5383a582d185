import { keyFields, metaFields, valueFields } from '../../../../shared/keys/key-json.ts';
import { count, formatAge } from '../../../../shared/text/quantity.ts';
import { unixTimeMs } from '../../../../shared/time/unix-time.ts';
import { authorLine } from '../../../../terminal/author-line.ts';
import { escapeLine } from '../../../../terminal/escape-control.ts';
import { type Line, plain, textOf } from '../../../../terminal/styled-text.ts';
import { flag, type OptionsOf } from '../../../framework/arguments/flags.ts';
import type { Run } from '../../../framework/command-context.ts';
import { maskerOf } from '../../../framework/output/masking.ts';
import { expiryText, type ItemMeta } from '../../../framework/output/value-output.ts';
import type { ListedEntry } from './list-entries.ts';
import {
  isHumanOutput,
  type KeyRecord,
  type RecordOptions,
  RecordPrinter,
} from './record-printer.ts';

export const columnFlags = [
  flag('--keys-only', 'print only keys (default)').conflicts(['values', 'meta']),
  flag('--values', 'print keys and values: a table on a terminal, or tab-separated'),
  flag(
    '--meta',
    'print key, revision, version and expiry; on a terminal, also the author',
  ).conflicts('values'),
];
type EntryOutputOptions = Partial<OptionsOf<typeof columnFlags>> &
  RecordOptions & { readonly hasRevision?: boolean };

export type Entries = AsyncIterable<ListedEntry> | Iterable<ListedEntry>;

const metaHead = ['KEY', 'REV', 'VERSION', 'EXPIRES', 'AGE', 'USER', 'NOTE'];

/**
 * Streams one line per entry and returns the count. Throws at the end if any key was skipped. With an empty
 * `valuesHead`, a terminal gets whole values instead of a table.
 */
export async function printEntries(
  run: Run<EntryOutputOptions>,
  entries: Entries,
  valuesHead: readonly string[] = ['KEY', 'VALUE'],
): Promise<number> {
  const printer = new RecordPrinter(run, run.options.meta ? metaHead : valuesHead);
  const masker = run.options.values ? maskerOf(run, 'listing') : undefined;
  try {
    for await (let entry of entries) {
      if (masker && entry.type === 'item')
        entry = { ...entry, value: await masker.value(entry.fullKey ?? entry.key, entry.value) };
      await printer.add(toRecord(entry, run));
    }
  } finally {
    await printer.flush();
  }
  printer.skipped.end();
  return printer.count;
}

function toRecord(entry: ListedEntry, run: Run<EntryOutputOptions>): KeyRecord {
  const { options } = run;
  if (entry.type === 'group') {
    const { prefix, keys } = entry;
    const row = () => [plain(prefix, 'strong'), count(keys, 'key')] as const;
    const hasColumns = options.values || options.meta;
    return { key: prefix, json: () => ({ prefix, keys }), row: hasColumns ? row : undefined };
  }
  const { key, rawKey, value } = entry;
  const meta = options.meta ? entry.meta : undefined;
  const json = () => ({
    ...keyFields(entry),
    ...(options.values && valueFields(value)),
    // Go mökv servers have no revisions.
    ...(options.hasRevision && {
      value_type: entry.meta?.valueType,
      rev: entry.meta?.modRevision || undefined,
      expires_at_ms: entry.meta?.expiresAtMs,
    }),
    ...(meta && metaFields(meta)),
    age_ms: entry.ageMs,
  });
  if (meta !== undefined) {
    const author =
      meta.author && isHumanOutput(run) ? [escapeLine(textOf(authorLine(meta.author)))] : [];
    const after = [meta.modRevision, meta.version, expiryText(meta), ...author].join('\t');
    return { key, rawKey, after, json, row: () => metaRow(key, meta) };
  }
  if (!options.values) return { key, rawKey, json };
  return { key, rawKey, after: value, json, row: () => [plain(key, 'strong'), value] };
}

function metaRow(key: string, meta: ItemMeta): readonly [Line, string] {
  const { modRevision, version, author } = meta;
  const age = author ? formatAge(Math.max(unixTimeMs() - author.timeMs, 0)) : '-';
  const cells = [modRevision, version, expiryText(meta), age].flatMap((one) => plain(`${one}`));
  const user = plain(author?.user || '-', 'name');
  return [[...plain(key, 'strong'), ...cells, ...user], escapeLine(author?.note ?? '')];
}
