import type { Command } from 'commander';
import { quoted } from '../../../shared/text/quoted.ts';
import type { LineAdvice, Mark, OwnCommand } from '../../../terminal/command-shell.ts';
import { trySplitTyped, type Word, withoutRepeat } from '../../../terminal/shell-words.ts';
import type { Tone } from '../../../terminal/styled-text.ts';
import { commandIndex } from '../../framework/arguments/command-name.ts';
import { placeholderOf } from '../../framework/arguments/flags.ts';
import { endOfFlags, isFlag, splitWords } from '../../framework/arguments/split-words.ts';
import type { CommandContext } from '../../framework/command-context.ts';
import { findSubcommand, rootCommand } from '../../framework/completion/complete-words.ts';
import { commandNames } from '../interpreter/command-names.ts';
import { isPathPlaceholder } from '../session/in-folder.ts';
import { hintFor } from './hint.ts';

const limits = {
  /** In a longer script, keys and subcommands are not highlighted, because parsing it would delay each key. */
  parsedCommandsMax: 50,
} as const;

/** Highlights a line that is being typed, and returns its hint. Never contacts the cluster. */
export async function adviseLine(
  context: CommandContext,
  line: string,
  own: readonly OwnCommand[] = [],
): Promise<LineAdvice> {
  const { commands, open, pipe } = trySplitTyped(line);
  const names = commandNames(context, own);
  const root = commands.length <= limits.parsedCommandsMax ? rootCommand(context) : undefined;
  const marked = commands.map((words) => markCommand({ context, line, names, root }, words));
  const marks = (await Promise.all(marked)).flat();
  const all = [...commentMarks(line, marks, pipe), ...marks];
  const last = commands.at(-1)?.at(-1);
  // The hint names each problem, so that it also shows without color.
  if (last !== undefined && open !== undefined && open !== '\\')
    return { marks: [...all, mark(last, 'warning')], hint: `  (no closing ${open})` };
  const unknown = marks.find(({ tone }) => tone === 'bad');
  if (unknown === undefined) return { marks: all, hint: await hintFor(context, line) };
  return {
    marks: all,
    hint: `  (unknown command ${quoted(line.slice(unknown.start, unknown.end))})`,
  };
}

interface Input {
  readonly context: CommandContext;
  readonly line: string;
  readonly names: readonly string[];
  /** Undefined if the input is too long to parse. */
  readonly root: Command | undefined;
}

async function markCommand(input: Input, typed: readonly Word[]): Promise<Mark[]> {
  const { context, line, root } = input;
  const words = typed.slice(typed.length - withoutRepeat(valuesOf(typed)).length);
  const values = valuesOf(words);
  const nameAt = commandIndex(values);
  const flagsEnd = endOfFlags(values);
  const roles = root && (await roleTones(context, root, values.slice(nameAt)));
  return words.map((word, at) => {
    if (at === nameAt) return mark(word, nameTone(input, word));
    if (at < flagsEnd && isFlag(word.value)) return mark(word, 'flag');
    const isQuoted = /['"]/.test(line.slice(word.start, word.end));
    return mark(word, roles?.[at - nameAt] ?? (isQuoted ? 'quoted' : 'normal'));
  });
}

function mark({ start, end }: Word, tone: Tone): Mark {
  return { start, end, tone };
}

function valuesOf(words: readonly Word[]): string[] {
  return words.map(({ value }) => value);
}

/** The start of a name is not an error while the user may still finish it. */
function nameTone({ line, names }: Input, { value, end }: Word): Tone {
  const name = value.toLowerCase();
  if (names.includes(name)) return 'strong';
  return end === line.length && names.some((one) => one.startsWith(name)) ? 'normal' : 'bad';
}

/** Returns a tone for each word that is a subcommand or a key. */
async function roleTones(
  context: CommandContext,
  root: Command,
  words: readonly string[],
): Promise<(Tone | undefined)[]> {
  const lower = words.map((word) => word.toLowerCase());
  const [command, rest] = await findSubcommand(context, root, lower);
  const nameCount = words.length - rest.length;
  // The parser returns words instead of positions, so give it the position of each word that is not a flag.
  const end = endOfFlags(words);
  const numbered = words.map((word, at) => (at <= end && isFlag(word) ? word : `${at}`));
  const { operands, flags } = splitWords(command.options, numbered.slice(nameCount));
  const declared = command.registeredArguments;
  const variadic = declared.find((one) => one.variadic);
  const keys = [
    ...operands.filter((_, at) => isPathPlaceholder((declared[at] ?? variadic)?.name() ?? '')),
    ...flags.flatMap(({ option, value }) =>
      isPathPlaceholder(placeholderOf(option)) ? value : [],
    ),
  ];
  const isKey = new Set(keys);
  return numbered.map((word, at) => {
    if (at < nameCount) return 'strong';
    return isKey.has(word) ? 'name' : undefined;
  });
}

/** Outside the words and the pipe's program, `#` starts a comment. */
function commentMarks(line: string, words: readonly Mark[], pipe: string | undefined): Mark[] {
  const ends = [0, ...words.map(({ end }) => end)];
  return ends.flatMap((end, at) => {
    const next = words[at]?.start ?? (pipe === undefined ? line.length : end);
    const start = end + line.slice(end, next).indexOf('#');
    return start < end ? [] : { start, end: next, tone: 'dim' as const };
  });
}
