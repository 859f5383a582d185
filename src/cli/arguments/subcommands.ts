import type { Command } from 'commander';
import { closest, distance } from 'fastest-levenshtein';
import { quoted } from '../../shared/text/quoted.ts';
import {
  type CommandContext,
  type Declaration,
  type GroupDeclaration,
  visibleCommands,
} from '../command-context.ts';

/** Reports a missing or unknown subcommand as an error that lists or suggests valid subcommands. */
export function rejectUnknownSubcommand(group: Command): void {
  group.allowExcessArguments().action(() => group.error(unknownSubcommand(group).join('\n')));
}

/** Unlike commander's `isDefault`, this leaves a mistyped subcommand to be reported as one. */
export function withDefaultSubcommand(
  command: Declaration | GroupDeclaration,
  rest: readonly string[],
): readonly string[] {
  const name = 'subcommands' in command ? command.defaultSubcommand : undefined;
  const [first = '-'] = rest;
  const isImplied =
    name !== undefined && first.startsWith('-') && !['-h', '--help'].includes(first);
  return isImplied ? [name, ...rest] : rest;
}

function unknownSubcommand(group: Command): readonly [message: string, hint: string] {
  const names = group.commands.map((command) => command.name());
  const [word] = group.args;
  const path = pathOf(group);
  const helpHint = `run 'mokv ${path} --help'`;
  if (word === undefined) return [`${path} requires a subcommand: ${names.join(', ')}`, helpHint];
  const nearest = closest(word, names);
  const hint = distance(word, nearest) < 3 ? `did you mean 'mokv ${path} ${nearest}'?` : helpHint;
  return [`unknown command ${quoted(`${path} ${word}`)}`, hint];
}

/** Returns the full command name without the leading "mokv". */
function pathOf(group: Command): string {
  const { parent } = group;
  return parent?.parent == null ? group.name() : `${pathOf(parent)} ${group.name()}`;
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
