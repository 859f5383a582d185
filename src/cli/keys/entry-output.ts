import { ageField } from '../arguments/consistency-option.ts';
import type { OutputStream } from '../command-context.ts';
import { BufferedOutput, isJson } from '../output/output.ts';
import {
  expiryText,
  keyFields,
  metaFields,
  renderKey,
  renderValue,
  type ValueOutputOptions,
  valueFields,
} from '../output/value-output.ts';
import type { ListedEntry } from './list-entries.ts';

export interface EntryOutputOptions extends ValueOutputOptions {
  readonly values?: boolean;
  readonly meta?: boolean;
  readonly null?: boolean;
}

/** Prints a line for each entry, as they come. Returns how many there were. */
export async function printEntries(
  stdout: OutputStream,
  options: EntryOutputOptions,
  entries: AsyncIterable<ListedEntry> | Iterable<ListedEntry>,
): Promise<number> {
  const output = new BufferedOutput(stdout);
  let printed = 0;
  try {
    for await (const entry of entries) {
      await output.add(renderEntry(entry, options, stdout));
      printed += 1;
    }
  } finally {
    await output.flush();
  }
  return printed;
}

function renderEntry(
  entry: ListedEntry,
  options: EntryOutputOptions,
  stdout: OutputStream,
): string | Uint8Array {
  if (isJson(options.output)) return `${JSON.stringify(recordOf(entry, options))}\n`;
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
