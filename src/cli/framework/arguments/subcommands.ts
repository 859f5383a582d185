import type { Command } from 'commander';
import { closest, distance } from 'fastest-levenshtein';
import { quoted } from '../../../shared/text/quoted.ts';
import { type CommandContext, visibleCommands } from '../command-context.ts';

/** Reports a missing or unknown subcommand as an error that lists or suggests valid subcommands. */
export function rejectUnknownSubcommand(group: Command, path: string): void {
  const code = 'commander.unknownCommand';
  group
    .allowExcessArguments()
    .action(() => group.error(unknownSubcommand(group, path).join('\n'), { code }));
}

function unknownSubcommand(group: Command, path: string): readonly [message: string, hint: string] {
  const names = group.commands.map((command) => command.name());
  const [word] = group.args;
  const helpHint = `run 'mokv ${path} --help'`;
  if (word === undefined || word.startsWith('-'))
    return [`${path} requires a subcommand: ${names.join(', ')}`, helpHint];
  const nearest = closest(word, names);
  const hint = distance(word, nearest) < 3 ? `did you mean 'mokv ${path} ${nearest}'?` : helpHint;
  return [`unknown command ${quoted(`${path} ${word}`)}`, hint];
}

/** Returns the command that the user probably meant, or undefined if none is similar. */
export function nearestCommand(context: CommandContext, word: string): string | undefined {
  const names = visibleCommands(context).flatMap((entry) => [entry.name, ...(entry.aliases ?? [])]);
  const swapped = names.find((name) => sortedLetters(name) === sortedLetters(word));
  if (swapped !== undefined) return swapped;
  const nearest = closest(word, names);
  return distance(word, nearest) < Math.min(3, nearest.length / 1.5) ? nearest : undefined;
}

/** Used to detect transposed letters: "gte" and "get" sort to the same string. */
function sortedLetters(word: string): string {
  return [...word].sort().join('');
}
