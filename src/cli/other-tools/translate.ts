import { MokvError } from '../../shared/errors.ts';
import { shellWord } from '../../shared/text/shell-word.ts';
import { withFlags } from '../arguments/argv.ts';
import { sortArguments } from '../arguments/sort-arguments.ts';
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

export const overviewHint = "'mokv help other-tools' lists what leads to which command";

interface Named {
  readonly name: string;
  readonly foreign: ForeignCommand;
  /** The words after the name. */
  readonly rest: readonly string[];
}

/** Finds the command of another tool with which the words begin, in any letter case. */
export function findForeign(words: readonly string[]): Named | undefined {
  for (let length = Math.min(limits.nameWordsMax, words.length); length > 0; length -= 1) {
    const name = words.slice(0, length).join(' ').toLowerCase();
    const foreign = foreignCommands.get(name);
    if (foreign !== undefined) return { name, foreign, rest: words.slice(length) };
  }
  return undefined;
}

/**
 * Translates a command of redis-cli, etcdctl, consul, kubectl or Unix. Returns undefined for any other line, and so
 * for every line that mokv takes as it is. Throws USAGE if the operands are wrong, or mokv has nothing like it.
 */
export function translate(words: readonly string[]): Translation | undefined {
  const found = findForeign(words);
  if (found === undefined) return undefined;
  const { name, foreign, rest } = found;
  const { operands, flags, others } = sortArguments(rest, foreign.flags ?? []);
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

/** The operands in a usage, one by one. */
export function operandsIn(usage: string): readonly string[] {
  return usage.match(/<.*?>|\[.*?\]/g) ?? [];
}

function checkCount(name: string, usage: string, count: number): void {
  const operands = operandsIn(usage);
  const least = operands.filter((operand) => operand.startsWith('<')).length;
  if (count >= least && (count <= operands.length || usage.includes('...'))) return;
  throw new MokvError('USAGE', `${name} takes ${usage || 'no arguments'}`, { hint: overviewHint });
}

/** The words as a line that means the same in a POSIX shell and in that of mokv. */
export function lineOf(words: readonly string[]): string {
  return words.map(shellWord).join(' ');
}

/** The line for the shell of mokv, which needs no `repl -c` for a transaction. */
export function lineInShell({ words, operations }: Translation): string {
  if (operations === undefined) return lineOf(words);
  return ['multi', ...operations.map(lineOf), 'exec'].join('; ');
}

/** The error that shows a line in place of running it. */
export function writeItAs(line: string, reason: string): MokvError {
  return new MokvError('USAGE', reason, { hint: `write it as: ${line}` });
}
