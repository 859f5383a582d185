import { readAsOf, readKeys, readKeysAt } from '../../client/keys/read-keys.ts';
import type { ItemRead, ReadOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { sh } from '../../shared/text/hint.ts';
import { formatBytes } from '../../shared/text/quantity.ts';
import { authorLine } from '../../terminal/author-line.ts';
import { textOf } from '../../terminal/styled-text.ts';
import { folderHint } from '../advice/folder-hint.ts';
import { warnIfRestricted } from '../advice/restricted-reads.ts';
import { asOfFlags } from '../framework/arguments/as-of-options.ts';
import { consistencyFlags, withReadClient } from '../framework/arguments/consistency-option.ts';
import { argument, flag, type OptionsOf } from '../framework/arguments/flags.ts';
import {
  emptySelectionError,
  keysNotFound,
  parseKeySelection,
  type Selection,
  selectionFlags,
  watchedRange,
} from '../framework/arguments/key-selection.ts';
import { defineCommand, type Run, withOptions } from '../framework/command-context.ts';
import { isJson, writeLines } from '../framework/output/output.ts';
import { expiryText, printValue } from '../framework/output/value-output.ts';
import { type Entries, printEntries } from './shared/keys/entry-output.ts';
import { loadFieldFinder } from './shared/keys/field-finder.ts';
import { listEntries } from './shared/keys/list-entries.ts';
import { isHumanOutput, recordFlags, recordFormats } from './shared/keys/record-printer.ts';

const flags = [
  ...selectionFlags('select all keys with this prefix'),
  flag(
    '--field <field>',
    'print one field of a JSON or YAML value, e.g. db.pool or hosts[0]',
  ).conflicts(['prefix', 'match', 'meta']),
  flag('--default <value>', 'value to print instead of failing if the key or field does not exist'),
  ...asOfFlags,
  flag('--meta', "print the key's metadata; with -j, also include the value"),
  ...consistencyFlags,
  ...recordFlags,
];

export const command = defineCommand({
  sentence: 'Print the exact value of a key, or multiple keys with their values.',
  examples: [
    'mokv get cfg/a',
    'mokv get cfg/a cfg/b cfg/c',
    'mokv get --prefix cfg/',
    'mokv get cfg/a -o json --meta',
    'mokv get cfg/a --default none',
    'mokv get cfg/app --field db.pool',
    'mokv get cfg/a --rev 48213',
    'mokv get --prefix cfg/ --at 10m',
    'mokv -e 10.0.0.2:8400 get cfg/a --max-lag 500ms',
  ],
  exitCodes: [0, 2, 3, 5, 6],
  notes: `Multiple keys are read at one revision and printed one per line, tab-separated or as JSON.
If some keys do not exist, the rest are still printed and the exit code is 3.
JSON output includes rev, the revision to pass to 'mokv set --if-rev'.`,
  arguments: [argument('[keys...]', 'keys to read')],
  flags,
  formats: recordFormats,
  schema: ({ keyValueSchema, rawKeyShape }) => keyValueSchema.extend(rawKeyShape),
  traits: ({ prefix, match }) => ({ isPaged: true, shows: (prefix ?? match) && 'listing' }),
  transaction: {
    operations: (run, keys: string[]) => {
      parseKeySelection(keys, run.options);
      return keys.map((key) => ({ type: 'get', key }));
    },
  },
  action: (run, keys: string[]) => {
    const selection = parseKeySelection(keys, run.options);
    return selection ? getSelected(run, selection) : getNamed(run, keys);
  },
});

async function getSelected(run: Run<typeof flags>, selection: Selection): Promise<void> {
  const { options } = run;
  if (options.default !== undefined) {
    throw new MokvError('USAGE', '--default cannot be used with --prefix or --match');
  }
  const keysOnly = Boolean(options.meta) && !isJson(options.output);
  const printed = await withReadClient(run, async (client, present) => {
    const past = options.rev ?? options.at;
    // For a historical read, narrow the range to the literal prefix of the --match pattern, because versions kept by
    // retention rules can only be read by prefix.
    const range = past ? watchedRange(selection) : selection.range;
    const read = await readAsOf(client, range, past, present);
    const request = {
      ...read,
      ...warnIfRestricted(run, range),
      keysOnly,
      meta: options.meta ?? false,
    };
    return printWithValues(run, listEntries(client, { ...selection, range }, request));
  });
  if (printed === 0) throw emptySelectionError(run, 'get', selection);
}

async function getNamed(run: Run<typeof flags>, keys: readonly string[]): Promise<void> {
  const { stdout, options } = run;
  const fieldOf =
    options.field === undefined ? undefined : await loadFieldFinder(run, options.field);
  const { items, absent, hint } = await withReadClient(run, async (client, read) => {
    const items = await readKeysAsOf(client, keys, options, read);
    const absent = options.default === undefined ? keys.filter((_, index) => !items[index]) : [];
    const suggest = (folder: string) => sh`mokv get --prefix=${folder}`;
    const hint = await folderHint(run, client, read, { keys: absent, suggest });
    return { items, absent, hint };
  });
  const defaultValue = options.default === undefined ? undefined : Buffer.from(options.default);
  let missingField: MokvError | undefined;
  const found = keys.flatMap((key, index) => {
    const item = items[index];
    const field = item && fieldOf?.(item);
    const value = (field ? field.read() : item?.value) ?? defaultValue;
    if (value === undefined) missingField ??= field?.notFound();
    return value ? [{ type: 'item', key, value, ageMs: item?.ageMs, meta: item } as const] : [];
  });
  const single = keys.length === 1 && !isJson(options.output) ? found[0] : undefined;
  // A key that is asked for by name is not masked.
  if (single === undefined)
    await printWithValues(withOptions(run, { ...options, reveal: true }), found);
  else if (options.meta && single.meta) await writeLines(stdout, metaLines(run, single.meta));
  else await printValue(single.value, options, stdout);
  if (absent.length > 0) throw keysNotFound(run, 'get', absent, hint);
  if (missingField) throw missingField;
}

async function readKeysAsOf(
  client: KvClient,
  keys: readonly string[],
  { rev, at }: OptionsOf<typeof asOfFlags>,
  read: ReadOptions,
): Promise<(ItemRead | undefined)[]> {
  if (at === undefined) return readKeys(client, keys, await readAsOf(client, {}, rev, read));
  return readKeysAt(client, keys, at, read);
}

function printWithValues(run: Run<typeof flags>, entries: Entries): Promise<number> {
  return printEntries(
    withOptions(run, { ...run.options, values: true, hasRevision: true }),
    entries,
    [],
  );
}

function metaLines(run: Run<typeof flags>, meta: ItemRead): string[] {
  return [
    `rev:      ${meta.modRevision}`,
    `created:  rev ${meta.createRevision}`,
    `version:  ${meta.version}`,
    `expires:  ${expiryText(meta)}`,
    `size:     ${formatBytes(meta.value.length)}`,
    ...(isHumanOutput(run) ? [`changed:  ${textOf(authorLine(meta.author))}`] : []),
  ];
}
