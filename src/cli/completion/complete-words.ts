import { Command, type Option } from 'commander';
import { addConnectionFlags } from '../arguments/connection-options.ts';
import { placeholderOf } from '../arguments/flags.ts';
import { type CommandContext, findCommand, visibleCommands } from '../command-context.ts';
import { defaultSubcommandOf } from '../declare.ts';
import { topics } from '../help-topics.ts';
import { outputFormats } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';
import { loadProgram } from '../program.ts';
import { type Candidate, type Completion, completeValue } from './completion-values.ts';

/** Completes the last word of a command line, which may be empty. `words` start after `mokv`. */
export async function completeWords(
  context: CommandContext,
  words: readonly string[],
): Promise<Completion> {
  const current = words.at(-1) ?? '';
  const position = await positionAfter(context, words.slice(0, -1));
  const { candidates, next } = await candidatesAt(
    context,
    current.startsWith('-') ? inDefaultSubcommand(position) : position,
    current,
  );
  const matching = candidates.filter(({ word }) => word.startsWith(current));
  return { candidates: matching, next };
}

/** The parser state after the words that precede the cursor. */
interface Position {
  /** The command being completed, or undefined if the user typed an unknown command. */
  readonly command: Command | undefined;
  /** The number of positional arguments seen so far. */
  readonly argumentCount: number;
  /** The flag whose value is the next word. */
  readonly pending: Option | undefined;
  /** The values of the flags before the cursor. */
  readonly given: Readonly<Record<string, string>>;
  /** Whether `--` was given. */
  readonly isLiteral: boolean;
}

export async function positionAfter(
  context: CommandContext,
  words: readonly string[],
): Promise<Position> {
  let position: Position = {
    command: rootCommand(context),
    argumentCount: 0,
    pending: undefined,
    given: {},
    isLiteral: false,
  };
  for (const word of words) position = await advance(context, position, word);
  return position;
}

async function advance(
  context: CommandContext,
  position: Position,
  word: string,
): Promise<Position> {
  const { pending, given, command } = position;
  if (pending !== undefined && consumesWord(pending, word)) {
    return {
      ...position,
      pending: undefined,
      given: { ...given, [pending.attributeName()]: word },
    };
  }
  if (position.isLiteral) return { ...position, argumentCount: position.argumentCount + 1 };
  if (word === '--') return { ...position, pending: undefined, isLiteral: true };
  if (word.startsWith('-') && word !== '-') {
    return advanceByFlag({ ...inDefaultSubcommand(position), pending: undefined }, word);
  }
  const child = command === undefined ? undefined : await childOf(context, command, word);
  if (child !== undefined) return { ...position, command: child, argumentCount: 0 };
  const isUnknownCommand = command !== undefined && isGroup(command);
  return {
    ...position,
    command: isUnknownCommand ? undefined : command,
    argumentCount: position.argumentCount + 1,
  };
}

function inDefaultSubcommand(position: Position): Position {
  return { ...position, command: defaultSubcommandOf(position.command) ?? position.command };
}

/** Whether `word` is the option's value. An option with an optional value doesn't consume a following flag. */
function consumesWord(option: Option, word: string): boolean {
  return option.required || !word.startsWith('-');
}

function advanceByFlag(position: Position, word: string): Position {
  const [flag = '', ...rest] = word.split('=');
  const option = position.command?.options.find(
    ({ long, short }) => long === flag || short === flag,
  );
  if (!option?.required && !option?.optional) return position;
  if (rest.length === 0) return { ...position, pending: option };
  return { ...position, given: { ...position.given, [option.attributeName()]: rest.join('=') } };
}

/** Creates a command with the flags that may precede a command, and with all commands as subcommands. */
function rootCommand(context: CommandContext): Command {
  const root = new Command('mokv').helpCommand(false);
  addConnectionFlags(addOutputOptions(root, outputFormats), {});
  for (const { name, summary } of visibleCommands(context)) root.command(name).summary(summary);
  const help = root.command('help').summary('Show help for a command or topic');
  help.argument('[topic]');
  return root;
}

async function childOf(
  context: CommandContext,
  command: Command,
  word: string,
): Promise<Command | undefined> {
  const isRoot = command.parent === null;
  const entry = isRoot ? findCommand(context, word) : undefined;
  if (entry !== undefined) return (await loadProgram(context, [entry])).commands[0];
  return command.commands.find((one) => one.name() === word || one.aliases().includes(word));
}

function isGroup(command: Command): boolean {
  return command.commands.length > 0;
}

async function candidatesAt(
  context: CommandContext,
  { command, argumentCount, pending, given, isLiteral }: Position,
  current: string,
): Promise<Completion> {
  if (command === undefined) return { candidates: [], next: 'done' };
  if (pending !== undefined && consumesWord(pending, current)) {
    return completeValue(context, given, { ...completionTargetOf(pending), current });
  }
  if (current.startsWith('-') && !isLiteral) {
    const [flag = '', ...rest] = current.split('=');
    const option = command.options.find(({ long, short }) => long === flag || short === flag);
    if (rest.length === 0 || option === undefined) return completeFlags(command, given);
    const value = rest.join('=');
    const found = await completeValue(context, given, {
      ...completionTargetOf(option),
      current: value,
    });
    return { ...found, candidates: found.candidates.map((one) => withFlag(one, flag)) };
  }
  if (isGroup(command)) return { candidates: childrenOf(command), next: 'done' };
  const registered = command.registeredArguments;
  const last = registered.at(-1);
  const argument = registered[argumentCount] ?? (last?.variadic ? last : undefined);
  if (argument === undefined) return { candidates: [], next: 'done' };
  if (command.name() === 'help') return { candidates: helpCandidates(context), next: 'done' };
  const target = { name: argument.name(), choices: argument.argChoices ?? [], current };
  return completeValue(context, given, target);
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

function withFlag({ word, description }: Candidate, flag: string): Candidate {
  return { word: `${flag}=${word}`, description };
}

function completeFlags(command: Command, given: Readonly<Record<string, string>>): Completion {
  const options = command.options.filter((one) => !one.hidden && !(one.attributeName() in given));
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
    ...visibleCommands(context).map(({ name, summary }) => ({ word: name, description: summary })),
    ...Object.entries(topics).map(([word, description]) => ({ word, description })),
  ];
}
