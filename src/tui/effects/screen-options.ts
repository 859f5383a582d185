import type { CommandShell } from '../../terminal/command-shell.ts';
import type { DashboardHost } from '../../terminal/dashboard-host.ts';
import type { LiveSource } from '../source/live-source.ts';
import type { DashboardStore } from '../state/store.ts';

export interface ScreenOptions {
  readonly store: DashboardStore;
  /**
   * The data source methods that the UI calls directly. Streams and polls start and stop automatically, based on the
   * dashboard state.
   */
  readonly source: Pick<LiveSource, 'refresh' | 'nodeAt' | 'readValue' | 'exists'>;
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: NodeJS.WriteStream;
  readonly colors: 'on' | 'off';
  /** Aborted by SIGINT, SIGTERM or SIGHUP. */
  readonly signal: AbortSignal;
  readonly shell: CommandShell;
  readonly host?: DashboardHost | undefined;
  /** The directory where Ctrl-S saves files. */
  readonly saveDirectory: string;
}

/** Terminal operations other than rendering. */
export interface TerminalControl {
  /** Closes the dashboard. */
  exit(): void;
  /** Resolves once the current state has been rendered. */
  drawn(): Promise<void>;
  /** Forces a full redraw. */
  repaint(): void;
  /** Restores the terminal's original mode while `use` runs. */
  lend<Result>(use: () => Promise<Result>): Promise<Result>;
}
