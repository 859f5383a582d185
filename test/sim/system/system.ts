import { AsyncLocalStorage } from 'node:async_hooks';
import type { Clock } from '../machine/clock.ts';
import type { Directory } from './files.ts';

/** The operating system, as one simulated process sees it. */
export interface System {
  readonly root: Directory;
  readonly clock: Clock;
  /** False once the process has died, after which its calls never return. */
  readonly isAlive: boolean;
  /** Whether a write to `path` should fail with ENOSPC. */
  isFull(path: string): boolean;
  /** Waits for the disk. Rejects if the sync fails. */
  sync(sync: Sync): Promise<void>;
  /** How long yielded work waits for the next event loop iteration. */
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

/** The simulated system of the currently running code, propagated across promises. */
export const currentSystem = new AsyncLocalStorage<System>();
