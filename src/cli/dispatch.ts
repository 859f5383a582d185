import { MokvError } from '../shared/errors.ts';
import { errnoCodeOf } from '../shared/files/file-error.ts';
import { advice, sh } from '../shared/text/hint.ts';
import { nearestName } from '../shared/text/nearest-name.ts';
import { commandIndex } from './framework/arguments/command-name.ts';
import { nearestCommand } from './framework/arguments/subcommands.ts';
import type { CommandContext, ParsedCommand } from './framework/command-context.ts';
import { exitCodeOf, exitCodeOfSignal, ReportedExit } from './framework/exit-codes.ts';
import { findTopic, type TopicName, topicNames } from './framework/help/topics.ts';
import { writeRaw } from './framework/output/output.ts';
import { parseCommand } from './framework/parse-command.ts';
import { reportError, reportFor } from './framework/report-error.ts';
import { runAction } from './framework/run-action.ts';

/**
 * Runs one command line and returns the exit code. It never throws and never exits. A caller that has already parsed
 * `context.argv` passes the result as `given`.
 */
export async function run(context: CommandContext, given?: ParsedCommand): Promise<number> {
  let parsed = given;
  try {
    parsed ??= await parseCommand(context);
    const { words, name } = parsed;
    const topic = words[commandIndex(words)] === 'help' ? findTopic(name) : undefined;
    if (topic !== undefined) await printTopic(context, topic);
    else if (parsed.entry === undefined) return await runWithoutCommand(context, parsed);
    else if (parsed.usageError && context.scriptLine) throw scriptUsageError(parsed);
    else if (parsed.usageError) throw await withOtherToolHint(context, parsed.usageError);
    else await runAction(context, parsed);
    return 0;
  } catch (error) {
    if (error instanceof ReportedExit) return error.exitCode;
    if (context.signal.aborted && isInterruption(error)) {
      return exitCodeOfSignal(context.signal.reason);
    }
    const exitCode = await reportError(error, context, reportFor(parsed));
    return context.signal.aborted ? exitCodeOfSignal(context.signal.reason) : exitCode;
  }
}

/** Replaces commander's message, which repeats words that may be part of a value. */
function scriptUsageError({ entry, usageError }: ParsedCommand): MokvError {
  const problems: Partial<Record<string, string>> = {
    'commander.excessArguments': 'too many arguments',
    'commander.missingArgument': 'missing argument',
    'commander.unknownOption': 'unknown flag',
  };
  const problem = problems[errnoCodeOf(usageError?.cause) ?? ''] ?? 'invalid flag or argument';
  return new MokvError('USAGE', `${problem} for '${entry?.name}'`, {
    hint: `put quotes around a value with spaces, and -- before one that starts with -; see 'help ${entry?.name}'`,
  });
}

/** Adds a hint for commands from other tools. The translation tables are loaded only after a parse error. */
async function withOtherToolHint(context: CommandContext, error: MokvError): Promise<MokvError> {
  if (context.scriptLine) return error;
  const { withAdvice } = await import('./advice/other-tools/with-advice.ts');
  return withAdvice(context, error);
}

/** Runs `mokv help TOPIC`. */
async function printTopic({ stdout }: CommandContext, topic: TopicName): Promise<void> {
  const { topicText } = await import('./framework/help/topic-text.ts');
  const { otherToolsTopic } = await import('./advice/other-tools/help-topic.ts');
  await writeRaw(stdout, topicText(topic, otherToolsTopic));
}

/** Runs `mokv`, `mokv --help`, `mokv help` and `mokv help --all`, and throws USAGE for an unknown command. */
async function runWithoutCommand(context: CommandContext, parsed: ParsedCommand): Promise<number> {
  const { stdout, stderr } = context;
  const { name, words } = parsed;
  const isHelp =
    name === 'help' || (name === undefined && words.some((one) => /^(-h|--help)$/.test(one)));
  const { allCommandsHelp, globalHelp } = await import('./framework/help/global-help.ts');
  if (isHelp && words.includes('--all')) await writeRaw(stdout, allCommandsHelp(context));
  else if (isHelp) await writeRaw(stdout, await globalHelp(context, parsed));
  else if (words.length > 0) throw await withOtherToolHint(context, unknownCommand(context, name));
  else {
    await writeRaw(stdout.isTTY ? stdout : stderr, await globalHelp(context, parsed));
    if (!stdout.isTTY) return exitCodeOf('USAGE', 'client');
  }
  return 0;
}

const helpHint = advice`run '${sh`mokv --help`}' to list the commands`;

function unknownCommand(context: CommandContext, name: string | undefined): MokvError {
  if (name === undefined) return new MokvError('USAGE', 'no command specified', { hint: helpHint });
  const topic = nearestName(name, topicNames());
  const nearest = nearestCommand(context, name.toLowerCase()) ?? (topic && ['help', topic]);
  return new MokvError('USAGE', `unknown command${context.scriptLine ? '' : ` "${name}"`}`, {
    hint: nearest ? advice`did you mean '${sh`mokv ${nearest}`}'?` : helpHint,
    metadata: { reason: 'misplaced-word' },
  });
}

/** Whether the error just reports a user interrupt, in which case it isn't printed. */
function isInterruption(error: unknown): boolean {
  if (error instanceof MokvError) return error.code === 'CANCELLED';
  return Error.isError(error) && error.name === 'AbortError';
}
