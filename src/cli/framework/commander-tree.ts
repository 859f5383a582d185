import { Command, Option } from 'commander';
import type { CommandContext, CommandEntry } from './command-context.ts';
import { declare } from './declare.ts';

/** Builds a commander program that only parses: it runs no action, prints nothing and throws instead of exiting. */
export async function loadProgram(
  context: Pick<CommandContext, 'stdout'>,
  entries: readonly CommandEntry[],
): Promise<Command> {
  const program = createProgram(context);
  for (const { name, load } of entries) declare(program, name, (await load()).command);
  return program;
}

/** Returns all commands and subcommands with their paths, such as "member list". */
export function commandPaths(command: Command): readonly (readonly [string, Command])[] {
  return command.commands.flatMap((one) => [
    [one.name(), one] as const,
    ...commandPaths(one).map(([path, below]) => [`${one.name()} ${path}`, below] as const),
  ]);
}

function createProgram({ stdout }: Pick<CommandContext, 'stdout'>): Command {
  return new Command('mokv')
    .exitOverride()
    .addHelpOption(
      new Option('-h, --help', 'show help (-h: summary, --help: full)').helpGroup('Command:'),
    )
    .helpCommand(false)
    .enablePositionalOptions()
    .configureOutput({
      writeOut: () => undefined,
      writeErr: () => undefined,
      getOutHelpWidth: () => (stdout.isTTY ? Math.max(stdout.columns || 80, 40) : 80),
      getOutHasColors: () => false,
    });
}
