import { MokvError } from '../../../shared/errors.ts';
import { formatBytes } from '../../../shared/quantity.ts';
import {
  type ConsistencyOptions,
  consistencyFlags,
  withReadClient,
} from '../../arguments/consistency-option.ts';
import { argument, flag, parseWholeNumber } from '../../arguments/flags.ts';
import { type Declaration, type Run, withOptions } from '../../command-context.ts';
import { isJson, write } from '../../output/output.ts';
import { expiryText, type ItemMeta, printValue } from '../../output/value-output.ts';
import {
  keysNotFound,
  noneSelected,
  type Selection,
  type SelectionOptions,
  selectionFlags,
  selectionInsteadOf,
} from '../key-selection.ts';
import { readKeys } from '../read-keys.ts';
import { recordFlags, recordFormats } from '../record-printer.ts';
import { type Entries, type EntryOutputOptions, printEntries } from './entry-output.ts';
import { listEntries } from './list-entries.ts';

interface GetOptions extends ConsistencyOptions, SelectionOptions, EntryOutputOptions {
  readonly default?: string;
  readonly rev?: number;
}

export const command: Declaration = {
  sentence: 'Print the value of a key, byte for byte, or several keys with their values.',
  examples: [
    'mokv get cfg/a',
    'mokv get cfg/a cfg/b cfg/c',
    'mokv get --prefix cfg/',
    'mokv get cfg/a -o json --meta',
    'mokv get cfg/a --default none',
    'mokv get cfg/a --rev 48213',
    'mokv -e 10.0.0.2:8400 get cfg/a --max-lag 500ms',
  ],
  exitCodes: [0, 2, 3, 5, 6],
  notes: `Several keys are read at one revision. Each has a line: the key, a tab and the value, or a JSON document.
When some are absent, the others are printed and the exit code is 3.`,
  arguments: [argument('[keys...]', 'keys to read')],
  flags: [
    ...selectionFlags('all keys that start with this'),
    flag('--default <value>', 'print this, and succeed, when the key is absent'),
    flag(
      '--rev <n>',
      'the value as it was at this revision, while a server knows it',
      parseWholeNumber,
    ),
    flag('--meta', 'print what is known about the key; with -j beside the value'),
    ...consistencyFlags,
    ...recordFlags,
  ],
  formats: recordFormats,
  schema: ({ keyValueSchema, rawKeyShape }) => keyValueSchema.extend(rawKeyShape),
  action: (run: Run<GetOptions>, keys: string[]) => {
    const selection = selectionInsteadOf(keys, run.options);
    return selection ? getSelected(run, selection) : getNamed(run, keys);
  },
};

async function getSelected(run: Run<GetOptions>, selection: Selection): Promise<void> {
  const { options } = run;
  if (options.default !== undefined) {
    throw new MokvError('USAGE', '--default is for keys that are named');
  }
  const keysOnly = Boolean(options.meta) && !isJson(options.output);
  const printed = await withReadClient(run, (client, read) =>
    printWithValues(
      run,
      listEntries(client, selection, { ...read, revision: options.rev, keysOnly }),
    ),
  );
  if (printed === 0) throw noneSelected('get', selection);
}

async function getNamed(run: Run<GetOptions>, keys: readonly string[]): Promise<void> {
  const { stdout, options } = run;
  const items = await withReadClient(run, (client, read) =>
    readKeys(client, keys, { ...read, revision: options.rev }),
  );
  const whenAbsent = options.default === undefined ? undefined : Buffer.from(options.default);
  const found = keys.flatMap((key, index) => {
    const item = items[index];
    const value = item?.value ?? whenAbsent;
    return value ? [{ type: 'item', key, value, ageMs: item?.ageMs, meta: item } as const] : [];
  });
  const alone = keys.length === 1 && !isJson(options.output) ? found[0] : undefined;
  if (alone === undefined) await printWithValues(run, found);
  else if (options.meta && alone.meta) await write(stdout, metaText(alone.meta, alone.value));
  else await printValue(alone.value, options, stdout);
  const absent = keys.filter((_, index) => items[index] === undefined);
  if (found.length < keys.length) throw keysNotFound('get', absent);
}

function printWithValues(run: Run<GetOptions>, entries: Entries): Promise<number> {
  return printEntries(withOptions(run, { ...run.options, values: true }), entries);
}

function metaText(meta: ItemMeta, { length }: Uint8Array): string {
  return [
    `rev:      ${meta.modRevision}`,
    `created:  rev ${meta.createRevision}`,
    `version:  ${meta.version}`,
    `expires:  ${expiryText(meta)}`,
    `size:     ${formatBytes(length)}\n`,
  ].join('\n');
}
