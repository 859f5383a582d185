import { MokvError } from '../../shared/errors.ts';
import { alternatingBuffers, drainSnapshot } from '../kv/snapshot/snapshot-writer.ts';
import type { Store } from '../kv/store.ts';
import { treesOf } from '../kv/store-state.ts';
import type { Entry, SnapshotMeta } from '../raft/entry.ts';
import { entryOverheadBytes } from '../raft/log.ts';
import type { Raft } from '../raft/raft.ts';
import type { CatchUpLimits } from '../raft/state.ts';
import type { PinnedViews } from '../runtime/memory/pinned-views.ts';
import type { MemoryPool } from '../runtime/memory/pool.ts';
import type { Done, ReplicaPorts } from './ports.ts';

/** Thresholds on log growth since the last snapshot that trigger the next snapshot. */
export interface SnapshotLimits {
  /** Minimum snapshot threshold, in bytes of log memory. The threshold grows with the store size. */
  readonly logBytesMin: number;
  /** Maximum snapshot threshold, in bytes of log memory. */
  readonly logBytesMax: number;
  /** A snapshot is also due after this many entries, to bound replay time at startup. */
  readonly logEntriesMax: number;
}

/**
 * Returns the snapshot thresholds for this memory budget. A snapshot starts early enough that the log can double in
 * size while the snapshot is being saved.
 */
export function snapshotLimitsOf(memory: MemoryPool): SnapshotLimits {
  return {
    logBytesMin: 8 * 1024 * 1024,
    get logBytesMax() {
      return (3 / 8) * memory.limitOf('log');
    },
    logEntriesMax: 100_000,
  };
}

/** Bounds on how long large writes may wait for a lagging peer. */
export const catchUpWaitMs = { min: 3000, max: 15_000 } as const;

const costs = {
  /**
   * Scales the limits for a lagging peer to catch up. The leader lets the log grow to this many times the snapshot
   * threshold, and blocks large writes for up to this many times the duration of a snapshot save.
   */
  snapshotsPerCatchUp: 4,
  /**
   * Snapshot threshold for a small store, as a ratio of log size to store size. Keeps snapshot overhead at about 1%.
   */
  logPerStore: 16,
  /**
   * Upper bound on the snapshot threshold computed from `logPerStore`. A store larger than this uses its own size as
   * the threshold.
   */
  smallLogBytesMax: 64 * 1024 * 1024,
  /**
   * A snapshot is also due after this many revisions, because at startup replaying a write is several times slower than
   * loading a key.
   */
  revisionsMin: 200_000,
  /**
   * Raises the snapshot threshold for large stores to this many revisions per stored key, if that exceeds
   * `revisionsMin`.
   */
  revisionsPerKey: 0.2,
  /**
   * After a write burst, the snapshot threshold (in revisions) is scaled by this factor, because a snapshot has little
   * impact on a quiet node.
   */
  shareAfterBurst: 0.25,
  /**
   * The sampling interval for detecting the end of a write burst. A shorter interval could mistake a leader election
   * for the end of the burst.
   */
  intervalMs: 1000,
  /** A burst has ended when an interval has less than this fraction of the busiest interval's writes. */
  quietShare: 0.1,
} as const;

/** Takes a snapshot whenever the log reaches the snapshot threshold. Only one snapshot runs at a time. */
export class Snapshots {
  readonly #ports: ReplicaPorts;
  readonly #limits: SnapshotLimits;
  readonly #views: PinnedViews;
  readonly #taken: () => void;
  #appliedTerm = 0;
  #bytesSince = 0;
  #entriesSince = 0;
  /** The store's revision when the counters were last reset. */
  #revisionBefore: number | undefined;
  #saving = false;
  #burst = new BurstDetector();

  constructor(ports: ReplicaPorts, limits: SnapshotLimits, views: PinnedViews, taken: () => void) {
    this.#ports = ports;
    this.#limits = limits;
    this.#views = views;
    this.#taken = taken;
  }

  onApplied(entry: Entry): void {
    this.#appliedTerm = entry.term;
    this.#bytesSince += entryOverheadBytes + entry.data.length;
    this.#entriesSince += 1;
  }

  onRestored(meta: SnapshotMeta): void {
    this.#appliedTerm = meta.term;
    this.#bytesSince = 0;
    this.#entriesSince = 0;
    this.#revisionBefore = undefined;
    this.#burst = new BurstDetector();
  }

  saveIfDue(raft: Raft, store: Store): void {
    const freesLogSpace = raft.logCapacity === 'none' && this.#entriesSince > 0;
    const isDue = this.#due(store) || freesLogSpace || raft.awaitsSnapshot(store.appliedIndex);
    if (!this.#saving && isDue) this.#save(raft, store, () => undefined);
  }

  /**
   * Takes a snapshot immediately and calls `done` with its index. Fails with UNAVAILABLE while another snapshot is
   * being written or loaded. With `isRenewal`, rewrites an existing snapshot at the same index.
   */
  take(raft: Raft, store: Store, done: Done<number>, isRenewal: boolean): void {
    const term = raft.termAt(store.appliedIndex);
    if (this.#saving || term === undefined) {
      done(
        new MokvError('UNAVAILABLE', 'a snapshot is being written', { hint: 'retry' }),
        undefined,
      );
    } else if (this.#entriesSince === 0 && !(isRenewal && store.appliedIndex > 0)) {
      done(undefined, store.appliedIndex);
    } else {
      this.#appliedTerm = term;
      this.#save(raft, store, done);
    }
  }

  #save(raft: Raft, store: Store, done: Done<number>): void {
    const state = store.state();
    const meta: SnapshotMeta = {
      index: state.appliedIndex,
      term: this.#appliedTerm,
      ...raft.configurationAt(state.appliedIndex),
      ...raft.erasureAt(state.appliedIndex),
      ...(state.cluster === undefined ? {} : { cluster: state.cluster }),
    };
    const started = this.#ports.now();
    this.#saving = true;
    this.#bytesSince = 0;
    this.#entriesSince = 0;
    this.#revisionBefore = state.revision;
    this.#burst = new BurstDetector();
    const dueBytes = dueBytesOf(store);
    const held = this.#views.hold({
      trees: [...treesOf(state), ...treesOf(state.staged)],
      history: state.history,
    });
    const saved: Done<void> = (error) => {
      held[Symbol.dispose]();
      this.#saving = false;
      if (error !== undefined) {
        done(error, undefined);
        return this.#ports.fail(error);
      }
      const durationMs = this.#ports.now() - started;
      this.#ports.observer.snapshotSaved(meta, durationMs);
      raft.snapshotTaken(meta, catchUpLimitsOf(dueBytes, durationMs));
      this.#taken();
      done(undefined, meta.index);
    };
    this.#ports.disk.saveSnapshot(
      meta,
      drainSnapshot(state, alternatingBuffers()),
      saved,
      () => raft.logCapacity !== 'ample' || this.#views.isUrgent,
    );
  }

  #due(store: Store): boolean {
    const { logBytesMin, logBytesMax, logEntriesMax } = this.#limits;
    if (this.#entriesSince >= logEntriesMax) return true;
    this.#revisionBefore ??= store.revision;
    const revisionsMax = Math.max(costs.revisionsMin, costs.revisionsPerKey * store.keys);
    const share = this.#burst.hasEnded(store.revision, this.#ports.now())
      ? costs.shareAfterBurst
      : 1;
    if (store.revision - this.#revisionBefore >= share * revisionsMax) return true;
    const bytes = this.#bytesSince;
    return bytes >= logBytesMax || (bytes >= logBytesMin && bytes >= dueBytesOf(store));
  }
}

/**
 * Returns the snapshot threshold in bytes of log. It trades log memory against snapshot time, which is proportional to
 * the size of the store and its history.
 */
function dueBytesOf(store: Store): number {
  const bytes = store.bytes + store.stagedBytes;
  return Math.max(
    bytes + store.historyBytes,
    Math.min(costs.logPerStore * bytes, costs.smallLogBytesMax),
  );
}

function catchUpLimitsOf(dueBytes: number, saveMs: number): CatchUpLimits {
  const { snapshotsPerCatchUp: factor, smallLogBytesMax } = costs;
  return {
    logBytesMax: factor * Math.max(dueBytes, smallLogBytesMax),
    waitMs: Math.min(Math.max(factor * saveMs, catchUpWaitMs.min), catchUpWaitMs.max),
  };
}

/** Tracks the write rate to detect the end of a burst. */
class BurstDetector {
  #interval: { readonly since: number; readonly revision: number } | undefined;
  #writes = 0;
  #mostWrites = 0;

  hasEnded(revision: number, now: number): boolean {
    this.#interval ??= { since: now, revision };
    if (now - this.#interval.since >= costs.intervalMs) {
      this.#writes = revision - this.#interval.revision;
      this.#mostWrites = Math.max(this.#mostWrites, this.#writes);
      this.#interval = { since: now, revision };
    }
    return this.#writes < costs.quietShare * this.#mostWrites;
  }
}
