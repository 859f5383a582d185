import type { Argument } from 'commander';
import { MokvError } from '../../../shared/errors.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { trySplitTyped, withoutRepeat } from '../../../terminal/shell-words.ts';
import { withLowerCaseNames } from '../../advice/other-tools/lowercase-names.ts';
import {
  findForeign,
  formatReplLine,
  parseOperands,
  translate,
} from '../../advice/other-tools/translate.ts';
import { type CommandContext, findCommand } from '../../framework/command-context.ts';
import { positionAfter } from '../../framework/completion/complete-words.ts';
import { dotCommandArguments } from '../interpreter/dot-commands.ts';

/** Returns the inline hint shown at the end of a line, such as " <key> [value]", or an empty string. */
export async function hintFor(context: CommandContext, line: string): Promise<string> {
  const { commands, open, pipe } = trySplitTyped(line);
  const words = withoutRepeat((commands.at(-1) ?? []).map(({ value }) => value));
  const [first] = words;
  if (first === undefined || open !== undefined || pipe !== undefined) return '';
  const rest = first.startsWith('.')
    ? dotArgumentsAfter(words)
    : (foreignHint(words) ??
      (await argumentsAfter(context, await withLowerCaseNames(context, words))));
  return rest === '' ? '' : `${/\s$/.test(line) ? '' : ' '}${rest}`;
}

function dotArgumentsAfter([name = '', ...rest]: readonly string[]): string {
  return rest.length > 0 ? '' : (dotCommandArguments(name.slice(1).toLowerCase()) ?? '');
}

/** Returns the hint for another tool's command: its missing operands, or the equivalent mokv command. */
function foreignHint(words: readonly string[]): string | undefined {
  try {
    const translation = translate(words);
    return translation && `= ${escapeLine(formatReplLine(translation))}`;
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    const { foreign, rest = [] } = findForeign(words) ?? {};
    return parseOperands(foreign?.usage ?? '')
      .slice(rest.length)
      .join(' ');
  }
}

/**
 * Returns the usage of the remaining arguments or subcommands, e.g. "<key> [value]" or "add|list". Empty if there are
 * none.
 */
async function argumentsAfter(context: CommandContext, words: readonly string[]): Promise<string> {
  if (findCommand(context, words[0] ?? '') === undefined) return '';
  const { command, argumentCount, pending, given } = await positionAfter(context, words);
  if (command === undefined) return '';
  if (pending?.required) return /<.*>/.exec(pending.flags)?.[0] ?? '';
  if (command.commands.length > 0) return command.commands.map((one) => one.name()).join('|');
  // A flag with an optional value, such as `--prefix [prefix]`, replaces a positional argument, so omit that argument
  // from the hint.
  const instead = command.options.filter((one) => one.optional && one.attributeName() in given);
  const missing = command.registeredArguments.slice(argumentCount + instead.length);
  return missing.map(usageOf).join(' ');
}

function usageOf(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
  return argument.required ? `<${name}>` : `[${name}]`;
}
