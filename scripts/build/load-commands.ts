import type { Command } from 'commander';
import { visibleCommands } from '../../src/cli/command-context.ts';
import { commandTable } from '../../src/cli/command-table.ts';
import { loadProgram } from '../../src/cli/program.ts';

/** The commands that `mokv help` lists. */
export const shownEntries = visibleCommands({ commands: commandTable });

/** Loads the visible commands, with their subcommands and flags, for generating documentation. */
export async function loadCommands(): Promise<readonly Command[]> {
  return (await loadProgram(process, shownEntries)).commands;
}
