import type { CommandShell } from '../../terminal/command-shell.ts';
import type { Change, ChangePreview } from '../state/model.ts';
import type { DashboardStore } from '../state/store.ts';
import type { Drafts } from './drafts.ts';

/** What `runScreen` needs. */
export interface ScreenOptions {
  readonly store: DashboardStore;
  readonly source: DashboardSource;
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: NodeJS.WriteStream;
  /** 0: none, 1: 16 colours, 2: 256 colours, 3: true colour. */
  readonly colorLevel: 0 | 1 | 2 | 3;
  /** Aborted by SIGINT, SIGTERM or SIGHUP. */
  readonly signal: AbortSignal;
  readonly shell: CommandShell;
  readonly drafts: Drafts;
  /** The directory for the files of Ctrl-S. */
  readonly saveDirectory: string;
}

/**
 * What the screen requests of the cluster. Streams and polls follow from the state
 * (`subscriptionsOf`), so that the screen only dispatches actions. Failures are MokvErrors.
 */
export interface DashboardSource {
  /** Asks for everything at once, and connects without waiting for the next attempt. */
  refresh(): void;
  /** Describes what a change would do, without making it. */
  previewChange(change: Change): Promise<ChangePreview>;
  /**
   * Makes a change. @returns what was done, on one escaped line. Rejects with OUTCOME_UNKNOWN when
   * that is unknown.
   */
  perform(change: Change): Promise<string>;
  /** The whole value and its revision, to copy or edit it; undefined when the key does not exist. */
  readValue(key: string): Promise<StoredValue | undefined>;
}

export interface StoredValue {
  readonly value: Uint8Array;
  readonly revision: number;
}

/** What the screen can do with its terminal besides drawing. */
export interface TerminalControl {
  /** Ends the screen. */
  exit(): void;
  /** Draws everything again. */
  repaint(): void;
  /** Gives the terminal to `use` in its original mode, and takes it back afterwards. */
  lend<Result>(use: () => Promise<Result>): Promise<Result>;
}
