import { MokvError } from '../../shared/errors.ts';
import { alternatingBuffers, drainSnapshot } from '../kv/snapshot/snapshot-writer.ts';
import type { Store } from '../kv/store.ts';
import { treesOf } from '../kv/store-state.ts';
import type { PinnedViews } from '../memory/pinned-views.ts';
import type { MemoryPool } from '../memory/pool.ts';
import type { Entry, SnapshotMeta } from '../raft/entry.ts';
import { entryOverheadBytes } from '../raft/log.ts';
import type { Raft } from '../raft/raft.ts';
import type { CatchUpLimits } from '../raft/state.ts';
import type { Done, ReplicaPorts } from './ports.ts';

/** When the log after the last snapshot is long enough for the next one. */
export interface SnapshotLimits {
  /** A snapshot is due when that log takes this many bytes of memory. With a larger store it may take more, ... */
  readonly logBytesMin: number;
  /** ... up to this many bytes. */
  readonly logBytesMax: number;
  /** A snapshot is also due after this many entries, because a node that starts has to apply them. */
  readonly logEntriesMax: number;
}

/** A snapshot is due early enough to leave as much room in the log for the writes that arrive while it is saved. */
export function snapshotLimitsOf(memory: MemoryPool): SnapshotLimits {
  return {
    logBytesMin: 8 * 1024 * 1024,
    get logBytesMax() {
      return (3 / 8) * memory.limitOf('log');
    },
    logEntriesMax: 100_000,
  };
}

/** The range of the time for which large writes may wait for a lagging peer. */
export const catchUpWaitMs = { min: 3000, max: 15_000 } as const;

const costs = {
  /** A peer that catches up is worth the log of this many snapshots, and the time to save as many. */
  snapshotsPerCatchUp: 4,
  /**
   * The log of a small store may be this many times as large as the store, so that snapshots take a hundredth of the
   * work, ...
   */
  logPerStore: 16,
  /** ... but not larger than this, unless the store is. */
  smallLogBytesMax: 64 * 1024 * 1024,
  /**
   * A start applies a write several times as slowly as it loads a key. So a snapshot is also due after so many
   * revisions, ...
   */
  revisionsMin: 200_000,
  /** ... or so many for each key of a large store. */
  revisionsPerKey: 0.2,
  /** When a burst of writes has ended, this share of them is enough: a snapshot disturbs little then. */
  shareAfterBurst: 0.25,
  /** It has ended when an interval of this length ... */
  intervalMs: 1000,
  /** ... has less than this share of the writes of the busiest one. A shorter one could be an election. */
  calmShare: 0.1,
} as const;

/** Takes a snapshot when the log is long enough, one at a time. */
export class Snapshots {
  readonly #ports: ReplicaPorts;
  readonly #limits: SnapshotLimits;
  readonly #views: PinnedViews;
  readonly #taken: () => void;
  #appliedTerm = 0;
  #bytesSince = 0;
  #entriesSince = 0;
  /** The revision of the store when the count began. */
  #revisionBefore: number | undefined;
  #saving = false;
  #burst = new Burst();

  constructor(ports: ReplicaPorts, limits: SnapshotLimits, views: PinnedViews, taken: () => void) {
    this.#ports = ports;
    this.#limits = limits;
    this.#views = views;
    this.#taken = taken;
  }

  applied(entry: Entry): void {
    this.#appliedTerm = entry.term;
    this.#bytesSince += entryOverheadBytes + entry.data.length;
    this.#entriesSince += 1;
  }

  restored(meta: SnapshotMeta): void {
    this.#appliedTerm = meta.term;
    this.#bytesSince = 0;
    this.#entriesSince = 0;
    this.#revisionBefore = undefined;
    this.#burst = new Burst();
  }

  saveIfDue(raft: Raft, store: Store): void {
    const makesRoom = raft.logRoom === 'none' && this.#entriesSince > 0;
    const isDue = this.#due(store) || makesRoom || raft.awaitsSnapshot(store.appliedIndex);
    if (!this.#saving && isDue) this.#save(raft, store, () => undefined);
  }

  /**
   * Takes a snapshot at once, and answers with its index; UNAVAILABLE while another one is being written or loaded.
   * With `isRenewal` it replaces one of the same index.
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
      ...(state.cluster === undefined ? {} : { cluster: state.cluster }),
    };
    const started = this.#ports.now();
    this.#saving = true;
    this.#bytesSince = 0;
    this.#entriesSince = 0;
    this.#revisionBefore = state.revision;
    this.#burst = new Burst();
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
      () => raft.logRoom !== 'ample' || this.#views.isUrgent,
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
    return this.#bytesSince >= Math.min(Math.max(dueBytesOf(store), logBytesMin), logBytesMax);
  }
}

/** Writing a snapshot costs time in proportion to the store and its history, and waiting costs memory. */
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

/** Follows the rate of writes. */
class Burst {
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
    return this.#writes < costs.calmShare * this.#mostWrites;
  }
}
