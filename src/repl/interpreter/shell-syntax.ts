import type { Argument } from 'commander';
import { withLowerCaseNames } from '../../cli/advice/other-tools/lowercase-names.ts';
import { translate } from '../../cli/advice/other-tools/translate.ts';
import { splitCommandLine, withFlags } from '../../cli/framework/arguments/command-name.ts';
import { valuesOf } from '../../cli/framework/arguments/split-words.ts';
import type { CommandContext, ParsedCommand } from '../../cli/framework/command-context.ts';
import { parseCommand } from '../../cli/framework/parse-command.ts';
import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { hasShellCharacter, withoutRepeat } from '../../terminal/shell-words.ts';

/**
 * Where a command came from. Scripts are checked less strictly, because they may rely on unquoted values such as `&&`
 * and keys such as `user|7`.
 */
type Source = 'typed' | 'script';

/**
 * Throws USAGE if a command would treat POSIX shell syntax as arguments, as in `delete a && get b`. Expects the output
 * of `maskedWordsOf`.
 */
export async function rejectShellSyntax(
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
    for (const words of nativeCommands([name, ...withFlags(rest, leading)])) {
      const word = await findSyntax(context, words, source);
      if (word === undefined) continue;
      throw new MokvError(
        'USAGE',
        `unsupported shell syntax ${quoted(word)}; the line was not run`,
        {
          hint: `${alternativeTo(word)}; quote it if it is literal text`,
        },
      );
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

async function findSyntax(
  context: CommandContext,
  words: readonly string[],
  source: Source,
): Promise<string | undefined> {
  const parsed = await parseCommand({ ...context, argv: words });
  const { names, values, isVariadic } = classifyArguments(parsed);
  const isWrite = parsed.traits.changesData;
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
