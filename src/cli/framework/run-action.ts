import { type Command, InvalidArgumentError } from 'commander';
import { MokvError } from '../../shared/errors.ts';
import { allowReadableFiles } from '../../shared/files/private-mode.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { parseDuration } from './arguments/flags.ts';
import { rejectConsumedFlags } from './arguments/program-arguments.ts';
import {
  type CommandContext,
  type LocalRun,
  type OutputOptions,
  type ParsedCommand,
  withOptions,
} from './command-context.ts';
import { type Environment, isStrict, type VariableKey, variableNames } from './environment.ts';
import { ExpiryWarnings } from './expiry-warnings.ts';
import { formatStderrMessage, isJson, outputFormats, writeRaw } from './output/output.ts';
import { warnOrRefuse } from './safety.ts';

/** Runs the action of a command line, or prints the help that it asks for. */
export async function runAction(context: CommandContext, parsed: ParsedCommand): Promise<void> {
  const { command, declaration } = parsed;
  if (parsed.isHelp) {
    // The -h of `mokv lock job df -h` must not turn a job into a help page and exit code 0.
    const at = declaration?.arguments?.findIndex((one) => one.name() === 'words') ?? -1;
    if (at >= 0) rejectConsumedFlags(context, parsed.operands.slice(at));
    return writeRaw(context.stdout, command?.helpInformation() ?? '');
  }
  if (parsed.error || command === undefined || declaration === undefined) throw parsed.error;
  applyEnvironment(command, context.environment);
  const run = createRun(context, parsed);
  const { options } = run;
  // Reject an invalid MOKV_STRICT now, and not on the day that a check fails.
  isStrict(run.environment);
  warnOrRefuse(run, parsed.risk);
  using _ = command.getOptionValue('allowReadableFiles') ? allowReadableFiles() : undefined;
  const action = (): Promise<void> => declaration.action(run, ...command.processedArgs);
  const { shows } = parsed.traits;
  const act = async (): Promise<void> =>
    shows ? (await import('./output/masking.ts')).withMasking(run, shows, action) : action();
  if (declaration.connection === 'none') return await act();
  const expiry = context.clients?.expiry ?? new ExpiryWarnings();
  Object.assign(run, { expiry });
  if (options.quiet) return await act();
  const warn = (message: string, hint: string): void =>
    void run.stderr.write(formatStderrMessage(message, hint, run.environment.program));
  return await expiry.during({ isJson: isJson(options.output), warn }, act);
}

/** Adds a command line's options to the context. */
function createRun(context: CommandContext, parsed: ParsedCommand): LocalRun {
  const { command } = parsed;
  const timeoutSource = command?.getOptionValueSource('timeout');
  const options = { ...command?.opts<OutputOptions & { strict?: true }>(), timeoutSource };
  // The REPL and the dashboard pass their environment on to the commands that they run.
  const environment = { ...context.environment, ...(options.strict && { strict: 'true' }) };
  return Object.assign(withOptions(context, options), { parsed, environment });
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
    if (!(error instanceof InvalidArgumentError)) throw error;
    const expected = 'a duration such as 500ms, 5s or 1m, up to 24h';
    throw invalidVariableError('timeout', variable, expected);
  }
}

/**
 * Resolves the output format. Flags override MOKV_OUTPUT, which is ignored if the command doesn't support its format.
 */
function resolveFormat(command: Command, variable: string | undefined): string | undefined {
  const preset = variable === 'simple' ? 'plain' : variable;
  if (preset !== undefined && !outputFormats.some((format) => format === preset)) {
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
