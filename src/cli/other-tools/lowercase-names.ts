import { commandIndex } from '../arguments/argv.ts';
import {
  type CommandContext,
  type Declaration,
  findCommand,
  type GroupDeclaration,
} from '../command-context.ts';
import { findTopic } from '../help-topics.ts';

/** Lowercases command and subcommand names, leaving keys and values unchanged. */
export async function withLowerCaseNames(
  context: Pick<CommandContext, 'commands'>,
  words: readonly string[],
): Promise<readonly string[]> {
  const start = commandIndex(words);
  const lower = words.map((word) => word.toLowerCase());
  const end = start + (await nameCount(context, lower.slice(start)));
  return words.map((word, index) => (index >= start && index < end ? word.toLowerCase() : word));
}

/** Returns the number of leading words that are command or subcommand names. */
async function nameCount(
  context: Pick<CommandContext, 'commands'>,
  words: readonly string[],
): Promise<number> {
  const [first = '', ...rest] = words;
  if (first === 'help') return 1 + (findTopic(rest[0]) ? 1 : await nameCount(context, rest));
  const entry = findCommand(context, first);
  if (entry === undefined) return 0;
  const paths = subcommandsOf((await entry.load()).command);
  const named = paths.filter((path) => path.every((name, index) => name === rest[index]));
  return 1 + Math.max(0, ...named.map(({ length }) => length));
}

/** Returns all subcommand paths, such as `keys list` for `gossip`. */
export function subcommandsOf(command: Declaration | GroupDeclaration): string[][] {
  if (!('subcommands' in command)) return [];
  return Object.entries(command.subcommands).flatMap(([name, one]) => [
    [name],
    ...('alias' in one ? [[one.alias]] : []),
    ...subcommandsOf(one).map((path) => [name, ...path]),
  ]);
}
