import { type Command, Option } from 'commander';
import { addConnectionOptions, withClient } from '../../arguments/connection-options.ts';
import {
  addConsistencyOption,
  type ConsistencyOptions,
  consistencyOf,
} from '../../arguments/consistency-option.ts';
import { parseWholeNumber } from '../../arguments/flags.ts';
import {
  type CommandContext,
  type ConnectionOptions,
  type SchemasOf,
  withOptions,
} from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { printWarning } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { addValueOutputOptions } from '../../output/value-output.ts';
import {
  addSelectionOptions,
  noneSelected,
  noteNone,
  refusePattern,
  type SelectionOptions,
  selectionOf,
} from '../key-selection.ts';
import { type EntryOutputOptions, printEntries } from './entry-output.ts';
import { listEntries } from './list-entries.ts';

interface ListOptions
  extends ConnectionOptions,
    ConsistencyOptions,
    SelectionOptions,
    EntryOutputOptions {
  readonly limit?: number;
  readonly after?: string;
  readonly from?: string;
  readonly to?: string;
  readonly delimiter?: string;
  readonly reverse?: boolean;
}

export function register(program: Command, context: CommandContext): void {
  const command = program
    .command('list')
    .argument('[prefix]', 'only keys that start with this')
    .optionsGroup('Command:');
  addHelp(command, {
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
  });
  addOwnOptions(command);
  command.addHelpText('after', `\n${jsonHelp}`);
  addConsistencyOption(command);
  addOutputOptions(command, ['plain', 'json', 'ndjson', 'raw']);
  addValueOutputOptions(command);
  command.option('-0, --null', 'end each record with a NUL byte in place of a line end');
  addConnectionOptions(command);
  command.action((prefix: string | undefined, options: ListOptions) =>
    list(context, prefix, options),
  );
}

/** One document for each key or, under --delimiter, for each group. */
export const schemas: SchemasOf = ({ z, keyValueSchema, rawKeyShape }) => {
  const groupSchema = z.object({
    prefix: z.string().describe('what its keys start with, up to and with the delimiter'),
    keys: z.number().describe('how many'),
  });

  return {
    list: { json: z.union([keyValueSchema.extend(rawKeyShape), groupSchema]) },
  };
};

const jsonHelp = `-o json prints one document on each line, not an array, so that a million keys need no memory.
Read them with jq .key in place of jq '.[].key'; jq -s makes an array of them.`;

function addOwnOptions(command: Command): void {
  addSelectionOptions(command, 'the same as the argument');
  const keysOnly = new Option('--keys-only', 'print keys (the default)');
  command.addOption(keysOnly.conflicts(['values', 'meta']));
  command.option('--values', 'print each key, a tab and its value');
  const meta = new Option('--meta', 'print key, revision, version and expiry between tabs');
  command.addOption(meta.conflicts('values'));
  command.option('--limit <n>', 'print at most n keys', parseWholeNumber);
  command.option('--after <key>', 'start behind this key (before it with -r)');
  command.addOption(new Option('--from <key>', 'start at this key').conflicts('after'));
  command.option('--to <key>', 'end before this key');
  const delimiter = '--delimiter <text>';
  command.option(delimiter, 'print keys with this text behind the prefix as one group');
  command.option('-r, --reverse', 'the last key first');
}

async function list(
  context: CommandContext,
  argument: string | undefined,
  options: ListOptions,
): Promise<void> {
  const { stdout } = context;
  const selection = selectionOf(argument, options);
  const read = consistencyOf(options);
  const printed = await withClient(context, options, async (client, call) => {
    await refusePattern(client, { ...read, ...call }, { command: 'list', argument });
    const request = { ...options, ...read, ...call, keysOnly: !options.values };
    return printEntries(context, options, listEntries(client, selection, request));
  });
  const isPage = (options.after ?? options.from ?? options.to) !== undefined;
  if (printed === 0 && !isPage) await noteNone(context, options, noneSelected('list', selection));
  if (printed > 1 && options.output === 'json' && stdout.isTTY) {
    const note = 'each line is a JSON document; jq -s makes an array of them';
    await printWarning(withOptions(context, options), note);
  }
}
