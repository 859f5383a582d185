import type { Command } from 'commander';
import type { ItemRead } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { formatBytes } from '../../../shared/quantity.ts';
import {
  addConnectionOptions,
  type ConnectionOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import {
  addConsistencyOption,
  type ConsistencyOptions,
  consistencyOf,
} from '../../arguments/consistency-option.ts';
import { parseWholeNumber } from '../../arguments/flags.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { isJson, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import {
  addValueOutputOptions,
  expiryText,
  type ItemMeta,
  printValue,
} from '../../output/value-output.ts';
import {
  addSelectionOptions,
  keysNotFound,
  noneSelected,
  type Selection,
  type SelectionOptions,
  selectionInsteadOf,
} from '../key-selection.ts';
import { type EntryOutputOptions, printEntries } from './entry-output.ts';
import { listEntries } from './list-entries.ts';
import { readKeys } from './read-keys.ts';

interface GetOptions
  extends ConnectionOptions,
    ConsistencyOptions,
    SelectionOptions,
    EntryOutputOptions {
  readonly default?: string;
  readonly rev?: number;
}

export function register(program: Command, context: CommandContext): void {
  const command = program.command('get').argument('[keys...]', 'keys to read');
  command.optionsGroup('Command:');
  addHelp(command, {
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
  });
  addSelectionOptions(command, 'all keys that start with this');
  command.option('--default <value>', 'print this, and succeed, when the key is absent');
  command.option(
    '--rev <n>',
    'the value as it was at this revision, while a server knows it',
    parseWholeNumber,
  );
  command.option('--meta', 'print what is known about the key; with -j beside the value');
  addConsistencyOption(command);
  addOutputOptions(command, ['plain', 'json', 'ndjson', 'raw']);
  addValueOutputOptions(command);
  command.option(
    '-0, --null',
    'end each of several records with a NUL byte in place of a line end',
  );
  command.addHelpText('after', `\n${severalHelp}`);
  addConnectionOptions(command);
  command.action((keys: string[], options: GetOptions) => {
    const selection = selectionInsteadOf(keys, options);
    return selection ? getSelected(context, selection, options) : getNamed(context, keys, options);
  });
}

export const schemas: SchemasOf = ({ keyValueSchema, rawKeyShape }) => ({
  get: { json: keyValueSchema.extend(rawKeyShape) },
});

const severalHelp = `Several keys are read at one revision. Each has a line: the key, a tab and the value, or a JSON document.
When some are absent, the others are printed and the exit code is 3.`;

async function getSelected(
  context: CommandContext,
  selection: Selection,
  options: GetOptions,
): Promise<void> {
  if (options.default !== undefined) {
    throw new MokvError('USAGE', '--default is for keys that are named');
  }
  const keysOnly = Boolean(options.meta) && !isJson(options.output);
  const read = { ...consistencyOf(options), revision: options.rev, keysOnly };
  const printed = await withClient(context, options, (client, call) => {
    const entries = listEntries(client, selection, { ...call, ...read });
    return printEntries(context, { ...options, values: true }, entries);
  });
  if (printed === 0) throw noneSelected('get', selection);
}

async function getNamed(
  context: CommandContext,
  keys: readonly string[],
  options: GetOptions,
): Promise<void> {
  const read = { ...consistencyOf(options), revision: options.rev };
  const items = await withClient(context, options, (client, call) =>
    readKeys(client, keys, { ...call, ...read }),
  );
  const found = keys.map((key, index) => foundOf(key, items[index], options.default));
  const [only] = found;
  if (keys.length === 1 && only !== undefined && !isJson(options.output)) {
    await printAlone(context, options, only);
  } else {
    const entries = found.filter((one) => one !== undefined);
    await printEntries(context, { ...options, values: true }, entries);
  }
  const absent = keys.filter((_, index) => found[index] === undefined);
  if (absent.length > 0) throw keysNotFound('get', absent);
}

interface Found {
  readonly type: 'item';
  readonly key: string;
  readonly value: Uint8Array;
  readonly ageMs: number | undefined;
  /** Undefined for the value of --default. */
  readonly meta: ItemMeta | undefined;
}

function foundOf(
  key: string,
  item: ItemRead | undefined,
  whenAbsent: string | undefined,
): Found | undefined {
  if (item !== undefined)
    return { type: 'item', key, value: item.value, ageMs: item.ageMs, meta: item };
  if (whenAbsent === undefined) return undefined;
  return { type: 'item', key, value: Buffer.from(whenAbsent), ageMs: undefined, meta: undefined };
}

async function printAlone(
  { stdout }: CommandContext,
  options: GetOptions,
  { value, meta }: Found,
): Promise<void> {
  if (options.meta && meta !== undefined) return write(stdout, metaText(meta, value));
  await printValue(value, options, stdout);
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
