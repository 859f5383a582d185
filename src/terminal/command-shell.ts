import type { AttemptTrace } from '../client/routing/routed-calls.ts';
import type { Line } from './styled-text.ts';

/** The shell inside of a program that owns the terminal. It is all that the dashboard knows of the command line. */
export interface CommandShell {
  readonly commands: readonly string[];
  /** The history that `mokv repl` uses too, newest entry first. */
  readonly history: { readonly entries: readonly string[]; add(line: string): Promise<void> };
  /** Runs one line at a time. @returns the exit code of the first command that fails. */
  run(line: string, terminal: LineTerminal): Promise<number>;
  complete(line: string): Promise<LineCompletion>;
  /** What may follow the line. */
  hint(line: string): Promise<string>;
  isInTransaction(): boolean;
  /** The prefix that `cd` has chosen; empty at the root. */
  folder(): string;
  /** Stops the line that runs. */
  close(): Promise<void>;
}

/** What a line has in place of a terminal. */
export interface LineTerminal {
  readonly columns: number;
  /** Stops the line, as Ctrl-C does. */
  readonly signal: AbortSignal;
  /** How the user could allow changes; undefined when the line may make them. */
  readonly readOnlyHint: string | undefined;
  /** The line was generated with full keys, so the current folder does not apply. */
  readonly hasFullKeys?: boolean;
  /** Called with each line of stdout and stderr. It may be wider than `columns`, and hold control characters. */
  readonly onLine: (line: Line) => void;
  /** Called with the message of a failed command, which `onLine` also receives. */
  readonly onError?: (message: string) => void;
  /** Called for each server that the picker has sent a call of the line to. */
  readonly onAttempt?: (attempt: AttemptTrace) => void;
  readonly ask?: (question: string) => Promise<string>;
  /** Leaves the real terminal to a command that opens an editor. */
  readonly lend?: (work: () => Promise<number>) => Promise<number>;
}

/** The words that may replace `typed`, which is the end of the line. */
export interface LineCompletion {
  readonly candidates: readonly string[];
  readonly typed: string;
}
