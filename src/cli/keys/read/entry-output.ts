import { count } from '../../../shared/quantity.ts';
import { jsonText } from '../../../shared/quoted.ts';
import { plain } from '../../../terminal/styled-text.ts';
import { ageField } from '../../arguments/consistency-option.ts';
import type { CommandContext, OutputStream } from '../../command-context.ts';
import { BufferedOutput, isJson } from '../../output/output.ts';
import type { AlignedRows } from '../../output/shown-output.ts';
import {
  alignedRows,
  expiryText,
  keyFields,
  metaFields,
  renderKey,
  renderValue,
  valueFields,
} from '../../output/value-output.ts';
import { type KeyRecord, LeftOutKeys, type RecordOptions } from '../left-out-keys.ts';
import type { ListedEntry } from './list-entries.ts';

export interface EntryOutputOptions extends RecordOptions {
  readonly values?: boolean;
  readonly meta?: boolean;
}

/** Prints a line for each entry, as they come. Returns how many there were, unless one had to be left out. */
export async function printEntries(
  context: CommandContext,
  options: EntryOutputOptions,
  entries: AsyncIterable<ListedEntry> | Iterable<ListedEntry>,
): Promise<number> {
  const { stdout } = context;
  const output = new BufferedOutput(stdout);
  const leftOut = new LeftOutKeys(context, options);
  const rows = options.values || options.meta ? await alignedRows(options, context) : undefined;
  let printed = 0;
  try {
    for await (const entry of entries) {
      if (!(await leftOut.admits(partsOf(entry, options)))) continue;
      if (rows !== undefined) await addRow(rows, entry, options);
      else await output.add(renderEntry(entry, options, stdout));
      printed += 1;
    }
  } finally {
    await (rows ?? output).flush();
  }
  leftOut.end();
  return printed;
}

function partsOf(entry: ListedEntry, { values, meta }: EntryOutputOptions): KeyRecord {
  if (entry.type === 'group') return { key: entry.prefix };
  const { key, rawKey, value } = entry;
  return { key, rawKey, hasFields: values || meta, value: values && !meta ? value : undefined };
}

function addRow(rows: AlignedRows, entry: ListedEntry, options: EntryOutputOptions): Promise<void> {
  if (entry.type === 'group')
    return rows.add(plain(entry.prefix, 'strong'), count(entry.keys, 'key'));
  const { value, meta } = entry;
  const key = plain(entry.key, 'strong');
  if (!options.meta || meta === undefined) return rows.add(key, value);
  const cells = [...key, ...plain(`rev ${meta.modRevision}`), ...plain(`version ${meta.version}`)];
  return rows.add(cells, `expires ${expiryText(meta)}`);
}

function renderEntry(
  entry: ListedEntry,
  options: EntryOutputOptions,
  stdout: OutputStream,
): string | Uint8Array {
  if (isJson(options.output)) return `${jsonText(recordOf(entry, options))}\n`;
  const shown = renderKey(entry.type === 'item' ? entry.key : entry.prefix, options, stdout);
  const end = options.null ? '\0' : '\n';
  if (entry.type === 'group') return `${shown}${end}`;
  if (options.meta && entry.meta !== undefined) {
    const { modRevision, version } = entry.meta;
    return `${[shown, modRevision, version, expiryText(entry.meta)].join('\t')}${end}`;
  }
  if (!options.values) return `${shown}${end}`;
  return Buffer.concat([
    Buffer.from(`${shown}\t`),
    Buffer.from(renderValue(entry.value, options, stdout)),
    Buffer.from(end),
  ]);
}

function recordOf(entry: ListedEntry, { values, meta }: EntryOutputOptions): object {
  if (entry.type === 'group') return { prefix: entry.prefix, keys: entry.keys };
  return {
    ...keyFields(entry),
    ...(values ? valueFields(entry.value) : {}),
    ...(meta && entry.meta !== undefined ? metaFields(entry.meta) : {}),
    ...ageField(entry.ageMs),
  };
}
