import { MokvError } from '../../../shared/errors.ts';
import { decodeLines } from '../../../shared/formats/text.ts';
import {
  hasBareJson,
  maskedWordsOf,
  type SplitText,
  splitText,
  wordsOf,
} from '../../../terminal/shell-words.ts';
import { checkMultilineCommand } from '../../framework/arguments/read-input.ts';

/** Script text, in chunks with arbitrary boundaries. */
export type ScriptText = AsyncIterable<string | Uint8Array> | Iterable<string>;

const limits = {
  /** Maximum number of concurrent commands. */
  concurrencyMax: 64,
} as const;

interface ScriptRun {
  /** Runs commands in sequence until one fails, and returns its exit code. */
  readonly run: (entry: ScriptEntry) => Promise<number>;
  /** Runs commands concurrently, prints their output in order, and returns the first nonzero exit code. */
  readonly runConcurrently: (commands: readonly (readonly string[])[]) => Promise<number>;
  /** Returns the single key that a command uses, or undefined if the command must wait for earlier commands. */
  readonly keyOf: (words: readonly string[]) => string | undefined;
  /** Reports an error in the script itself and returns the exit code. */
  readonly report: (error: MokvError) => Promise<number>;
  /** Reports the line at which a script stopped. */
  readonly stopped: (line: number) => Promise<void>;
  /** Whether the REPL has been asked to exit. */
  readonly isExiting: () => boolean;
  /** Whether to continue after an error. The first error determines the exit code. */
  readonly continueOnError: boolean;
}

/**
 * Runs the commands of a script as its text arrives. Returns 0 or the exit code of the first
 * command that failed.
 */
export async function runScript(chunks: ScriptText, script: ScriptRun): Promise<number> {
  let exit = 0;
  try {
    for await (const entries of readSteps(chunks, script)) {
      const code = await runStep(entries, script);
      exit ||= code;
      if (script.isExiting()) break;
      if (code === 0 || script.continueOnError) continue;
      await script.stopped(entries[0].line);
      break;
    }
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    const code = await script.report(error);
    exit ||= code;
  }
  return exit;
}

/** A unit of script execution: one script entry, or a batch of single-command entries that run concurrently. */
type Step = readonly [ScriptEntry, ...ScriptEntry[]];

async function* readSteps(chunks: ScriptText, script: ScriptRun): AsyncGenerator<Step, void, void> {
  for await (const entries of readEntries(chunks)) {
    let next = 0;
    for (;;) {
      const window = entries.slice(next, next + limits.concurrencyMax);
      const [first, ...others] = window.slice(0, countConcurrent(window, script));
      if (first === undefined) break;
      yield [first, ...others];
      next += 1 + others.length;
    }
  }
}

function runStep(step: Step, script: ScriptRun): Promise<number> {
  const [first] = step;
  if (step.length > 1) return script.runConcurrently(step.flatMap((entry) => entry.commands));
  return first.open ? script.report(unterminatedError(first.open)) : script.run(first);
}

/**
 * Counts the leading entries that can run concurrently because they use distinct keys (at least 1). If the script stops
 * on errors, nothing runs concurrently, since each command depends on the previous one succeeding.
 */
function countConcurrent(
  entries: readonly ScriptEntry[],
  { continueOnError, keyOf }: ScriptRun,
): number {
  const keys = new Set<string>();
  for (const { commands, open, losesQuotes } of continueOnError ? entries : []) {
    const [words = [], ...others] = commands;
    const key = open === undefined && others.length === 0 ? keyOf(words) : undefined;
    if (key === undefined || losesQuotes || keys.has(key)) break;
    keys.add(key);
  }
  return Math.max(keys.size, 1);
}

interface ScriptEntry {
  readonly commands: readonly (readonly string[])[];
  /** `commands` with quoted characters masked; see `maskedWordsOf`. */
  readonly masked: readonly (readonly string[])[];
  /** Whether the entry has unquoted JSON. */
  readonly losesQuotes: boolean;
  /** The unterminated quote at the end of the script, if any. Set only on the last entry. */
  readonly open: SplitText['open'];
  /** The entry's first line number (1-based). */
  readonly line: number;
}

/** Parses a script incrementally. For each input chunk, yields the entries (logical lines) that are now complete. */
async function* readEntries(
  chunks: ScriptText,
): AsyncGenerator<readonly ScriptEntry[], void, void> {
  let pending: string[] = [];
  let open: SplitText['open'];
  let line = 0;
  let chars = 0;
  for await (const lines of decodeLines(chunks, { name: 'script', code: 'USAGE' })) {
    const entries: ScriptEntry[] = [];
    for (const text of lines) {
      line += 1;
      chars += text.length;
      checkMultilineCommand(chars, pending.push(text));
      const split = splitIfComplete(pending, open);
      open = split.open;
      // Normalize CRLF and CR to LF after a continuation backslash. Line endings inside quotes are preserved.
      if (open === '\\') pending[pending.length - 1] = text.replace(lineEnd, '\n');
      if (open !== undefined) continue;
      entries.push(toEntry(pending, split, line));
      pending = [];
      chars = 0;
    }
    yield entries;
  }
  if (pending.length === 0) return;
  yield [toEntry(pending, splitLines(pending), line)];
}

function toEntry(lines: readonly string[], split: SplitText, lastLine: number): ScriptEntry {
  const { commands, open } = split;
  return {
    commands: wordsOf(commands),
    masked: maskedWordsOf(commands),
    losesQuotes: hasBareJson(lines.join(''), commands),
    open,
    line: lastLine - lines.length + 1,
  };
}

const lineEnd = /\r?\n$|\r$/;

/**
 * Splits a possibly multiline command into words once it is complete. While a quote or line continuation is open, only
 * the newest line is parsed, because reparsing all lines each time would take quadratic time.
 */
function splitIfComplete(lines: readonly string[], before: SplitText['open']): SplitText {
  if (before === undefined) return splitLines(lines);
  const { open } = splitLines([before === '\\' ? '' : before, ...lines.slice(-1)]);
  return open === undefined ? splitLines(lines) : { commands: [], open };
}

function splitLines(lines: readonly string[]): SplitText {
  return splitText(lines.join('').replace(lineEnd, ''));
}

function unterminatedError(open: NonNullable<SplitText['open']>): MokvError {
  const what = open === '\\' ? 'trailing backslash' : `unterminated quote ${open}`;
  return new MokvError('USAGE', `unexpected end of input: ${what}`, {
    hint: 'complete the command, or put a backslash before a literal quote or backslash',
  });
}
