import { MokvError } from '../../../shared/errors.ts';
import { advice, type Hint } from '../../../shared/text/hint.ts';
import { shellWord } from '../../../shared/text/shell-word.ts';
import { flagLength, withFlags } from '../../framework/arguments/command-name.ts';
import { endOfFlags, isFlag } from '../../framework/arguments/split-words.ts';
import { consulCommands } from './consul.ts';
import { etcdctlCommands } from './etcdctl.ts';
import type { ForeignCommand, Translation } from './foreign-command.ts';
import { kubectlCommands } from './kubectl.ts';
import { redisCommands } from './redis.ts';
import { unixCommands } from './unix.ts';

export const foreignCommands: ReadonlyMap<string, ForeignCommand> = new Map(
  Object.entries({
    ...redisCommands,
    ...etcdctlCommands,
    ...consulCommands,
    ...kubectlCommands,
    ...unixCommands,
  }),
);

const limits = { nameWordsMax: 3 } as const;

export const overviewHint = "see 'mokv help other-tools' for a list of equivalent commands";

interface ForeignMatch {
  readonly name: string;
  readonly foreign: ForeignCommand;
  /** The arguments after the command name. */
  readonly rest: readonly string[];
}

/** Finds the longest foreign command name at the start of `words`, ignoring case. */
export function findForeign(words: readonly string[]): ForeignMatch | undefined {
  for (let length = Math.min(limits.nameWordsMax, words.length); length > 0; length -= 1) {
    const name = words.slice(0, length).join(' ').toLowerCase();
    const foreign = foreignCommands.get(name);
    if (foreign !== undefined) return { name, foreign, rest: words.slice(length) };
  }
  return undefined;
}

/**
 * Translates a redis-cli, etcdctl, consul, kubectl or Unix command. Returns undefined for anything else, including
 * valid mokv commands. Throws USAGE if the operands are invalid or mokv has no equivalent.
 */
export function translate(words: readonly string[]): Translation | undefined {
  const found = findForeign(words);
  if (found === undefined) return undefined;
  const { name, foreign, rest } = found;
  const { operands, flags, others } = splitForeignWords(rest, foreign.flags ?? []);
  if (foreign.usage !== undefined) checkCount(name, foreign.usage, operands.length);
  const translation = foreign.translate(operands, flags);
  if (translation === undefined) return undefined;
  const operations = translation.operations?.map((one) => withFlags(one, others));
  return {
    ...translation,
    words: withFlags(translation.words, others),
    ...(operations === undefined ? {} : { operations }),
  };
}

/**
 * Splits the arguments of another tool's command. Commander cannot, because it has no long flags with a single dash.
 * `others` holds the flags that are not in `names`, and the words after an unknown flag, which may be its value.
 */
function splitForeignWords(words: readonly string[], names: readonly string[]) {
  const end = endOfFlags(words);
  const rest = words.slice(0, end);
  const operands: string[] = [];
  const others: string[] = [];
  const flags = new Map<string, string>();
  let plainWords = operands;
  while (rest.length > 0) {
    const word = rest.shift() ?? '';
    const [name = '', value] = word.split(/=(.*)/s);
    if (names.includes(`${name}=`)) flags.set(name, value ?? takeValue(rest));
    else if (names.includes(word)) flags.set(word, '');
    else if (!isFlag(word)) plainWords.push(word);
    else {
      const length = flagLength(word);
      others.push(word, ...rest.splice(0, (length ?? 1) - 1));
      if (length === undefined) plainWords = others;
    }
  }
  return { operands: [...operands, ...words.slice(end + 1)], flags, others };
}

function takeValue(rest: string[]): string {
  return isFlag(rest[0] ?? '') ? '' : (rest.shift() ?? '');
}

/** Splits a usage string into its operands. */
export function parseOperands(usage: string): readonly string[] {
  return usage.match(/<.*?>|\[.*?\]/g) ?? [];
}

function checkCount(name: string, usage: string, count: number): void {
  const operands = parseOperands(usage);
  const least = operands.filter((operand) => operand.startsWith('<')).length;
  if (count >= least && (count <= operands.length || usage.includes('...'))) return;
  throw new MokvError('USAGE', `${name} takes ${usage || 'no arguments'}`, { hint: overviewHint });
}

/** Quotes and joins words so that a POSIX shell and the REPL parse them identically. */
function formatCommandLine(words: readonly string[]): string {
  return words.map(shellWord).join(' ');
}

/**
 * Formats a translated command as REPL input. A transaction is written directly, without the `repl -c` wrapper that it
 * needs in a shell.
 */
export function formatReplLine({ words, operations }: Translation): string {
  if (operations === undefined) return formatCommandLine(words);
  return ['multi', ...operations.map(formatCommandLine), 'exec'].join('; ');
}

/** Creates an error that suggests a command instead of running it. */
export function suggestionError(line: Hint, reason: string): MokvError {
  return new MokvError('USAGE', reason, { hint: advice`write it as: ${line}` });
}
