import type { Footprint } from '../kv/footprint.ts';
import type { RevisionChange } from '../kv/history/history.ts';
import type { Store } from '../kv/store.ts';
import type { SnapshotMeta } from '../raft/entry.ts';
import type { ServerId } from '../raft/membership/configuration.ts';
import type { IndexedConfiguration } from '../raft/membership/membership.ts';
import type { RaftMessage } from '../raft/messages.ts';
import type { RaftEvent } from '../raft/output.ts';
import type { Write } from '../raft/persistence.ts';
import type { Pacer } from '../runtime/pacer/pacer.ts';

/** Called exactly once, synchronously or asynchronously, with an error or a result. */
export type Done<Result> = (error: Error | undefined, result: Result | undefined) => void;

/**
 * The replica's interface to the outside world. Uses callbacks instead of promises so that the simulator can run the
 * same replica and control whether, when and in what order each one is called.
 */
export interface ReplicaPorts {
  /** Monotonic milliseconds. */
  now(): number;
  /** Like `now`, which is the default, but includes the time that the machine was suspended. */
  steadyNow?(): number;
  /** Unix milliseconds. Batches carry this time, and the state machine uses it to expire keys. */
  wallClock(): number;
  /** Runs the work after pending socket input has been processed. */
  defer(work: () => void): void;
  /** Runs the work after the delay, or somewhat later. */
  later(delayMs: number, work: () => void): void;
  readonly pacer: Pacer;
  readonly disk: ReplicaDisk;
  send(message: RaftMessage): void;
  /** Whether the peer is known to support log entries that contain a batch of commands (command format 2). */
  readsBatches(peer: ServerId): boolean;
  readonly observer: ReplicaObserver;
  /** Stops the node, because its disk failed or an invariant is broken. Called once. */
  fail(error: unknown): void;
}

/** The replica's storage. At most one log write, one snapshot save and one snapshot load are in flight at a time. */
export interface ReplicaDisk {
  /** Calls `done` once the write is durable. After an error, no further writes are accepted. */
  write(write: Write, done: Done<void>): void;
  /**
   * Writes a snapshot chunk by chunk, pausing between chunks unless `isUrgent` returns true. Each chunk must be written
   * before the next is requested, because chunk buffers are reused. Calls `done` once the file is durable under its
   * final name.
   */
  saveSnapshot(
    meta: SnapshotMeta,
    chunks: Iterable<Uint8Array>,
    done: Done<void>,
    isUrgent: () => boolean,
  ): void;
  /** Keeps this snapshot, in place of the last one kept, however many newer files arrive. */
  keepSnapshot(index: number): void;
  loadSnapshot(meta: SnapshotMeta, done: Done<Store>, reserve: Reserve): void;
}

/**
 * Called after each snapshot chunk with an estimate of the full store's footprint. The load continues when `proceed` is
 * called, or fails if `proceed` is given an error.
 */
export type Reserve = (needed: Footprint, proceed: Done<void>) => void;

/** Unlike `configurationChanged`, `configurationCommitted` is never undone. */
export type ReplicaEvent =
  RaftEvent | ({ readonly type: 'configurationCommitted' } & IndexedConfiguration);

export interface ReplicaObserver {
  raftEvent(event: ReplicaEvent): void;
  writeDurable(durationMs: number, entries: number): void;
  snapshotSaved(meta: SnapshotMeta, durationMs: number): void;
  /** Called when the current store is discarded to free memory for loading a snapshot. */
  storeDropped?(meta: SnapshotMeta): void;
  snapshotRestored(meta: SnapshotMeta): void;
  /** Called after each entry is applied to `store`. */
  applied?(store: Store): void;
  /** Called with state machine changes, in order, after they have been added to the history. */
  changed(changes: readonly RevisionChange[]): void;
  /** Called when the whole store has been replaced. No per-key changes are reported for the replacement. */
  storeReplaced(): void;
}
