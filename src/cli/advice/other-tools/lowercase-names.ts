import { commandIndex } from '../../framework/arguments/command-name.ts';
import { type CommandContext, findCommand } from '../../framework/command-context.ts';
import { findTopic } from '../../framework/help/topics.ts';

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
  let { command } = await entry.load();
  let count = 1;
  for (const word of rest) {
    const subcommands = 'subcommands' in command ? Object.entries(command.subcommands) : [];
    const found = subcommands.find(
      ([name, one]) => name === word || ('alias' in one && one.alias === word),
    );
    if (found === undefined) break;
    command = found[1];
    count += 1;
  }
  return count;
}
