import type { Command } from 'commander';
import { type CommandContext, visibleCommands } from '../../src/cli/command-context.ts';
import { commandTable } from '../../src/cli/command-table.ts';
import { readEnvironment } from '../../src/cli/environment.ts';
import { loadProgram } from '../../src/cli/program.ts';

/** The commands that `mokv help` lists. */
export const shownEntries = visibleCommands({ commands: commandTable });

/** Loads the visible commands, with their subcommands and flags, for generating documentation. */
export async function loadCommands(): Promise<readonly Command[]> {
  const context: CommandContext = {
    argv: [],
    commands: commandTable,
    environment: readEnvironment(),
    stdin: process.stdin,
    stdout: process.stdout,
    stderr: process.stderr,
    signal: new AbortController().signal,
  };
  return (await loadProgram(context, shownEntries)).commands;
}
