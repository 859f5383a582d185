import type { Footprint } from '../kv/footprint.ts';
import type { RevisionChange } from '../kv/history/history.ts';
import type { Store } from '../kv/store.ts';
import type { Pacer } from '../pacer/pacer.ts';
import type { SnapshotMeta } from '../raft/entry.ts';
import type { ServerId } from '../raft/membership/configuration.ts';
import type { RaftMessage } from '../raft/messages.ts';
import type { RaftEvent } from '../raft/output.ts';
import type { Write } from '../raft/persistence.ts';

/** Called exactly once, at once or later, with an error or with a result. */
export type Done<Result> = (error: Error | undefined, result: Result | undefined) => void;

/**
 * Everything outside of the replica. It has callbacks, not promises, because the simulator runs the same replica and
 * decides when, in which order and whether each of them is called.
 */
export interface ReplicaPorts {
  /** Monotonic milliseconds. */
  now(): number;
  /** Unix milliseconds. Batches carry this time, by which the state machine expires keys. */
  wallClock(): number;
  /** Runs the work after everything that the sockets have already received. */
  defer(work: () => void): void;
  /** Runs the work after the delay, or somewhat later. */
  later(delayMs: number, work: () => void): void;
  readonly pacer: Pacer;
  readonly disk: ReplicaDisk;
  send(message: RaftMessage): void;
  /** Whether this peer is known to read batches (command format 2). */
  readsBatches(peer: ServerId): boolean;
  readonly observer: ReplicaObserver;
  /** Stops the node, because its disk failed or an invariant is broken. Called once. */
  fail(error: unknown): void;
}

/** At most one write, one save and one load are under way. */
export interface ReplicaDisk {
  /** Done when the write is durable. After an error the disk accepts no further write. */
  write(write: Write, done: Done<void>): void;
  /**
   * Takes the next chunk when the disk has written the last one, after a pause unless `isUrgent`. The memory of the last
   * one is used again then. Done when the file is durable under its name.
   */
  saveSnapshot(
    meta: SnapshotMeta,
    chunks: Iterable<Uint8Array>,
    done: Done<void>,
    isUrgent: () => boolean,
  ): void;
  loadSnapshot(meta: SnapshotMeta, done: Done<Store>, reserve: Reserve): void;
}

/**
 * Is called after each chunk of a snapshot, with an estimate of what the whole store will take. The load continues
 * when `proceed` is called, or fails with its error.
 */
export type Reserve = (needed: Footprint, proceed: Done<void>) => void;

export interface ReplicaObserver {
  raftEvent(event: RaftEvent): void;
  writeDurable(durationMs: number, entries: number): void;
  snapshotSaved(meta: SnapshotMeta, durationMs: number): void;
  /** The store was dropped, because that of this snapshot does not fit next to it. */
  storeDropped?(meta: SnapshotMeta): void;
  snapshotRestored(meta: SnapshotMeta): void;
  /** After each entry, which is the last one in this store. */
  applied?(store: Store): void;
  /** The changes of the state machine, in order. Its history has them already. */
  changed(changes: readonly RevisionChange[]): void;
  /** Another store replaced the present one. The changes between the two are not known. */
  storeReplaced(): void;
}
