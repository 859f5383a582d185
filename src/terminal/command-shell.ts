import type { AttemptTrace } from '../client/routing/routing-options.ts';
import type { Line, Tone } from './styled-text.ts';

/** A REPL embedded in a program that owns the terminal. This is the dashboard's only interface to the CLI. */
export interface CommandShell {
  readonly commands: readonly string[];
  /** History shared with `mokv repl`, newest entry first. */
  readonly history: { readonly entries: readonly string[]; add(line: string): Promise<void> };
  /**
   * Runs a command line. Only one line may run at a time.
   * @returns the exit code of the first command that fails.
   */
  run(line: string, terminal: LineTerminal): Promise<number>;
  complete(line: string, own: readonly OwnCommand[]): Promise<LineCompletion>;
  advise(line: string, own: readonly OwnCommand[]): Promise<LineAdvice>;
  isInTransaction(): boolean;
  /** The current folder, as set by `cd`. Empty at the root. */
  folder(): string;
  /** Cancels the running command and closes the REPL. */
  close(): Promise<void>;
}

/** A command that the owner of the terminal runs itself. */
export interface OwnCommand {
  readonly word: string;
  readonly description: string;
}

/** The virtual terminal in which a command line runs. */
export interface LineTerminal {
  readonly columns: number;
  /** Cancels the command, like Ctrl-C. */
  readonly signal: AbortSignal;
  /** In read-only mode, a hint on how to enable writes. Undefined if writes are allowed. */
  readonly readOnlyHint: string | undefined;
  /**
   * Whether the command was generated with absolute key names, which must not be resolved against the current folder.
   */
  readonly hasFullKeys?: boolean;
  /** Called for each line of stdout and stderr. Lines may be wider than `columns` and contain control characters. */
  readonly onLine: (line: Line) => void;
  /** Called with the facts behind the output, even those that --quiet keeps from `onLine`. */
  readonly onReport?: ((report: CommandReport) => void) | undefined;
  /** Called for each RPC attempt, with the server that the load balancer picked. */
  readonly onAttempt?: (attempt: AttemptTrace) => void;
  readonly ask?: (question: string) => Promise<string>;
  /** Hands the real terminal over to a command that opens an editor. */
  readonly lend?: (work: () => Promise<number>) => Promise<number>;
}

/** What a command found or would do, as data. */
export type CommandReport =
  | { readonly type: 'error' | 'warning'; readonly message: string }
  | { readonly type: 'result'; readonly lines: readonly string[] }
  | { readonly type: 'plan'; readonly changes: readonly PlannedValues[] }
  /** A revert undoes only part of a command, whose other keys start with `prefix`. */
  | { readonly type: 'remainder'; readonly prefix: string };

/** A value is undefined where the key does not exist. */
export interface PlannedValues {
  readonly key: string;
  readonly before: Uint8Array | undefined;
  readonly after: Uint8Array | undefined;
}

/** The completions of `typed`, the partial word at the end of the line. */
export interface LineCompletion {
  readonly candidates: readonly LineCandidate[];
  readonly typed: string;
  /** What can replace `typed` without ruling out any name, even one that is not among the candidates. */
  readonly common: string;
  /** Whether more names match than the candidates. */
  readonly isCutOff: boolean;
}

export interface LineCandidate {
  /** The quoted word, followed by a space if it is complete. */
  readonly text: string;
  readonly label: string;
  readonly tone: Tone;
  readonly description: string;
}

/** How to show a line that is being typed. */
export interface LineAdvice {
  /** Later marks take precedence. */
  readonly marks: readonly Mark[];
  /** Shown after the line: the missing arguments, or what is wrong. */
  readonly hint: string;
}

/** The style of a range of offsets. */
export interface Mark {
  readonly start: number;
  readonly end: number;
  readonly tone: Tone;
}
