import type { Command } from 'commander';
import type { CommandEntry } from '../../src/cli/framework/command-context.ts';
import { commandPaths } from '../../src/cli/framework/commander-tree.ts';
import { topics } from '../../src/cli/framework/help/topics.ts';
import { loadCommands, shownEntries } from '../build/load-commands.ts';
import { code, inline, table } from './markdown.ts';

export async function commandsPage(): Promise<string> {
  const commands = await loadCommands();
  const sections = [...Map.groupBy(shownEntries, ({ group }) => group)].map(([group, entries]) => {
    const rows = entries.flatMap((entry) => buildRows(entry, commands));
    return `## ${group}\n\n${table(['Command', 'Description'], rows)}`;
  });
  const topicRows = Object.entries(topics).map(([name, text]) => [code(`mokv help ${name}`), text]);
  return `# Commands

This page lists all \`mokv\` commands. Run \`mokv COMMAND --help\` for a command's flags, examples and
[exit codes](exit-codes.md).

${sections.join('\n\n')}

## Help topics

${table(['Command', 'Description'], topicRows)}
`;
}

/** Builds the table rows for a command and its subcommands. */
function buildRows(entry: CommandEntry, commands: readonly Command[]): string[][] {
  const command = commands.find((one) => one.name() === entry.name);
  if (command === undefined) throw new Error(`command ${entry.name} is not registered`);
  return [
    row(entry.name, entry.summary, entry.aliases ?? []),
    ...commandPaths(command).map(([path, subcommand]) =>
      row(`${entry.name} ${path}`, subcommand.summary(), subcommand.aliases()),
    ),
  ];
}

function row(path: string, summary: string, aliases: readonly string[]): string[] {
  const aliasNote = aliases.length === 0 ? '' : ` (alias: ${aliases.map(code).join(', ')})`;
  return [code(`mokv ${path}`) + aliasNote, inline(summary.replace(/\.$/, ''))];
}
