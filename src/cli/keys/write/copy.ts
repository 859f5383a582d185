import type { Command } from 'commander';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { checkKey } from '../../arguments/key-argument.ts';
import { addRevisionCondition, doneText } from '../../arguments/write-options.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { printNote, printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { type Move, moveKey } from './move-key.ts';

interface MoveOptions extends ClientCommandOptions {
  readonly overwrite?: boolean;
  readonly ifRev?: number;
  readonly keepTtl?: boolean;
}

export function register(program: Command, context: CommandContext): void {
  const command = addHelp(program.command('copy').optionsGroup('Command:'), {
    sentence: 'Give another key the value of a key, in one transaction.',
    examples: ['mokv copy cfg/a cfg/a.old', 'mokv copy cfg/a.old cfg/a --overwrite'],
    exitCodes: [0, 2, 3, 4, 5, 6, 7],
  });
  command.option('--keep-ttl', 'the copy ends when the key does, by its time or its lease');
  addMove(command, context, { keepsSource: true });
}

export const schemas: SchemasOf = ({ movedKeySchema }) => ({ copy: { json: movedKeySchema } });

/** Adds the arguments, the flags and the action that copy and rename share. */
export function addMove(
  command: Command,
  context: CommandContext,
  { keepsSource }: Pick<Move, 'keepsSource'>,
): void {
  command.argument('<key>', `key to ${command.name()}`).argument('<new-key>', 'the new name');
  command.option('--overwrite', 'replace a key that has the new name');
  addRevisionCondition(command);
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((from: string, to: string, options: MoveOptions) => {
    const { overwrite = false, ifRev: revision, keepTtl: keepsTtl } = options;
    const names = { from: checkKey(from), to: checkKey(to) };
    return run(context, { ...names, keepsSource, overwrite, revision, keepsTtl }, options);
  });
}

async function run(context: CommandContext, move: Move, options: MoveOptions): Promise<void> {
  const { revision, created, droppedTtl } = await withClient(context, options, (client, call) =>
    moveKey(client, move, call).catch((error: unknown) => {
      throw withWayOn(error);
    }),
  );
  const record = { from: move.from, key: move.to, rev: revision, created };
  await printResult(context, options, { text: doneText(revision), record });
  if (!created) await printNote(context, options, `${quoted(move.to)} was replaced`);
  if (droppedTtl) {
    const note = `${quoted(move.from)} expires and the copy does not; --keep-ttl lets both end`;
    await printNote(context, options, note);
  }
}

function withWayOn(error: unknown): unknown {
  if (!(error instanceof MokvError) || error.code !== 'ALREADY_EXISTS') return error;
  return new MokvError(error.code, error.message, {
    hint: '--overwrite replaces it',
    cause: error,
  });
}
