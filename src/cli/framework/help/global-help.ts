import { valuesOf, type Words } from '../arguments/split-words.ts';
import {
  type CommandContext,
  type CommandEntry,
  findCommand,
  type OutputOptions,
  visibleCommands,
} from '../command-context.ts';
import { colorLevel, loadChalk } from '../output/color.ts';
import { type Row, twoColumns, wrappedColumns } from './layout.ts';
import { topics } from './topics.ts';

/** Usage lines for the most common commands. */
const commonCommands = [
  'dev [--top]',
  'serve [--top]',
  'set KEY VALUE',
  'get KEY',
  'list [PREFIX]',
  'delete KEY',
  'watch [PREFIX]',
  'repl',
  'status',
  'top',
  'doctor',
];

const groups = ['Keys', 'Cluster', 'Diagnosis', 'Access', 'Backups', 'Command line'] as const;

/** Renders `mokv help`. It must fit an 80x24 terminal, so that the common commands don't scroll out of view. */
export async function globalHelp(context: CommandContext, words: Words): Promise<string> {
  const { environment, stdout } = context;
  const color = valuesOf(words, '--color').at(-1);
  const options: OutputOptions = color === 'never' || color === 'always' ? { color } : {};
  const paint = await loadChalk(colorLevel(options, environment, stdout));
  const entries = commonCommands.map((usage) => findCommand(context, usage.replace(/ .*/, '')));
  const first = commonCommands.map((usage, index): Row => [usage, entries[index]?.summary ?? '']);
  const others = namesByGroup(visibleCommands(context).filter((entry) => !entries.includes(entry)));
  const more =
    'mokv COMMAND -h (summary) or --help (complete); mokv help --all for every command and topic, such as mokv help exit-codes';
  const top = twoColumns(first, '  ').replace(/(?<=^ {2})\w+/gm, (name) => paint.bold.cyan(name));
  const rest = wrappedColumns([...others, ['More help', more]], stdout.columns);
  return `Usage: mokv <command> [options]    A replicated key-value store\n\n${top}\n${rest}`;
}

/** `mokv help --all`: every command and topic with its summary. */
export function allCommandsHelp({ commands }: CommandContext): string {
  const sections = groups.map((group) => {
    const rows = commands
      .filter((entry) => entry.group === group)
      .map(({ name, summary }): Row => [name, summary]);
    return `${group}:\n${twoColumns(rows, '  ')}\n`;
  });
  return `${sections.join('')}Help topics:\n${twoColumns(Object.entries(topics), '  ')}`;
}

export function namesByGroup(entries: readonly CommandEntry[]): Row[] {
  return groups.map((group) => {
    const names = entries.filter((entry) => entry.group === group).map(({ name }) => name);
    return [group, names.join(' ')];
  });
}
