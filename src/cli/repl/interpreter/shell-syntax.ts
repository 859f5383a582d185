import { MokvError } from '../../../shared/errors.ts';
import { refusal } from '../../../shared/safety-checks.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { hasShellCharacter, withoutRepeat } from '../../../terminal/shell-words.ts';
import { withLowerCaseNames } from '../../advice/other-tools/lowercase-names.ts';
import { translate } from '../../advice/other-tools/translate.ts';
import { splitCommandLine, withFlags } from '../../framework/arguments/command-name.ts';
import type { CommandContext, ParsedCommand } from '../../framework/command-context.ts';
import { parseCommand } from '../../framework/parse-command.ts';

/**
 * Refuses a command that would take a shell operator and the words after it as more keys, as in `delete a && get b`.
 * Expects the output of `maskedWordsOf`.
 */
export async function checkShellSyntax(
  context: CommandContext,
  commands: readonly (readonly string[])[],
): Promise<void> {
  for (const command of commands.filter((words) => words.some(hasShellCharacter))) {
    const words = await withLowerCaseNames(context, withoutRepeat(command));
    const { name = '', rest, leading } = splitCommandLine(words);
    for (const argv of nativeCommands([name, ...withFlags(rest, leading)])) {
      const word = findSyntax(await parseCommand({ ...context, argv }));
      if (word === undefined) continue;
      const shown = context.scriptLine ? /[&|<>`]+|\$\(/.exec(word)?.[0] : word;
      throw refusal({
        check: isOperator(word) || /&&|\|\|/.test(word) ? 'shell-operator' : 'shell-syntax',
        message: `${quoted(shown ?? '')} looks like shell syntax, but the REPL would treat it as text`,
        hint: `${alternativeTo(word)}; quote it if it is literal text`,
      });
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

function findSyntax(parsed: ParsedCommand): string | undefined {
  const { declaration, operands, traits, usageError, words } = parsed;
  // An invalid command fails anyway, and the syntax is the likely cause.
  if (usageError) return words.find((word) => /^\d?[&|<>]|[&|]$|>[>&/]|\$\(|`/.test(word));
  if (operands.length < 2 || !declaration?.arguments?.some(({ variadic }) => variadic))
    return undefined;
  const operator = words.find(isOperator);
  if (operator !== undefined || !traits.changesData) return operator;
  // No command follows the | in an ID such as `user|7`, or the & in a URL's query.
  return words.find((word) => hasShellCharacter(word.replaceAll(/\|\d|&[\w-]+=/g, '')));
}

function isOperator(word: string): boolean {
  return /^\d?[&|<>]+$/.test(word);
}

function alternativeTo(word: string): string {
  if (/\$\(|`/.test(word)) return 'command substitution is not supported';
  if (word.includes('>')) return "use '.output FILE' to write to a file";
  if (word.includes('<')) return "use 'set KEY @FILE' or '.read FILE' to read a file";
  if (/&|\|\|/.test(word)) return "'A; B' runs B if A succeeds";
  return "pipes work only in interactive mode and require a space on each side of '|'";
}
