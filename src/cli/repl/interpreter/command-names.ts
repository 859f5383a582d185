import type { OwnCommand } from '../../../terminal/command-shell.ts';
import { foreignCommands } from '../../advice/other-tools/translate.ts';
import type { CommandContext } from '../../framework/command-context.ts';
import { dotCommandNames } from './dot-commands.ts';

/** The commands that the REPL runs itself and that do not start with a dot. */
export const keywords = [
  { word: 'multi', description: 'Start queuing commands for a transaction' },
  { word: 'exec', description: 'Run the queued commands atomically' },
  { word: 'discard', description: 'Cancel the queued commands' },
  { word: 'help', description: 'Show help for a command or topic' },
  { word: 'clear', description: 'Clear the screen' },
  { word: 'quit', description: 'Exit' },
];

/** Returns every first word that the REPL runs, translates or has advice for. */
export function commandNames(
  context: Pick<CommandContext, 'commands'>,
  own: readonly OwnCommand[] = [],
): readonly string[] {
  return [
    ...context.commands.flatMap(({ name, aliases = [] }) => [name, ...aliases]),
    ...[...keywords, ...own].map(({ word }) => word.toLowerCase()),
    ...[...dotCommandNames, 'exit'].map((name) => `.${name}`),
    ...[...foreignCommands.keys()].flatMap((name) => name.split(' ', 1)),
    ...['exit', ':set', '?'],
  ];
}
