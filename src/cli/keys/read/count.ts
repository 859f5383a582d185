import type { Command } from 'commander';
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
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { isJson, type OutputOptions, printNote, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import {
  addMatchOptions,
  noneSelected,
  refusePattern,
  type SelectionOptions,
  selectionOf,
} from '../key-selection.ts';

interface CountOptions
  extends ConnectionOptions,
    ConsistencyOptions,
    SelectionOptions,
    OutputOptions {}

export function register(program: Command, context: CommandContext): void {
  const command = program.command('count').optionsGroup('Command:');
  command.argument('[prefix]', 'only keys that start with this');
  addHelp(command, {
    sentence: 'Print how many keys there are.',
    examples: [
      'mokv count',
      'mokv count cfg/',
      'mokv count --prefix cfg/ -j',
      "mokv count --match '*.json'",
    ],
    exitCodes: [0, 2, 5, 6],
  });
  command.option('--prefix <prefix>', 'the same as the argument');
  addMatchOptions(command);
  addConsistencyOption(command);
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((prefix: string | undefined, options: CountOptions) =>
    countKeys(context, prefix, options),
  );
}

export const schemas: SchemasOf = ({ z, revisionSchema }) => ({
  count: { json: z.object({ count: z.number(), rev: revisionSchema }) },
});

async function countKeys(
  context: CommandContext,
  argument: string | undefined,
  options: CountOptions,
): Promise<void> {
  const selection = selectionOf(argument, options);
  const read = consistencyOf(options);
  const { count, revision } = await withClient(context, options, async (client, call) => {
    await refusePattern(client, { ...call, ...read }, { command: 'count', argument });
    return client.count(selection.range, { ...call, ...read, ...selection.matching });
  });
  const record = JSON.stringify({ count, rev: revision });
  await write(context.stdout, `${isJson(options.output) ? record : count}\n`);
  const { message, hint } = noneSelected('count', selection);
  if (count === 0 && hint !== undefined) await printNote(context, options, message, hint);
}
