import { splitCommandLine } from '../arguments/argv.ts';
import { sortArguments } from '../arguments/sort-arguments.ts';
import { type CommandContext, findCommand, isReadOnly } from '../command-context.ts';

/** Whether a line only asks for help. `-h` may also be a value, or stand behind `--`. */
export function asksForHelp(words: readonly string[]): boolean {
  const { flags, others } = sortArguments(splitCommandLine(words).rest, ['-h', '--help']);
  return flags.size > 0 && others.length === 0;
}

/** Whether a line may change something. An unknown command does not: it fails. */
export function mayChange(context: CommandContext, words: readonly string[]): boolean {
  const { name = '', rest } = splitCommandLine(words);
  const entry = findCommand(context, name);
  if (entry === undefined || asksForHelp(words)) return false;
  if (entry.name === 'ttl') return rest.some((word) => /^--(set|clear)/.test(word));
  const names = sortArguments(rest, []).operands.filter((word) => !word.startsWith('-'));
  return !isReadOnly(context, [name, ...names]);
}
