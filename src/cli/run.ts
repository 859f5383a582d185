import { MokvError } from '../shared/errors.ts';
import { findMisusedFlag, splitCommandLine, wantsJson } from './arguments/argv.ts';
import { type CommandContext, type CommandEntry, findCommand } from './command-context.ts';
import { exitCodeOf, exitCodeOfSignal, ReportedExit } from './exit-codes.ts';
import { findTopic, type TopicName } from './help-topics.ts';
import { writeRaw } from './output/output.ts';
import { reportError } from './report-error.ts';

/** Runs one command line and returns the exit code. It never throws and never exits. */
export async function run(context: CommandContext): Promise<number> {
  const { name, rest } = splitCommandLine(context.argv);
  const entry = findCommand(context, name ?? '');
  try {
    const topic = context.argv[0] === 'help' ? findTopic(context.argv[1]) : undefined;
    if (topic !== undefined) await printTopic(context, topic);
    else if (entry !== undefined) await loadAndRun(entry, rest, context);
    else return await runWithoutCommand(name, rest, context);
    return 0;
  } catch (error) {
    if (error instanceof ReportedExit) return error.exitCode;
    if (context.signal.aborted && isInterruption(error)) {
      return exitCodeOfSignal(context.signal.reason);
    }
    const kind = entry?.kind ?? 'client';
    const exitCode = await reportError(error, context, {
      kind,
      json: wantsJson(context.argv, context.environment),
    });
    return context.signal.aborted ? exitCodeOfSignal(context.signal.reason) : exitCode;
  }
}

/** Lazily loads commander and the command, then runs the command. */
async function loadAndRun(
  entry: CommandEntry,
  rest: readonly string[],
  context: CommandContext,
): Promise<void> {
  const { runCommand } = await import('./program.ts');
  const misuse = findMisusedFlag(rest);
  const usageError =
    misuse === undefined
      ? await runCommand(await withPaths(entry, context), rest, context)
      : new MokvError('USAGE', misuse);
  if (usageError === undefined) return;
  const { withExcessHint } = await import('./arguments/excess-arguments.ts');
  throw await withOtherToolHint(context, withExcessHint(usageError, entry.name, rest));
}

async function withPaths(entry: CommandEntry, { folder }: CommandContext): Promise<CommandEntry> {
  if (folder === undefined) return entry;
  const { inFolder } = await import('./repl/in-folder.ts');
  return inFolder(entry);
}

/** Adds a hint for commands from other tools. The translation tables are loaded only after a parse error. */
async function withOtherToolHint(context: CommandContext, error: MokvError): Promise<MokvError> {
  const { withAdvice } = await import('./other-tools/advice.ts');
  return withAdvice(context, error);
}

/** Runs `mokv help TOPIC`. */
async function printTopic({ stdout }: CommandContext, topic: TopicName): Promise<void> {
  const { topicText } = await import('./help/topic-text.ts');
  await writeRaw(stdout, topicText(topic));
}

/** Runs `mokv`, `mokv --help`, `mokv help` and `mokv help --all`, and throws USAGE for an unknown command. */
async function runWithoutCommand(
  name: string | undefined,
  rest: readonly string[],
  context: CommandContext,
): Promise<number> {
  const { stdout, stderr } = context;
  const [first] = rest;
  const { allCommandsHelp, globalHelp } = await import('./help/global-help.ts');
  if (name === '--all') {
    await writeRaw(stdout, allCommandsHelp(context));
    return 0;
  }
  if (name === 'help' || (name === undefined && (first === '--help' || first === '-h'))) {
    await writeRaw(stdout, await globalHelp(context));
    return 0;
  }
  if (name !== undefined)
    throw await withOtherToolHint(context, await unknownCommand(context, name));
  if (first !== undefined) {
    throw await withOtherToolHint(
      context,
      new MokvError('USAGE', 'no command specified', { hint: helpHint }),
    );
  }
  await writeRaw(stdout.isTTY ? stdout : stderr, await globalHelp(context));
  return stdout.isTTY ? 0 : exitCodeOf('USAGE', 'client');
}

const helpHint = "run 'mokv --help' to list the commands";

async function unknownCommand(context: CommandContext, name: string): Promise<MokvError> {
  const { nearestCommand } = await import('./arguments/subcommands.ts');
  const nearest = nearestCommand(context, name.toLowerCase());
  return new MokvError('USAGE', `unknown command "${name}"`, {
    hint: nearest === undefined ? helpHint : `did you mean 'mokv ${nearest}'?`,
  });
}

/** Whether the error just reports a user interrupt, in which case it isn't printed. */
function isInterruption(error: unknown): boolean {
  if (error instanceof MokvError) return error.code === 'CANCELLED';
  return error instanceof Error && error.name === 'AbortError';
}
