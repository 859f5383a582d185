import { withLowerCaseNames } from '../../cli/advice/other-tools/lowercase-names.ts';
import {
  findForeign,
  foreignCommands,
  parseOperands,
} from '../../cli/advice/other-tools/translate.ts';
import { valueArgument } from '../../cli/framework/arguments/read-input.ts';
import {
  type CommandContext,
  findCommand,
  visibleCommands,
} from '../../cli/framework/command-context.ts';
import { completeWords, positionAfter } from '../../cli/framework/completion/complete-words.ts';
import { within } from '../../shared/async/within.ts';
import type { LineCompletion } from '../../terminal/command-shell.ts';
import { quoteWord, splitTyped, withoutRepeat } from '../../terminal/shell-words.ts';
import { dotCommandNames } from '../interpreter/dot-commands.ts';
import { settingChoices, settingNames } from '../session/settings.ts';
import { transactionKeywords } from '../session/transaction.ts';
import { filesStartingWith } from './complete-files.ts';

const limits = { candidatesMs: 150 } as const;

/**
 * Completes the last word of a line, like the shell completion scripts. Returns no candidates if the cluster does not
 * respond within `waitMs`.
 */
export async function completeLine(
  context: CommandContext,
  line: string,
  waitMs: number = limits.candidatesMs,
): Promise<LineCompletion> {
  const { commands, open, pipe } = splitTyped(line);
  if (pipe !== undefined) return { candidates: [], typed: '' };
  const words = commands.at(-1) ?? [];
  const last = words.at(-1);
  const isOnWord = last !== undefined && (last.end === line.length || open !== undefined);
  const before = (isOnWord ? words.slice(0, -1) : words).map(({ value }) => value);
  const current = isOnWord ? last.value : '';
  const found = await within(waitMs, candidatesFor(context, withoutRepeat(before), current));
  return {
    candidates: (found ?? []).filter((word) => word.startsWith(current)).map(quoteCandidate),
    typed: isOnWord ? line.slice(last.start) : '',
  };
}

/** Quotes a candidate and appends a space, unless it is a key prefix or a flag that still needs a value. */
function quoteCandidate(candidate: string): string {
  return /[/=]$/.test(candidate) ? quoteWord(candidate) : `${quoteWord(candidate)} `;
}

async function candidatesFor(
  context: CommandContext,
  before: readonly string[],
  current: string,
): Promise<readonly string[]> {
  const first = before[0]?.toLowerCase();
  if (first === undefined && current.startsWith('.')) {
    return matchTypedCase(
      current,
      dotCommandNames.map((name) => `.${name}`),
    );
  }
  if (first === ':set') return settingCandidates(before.slice(1));
  if (first?.startsWith('.')) return dotCandidates(context, [first, ...before.slice(1)], current);
  const words = await withLowerCaseNames(context, before);
  const { foreign, rest = [] } = findForeign(words) ?? {};
  if (foreign?.usage !== undefined) {
    const operands = parseOperands(foreign.usage);
    const operand = operands[rest.length] ?? operands.find((one) => one === '<key...>') ?? '';
    return /key|prefix|pattern/.test(operand) ? commandCandidates(context, ['get', current]) : [];
  }
  const names = await namesAfter(context, words);
  if (current.startsWith('-') || names === undefined) {
    return commandCandidates(context, [...words, current]);
  }
  const own = matchTypedCase(current, names);
  return own.length > 0 ? own : matchTypedCase(current, foreignNamesAfter(words));
}

async function dotCandidates(
  context: CommandContext,
  [name = '', ...rest]: readonly string[],
  current: string,
): Promise<readonly string[]> {
  if (name === '.help') return commandCandidates(context, ['help', current]);
  if (name === '.context') return commandCandidates(context, ['context', 'use', current]);
  if (name === '.read' || name === '.output') return filesStartingWith(current);
  return settingCandidates([name.slice(1), ...rest]);
}

/** Returns the mokv command names that can follow `words`, or undefined if an argument comes next. */
async function namesAfter(
  context: CommandContext,
  words: readonly string[],
): Promise<readonly string[] | undefined> {
  const [first] = words;
  if (first === undefined) {
    const commands = visibleCommands(context).map(({ name }) => name);
    return [...commands, ...transactionKeywords, 'help', 'clear', 'quit'];
  }
  const entry = findCommand(context, first);
  if (entry === undefined) return foreignNamesAfter(words).length > 0 ? [] : undefined;
  const below = (await positionAfter(context, words)).command?.commands ?? [];
  return below.length > 0 ? below.flatMap((one) => [one.name(), ...one.aliases()]) : undefined;
}

/**
 * Returns completions for the supported commands of other tools, such as redis-cli and etcdctl. They are offered only
 * when no mokv command matches.
 */
function foreignNamesAfter(words: readonly string[]): readonly string[] {
  const start = words.map((word) => `${word.toLowerCase()} `).join('');
  const names = [...foreignCommands].flatMap(([name, { usage }]) =>
    usage !== undefined && name.startsWith(start) ? name.slice(start.length).split(' ', 1) : [],
  );
  return [...new Set(names)];
}

/** Returns the names that start with `current`, converted to the letter case that the user is typing. */
function matchTypedCase(current: string, names: readonly string[]): readonly string[] {
  const isUpper = current !== current.toLowerCase() && current === current.toUpperCase();
  return names
    .filter((name) => name.startsWith(current.toLowerCase()))
    .map((name) => current + (isUpper ? name.toUpperCase() : name).slice(current.length));
}

async function commandCandidates(
  context: CommandContext,
  words: readonly string[],
): Promise<readonly string[]> {
  const { candidates, next } = await completeWords(context, words);
  const current = words.at(-1) ?? '';
  if (next === 'files') return filesStartingWith(current);
  if (!current.startsWith('@') || !(await isAtValue(context, words.slice(0, -1))))
    return candidates.map(({ word }) => word);
  return (await filesStartingWith(current.slice(1))).map((path) => `@${path}`);
}

async function isAtValue(context: CommandContext, before: readonly string[]): Promise<boolean> {
  const { command, argumentCount, isLiteral } = await positionAfter(context, before);
  return !isLiteral && command?.registeredArguments[argumentCount] === valueArgument;
}

/** Returns the next word of a setting's name, or its possible values once the name is complete. */
function settingCandidates(words: readonly string[]): readonly string[] {
  return settingNames.flatMap((name): readonly string[] => {
    const parts = name.split(' ');
    if (parts.some((part, index) => (words[index] ?? part) !== part)) return [];
    if (words.length < parts.length) return [parts[words.length] ?? ''];
    return words.length === parts.length ? settingChoices[name] : [];
  });
}
