import type { CommandShell } from '../../terminal/command-shell.ts';
import type { DashboardHost } from '../../terminal/dashboard-host.ts';
import type { LiveSource } from '../source/live-source.ts';
import type { DashboardStore } from '../state/store.ts';

export interface ScreenOptions {
  readonly store: DashboardStore;
  /** Streams and polls follow from the state, so the screen asks for little itself. */
  readonly source: Pick<LiveSource, 'refresh' | 'nodeAt' | 'readValue' | 'exists'>;
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: NodeJS.WriteStream;
  readonly colors: 'on' | 'off';
  /** Aborted by SIGINT, SIGTERM or SIGHUP. */
  readonly signal: AbortSignal;
  readonly shell: CommandShell;
  readonly host?: DashboardHost | undefined;
  /** The directory for the files of Ctrl-S. */
  readonly saveDirectory: string;
}

/** What the screen can do with its terminal besides drawing. */
export interface TerminalControl {
  /** Ends the screen. */
  exit(): void;
  /** Resolves when the terminal has the present state. */
  drawn(): Promise<void>;
  /** Draws everything again. */
  repaint(): void;
  /** Gives the terminal to `use` in its original mode, and takes it back afterwards. */
  lend<Result>(use: () => Promise<Result>): Promise<Result>;
}
