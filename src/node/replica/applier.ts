import { loadingSnapshotError } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import { invariant } from '../../shared/invariant.ts';
import type { CommandOutcome } from '../kv/commands/command.ts';
import type { Footprint } from '../kv/footprint.ts';
import { AppliedHashes } from '../kv/running-hash.ts';
import type { Store } from '../kv/store.ts';
import { type StoreSummary, summarizeStore } from '../kv/store-summary.ts';
import { type Entry, entryTypes, type SnapshotMeta } from '../raft/entry.ts';
import type { PinnedViews } from '../runtime/memory/pinned-views.ts';
import type { MemoryPool } from '../runtime/memory/pool.ts';
import { pacing } from '../runtime/pacer/pacer.ts';
import type { Done, ReplicaPorts } from './ports.ts';

const limits = {
  /**
   * Fixed overhead per entry and per command, in bytes. Added to an entry's data size when limiting how much is applied
   * at a time.
   */
  entryBytes: 64,
  commandBytes: 128,
  /**
   * Number of maximum-size stores that fit on the JavaScript heap. The old and new stores can coexist while a snapshot
   * loads.
   */
  storesOnHeap: 2,
} as const;

interface ApplyListener {
  /**
   * Called after an entry is applied. `timeMs` is the store's new clock value, or undefined if the entry did not
   * advance it.
   */
  applied(entry: Entry, outcomes: readonly CommandOutcome[], timeMs: number | undefined): void;
  dropped(): void;
  restored(meta: SnapshotMeta): void;
  /** Whether Raft has accepted a newer snapshot, which it passes to `restore` once its log reset is durable. */
  isSuperseded(meta: SnapshotMeta): boolean;
  /** Called when a snapshot load finishes. Runs `work`, handles any error it throws, and resumes the replica loop. */
  resume(work: () => void): void;
}

interface ApplierMemory {
  readonly memory: MemoryPool;
  readonly views: PinnedViews;
}

/** Applies committed entries and snapshots to the store. */
export class Applier {
  readonly #ports: ReplicaPorts;
  readonly #listener: ApplyListener;
  readonly #hashes = new AppliedHashes();
  readonly #memory: MemoryPool;
  readonly #views: PinnedViews;
  /** The key-value store. Undefined if it was dropped to free memory for a snapshot that is still loading. */
  #store: Store | undefined;
  #summary: StoreSummary;
  /** Committed entries waiting for a snapshot load or for the next loop iteration. */
  #waiting: Entry[] = [];
  /** The latest snapshot to restore. Loading starts once any earlier load has finished. */
  #restoring: SnapshotMeta | undefined;
  /** Resumes a snapshot load that is waiting for readers of the old store to release its memory. */
  #paused: Done<void> | undefined;
  #isLoading = false;
  #isStopped = false;

  constructor(
    store: Store,
    ports: ReplicaPorts,
    { memory, views }: ApplierMemory,
    listener: ApplyListener,
  ) {
    this.#store = store;
    this.#summary = store;
    this.#memory = memory;
    this.#views = views;
    this.#ports = ports;
    this.#listener = listener;
  }

  /** @throws UNAVAILABLE if the store was dropped to load a snapshot (`hasStore` is false) */
  get store(): Store {
    if (this.#store === undefined) throw loadingSnapshotError();
    return this.#store;
  }

  get hasStore(): boolean {
    return this.#store !== undefined;
  }

  get summary(): StoreSummary {
    return this.#summary;
  }

  /** Reads up to this index can be served. While there is no store, all reads wait for the snapshot. */
  get readableIndex(): number {
    return this.#store?.appliedIndex ?? 0;
  }

  get isRestoring(): boolean {
    return this.#restoring !== undefined;
  }

  /** Whether there are entries that `applySome` can apply. */
  get isDue(): boolean {
    return !this.isRestoring && this.#waiting.length > 0;
  }

  hashAt(index: number): number | undefined {
    return this.#hashes.at(index);
  }

  add(committed: readonly Entry[]): void {
    for (const entry of committed) this.#waiting.push(entry);
  }

  restore(meta: SnapshotMeta): void {
    this.#restoring = meta;
    this.#waiting = [];
    if (!this.#isLoading) this.#load(meta);
  }

  /** Cancels any snapshot load in progress so that the snapshot file is closed. */
  stop(): void {
    this.#isStopped = true;
    this.#unpause();
  }

  /**
   * Applies pending entries up to a time and size limit, so that a node replaying its whole log at startup stays
   * responsive.
   */
  applySome(): void {
    // Limit time as well as bytes: a tiny entry, such as an expiry command, can be expensive to apply.
    const end = this.#ports.now() + pacing.sliceMs;
    let bytes = 0;
    let count = 0;
    for (const entry of this.#waiting) {
      const commands = this.#apply(entry);
      bytes += entry.data.length + limits.entryBytes + commands * limits.commandBytes;
      count += 1;
      if (bytes >= pacing.bulkBytesMax || this.#ports.now() >= end) break;
    }
    this.#waiting = this.#waiting.slice(count);
  }

  /** Applies an entry and returns its command count. */
  #apply(entry: Entry): number {
    const { store } = this;
    invariant(entry.index === store.appliedIndex + 1, 'entries must be applied consecutively');
    const beforeMs = store.timeMs;
    let outcomes: readonly CommandOutcome[] = [];
    if (entry.type === entryTypes.command) outcomes = this.#applyCommands(entry);
    else if (entry.type === entryTypes.cluster) store.applyCluster(entry);
    else store.advanceTo(entry.index);
    this.#hashes.applied(entry.index, store.appliedHash);
    this.#ports.observer.applied?.(store);
    this.#listener.applied(entry, outcomes, store.timeMs > beforeMs ? store.timeMs : undefined);
    return outcomes.length;
  }

  #applyCommands(entry: Entry): readonly CommandOutcome[] {
    const { outcomes, changes, restored } = this.store.apply(entry);
    if (restored) this.#ports.observer.storeReplaced();
    if (changes.length > 0) this.#ports.observer.changed(changes);
    return outcomes;
  }

  #load(meta: SnapshotMeta): void {
    this.#isLoading = true;
    const loaded: Done<Store> = (error, store) => {
      this.#listener.resume(() => {
        this.#isLoading = false;
        this.#memory.used.incoming = 0;
        if (this.#restoring !== undefined && this.#restoring !== meta) {
          this.#load(this.#restoring);
          return;
        }
        // Storage may have removed a superseded snapshot before it was opened.
        if (error !== undefined && this.#listener.isSuperseded(meta)) return;
        if (error !== undefined) throw error;
        invariant(store !== undefined, 'loading a snapshot must produce a store');
        this.#onRestored(meta, store);
      });
    };
    this.#ports.disk.loadSnapshot(meta, loaded, (needed, proceed) =>
      this.#reserve(meta, needed, proceed),
    );
  }

  /**
   * Reserves memory for the snapshot being loaded. The old store keeps serving reads as long as both fit in memory, and
   * is dropped otherwise.
   *
   * The store can use half of the node's memory, so a snapshot is written to disk, verified and acknowledged before it
   * is loaded. Loading first would mean rebuilding the old store after a failure or a leader change.
   */
  #reserve(meta: SnapshotMeta, needed: Footprint, proceed: Done<void>): void {
    if (this.#isStopped || this.#restoring !== meta) {
      proceed(new MokvError('CANCELLED', 'the snapshot is no longer needed'), undefined);
      return;
    }
    this.#memory.used.incoming = needed.bytes;
    if (this.#store !== undefined && !this.#fitsAlongside(this.#store, needed)) this.#drop(meta);
    this.#paused = proceed;
    if (this.hasStore) this.#unpause();
    else this.#views.whenWithinLimit(() => this.#unpause());
  }

  #unpause(): void {
    const proceed = this.#paused;
    this.#paused = undefined;
    proceed?.(undefined, undefined);
  }

  #fitsAlongside({ footprint, stagedFootprint }: Store, needed: Footprint): boolean {
    const memory = this.#memory;
    const heapBytes = footprint.heapBytes + stagedFootprint.heapBytes + needed.heapBytes;
    return (
      needed.bytes <= memory.limitOf('incoming') &&
      heapBytes <= limits.storesOnHeap * memory.storeMax.heapBytes
    );
  }

  #drop(meta: SnapshotMeta): void {
    this.#summary = summarizeStore(this.store);
    this.#store = undefined;
    this.#listener.dropped();
    this.#ports.observer.storeDropped?.(meta);
  }

  #onRestored(meta: SnapshotMeta, store: Store): void {
    this.#restoring = undefined;
    this.#store = store;
    this.#summary = store;
    this.#ports.observer.snapshotRestored(meta);
    this.#ports.observer.storeReplaced();
    this.#listener.restored(meta);
  }
}
