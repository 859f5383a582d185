import type { Command } from 'commander';
import { commandTable } from '../../src/cli/command-table.ts';
import { visibleCommands } from '../../src/cli/framework/command-context.ts';
import { loadProgram } from '../../src/cli/framework/commander-tree.ts';

/** The commands that `mokv help` lists. */
export const shownEntries = visibleCommands({ commands: commandTable });

/** Loads the visible commands, with their subcommands and flags, for generating documentation. */
export async function loadCommands(): Promise<readonly Command[]> {
  return (await loadProgram(process, shownEntries)).commands;
}
