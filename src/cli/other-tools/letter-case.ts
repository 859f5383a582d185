import { commandIndex } from '../arguments/argv.ts';
import { type CommandContext, type CommandEntry, findCommand } from '../command-context.ts';
import { topicNamed } from '../help-topics.ts';
import { commandPaths, loadProgram } from '../program.ts';

/** Puts the names of the command and its subcommands into lower case. Keys and values stay as they are. */
export async function withLowerCaseNames(
  context: CommandContext,
  words: readonly string[],
): Promise<readonly string[]> {
  const start = commandIndex(words);
  const lower = words.map((word) => word.toLowerCase());
  const end = start + (await nameCount(context, lower.slice(start)));
  return words.map((word, index) => (index >= start && index < end ? word.toLowerCase() : word));
}

/** How many of the first words are names. */
async function nameCount(context: CommandContext, words: readonly string[]): Promise<number> {
  const [first = '', ...rest] = words;
  if (first === 'help') return 1 + (topicNamed(rest[0]) ? 1 : await nameCount(context, rest));
  const entry = findCommand(context, first);
  if (entry === undefined) return 0;
  const paths = await subcommandsOf(context, entry);
  const named = paths.filter((path) => path.every((name, index) => name === rest[index]));
  return 1 + Math.max(0, ...named.map(({ length }) => length));
}

/** Building a command takes as long as running it in a script, so it is done once. */
const subcommands = new WeakMap<CommandEntry, readonly (readonly string[])[]>();

/** The paths below a command, such as `keys list` below `gossip`. */
export async function subcommandsOf(
  context: CommandContext,
  entry: CommandEntry,
): Promise<readonly (readonly string[])[]> {
  const known = subcommands.get(entry);
  if (known !== undefined) return known;
  const paths = commandPaths(await loadProgram(context, [entry])).flatMap(([path, command]) => {
    const parents = path.split(' ').slice(1, -1);
    const names = path.includes(' ') ? [command.name(), ...command.aliases()] : [];
    return names.map((name) => [...parents, name]);
  });
  subcommands.set(entry, paths);
  return paths;
}
