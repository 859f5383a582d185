import type { Command, Option } from 'commander';
import { MokvError } from '../../shared/errors.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { splitTyped, withoutRepeat } from '../../terminal/shell-words.ts';
import type { CommandContext } from '../command-context.ts';
import { findCommand } from '../command-context.ts';
import { withLowerCaseNames } from '../other-tools/letter-case.ts';
import { findForeign, lineInShell, operandsIn, translate } from '../other-tools/translate.ts';
import { loadProgram } from '../program.ts';
import { dotCommandArguments } from './dot-commands.ts';

/**
 * The arguments that may follow when the cursor is at the end of a line, such as " <key> [value]".
 * Empty when there is no hint.
 */
export async function hintFor(context: CommandContext, line: string): Promise<string> {
  const { commands, open, pipe } = splitTyped(line);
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

/** For a command of another tool: the operands that it lacks, or else the command of mokv for it. */
function foreignHint(words: readonly string[]): string | undefined {
  try {
    const translation = translate(words);
    return translation && `= ${escapeLine(lineInShell(translation))}`;
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    const { foreign, rest = [] } = findForeign(words) ?? {};
    return operandsIn(foreign?.usage ?? '')
      .slice(rest.length)
      .join(' ');
  }
}

/** The arguments that may follow these words: "<key> [value]", "add|list", or nothing. */
async function argumentsAfter(context: CommandContext, words: readonly string[]): Promise<string> {
  const entry = findCommand(context, words[0] ?? '');
  if (entry === undefined) return '';
  let command = (await loadProgram(context, [entry])).commands[0];
  let rest = words.slice(1);
  for (;;) {
    const next = command?.commands.find((one) => one.name() === rest[0]);
    if (next === undefined) break;
    command = next;
    rest = rest.slice(1);
  }
  return command === undefined ? '' : missingOperands(command, rest);
}

function missingOperands(command: Command, words: readonly string[]): string {
  const waiting = optionWithValue(command, words.at(-1) ?? '');
  if (waiting !== undefined) return /<.*>/.exec(waiting.flags)?.[0] ?? '';
  const given = operandCount(command, words);
  if (command.commands.length > 0) {
    return given > 0 ? '' : command.commands.map((one) => one.name()).join('|');
  }
  const missing = command.registeredArguments.slice(given).map((argument) => {
    const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
    return argument.required ? `<${name}>` : `[${name}]`;
  });
  return missing.join(' ');
}

/** Counts the words that are neither flags nor their values. */
function operandCount(command: Command, words: readonly string[]): number {
  let count = 0;
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at] ?? '';
    if (!word.startsWith('-') || word === '-') count += 1;
    else if (optionWithValue(command, word) !== undefined) at += 1;
  }
  return count;
}

/** The option that takes the next word as its value. */
function optionWithValue(command: Command, flag: string): Option | undefined {
  return command.options.find(
    ({ short, long, required }) => required && (short === flag || long === flag),
  );
}
