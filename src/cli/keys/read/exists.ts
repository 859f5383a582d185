import type { Command } from 'commander';
import { jsonText } from '../../../shared/quoted.ts';
import { addConnectionOptions, withClient } from '../../arguments/connection-options.ts';
import {
  type ConsistencyOptions,
  consistencyFlags,
  consistencyOf,
} from '../../arguments/consistency-option.ts';
import type {
  CommandContext,
  ConnectionOptions,
  OutputOptions,
  SchemasOf,
} from '../../command-context.ts';
import { ReportedExit } from '../../exit-codes.ts';
import { addHelp } from '../../help/command-help.ts';
import { isJson, printJson, printNote, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import {
  addSelectionOptions,
  hasKey,
  keysNotFound,
  noneSelected,
  type Selection,
  type SelectionOptions,
  selectionInsteadOf,
} from '../key-selection.ts';
import { readKeys } from './read-keys.ts';

interface ExistsOptions
  extends ConnectionOptions,
    ConsistencyOptions,
    SelectionOptions,
    OutputOptions {}

export function register(program: Command, context: CommandContext): void {
  const command = program.command('exists').argument('[keys...]', 'keys that must all exist');
  command.optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Tell by the exit code whether keys exist, all at one revision.',
    examples: [
      'mokv exists cfg/a && echo yes',
      'if ! mokv exists cfg/a; then echo no; fi',
      'mokv exists cfg/a cfg/b',
      'mokv exists --prefix jobs/',
    ],
    exitCodes: [0, 2, 3, 5, 6],
  });
  addSelectionOptions(command, 'any key that starts with this');
  for (const one of consistencyFlags) command.addOption(one);
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((keys: string[], options: ExistsOptions) => {
    const selection = selectionInsteadOf(keys, options);
    return selection ? anyExists(context, selection, options) : allExist(context, keys, options);
  });
}

/** One document for each key, or one for --prefix and --match. */
export const schemas: SchemasOf = ({ z, keySchema }) => ({
  exists: {
    json: z.object({ key: keySchema.optional().describe('if it was named'), exists: z.boolean() }),
  },
});

async function allExist(
  context: CommandContext,
  keys: readonly string[],
  options: ExistsOptions,
): Promise<void> {
  const read = consistencyOf(options);
  const items = await withClient(context, options, (client, call) =>
    readKeys(client, keys, { ...call, ...read }),
  );
  const records = keys.map((key, index) => ({ key, exists: items[index] !== undefined }));
  if (isJson(options.output)) {
    await write(context.stdout, records.map((record) => `${jsonText(record)}\n`).join(''));
  }
  const absent = records.filter(({ exists }) => !exists).map(({ key }) => key);
  if (absent.length === 0) return;
  const { message, hint } = keysNotFound('exists', absent);
  // The exit code does not say which of several keys is absent, or that a pattern was not taken as one.
  if (keys.length > 1 || hint !== undefined) await printNote(context, options, message, hint);
  throw new ReportedExit(3);
}

async function anyExists(
  context: CommandContext,
  selection: Selection,
  options: ExistsOptions,
): Promise<void> {
  const read = consistencyOf(options);
  const exists = await withClient(context, options, (client, call) =>
    hasKey(client, selection, { ...call, ...read }),
  );
  if (isJson(options.output)) await printJson(context, [{ exists }]);
  if (exists) return;
  const { message, hint } = noneSelected('exists', selection);
  if (hint !== undefined) await printNote(context, options, message, hint);
  throw new ReportedExit(3);
}
