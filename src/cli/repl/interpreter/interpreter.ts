import { createReadStream } from 'node:fs';
import { MokvError } from '../../../shared/errors.ts';
import { formatRtt, formatShortDuration } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import {
  hasBareJson,
  maskedWordsOf,
  splitTyped,
  withoutRepeat,
  wordsOf,
} from '../../../terminal/shell-words.ts';
import { lostQuotesError } from '../../advice/lost-quotes.ts';
import { run } from '../../dispatch.ts';
import { commandIndex } from '../../framework/arguments/command-name.ts';
import { findCommand } from '../../framework/command-context.ts';
import { exitCodeOfSignal } from '../../framework/exit-codes.ts';
import { write } from '../../framework/output/output.ts';
import { reportError } from '../../framework/report-error.ts';
import { BufferedOutput } from '../output/command-output.ts';
import { type Pipe, pipeAtTerminal, runPipe } from '../output/pipe.ts';
import type { Session } from '../session/session.ts';
import { commandNames } from './command-names.ts';
import { asDotCommand, runDotCommand, type Shell } from './dot-commands.ts';
import { runCommand } from './run-command.ts';
import { runScript, type ScriptText } from './run-script.ts';
import { checkShellSyntax } from './shell-syntax.ts';

const limits = {
  /** Commands that take at least this long have their duration printed. */
  slowMs: 500,
  repeatsMax: 1_000_000,
} as const;

type Commands = readonly (readonly string[])[];

/** Runs interactive input. The last command may be piped to a program. */
export async function runInteractiveLine(
  session: Session,
  text: string,
  signal: AbortSignal,
): Promise<number> {
  session.signal = signal;
  const { commands, pipe } = splitTyped(text);
  const words = wordsOf(commands);
  try {
    if (hasBareJson(text, commands)) throw lostQuotesError();
    if (text.includes('\n')) checkCommandNames(session, words);
    await checkShellSyntax(session.context, maskedWordsOf(commands));
  } catch (error) {
    return fail(session, error);
  }
  if (pipe === undefined) return runInSequence(session, words, signal);
  return attempt(session, async () => {
    // A pipe needs a command on each side and must be on a single line. It takes the rest of the text, so /bin/sh
    // would run the later lines of a pasted script.
    if (pipe === '' || commands.at(-1)?.length === 0 || text.includes('\n')) {
      throw new MokvError('USAGE', 'invalid pipe: expected COMMAND | PROGRAM on a single line', {
        hint: "quote it as '|' to use it in a key or value",
      });
    }
    const exit = await runInSequence(session, words.slice(0, -1), signal);
    return exit !== 0 || session.isExiting ? exit : runPiped(session, words.slice(-1), pipe);
  });
}

/** The later lines may be the rest of a value, of which the first command would store only the start. */
function checkCommandNames(session: Session, commands: Commands): void {
  const known = commandNames(session);
  for (const words of commands.slice(1).map(withoutRepeat)) {
    const name = words[commandIndex(words)];
    if (name === undefined || known.includes(name.toLowerCase())) continue;
    throw new MokvError('USAGE', `unknown command ${quoted(name)}, so none of the lines ran`, {
      hint: 'to store several lines as one value, put them in single quotes',
    });
  }
}

function runPiped(session: Session, commands: Commands, script: string): Promise<number> {
  session.rejectIfReadOnly(`| ${script}`);
  const { terminal, context: screen } = session.options;
  const { context } = session;
  const feed = async (pipe: Pipe): Promise<number> => {
    const exit = await session.output.redirectTo(pipe, () =>
      runInSequence(session, commands, pipe.signal),
    );
    return exit === exitCodeOfSignal('SIGINT') && !pipe.signal.aborted ? 0 : exit;
  };
  if (terminal?.page === undefined) return runPipe(context, script, feed, screen);
  return terminal.lend(() => pipeAtTerminal(context, script, feed));
}

/** Runs a script's commands as its text streams in. `isTyped` is true for the argument of `repl -c`. */
export async function runScriptText(
  session: Session,
  chunks: ScriptText,
  { continueOnError = false, isTyped = false } = {},
): Promise<number> {
  const outerLine = session.scriptLine;
  return runScript(chunks, {
    run: ({ commands, masked, losesQuotes, line }) => {
      if (!isTyped) session.scriptLine = line;
      const checked = losesQuotes
        ? Promise.reject(lostQuotesError())
        : checkShellSyntax(session.context, masked);
      return checked
        .then(
          () => runInSequence(session, commands, session.signal),
          (error: unknown) => {
            session.recordSkipped(commands);
            return fail(session, error);
          },
        )
        .finally(() => (session.scriptLine = outerLine));
    },
    runConcurrently: (commands) => attempt(session, () => runConcurrently(session, commands)),
    keyOf: (words) => keyOf(session, words),
    report: (error) => reportError(error, session.context),
    stopped: (line) => write(session.context.stderr, `stopped at line ${line}\n`),
    isExiting: () => session.isExiting,
    continueOnError,
  });
}

async function runConcurrently(session: Session, commands: Commands): Promise<number> {
  const { context } = session;
  const runs = commands.map(async ([name = '', ...rest]) => {
    const output = new BufferedOutput(context);
    const { stdout, stderr } = output;
    const argv = [name.toLowerCase(), ...rest];
    return { output, exit: await run({ ...context, stdout, stderr, argv }) };
  });
  const results = await Promise.all(runs);
  for (const { output } of results) await output.flush(session.context);
  return results.find(({ exit }) => exit !== 0)?.exit ?? 0;
}

/**
 * Returns the key of a plain `set KEY VALUE` or `get KEY`, which a script may run concurrently with commands on other
 * keys. Returns undefined if the command must run sequentially.
 */
function keyOf(session: Session, words: readonly string[]): string | undefined {
  const { timing, readonly } = session.settings;
  // Run sequentially when keys are relative, because two different paths can resolve to the same key.
  if (session.hasPaths) return undefined;
  if (session.isInTransaction || timing === 'on' || readonly === 'on') return undefined;
  const [first = '', key] = words;
  const entry = findCommand(session.options.context, first.toLowerCase());
  const isSimple = words.every((word) => !word.startsWith('-'));
  return isSimple && entry?.singleKeyArguments === words.length - 1 ? key : undefined;
}

/** Runs commands in sequence until one fails or `signal` is aborted, and returns the exit code. */
async function runInSequence(
  session: Session,
  commands: Commands,
  signal: AbortSignal,
): Promise<number> {
  session.signal = signal;
  let exit = 0;
  for (const [at, words] of commands.entries()) {
    exit = await runWords(session, words);
    if (exit !== 0) session.recordSkipped(commands.slice(at));
    if (exit !== 0 || session.isExiting) break;
  }
  if (session.options.isInteractive) await session.output.endLine();
  return exit;
}

async function runWords(
  session: Session,
  words: readonly string[],
  isRepeated = false,
): Promise<number> {
  const [first = '', ...rest] = words;
  if (first === 'mokv' && rest.length > 0) return runWords(session, rest, isRepeated);
  if (/^[1-9]\d*$/.test(first) && rest.length > 0) return repeat(session, Number(first), rest);
  const startedAt = performance.now() - session.userWaitMs;
  const dotWords = asDotCommand(words);
  const exit = await attempt(session, () =>
    dotWords === undefined
      ? runCommand(session, words, isRepeated)
      : runDotCommand(createShell(session), dotWords),
  );
  const elapsedMs = performance.now() - session.userWaitMs - startedAt;
  const isSlow =
    session.options.isInteractive && !session.output.pipe && elapsedMs >= limits.slowMs;
  if (isSlow || session.settings.timing === 'on') {
    await write(session.context.stderr, `(${formatElapsed(elapsedMs)})\n`);
  }
  return exit;
}

function createShell(session: Session): Shell {
  return {
    session,
    runCommand: (words) => runCommand(session, words),
    runFile: (path) => session.asScript(path, () => runScriptText(session, createReadStream(path))),
  };
}

async function repeat(session: Session, count: number, words: readonly string[]): Promise<number> {
  if (count > limits.repeatsMax) {
    const hint = `the maximum is ${limits.repeatsMax}`;
    return reportError(
      new MokvError('USAGE', `repeat count ${count} is too large`, { hint }),
      session.context,
    );
  }
  for (let iteration = 0; iteration < count; iteration += 1) {
    const exit = await runWords(session, words, iteration > 0);
    if (exit !== 0) return exit;
  }
  return 0;
}

/** Runs a command and reports any error from the command or its output stream. */
async function attempt(session: Session, command: () => Promise<number>): Promise<number> {
  try {
    if (session.output.isClosed) {
      session.requestExit();
      throw new MokvError('CANCELLED', 'stdout was closed: the remaining commands did not run');
    }
    const exit = await command();
    session.output.dropFailedFile();
    // A reader that exits early, such as head, interrupts the command like SIGINT. Treat that as success.
    const isCutOff = session.output.isClosed && exit === exitCodeOfSignal('SIGINT');
    return isCutOff ? 0 : exit;
  } catch (error) {
    return fail(session, error);
  }
}

function fail(session: Session, error: unknown): Promise<number> {
  session.transactions.noteFailure();
  return reportError(error, session.context);
}

function formatElapsed(ms: number): string {
  return ms < 1000 ? formatRtt(ms) : formatShortDuration(ms);
}
