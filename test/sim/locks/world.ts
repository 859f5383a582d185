import type { Rng } from '../rng.ts';
import type { Scheduler } from '../scheduler.ts';
import type { ModelCluster } from './model-cluster.ts';

/** What the contenders of one run share. */
export interface World {
  readonly scheduler: Scheduler;
  readonly rng: Rng;
  readonly cluster: ModelCluster;
  readonly ttlMs: number;
  /** The longest round trip of a healthy call, including the commit. */
  readonly latencyMs: number;
  /** The mean time between a contender's turns. If it is long, the lock is often free. */
  readonly idleMs: number;
  /** The lease IDs that a client used for another client's lease, after a rollback that it had not seen. */
  readonly sharedLeases: Set<number>;
  /** Records an event for the report of a failure, and counts it by its text. */
  note(who: string, event: string, detail?: string): void;
  /** Ends the run with a violation. */
  fail(invariant: string, message: string): void;
}
