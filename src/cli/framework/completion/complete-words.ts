import { Command, type Option } from 'commander';
import { commandIndex, sharedFlags } from '../arguments/command-name.ts';
import { placeholderOf, repeatable } from '../arguments/flags.ts';
import { hasFlag, isFlag, splitWords } from '../arguments/split-words.ts';
import { type CommandContext, findCommand, visibleCommands } from '../command-context.ts';
import { loadProgram } from '../commander-tree.ts';
import { defaultSubcommandOf } from '../declare.ts';
import { topics } from '../help/topics.ts';
import {
  type Candidate,
  type Completion,
  commandCandidates,
  completeValue,
} from './completion-values.ts';

/** Completes the last word of a command line, which may be empty. `words` start after `mokv`. */
export async function completeWords(
  context: CommandContext,
  words: readonly string[],
): Promise<Completion> {
  const current = words.at(-1) ?? '';
  const position = await positionAfter(context, words.slice(0, -1));
  const implied = current.startsWith('-') ? defaultSubcommandOf(position.command) : undefined;
  const command = implied ?? position.command;
  const found = await candidatesAt(context, { ...position, command }, current);
  return { ...found, candidates: found.candidates.filter(({ word }) => word.startsWith(current)) };
}

/** The parser state after the words that precede the cursor. */
interface Position {
  /** The command being completed, or undefined if the user typed an unknown command. */
  readonly command: Command | undefined;
  /** The number of positional arguments seen so far. */
  readonly argumentCount: number;
  readonly firstArgument: string | undefined;
  /** The flag whose value is the next word. */
  readonly pending: Option | undefined;
  /** The values of the flags before the cursor. */
  readonly given: Readonly<Record<string, string>>;
  /** Whether `--` was given. */
  readonly isLiteral: boolean;
  /** With --recursive, every argument is a prefix. */
  readonly isRecursive: boolean;
}

export async function positionAfter(
  context: CommandContext,
  words: readonly string[],
): Promise<Position> {
  const start = commandIndex(words);
  const [command, rest] = await findSubcommand(context, rootCommand(context), words.slice(start));
  const leading = splitWords(sharedFlags(), words.slice(0, start));
  const { flags, operands, unknown, literals } = splitWords(command.options, rest);
  const all = [...leading.flags, ...flags];
  const { option: last, value } = all.at(-1) ?? {};
  const isLastWord = !value && !literals && [last?.short, last?.long].includes(words.at(-1));
  const pending = isLastWord && (last?.required || last?.optional) ? last : undefined;
  const argumentCount = operands.length + unknown.filter((word) => !isFlag(word)).length;
  return {
    command: isGroup(command) && argumentCount > 0 ? undefined : command,
    argumentCount,
    firstArgument: operands[0],
    pending,
    given: Object.fromEntries(
      all.flatMap((one) => (one.value ? [[one.option.attributeName(), one.value]] : [])),
    ),
    isLiteral: literals !== undefined,
    isRecursive: hasFlag({ flags }, '--recursive'),
  };
}

/** Returns the deepest subcommand that the words name, and the words after its name. */
export async function findSubcommand(
  context: CommandContext,
  command: Command,
  words: readonly string[],
): Promise<readonly [Command, readonly string[]]> {
  const [word = '', ...rest] = words;
  if (isFlag(word)) return [defaultSubcommandOf(command) ?? command, words];
  const entry = command.parent === null ? findCommand(context, word) : undefined;
  const child = entry
    ? (await loadProgram(context, [entry])).commands[0]
    : command.commands.find((one) => one.name() === word || one.aliases().includes(word));
  return child === undefined ? [command, words] : findSubcommand(context, child, rest);
}

/** Creates a command with the output and connection flags, and with all commands as subcommands. */
export function rootCommand(context: CommandContext): Command {
  const root = new Command('mokv').helpCommand(false);
  for (const option of sharedFlags()) if (option.helpGroupHeading) root.addOption(option);
  for (const { name, summary } of visibleCommands(context)) root.command(name).summary(summary);
  const help = root.command('help').summary('Show help for a command or topic');
  help.argument('[topic]');
  return root;
}

function isGroup(command: Command): boolean {
  return command.commands.length > 0;
}

async function candidatesAt(
  context: CommandContext,
  position: Position,
  current: string,
): Promise<Completion> {
  const { command, firstArgument, pending, given, isLiteral } = position;
  if (command === undefined) return { candidates: [], next: 'done' };
  // An optional value cannot look like a flag.
  if (pending !== undefined && (pending.required || !current.startsWith('-'))) {
    return completeValue(context, given, {
      ...completionTargetOf(pending),
      current,
      firstArgument,
    });
  }
  if (current.startsWith('-') && !isLiteral) {
    const [flag = '', ...rest] = current.split('=');
    const option = command.options.find(({ long, short }) => long === flag || short === flag);
    if (rest.length === 0 || option === undefined) return completeFlags(command, given);
    const value = rest.join('=');
    const found = await completeValue(context, given, {
      ...completionTargetOf(option),
      current: value,
      firstArgument,
    });
    return withLead(`${flag}=`, found);
  }
  if (isGroup(command)) return { candidates: childrenOf(command), next: 'done' };
  return completeArgument(context, command, position, current);
}

async function completeArgument(
  context: CommandContext,
  command: Command,
  { argumentCount, given, isRecursive }: Position,
  current: string,
): Promise<Completion> {
  const registered = command.registeredArguments;
  const last = registered.at(-1);
  const argument = registered[argumentCount] ?? (last?.variadic ? last : undefined);
  if (argument === undefined) return { candidates: [], next: 'done' };
  if (command.name() === 'help') return { candidates: helpCandidates(context), next: 'done' };
  const name = isRecursive ? 'prefix' : argument.name();
  return completeValue(context, given, { name, choices: argument.argChoices ?? [], current });
}

/** Derives what to complete from the flag's placeholder, such as `file` in `--cacert <file>`. */
function completionTargetOf(option: Option): {
  readonly name: string;
  readonly choices: readonly string[];
} {
  const name = placeholderOf(option);
  // A positional `<name>` is always a node name, but a flag's `<name>` can be anything, so don't complete it.
  return { name: name === 'name' ? '' : name, choices: option.argChoices ?? [] };
}

/** Prepends the part of the word that was not completed, such as `--prefix=`. */
export function withLead(lead: string, { candidates, next, cutOffPrefix }: Completion): Completion {
  return {
    candidates: candidates.map((one) => ({ ...one, word: lead + one.word })),
    next,
    ...(cutOffPrefix !== undefined && { cutOffPrefix: lead + cutOffPrefix }),
  };
}

function completeFlags(command: Command, given: Readonly<Record<string, string>>): Completion {
  const isLeft = (one: Option) => one.parseArg === repeatable || !(one.attributeName() in given);
  const options = command.options.filter((one) => !one.hidden && isLeft(one));
  const candidates = [
    ...options.map((one) => ({ word: one.long ?? one.short ?? '', description: one.description })),
    { word: '--help', description: 'show this help' },
  ];
  return { candidates, next: 'done' };
}

function childrenOf(command: Command): Candidate[] {
  return command.commands.map((one) => ({ word: one.name(), description: one.summary() }));
}

function helpCandidates(context: CommandContext): Candidate[] {
  return [
    ...commandCandidates(context),
    ...Object.entries(topics).map(([word, description]) => ({ word, description })),
  ];
}
