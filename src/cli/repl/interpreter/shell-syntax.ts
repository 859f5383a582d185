import type { Argument } from 'commander';
import { MokvError } from '../../../shared/errors.ts';
import { type Risk, refusal } from '../../../shared/safety-checks.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { hasShellCharacter, withoutRepeat } from '../../../terminal/shell-words.ts';
import { withLowerCaseNames } from '../../advice/other-tools/lowercase-names.ts';
import { translate } from '../../advice/other-tools/translate.ts';
import { splitCommandLine, withFlags } from '../../framework/arguments/command-name.ts';
import { valuesOf } from '../../framework/arguments/split-words.ts';
import {
  type CommandContext,
  findCommand,
  type ParsedCommand,
} from '../../framework/command-context.ts';
import { parseCommand } from '../../framework/parse-command.ts';
import { createRun } from '../../framework/run-action.ts';
import { checkSafety } from '../../framework/safety.ts';

/**
 * Where a command came from. Scripts are checked less strictly, because they may rely on unquoted values such as `&&`
 * and keys such as `user|7`.
 */
type Source = 'typed' | 'script';

/**
 * Checks whether a command would treat POSIX shell syntax as arguments, as in `delete a && get b`. Expects the output
 * of `maskedWordsOf`.
 */
export async function checkShellSyntax(
  context: CommandContext,
  commands: readonly (readonly string[])[],
  source: Source,
): Promise<void> {
  for (const command of commands.filter((words) => words.some(hasShellCharacter))) {
    const {
      name = '',
      rest,
      leading,
    } = splitCommandLine(await withLowerCaseNames(context, withoutRepeat(command)));
    for (const argv of nativeCommands([name, ...withFlags(rest, leading)])) {
      const parsed = await parseCommand({ ...context, argv });
      const risk = findRisk(context, parsed, source);
      // An invalid command fails anyway, and the syntax is the likely cause.
      if (risk && parsed.usageError) throw refusal(risk);
      await checkSafety(createRun(context, parsed), risk);
    }
  }
}

function nativeCommands(words: readonly string[]): readonly (readonly string[])[] {
  try {
    const translation = translate(words);
    return translation?.operations ?? [translation?.words ?? words];
  } catch (error) {
    // If another tool's command cannot be translated, check its original words. A stray shell operator is the likely
    // cause, and makes a clearer error than a wrong argument count.
    if (error instanceof MokvError) return [words];
    throw error;
  }
}

function findRisk(
  context: CommandContext,
  parsed: ParsedCommand,
  source: Source,
): Risk | undefined {
  const classified = classifyArguments(parsed);
  const operator = findOperator(context, parsed, classified);
  const word = operator ?? findSyntax(parsed, classified, source);
  if (word === undefined) return undefined;
  const hint = `${alternativeTo(word)}; quote it if it is literal text`;
  const shown = context.scriptLine ? /[&|<>`]+|\$\(/.exec(word)?.[0] : word;
  const message = `${quoted(shown ?? '')} looks like shell syntax, but the REPL treats it`;
  return operator === undefined
    ? { check: 'shell-syntax', message: `${message} as text`, hint }
    : { check: 'shell-operator', message: `${message} and the next words as arguments`, hint };
}

/**
 * Finds an operator after which a write such as `delete` would take other words as its own keys. The operator stands
 * alone or precedes a command, so it is not the end of a key such as `job&`.
 */
function findOperator(
  context: CommandContext,
  { traits, words }: ParsedCommand,
  { isVariadic, names }: ClassifiedArguments,
): string | undefined {
  if (!traits.changesData || !isVariadic || names.length < 2) return undefined;
  return words.slice(0, -1).find((word, at) => {
    const next = /[&|]$/.test(word) ? words[at + 1] : word.split(/&&|\|\|/)[1];
    return /^\d?[&|<>]+$/.test(word) || findCommand(context, next?.toLowerCase() ?? '');
  });
}

function findSyntax(
  { traits, words }: ParsedCommand,
  { names, values, isVariadic }: ClassifiedArguments,
  source: Source,
): string | undefined {
  const isWrite = traits.changesData;
  const joining = isVariadic ? findCommandSeparator(names) : undefined;
  if (source === 'typed') {
    const embedded = isWrite ? names.find((name) => /[|<>]/.test(name)) : undefined;
    return [...names, ...values].find(isSyntax) ?? embedded ?? joining;
  }
  if (!isWrite) return names.slice(1, -1).find((name) => /^[&|<>]+$/.test(name));
  // Treat a lone `|` argument as a key, as in `delete |`. It cannot be a pipe, because the preceding command would be
  // incomplete.
  if (names.join() === '|') return undefined;
  // If a variadic command has several arguments, also check free-text values for shell operators. Otherwise `delete a
  // -m why&& get b` would delete the keys `a`, `get` and `b`.
  const checked = isVariadic && names.length > 1 ? [...names, ...values] : names;
  const redirection = names.find((name) => name === words.at(-1) && /^[^<]*\w>/.test(name));
  return checked.find(isSyntax) ?? joining ?? redirection;
}

/**
 * Matches a shell operator at either end of a word, or inside it if the operator is rare in ordinary text. Tags such as
 * `<b>` do not match.
 */
function isSyntax(word: string): boolean {
  const untagged = word.replace(/<[^<>&|`$]+>/g, '_');
  return /^(\d?[<>]|[&|])|[&|<>]$|&&|\|\||>[>&/]|\$\(|`/.test(untagged);
}

/** Finds a word that chains another command, as in `delete a|grep b`. Does not match `delete user|a user|b`. */
function findCommandSeparator(names: readonly string[]): string | undefined {
  const lastPlain = names.findLastIndex((name) => !hasShellCharacter(name));
  return names.find((name, index) => index < lastPlain && /[&|][a-z][\w-]*$/i.test(name));
}

interface ClassifiedArguments {
  /** Arguments that name something, such as a key, user or file, plus any unexpected arguments. */
  readonly names: readonly string[];
  /** Arguments that contain arbitrary text, such as a key's value. */
  readonly values: readonly string[];
  readonly isVariadic: boolean;
}

function classifyArguments(parsed: ParsedCommand): ClassifiedArguments {
  const { declaration, operands, flags, unknown } = parsed;
  const { arguments: declared = [], flags: own = [] } = declaration ?? {};
  const flagValues = (isOwn: boolean): string[] =>
    flags.flatMap(({ option, value = [] }) => (own.includes(option) === isOwn ? value : []));
  const variadic = declared.find((argument) => argument.variadic);
  const isValue = (index: number): boolean => isFreeText(declared[index] ?? variadic);
  return {
    names: [
      ...valuesOf(parsed, '--prefix', '--match'),
      ...operands.filter((_, index) => !isValue(index)),
      ...flagValues(false),
      ...unknown.filter((word) => !word.startsWith('-') || hasShellCharacter(word)),
    ],
    values: [...operands.filter((_, index) => isValue(index)), ...flagValues(true)],
    isVariadic: variadic !== undefined,
  };
}

function isFreeText(argument: Argument | undefined): boolean {
  return /value|payload/.test(argument?.name() ?? '');
}

function alternativeTo(word: string): string {
  if (/\$\(|`/.test(word)) return 'command substitution is not supported';
  if (word.includes('>')) return "use '.output FILE' to write to a file";
  if (word.includes('<')) return "use 'set KEY @FILE' or '.read FILE' to read a file";
  if (/&|\|\|/.test(word)) return "'A; B' runs B if A succeeds";
  return "pipes work only in interactive mode and require a space on each side of '|'";
}
