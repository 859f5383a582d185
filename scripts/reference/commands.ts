import type { Command } from 'commander';
import type { CommandEntry } from '../../src/cli/framework/command-context.ts';
import { commandPaths } from '../../src/cli/framework/commander-tree.ts';
import { loadCommands, shownEntries } from '../build/load-commands.ts';
import { code, inline, table } from './markdown.ts';

export async function commandsPage(): Promise<string> {
  const commands = await loadCommands();
  const sections = [...Map.groupBy(shownEntries, ({ group }) => group)].map(([group, entries]) => {
    const rows = entries.map((entry) => buildRow(entry, commands));
    return `## ${group}\n\n${table(['Command', 'Description'], rows)}`;
  });
  return `# Commands

Run \`mokv COMMAND --help\` for a command's flags, examples and [exit codes](exit-codes.md), and \`mokv help --all\` for
the list of help topics.

${sections.join('\n\n')}
`;
}

function buildRow(entry: CommandEntry, commands: readonly Command[]): string[] {
  const command = commands.find((one) => one.name() === entry.name);
  if (command === undefined) throw new Error(`command ${entry.name} is not registered`);
  const subcommands = commandPaths(command)
    .filter(([, subcommand]) => subcommand.commands.length === 0)
    .map(([path, subcommand]) => withAliases(path, subcommand.aliases()));
  const summary = inline(entry.summary.replace(/\.$/, ''));
  return [
    withAliases(`mokv ${entry.name}`, entry.aliases ?? []),
    subcommands.length === 0 ? summary : `${summary}: ${subcommands.join(', ')}`,
  ];
}

function withAliases(name: string, aliases: readonly string[]): string {
  return aliases.length === 0 ? code(name) : `${code(name)} (${aliases.map(code).join(', ')})`;
}
