import { CommanderError } from 'commander';
import { MokvError } from '../../shared/errors.ts';
import { type Risk, refusal } from '../../shared/safety-checks.ts';
import { advice, type Hint, mokvCommand } from '../../shared/text/hint.ts';
import {
  type CommandLine,
  hasRedisHostFlag,
  sharedFlags,
  splitCommandLine,
  withFlags,
} from './arguments/command-name.ts';
import {
  hasFlag,
  isHelpRequest,
  splitWords,
  valuesOf,
  type Words,
} from './arguments/split-words.ts';
import {
  type CommandContext,
  type CommandEntry,
  type Declaration,
  findCommand,
  type ParsedCommand,
} from './command-context.ts';
import { commandPaths, loadProgram } from './commander-tree.ts';
import { DeclaredCommand, defaultSubcommandOf } from './declare.ts';
import type { Traits } from './traits.ts';

/** Loads the command that `argv` names and parses its arguments. Prints nothing, and does not throw for bad input. */
export async function parseCommand(
  context: Pick<CommandContext, 'argv' | 'commands' | 'environment' | 'stdout'>,
): Promise<ParsedCommand> {
  const line = splitCommandLine(context.argv);
  const { name, rest, leading } = line;
  const entry = findCommand(context, name ?? '');
  const parsed =
    entry === undefined
      ? { ...splitWords(sharedFlags(), withFlags(rest, leading)), traits: {} }
      : await parseArguments(context, entry, line);
  const formats = requestedFormats(
    entry ? parsed : splitWords(sharedFlags(), context.argv),
    context.argv,
  );
  if (formats.length === 0) formats.push(context.environment.output ?? '');
  return {
    ...parsed,
    words: context.argv,
    name,
    entry,
    isJson: formats.includes('json') || formats.includes('ndjson'),
    isRaw: formats.includes('raw'),
  };
}

async function parseArguments(
  context: Pick<CommandContext, 'stdout'>,
  entry: CommandEntry,
  line: CommandLine,
): Promise<Omit<ParsedCommand, 'words' | 'name' | 'entry' | 'isJson' | 'isRaw'>> {
  const program = await loadProgram(context, [entry]);
  const options = commandPaths(program).flatMap(([, one]) => one.options);
  const distinct = new Map(options.map((option) => [option.flags, option]));
  const given = withFlags(line.rest, line.leading, [...distinct.values()]);
  // Unlike commander's `isDefault`, this leaves a mistyped subcommand to be reported as one.
  const isImplied = /^-(?!(h|-help)$)/.test(given[0] ?? '-');
  const implied = isImplied ? defaultSubcommandOf(program.commands[0]) : undefined;
  const rest = implied === undefined ? given : [implied.name(), ...given];
  let error: unknown;
  try {
    program.parse([entry.name, ...rest], { from: 'user' });
  } catch (thrown) {
    error = thrown;
  }
  // The last subcommand that commander reached.
  const [path = '', command] =
    commandPaths(program).findLast(([, one]) => one instanceof DeclaredCommand && one.words) ?? [];
  if (!(command instanceof DeclaredCommand && command.words)) throw error;
  const { words } = command;
  const declaration = 'action' in command.declaration ? command.declaration : undefined;
  const changesData = !isReadOnly(entry, path) && !isHelpRequest(words);
  const traits = { changesData, ...declaredTraits(declaration, words) };
  const parsed = { ...words, command, declaration, traits };
  const misuse = findMisusedFlag(words);
  if (misuse !== undefined) return { ...parsed, usageError: new MokvError('USAGE', misuse) };
  const risk = findSwallowedFlag(command, words, rest, traits);
  if (!(error instanceof CommanderError)) return { ...parsed, error, risk };
  if (error.exitCode === 0) return { ...parsed, isHelp: true };
  // The swallowed flag's own value is then an argument too many.
  if (risk && error.code === 'commander.excessArguments')
    return { ...parsed, usageError: refusal(risk) };
  const hint = error.code === 'commander.excessArguments' ? traits.excessHint?.(words) : undefined;
  return { ...parsed, usageError: toUsageError(error, path, words, hint) };
}

function declaredTraits(declaration: Declaration | undefined, { flags }: Words): Traits {
  const { traits = {} } = declaration ?? {};
  const given = flags.map(({ option }) => [option.attributeName(), true] as const);
  return typeof traits === 'function' ? traits(Object.fromEntries(given)) : traits;
}

function isReadOnly({ name, readOnly = [] }: CommandEntry, path: string): boolean {
  return readOnly === true || readOnly.some((subcommand) => path === `${name} ${subcommand}`);
}

const misplacedCodes = ['commander.excessArguments', 'commander.unknownCommand'];

/** Converts a commander error, whose message is "error: ..." with an optional suggestion on the last line. */
function toUsageError(
  error: CommanderError,
  path: string,
  { unknown: [word = ''] }: Words,
  hint: Hint | undefined,
): MokvError {
  const [line = '', ...more] = error.message.replace(/^error: /, '').split('\n');
  const similar =
    error.code === 'commander.unknownCommand'
      ? more[0]
      : /^\(Did you mean (.*)\?\)$/.exec(more.at(-1) ?? '')?.[1]?.replace(/.+/, 'did you mean $&?');
  // Commander repeats the words that it cannot place, which may be a password or a private key.
  const flag = /^(-\w|-[a-z][a-z-]*|--[A-Za-z][\w-]*)(?==|$)/.exec(word)?.[0];
  if (error.code === 'commander.unknownOption' && flag === undefined) {
    return new MokvError('USAGE', 'an argument starts with -, but is not a flag', {
      hint: 'put -- before a value that starts with -',
    });
  }
  const messages: Partial<Record<string, string>> = {
    'commander.unknownOption': `unknown option '${flag}'`,
    'commander.excessArguments': line.replace(/( but got \d+):.*/, '$1.'),
  };
  return new MokvError('USAGE', messages[error.code] ?? line, {
    hint: hint ?? similar ?? advice`run '${mokvCommand([...path.split(' '), '--help'])}'`,
    cause: error,
    metadata: misplacedCodes.includes(error.code) ? { reason: 'misplaced-word' } : {},
  });
}

/** Includes the shared flags that this command lacks, so that a script that asked for JSON can read that error too. */
function requestedFormats({ flags, unknown }: Words, typed: readonly string[]): string[] {
  const lacking = unknown.length === 0 ? [] : splitWords(sharedFlags(), unknown).flags;
  const all = { flags: [...flags, ...lacking] };
  // Commander also finds -j at the start of an unknown flag, such as -jar.
  const isMeant = unknown.length === 0 || typed.includes('-j') || typed.includes('--json');
  return [
    ...valuesOf(all, '--output', '--write-out'),
    ...(isMeant && hasFlag(all, '--json') ? ['json'] : []),
    ...(hasFlag(all, '--raw', '--base64', '--hex') ? ['raw'] : []),
  ];
}

/**
 * Returns an error message for `-h HOST` or `-e URL`. Both are other tools' syntax, which commander would silently
 * accept.
 */
function findMisusedFlag(words: Words): string | undefined {
  if (hasRedisHostFlag(words.unknown)) return '-h shows help; use -e to specify a server';
  const hasUrl = valuesOf(words, '--endpoints').some((list) => /^https?:\/\/[^/]/.test(list));
  return hasUrl ? 'an endpoint must be host:port, not a URL' : undefined;
}

/** Without one of these, a command would change data that the user told it to leave. */
const conditionFlags = ['--dry-run', '--if-absent', '--if-rev', '--if-value'];

/** Catches a missing flag value: if $NOTE is empty in `-m $NOTE --dry-run`, commander uses `--dry-run` as the note. */
function findSwallowedFlag(
  { options }: DeclaredCommand,
  { flags }: Words,
  typed: readonly string[],
  { changesData }: Traits,
): Risk | undefined {
  for (const { option, value = '' } of flags) {
    // Only the flag's name, because the rest of `-cfoo` or `--if-value=foo` may be a secret.
    const [, next] = /^(--[^\s=]+|-[^\s=])[^\s=]*(=|$)/.exec(value) ?? [];
    if (next === undefined) continue;
    const { flags: swallowed, unknown } = splitWords(options, [value]);
    if (!isHelpRequest({ flags: [], unknown }) && (swallowed.length === 0 || unknown.length > 0))
      continue;
    // Commander does not report whether the value was a separate word.
    const isFlagWord = (one: string): boolean =>
      one === option.long || (/^-\w+$/.test(one) && `-${one.at(-1)}` === option.short);
    const word = typed.find((one, at) => isFlagWord(one) && typed[at + 1] === value);
    if (word === undefined) continue;
    const isCondition = changesData && conditionFlags.includes(next);
    return {
      check: isCondition ? 'ignored-condition' : 'flag-as-value',
      message: `${word} takes the flag ${next} as its value, so that flag has no effect`,
      hint: `to pass ${next} as the value, use ${option.long}=${next}`,
    };
  }
  return undefined;
}
