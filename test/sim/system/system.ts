import { AsyncLocalStorage } from 'node:async_hooks';
import type { Clock } from '../machine/clock.ts';
import type { Directory } from './files.ts';

/** The operating system, as one simulated process sees it. */
export interface System {
  readonly root: Directory;
  readonly clock: Clock;
  /** The calls of a process that has died never return. */
  readonly isAlive: boolean;
  /** Whether the disk has no room for this write. */
  isFull(path: string): boolean;
  /** Waits for the disk. Rejects if the sync fails. */
  sync(sync: Sync): Promise<void>;
  /** How long work that has given way waits for the next turn of the event loop. */
  turnMs(): number;
  /** Returns a function that cancels the timer. */
  setTimer(delayMs: number, work: () => void): () => void;
}

export interface Sync {
  readonly path: string;
  /** Whether there is anything to write. */
  readonly isDirty: boolean;
  /** Called when the disk has finished, even if the process is paused. */
  end(outcome: 'written' | 'dropped'): void;
}

/** The system of the code that is running. It follows that code through its promises. */
export const currentSystem = new AsyncLocalStorage<System>();
