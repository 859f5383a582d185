import { invariant } from '../../shared/invariant.ts';
import type { CommandOutcome } from '../kv/commands/command.ts';
import { AppliedHashes } from '../kv/running-hash.ts';
import type { Store } from '../kv/store.ts';
import { pacing } from '../pacer/pacer.ts';
import { type Entry, entryTypes, type SnapshotMeta } from '../raft/entry.ts';
import type { ReplicaPorts } from './ports.ts';

const limits = {
  /** The work to apply an entry, and each command in it, beside their data, as bytes. */
  entryBytes: 64,
  commandBytes: 128,
} as const;

interface ApplyListener {
  /** `timeMs` is the clock of the store, if the entry has moved it. */
  applied(entry: Entry, outcomes: readonly CommandOutcome[], timeMs: number | undefined): void;
  restored(meta: SnapshotMeta): void;
  /** Runs work that follows the load of a snapshot, and may throw, and then a turn. */
  resume(work: () => void): void;
}

/** Brings the store up to what is committed, by entries and by snapshots. */
export class Applier {
  readonly #ports: ReplicaPorts;
  readonly #listener: ApplyListener;
  readonly #hashes = new AppliedHashes();
  #store: Store;
  /** Committed entries that wait for a snapshot to be loaded, or for the next turn. */
  #waiting: Entry[] = [];
  /** The newest snapshot that is to be restored. It is loaded when the load of an older one has ended. */
  #restoring: SnapshotMeta | undefined;

  constructor(store: Store, ports: ReplicaPorts, listener: ApplyListener) {
    this.#store = store;
    this.#ports = ports;
    this.#listener = listener;
  }

  get store(): Store {
    return this.#store;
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
    const isLoading = this.isRestoring;
    this.#restoring = meta;
    this.#waiting = [];
    if (!isLoading) this.#load(meta);
  }

  /** Applies one slice. A node that starts has a whole log to apply, and must answer others meanwhile. */
  applySome(): void {
    // A few bytes can be much work, as those of an expiry are.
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

  /** Returns how many commands the entry had. */
  #apply(entry: Entry): number {
    const store = this.#store;
    invariant(entry.index === store.appliedIndex + 1, 'entries are applied without a gap');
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
    const { outcomes, changes, restored } = this.#store.apply(entry);
    if (restored) this.#ports.observer.storeReplaced();
    if (changes.length > 0) this.#ports.observer.changed(changes);
    return outcomes;
  }

  #load(meta: SnapshotMeta): void {
    this.#ports.disk.loadSnapshot(meta, (error, store) => {
      this.#listener.resume(() => {
        if (this.#restoring !== undefined && this.#restoring !== meta) {
          this.#load(this.#restoring);
          return;
        }
        if (error !== undefined) throw error;
        invariant(store !== undefined, 'a loaded snapshot is a store');
        this.#restored(meta, store);
      });
    });
  }

  #restored(meta: SnapshotMeta, store: Store): void {
    this.#restoring = undefined;
    this.#store = store;
    this.#ports.observer.snapshotRestored(meta);
    this.#ports.observer.storeReplaced();
    this.#listener.restored(meta);
  }
}
