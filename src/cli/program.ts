import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import { MokvError } from '../shared/errors.ts';
import { quoted } from '../shared/text/quoted.ts';
import { endOfFlags } from './arguments/argv.ts';
import { parseDuration, repeatable } from './arguments/flags.ts';
import { withDefaultSubcommand } from './arguments/subcommands.ts';
import type { CommandContext, CommandEntry } from './command-context.ts';
import { declare } from './declare.ts';
import { type Environment, type VariableKey, variableNames } from './environment.ts';
import { isOutputFormat, outputFormats } from './output/output.ts';

/** Parses the arguments of a command and runs it. Returns a USAGE error if they cannot be parsed. */
export async function runCommand(
  entry: CommandEntry,
  given: readonly string[],
  context: CommandContext,
): Promise<MokvError | undefined> {
  const program = await loadProgram(context, [entry]);
  const rest = withDefaultSubcommand((await entry.load()).command, given);
  try {
    await program.parseAsync([entry.name, ...rest], { from: 'user' });
    return undefined;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return error.exitCode === 0 ? undefined : usageError(error, pathOf(program, entry.name, rest));
  }
}

/** Returns the full command name, including any subcommands at the start of `rest`, such as "context import". */
function pathOf(program: Command, name: string, rest: readonly string[]): string {
  const line = `${[name, ...rest].join(' ')} `;
  return commandPaths(program).findLast(([path]) => line.startsWith(`${path} `))?.[0] ?? name;
}

/** Converts a commander error, whose message is "error: ..." with an optional suggestion on the second line. */
function usageError(error: CommanderError, commandName: string): MokvError {
  const [line = '', suggestion] = error.message.split('\n');
  const hint = suggestion?.replace(/^\(Did you mean (.*)\?\)$/, 'did you mean $1?');
  return new MokvError('USAGE', line.replace(/^error: /, ''), {
    hint: hint ?? `run 'mokv ${commandName} --help'`,
    cause: error,
  });
}

/**
 * Builds a commander program from the given commands. The program throws errors instead of printing them or exiting.
 */
export async function loadProgram(
  context: CommandContext,
  entries: readonly CommandEntry[],
): Promise<Command> {
  const program = createProgram(context);
  for (const { name, load } of entries) {
    const { command } = await load();
    declare(program, name, command, context);
  }
  rejectRepeatedFlags(program);
  return program;
}

/** Returns all commands and subcommands with their paths, such as "member list". */
export function commandPaths(command: Command): readonly (readonly [string, Command])[] {
  return command.commands.flatMap((one) => [
    [one.name(), one] as const,
    ...commandPaths(one).map(([path, below]) => [`${one.name()} ${path}`, below] as const),
  ]);
}

function createProgram({ argv, stdout, environment }: CommandContext): Command {
  return new Command('mokv')
    .exitOverride()
    .addHelpOption(
      new Option('-h, --help', 'show help (-h: summary, --help: full)').helpGroup('Command:'),
    )
    .helpCommand(false)
    .hook('preAction', (_program, command) => rejectSwallowedFlag(command, argv))
    .hook('preAction', (_program, command) => applyEnvironment(command, environment))
    .configureOutput({
      writeOut: (text) => stdout.write(text),
      writeErr: () => undefined,
      getOutHelpWidth: () => (stdout.isTTY ? Math.max(stdout.columns ?? 80, 40) : 80),
      getOutHasColors: () => false,
    });
}

/** Rejects repeated flags. By default, commander silently uses the last value. */
function rejectRepeatedFlags(command: Command): void {
  for (const option of command.options) {
    if (option.parseArg === repeatable) continue;
    let isGiven = false;
    command.on(`option:${option.name()}`, () => {
      if (isGiven) command.error(`error: option '${option.flags}' cannot be repeated`);
      isGiven = true;
    });
  }
  for (const subcommand of command.commands) rejectRepeatedFlags(subcommand);
}

/** Flags that take free text. If the value is the name of another flag, the user most likely omitted the real value. */
const textFlags: readonly string[] = [
  '-m',
  '--note',
  '--prefix',
  '--request-id',
  '--read',
  '--write',
];

/** Catches a missing flag value: if $NOTE is empty in `-m $NOTE --dry-run`, commander uses `--dry-run` as the note. */
function rejectSwallowedFlag({ options }: Command, argv: readonly string[]): void {
  for (const [index, word] of argv.slice(0, endOfFlags(argv)).entries()) {
    const option = options.find(({ short, long }) => word === short || word === long);
    const [next = ''] = argv[index + 1]?.split('=') ?? [];
    if (option?.required && textFlags.includes(word) && options.some(({ long }) => long === next)) {
      throw new MokvError(
        'USAGE',
        `${word} requires a value, but is followed by the flag ${next}`,
        {
          hint: `to pass ${next} as the value, use ${option.long}=${next}`,
        },
      );
    }
  }
}

/** Fills in omitted flags from the environment and resolves the output format. */
function applyEnvironment(command: Command, environment: Environment): void {
  const { timeout, output, consistency } = environment;
  if (timeout !== undefined && command.getOptionValueSource('timeout') === 'default') {
    command.setOptionValueWithSource('timeout', parseTimeoutVariable(timeout), 'env');
  }
  command.setOptionValue('output', resolveFormat(command, output));
  if (consistency !== undefined && command.getOptionValueSource('consistency') === 'default') {
    const choices = choicesOf(command, '--consistency');
    if (!choices.includes(consistency)) {
      throw invalidVariableError('consistency', consistency, `one of ${choices.join(', ')}`);
    }
    command.setOptionValueWithSource('consistency', consistency, 'env');
  }
}

function parseTimeoutVariable(variable: string): number {
  try {
    return parseDuration(variable);
  } catch (error) {
    const expected = 'a duration such as 500ms, 5s or 1m, up to 24h';
    throw error instanceof InvalidArgumentError
      ? invalidVariableError('timeout', variable, expected)
      : error;
  }
}

/**
 * Resolves the output format. Flags override MOKV_OUTPUT, which is ignored if the command doesn't support its format.
 */
function resolveFormat(command: Command, variable: string | undefined): string | undefined {
  const preset = variable === 'simple' ? 'plain' : variable;
  if (preset !== undefined && !isOutputFormat(preset)) {
    throw invalidVariableError('output', preset, `one of ${outputFormats.join(', ')}`);
  }
  const { raw, json, writeOut, output = writeOut, base64, hex } = command.opts();
  if (raw) return 'raw';
  if (json) return 'json';
  if (output || base64 || hex) return output;
  return choicesOf(command, '--output').find((format) => format === preset);
}

function choicesOf(command: Command, flag: string): readonly string[] {
  return command.options.find(({ long }) => long === flag)?.argChoices ?? [];
}

function invalidVariableError(key: VariableKey, value: string, expected: string): MokvError {
  const hint = `expected ${expected}`;
  return new MokvError('USAGE', `invalid ${variableNames[key]} ${quoted(value)}`, { hint });
}
