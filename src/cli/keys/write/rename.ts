import type { Command } from 'commander';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { addMove } from './copy.ts';

export function register(program: Command, context: CommandContext): void {
  const command = addHelp(program.command('rename').optionsGroup('Command:'), {
    sentence:
      'Give a key another name, in one transaction; it keeps its time to live and its lease.',
    examples: [
      'mokv rename cfg/a cfg/b',
      'mokv rename cfg/next cfg/live --overwrite --if-rev 48213',
    ],
    exitCodes: [0, 2, 3, 4, 5, 6, 7],
  });
  addMove(command, context, { keepsSource: false });
}

export const schemas: SchemasOf = ({ movedKeySchema }) => ({ rename: { json: movedKeySchema } });
