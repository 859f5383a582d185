import { MokvError } from '../../shared/errors.ts';
import { decodeLines } from '../../shared/formats/text.ts';
import { maskedWordsOf, type SplitText, splitText, wordsOf } from '../../terminal/shell-words.ts';
import { checkOpenCommand } from '../arguments/read-input.ts';

/** The text of a script in pieces that may end anywhere. */
export type ScriptText = AsyncIterable<string | Uint8Array> | Iterable<string>;

const limits = {
  /** The maximum of commands that run at the same time. */
  togetherMax: 64,
} as const;

interface ScriptRun {
  /** Runs commands in sequence until one fails, and returns its exit code. */
  readonly run: (
    commands: ScriptEntry['commands'],
    masked: ScriptEntry['masked'],
  ) => Promise<number>;
  /**
   * Runs commands at the same time, prints their output in sequence, and returns the first exit
   * code that is not 0.
   */
  readonly runTogether: (commands: readonly (readonly string[])[]) => Promise<number>;
  /** The only key that a command uses. Undefined: the command must wait for the previous ones. */
  readonly keyOf: (words: readonly string[]) => string | undefined;
  /** Reports an error of the script itself and returns the exit code. */
  readonly report: (error: MokvError) => Promise<number>;
  /** Reports the line at which a script stopped. */
  readonly stopped: (line: number) => Promise<void>;
  /** Whether the shell was asked to end. */
  readonly isOver: () => boolean;
  /** Continues after errors; the exit code is that of the first error. */
  readonly continues: boolean;
}

/**
 * Runs the commands of a script as its text arrives. Returns 0 or the exit code of the first
 * command that failed.
 */
export async function runScript(chunks: ScriptText, script: ScriptRun): Promise<number> {
  let exit = 0;
  try {
    for await (const entries of stepsOf(chunks, script)) {
      const code = await runStep(entries, script);
      exit ||= code;
      if (script.isOver()) break;
      if (code === 0 || script.continues) continue;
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

/** One entry, or several entries with one command each that run at the same time. */
type Step = readonly [ScriptEntry, ...ScriptEntry[]];

async function* stepsOf(chunks: ScriptText, script: ScriptRun): AsyncGenerator<Step, void, void> {
  for await (const entries of entriesOf(chunks)) {
    let next = 0;
    for (;;) {
      const window = entries.slice(next, next + limits.togetherMax);
      const [first, ...others] = window.slice(0, togetherCount(window, script));
      if (first === undefined) break;
      yield [first, ...others];
      next += 1 + others.length;
    }
  }
}

function runStep(step: Step, script: ScriptRun): Promise<number> {
  const [{ commands, masked, open }] = step;
  if (step.length > 1) return script.runTogether(step.flatMap((entry) => entry.commands));
  return open === undefined ? script.run(commands, masked) : script.report(unclosed(open));
}

/**
 * How many of the first entries may run at the same time because each uses another key; at least
 * one. Entries run at the same time only if errors do not stop the script: otherwise each command
 * must know that the previous one succeeded.
 */
function togetherCount(entries: readonly ScriptEntry[], { continues, keyOf }: ScriptRun): number {
  const keys = new Set<string>();
  for (const { commands, open } of continues ? entries : []) {
    const [words = [], ...others] = commands;
    const key = open === undefined && others.length === 0 ? keyOf(words) : undefined;
    if (key === undefined || keys.has(key)) break;
    keys.add(key);
  }
  return Math.max(keys.size, 1);
}

interface ScriptEntry {
  readonly commands: readonly (readonly string[])[];
  /** The same commands from `maskedWordsOf`. */
  readonly masked: readonly (readonly string[])[];
  /** The quote that the end of the script leaves open; only the last entry has one. */
  readonly open: SplitText['open'];
  /** The line on which the entry starts, from 1. */
  readonly line: number;
}

/** Yields the entries that each piece of the text completes. */
async function* entriesOf(chunks: ScriptText): AsyncGenerator<readonly ScriptEntry[], void, void> {
  let pending: string[] = [];
  let open: SplitText['open'];
  let line = 0;
  let chars = 0;
  for await (const lines of decodeLines(chunks, { name: 'script', code: 'USAGE' })) {
    const entries: ScriptEntry[] = [];
    for (const text of lines) {
      line += 1;
      chars += text.length;
      checkOpenCommand(chars, pending.push(text));
      const split = splitIfComplete(pending, open);
      open = split.open;
      // A line end in quotes stays as it is. After a backslash, CRLF and CR mean what LF does.
      if (open === '\\') pending[pending.length - 1] = text.replace(lineEnd, '\n');
      if (open !== undefined) continue;
      entries.push(entryOf(split, line - pending.length + 1));
      pending = [];
      chars = 0;
    }
    yield entries;
  }
  if (pending.length === 0) return;
  yield [entryOf(splitLines(pending), line - pending.length + 1)];
}

function entryOf({ commands, open }: SplitText, line: number): ScriptEntry {
  return { commands: wordsOf(commands), masked: maskedWordsOf(commands), open, line };
}

const lineEnd = /\r?\n$|\r$/;

/** Looks only at the last line while that leaves the command open, so that a long command takes linear time. */
function splitIfComplete(lines: readonly string[], before: SplitText['open']): SplitText {
  if (before === undefined) return splitLines(lines);
  const { open } = splitLines([before === '\\' ? '' : before, ...lines.slice(-1)]);
  return open === undefined ? splitLines(lines) : { commands: [], open };
}

function splitLines(lines: readonly string[]): SplitText {
  return splitText(lines.join('').replace(lineEnd, ''));
}

function unclosed(open: NonNullable<SplitText['open']>): MokvError {
  const what = open === '\\' ? 'a backslash' : `the quote ${open}`;
  return new MokvError('USAGE', `${what} at the end goes on with nothing`, {
    hint: 'close it, or put a backslash before it to mean the character itself',
  });
}
