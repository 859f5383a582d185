import { commonPrefix } from '../../../shared/text/common-prefix.ts';
import type { LineCandidate, LineCompletion, OwnCommand } from '../../../terminal/command-shell.ts';
import { quoteWord, trySplitTyped, withoutRepeat } from '../../../terminal/shell-words.ts';
import { withLowerCaseNames } from '../../advice/other-tools/lowercase-names.ts';
import { findForeign, foreignCommands, parseOperands } from '../../advice/other-tools/translate.ts';
import { valueArgument } from '../../framework/arguments/read-input.ts';
import { type CommandContext, findCommand } from '../../framework/command-context.ts';
import {
  completeWords,
  positionAfter,
  withLead,
} from '../../framework/completion/complete-words.ts';
import {
  type Candidate,
  type Completion,
  commandCandidates,
  toCompletion,
} from '../../framework/completion/completion-values.ts';
import { keywords } from '../interpreter/command-names.ts';
import { dotCommandMeaning, dotCommandNames } from '../interpreter/dot-commands.ts';
import { settingChoices, settingNames } from '../session/settings.ts';
import { filesStartingWith } from './complete-files.ts';

/** Completes the last word of a line, like the shell completion scripts. */
export async function completeLine(
  context: CommandContext,
  line: string,
  own: readonly OwnCommand[] = [],
): Promise<LineCompletion> {
  const { commands, open, pipe } = trySplitTyped(line);
  const words = commands.at(-1) ?? [];
  const last = words.at(-1);
  const isOnWord = last !== undefined && (last.end === line.length || open !== undefined);
  const before = (isOnWord ? words.slice(0, -1) : words).map(({ value }) => value);
  const current = isOnWord ? last.value : '';
  const typed = isOnWord ? line.slice(last.start) : '';
  const { candidates: found, cutOffPrefix } =
    pipe === undefined
      ? await candidatesFor(context, withoutRepeat(before), current, own)
      : toCompletion([]);
  const matching = found.filter(({ word }) => word.startsWith(current));
  const candidates = matching.map((one) => toLineCandidate(one, current));
  const isCutOff = cutOffPrefix !== undefined;
  const shared = cutOffPrefix ?? commonPrefix(matching.map(({ word }) => word));
  const only = candidates.length === 1 && !isCutOff ? candidates[0]?.text : undefined;
  const common = only ?? (shared.length > current.length ? quoteStart(shared) : typed);
  return { candidates, typed, common, isCutOff };
}

/** Quotes the start of a word. A quote stays open, so that the rest may contain spaces too. */
function quoteStart(start: string): string {
  return quoteWord(start).replace(/"$/, '');
}

/** Quotes a candidate and appends a space, unless it is a key prefix, the start of a field's path, or a flag that still needs a value. */
function toLineCandidate({ word, description }: Candidate, current: string): LineCandidate {
  return {
    text: /[/=.]$/.test(word) ? quoteStart(word) : `${quoteWord(word)} `,
    label: word.slice(current.lastIndexOf('/') + 1) || word,
    tone: word.endsWith('/') ? 'name' : 'normal',
    description,
  };
}

async function candidatesFor(
  context: CommandContext,
  before: readonly string[],
  current: string,
  own: readonly OwnCommand[],
): Promise<Completion> {
  const first = before[0]?.toLowerCase();
  if (first === undefined && current.startsWith('.')) {
    return matchTypedCase(
      current,
      dotCommandNames.map((name) => ({ word: `.${name}`, description: dotCommandMeaning(name) })),
    );
  }
  if (first === ':set') return settingCandidates(before.slice(1));
  if (first?.startsWith('.')) return dotCandidates(context, [first, ...before.slice(1)], current);
  const words = await withLowerCaseNames(context, before);
  const { foreign, rest = [] } = findForeign(words) ?? {};
  if (foreign?.usage !== undefined) {
    const operands = parseOperands(foreign.usage);
    const operand = operands[rest.length] ?? operands.find((one) => one === '<key...>') ?? '';
    const isKey = /key|prefix|pattern/.test(operand);
    return isKey ? argumentCandidates(context, ['get', current]) : toCompletion([]);
  }
  const names =
    first === undefined
      ? [...own, ...commandCandidates(context), ...keywords]
      : await subcommandsAfter(context, words);
  if (current.startsWith('-') || names === undefined) {
    return argumentCandidates(context, [...words, current]);
  }
  const native = matchTypedCase(current, names);
  return native.candidates.length > 0 ? native : matchTypedCase(current, foreignNamesAfter(words));
}

async function dotCandidates(
  context: CommandContext,
  [name = '', ...rest]: readonly string[],
  current: string,
): Promise<Completion> {
  if (name === '.help') return argumentCandidates(context, ['help', current]);
  if (name === '.context') return argumentCandidates(context, ['context', 'use', current]);
  if (name === '.read' || name === '.output') return filesStartingWith(current);
  return settingCandidates([name.slice(1), ...rest]);
}

/** Returns the subcommands that can follow `words`, or undefined if an argument comes next. */
async function subcommandsAfter(
  context: CommandContext,
  words: readonly string[],
): Promise<readonly Candidate[] | undefined> {
  const entry = findCommand(context, words[0] ?? '');
  if (entry === undefined) return foreignNamesAfter(words).length > 0 ? [] : undefined;
  const below = (await positionAfter(context, words)).command?.commands ?? [];
  if (below.length === 0) return undefined;
  return below.flatMap((one) =>
    [one.name(), ...one.aliases()].map((word) => ({ word, description: one.summary() })),
  );
}

/**
 * Returns completions for the supported commands of other tools, such as redis-cli and etcdctl. They are offered only
 * when no mokv command matches.
 */
function foreignNamesAfter(words: readonly string[]): readonly Candidate[] {
  const start = words.map((word) => `${word.toLowerCase()} `).join('');
  return [...foreignCommands].flatMap(([name, { usage }]) => {
    if (usage === undefined || !name.startsWith(start)) return [];
    const [word = '', next] = name.slice(start.length).split(' ');
    return { word, description: next === undefined ? usage : '' };
  });
}

/** Returns the distinct names that start with `current`, sorted, in the letter case that the user is typing. */
function matchTypedCase(current: string, names: readonly Candidate[]): Completion {
  const isUpper = current !== current.toLowerCase() && current === current.toUpperCase();
  const candidates = names
    .filter(({ word }, at) => names.findIndex((one) => one.word === word) === at)
    .filter(({ word }) => word.startsWith(current.toLowerCase()))
    .sort((a, b) => (a.word < b.word ? -1 : 1))
    .map(({ word, description }) => ({
      word: current + (isUpper ? word.toUpperCase() : word).slice(current.length),
      description,
    }));
  return { candidates, next: 'done' };
}

async function argumentCandidates(
  context: CommandContext,
  words: readonly string[],
): Promise<Completion> {
  const found = await completeWords(context, words);
  const current = words.at(-1) ?? '';
  if (found.next === 'files') return filesStartingWith(current);
  if (!current.startsWith('@') || !(await isAtValue(context, words.slice(0, -1)))) return found;
  return withLead('@', await filesStartingWith(current.slice(1)));
}

async function isAtValue(context: CommandContext, before: readonly string[]): Promise<boolean> {
  const { command, argumentCount, isLiteral } = await positionAfter(context, before);
  return !isLiteral && command?.registeredArguments[argumentCount] === valueArgument;
}

/** Returns the next word of a setting's name, or its possible values once the name is complete. */
function settingCandidates(words: readonly string[]): Completion {
  const next = settingNames.flatMap((name): readonly string[] => {
    const parts = name.split(' ');
    if (parts.some((part, index) => (words[index] ?? part) !== part)) return [];
    if (words.length < parts.length) return [parts[words.length] ?? ''];
    return words.length === parts.length ? settingChoices[name] : [];
  });
  return toCompletion(next);
}
