import { overloadError } from '../../../shared/cluster/leader-errors.ts';
import type { MokvError } from '../../../shared/errors.ts';
import type { Store } from '../../kv/store.ts';
import type { Tree } from '../../kv/tree/unshared-bytes.ts';
import type { MemoryPool } from './pool.ts';
import {
  type Reader,
  sizeOf,
  type TrackedView,
  totalOf,
  type Usage,
  type ViewHolder,
  ViewMeter,
} from './view-meter.ts';

export type { Reader };

const limits = {
  /**
   * Once pinned memory exceeds this fraction of its limit, snapshots and backups run at full speed to release their
   * views sooner.
   */
  hurryShare: 1 / 2,
  /**
   * Read calls are not canceled as long as the old data they keep in memory stays within this fraction of the pinned
   * memory limit, even if a snapshot or backup needs the memory.
   */
  readersShare: 3 / 4,
  /**
   * Read calls keep overwritten data in memory until they finish. If the store has enough unused memory budget, they
   * may keep this many times the store's size without being canceled. That is enough for one slow list request and a
   * few fast ones.
   */
  readerStoresMin: 1.25,
  /**
   * Snapshots and other tasks that cannot be canceled keep old data in memory (pin it). They may use the part of the
   * pinned memory limit that read calls are not using. Writes are throttled once they exceed this fraction of that
   * part.
   */
  throttleShare: 3 / 4,
  /**
   * While writes are throttled to limit memory use, the replica applies log entries in short bursts and pauses this
   * long between them.
   */
  throttledPauseMs: 100,
  /** How often pinned memory is normally measured. */
  intervalMs: 250,
  /** How often pinned memory is measured while writes are paused. */
  pausedIntervalMs: 5,
  /**
   * While writes are paused, wait at least this many times the duration of a memory measurement before measuring again.
   * This leaves CPU time for snapshots and backups to release memory, so that writes can resume.
   */
  intervalPerMeasurement: 8,
  /**
   * Caps the recorded duration of a memory measurement, which determines the delay before the next one while writes are
   * paused. A measurement that takes longer is assumed to have been interrupted by a process pause.
   */
  measurementMsMax: 10,
  /**
   * Worst-case bytes of old data that store views keep in memory per byte written. Writing one item can copy a whole
   * tree leaf of up to 64 items, and open views keep the old leaf alive.
   */
  pinnedPerWrittenByte: 64,
} as const;

export interface HeldView extends Disposable {
  /** @throws RESOURCE_EXHAUSTED if the read was canceled to free memory */
  throwIfCancelled(): void;
}

export interface PinnedViewsOptions {
  readonly pool: MemoryPool;
  readonly store: () => Store;
  /** The replica's clock and scheduler, so that the simulator can control them. */
  readonly ports: {
    now(): number;
    defer(work: () => void): void;
    later(delayMs: number, work: () => void): void;
  };
  /** Called while log application is paused, to make the replica check `mayApply` again. */
  readonly wake: () => void;
}

/**
 * Measures the memory that point-in-time views of the store keep alive (pin), and keeps it within the pool's limit. A
 * view's leases, client sessions and tree branches are not counted. Views are sampled, because a small write can pin a
 * whole page or nothing, so an estimate from the writes can be off by a factor of 20.
 *
 * As pinned memory grows, snapshots and backups first run at full speed, then cached views are dropped and reads are
 * canceled, and finally the node applies entries more slowly or pauses.
 */
export class PinnedViews {
  /** Cumulative counters for metrics. */
  cancelledReaders = 0;
  pausedMs = 0;
  readonly #options: PinnedViewsOptions;
  readonly #meter: ViewMeter;
  /**
   * Running worst-case estimate of how much old data the writes so far could have left pinned in store views, in bytes.
   */
  #changedBytes = 0;
  /** Pinned memory is measured again when `#changedBytes` reaches this value, or at time `#dueMs`. */
  #dueBytes = 0;
  #dueMs = 0;
  #measurementMs = 0;
  #isUrgent = false;
  #isNearLimit = false;
  #writes: 'free' | 'throttled' | 'blocked' = 'free';
  #pausedSinceMs: number | undefined;
  #isPolling = false;
  #waiting: (() => void)[] = [];

  constructor(options: PinnedViewsOptions) {
    this.#options = options;
    this.#meter = new ViewMeter(options.pool.floors.pinned, options.store);
  }

  /**
   * Whether pinned memory is high enough that tasks holding a store view, such as snapshots, should run at full speed.
   */
  get isUrgent(): boolean {
    return this.#isUrgent;
  }

  /**
   * Whether tasks that cannot be canceled, such as snapshots, are near their pinned memory limit. If so, large writes
   * should wait.
   */
  get isNearLimit(): boolean {
    return this.#isNearLimit;
  }

  /**
   * Whether applying log entries has been paused to limit memory use for longer than a normal throttling pause
   * (`throttledPauseMs`).
   */
  get isBlocking(): boolean {
    const sinceMs = this.#pausedSinceMs;
    return sinceMs !== undefined && this.#options.ports.now() - sinceMs > limits.throttledPauseMs;
  }

  /**
   * Starts tracking the memory that a new store view keeps alive. Tracking stops when the returned handle is disposed
   * or the read is canceled. O(1).
   */
  hold(holder: ViewHolder): HeldView {
    const held = this.#meter.add(holder, this.#changedBytes);
    return {
      throwIfCancelled: () => {
        if (held.isCancelled) throw viewTooOldError();
      },
      [Symbol.dispose]: () => this.#meter.remove(held),
    };
  }

  /**
   * Tracks the memory that a read call keeps alive through these immutable store trees. The read may be canceled to
   * free memory. If no `reader` is given to be notified of that, the caller must call `throwIfCancelled` each time it
   * resumes.
   */
  read(trees: readonly Tree[], reader: Reader = polling): HeldView {
    return this.hold({ trees, reader, isFrozen: true });
  }

  /**
   * Runs an incremental read, written as a generator, under the pinned memory limit. The generator calls `track` with
   * each store tree that it keeps in memory. If the read is canceled to free memory, its next step throws
   * RESOURCE_EXHAUSTED.
   */
  *guard<Result>(
    stepsOf: (track: (...trees: Tree[]) => void) => Iterator<void, Result>,
  ): Generator<void, Result> {
    const trees: Tree[] = [];
    using held = this.hold({ trees, reader: polling });
    const steps = stepsOf((...added) => trees.push(...added));
    let step = steps.next();
    for (; !step.done; step = steps.next()) {
      yield;
      held.throwIfCancelled();
    }
    return step.value;
  }

  /**
   * Calls `done`, possibly synchronously, once pinned memory is within the pool's current limit. Cancels read calls as
   * needed, and waits for other tasks, such as snapshots, to release memory.
   */
  whenWithinLimit(done: () => void): void {
    this.#waiting.push(done);
    this.#measure();
  }

  /**
   * Updates the worst-case estimate of pinned memory. Call after applying each log entry, with the size of its data.
   */
  applied(bytes: number): void {
    this.#changedBytes += limits.pinnedPerWrittenByte * bytes;
  }

  /** Measures pinned memory if a measurement is due. Call every few tens of milliseconds. */
  tick(): void {
    if (this.#isPolling) return;
    if (this.#isNearLimit || this.#options.ports.now() >= this.#dueMs) this.#measure();
  }

  /** Whether the replica may apply log entries now. Call before each time slice. */
  mayApply(): boolean {
    if (this.#changedBytes >= this.#dueBytes) this.#measure();
    if (this.#writes === 'free') return true;
    this.#pausedSinceMs ??= this.#options.ports.now();
    const mustWait = this.#writes === 'blocked' || !this.isBlocking;
    if (mustWait) this.#poll();
    else this.#endPause();
    return !mustWait;
  }

  #endPause(): void {
    if (this.#pausedSinceMs === undefined) return;
    this.pausedMs += this.#options.ports.now() - this.#pausedSinceMs;
    this.#pausedSinceMs = undefined;
  }

  #poll(): void {
    if (this.#isPolling) return;
    this.#isPolling = true;
    this.#options.ports.later(
      Math.max(limits.pausedIntervalMs, limits.intervalPerMeasurement * this.#measurementMs),
      () => {
        this.#isPolling = false;
        this.#measure();
        this.#options.wake();
      },
    );
  }

  #measure(): void {
    const { pool, ports } = this.#options;
    const limit = pool.limitOf('pinned');
    const startMs = ports.now();
    this.#meter.begin();
    let usage = this.#meter.usage();
    this.#isUrgent = totalOf(usage) > limits.hurryShare * limit;
    if (this.#isUrgent) {
      for (const { holder } of this.#meter.held) holder.expedite?.();
      usage = this.#shed(limit);
    }
    const { readers, draining, history } = usage;
    const leftBytes = (takenBytes: number): number =>
      Math.max(limit - takenBytes, (1 - limits.readersShare) * limit);
    // Throttle or block writes based on `draining`: the old key data that tasks such as snapshots keep in memory and
    // free as they progress. Old change history alone never pauses writes, because a snapshot frees it only on
    // completion, so the pause would be long.
    const drainingMax = leftBytes(readers + history);
    if (draining > drainingMax) this.#writes = 'blocked';
    else this.#writes = draining > limits.throttleShare * drainingMax ? 'throttled' : 'free';
    if (this.#writes === 'free') this.#endPause();
    this.#isNearLimit = draining + history > limits.throttleShare * leftBytes(readers);
    pool.used.pinned = totalOf(usage);
    const headroom = this.#meter.held.size === 0 ? pool.floors.pinned : limit - pool.used.pinned;
    this.#dueBytes = this.#changedBytes + Math.max(headroom / 2, this.#meter.stepBytes);
    this.#dueMs = startMs + limits.intervalMs;
    this.#measurementMs = Math.min(ports.now() - startMs, limits.measurementMsMax);
    if (!this.#isNearLimit) for (const done of this.#waiting.splice(0)) done();
  }

  /** Drops cached views and cancels readers as needed to meet the limit. Returns the remaining usage. */
  #shed(limit: number): Usage {
    const { store, ports } = this.#options;
    const readers = [...this.#meter.held].filter(({ holder }) => holder.reader !== undefined);
    const stalled = readers.filter(({ holder }) => holder.reader?.isStalled?.());
    let usage = this.#meter.usage();
    if (totalOf(usage) > limit && usage.cached > 0) {
      store().past.clear();
      usage = this.#meter.usage();
    }
    const readersMax = Math.max(limits.readersShare * limit, this.#guaranteedBytes(readers));
    for (const held of new Set([...stalled, ...readers])) {
      if (totalOf(usage) <= limit || usage.readers <= readersMax) break;
      this.#meter.cancel(held);
      this.cancelledReaders += 1;
      const { reader } = held.holder;
      // Deferred so that calls are not canceled in the middle of a replica loop iteration.
      ports.defer(() => reader?.cancel(viewTooOldError()));
      usage = this.#meter.usage();
    }
    return usage;
  }

  /**
   * Returns how many bytes of overwritten data read calls may keep in memory, regardless of the pinned memory limit.
   * These bytes are borrowed from the store's unused budget. Without this guarantee, a burst of other calls could
   * shrink the limit and cause a slow list request to be canceled.
   */
  #guaranteedBytes(readers: readonly TrackedView[]): number {
    const { storeMax, used } = this.#options.pool;
    const largest = readers.reduce((max, { holder }) => Math.max(max, sizeOf(holder.trees)), 0);
    return Math.min(limits.readerStoresMin * largest, storeMax.bytes - used.store - used.incoming);
  }
}

const polling: Reader = { cancel: () => undefined };

function viewTooOldError(): MokvError {
  return overloadError(
    'too much of the store was overwritten while this call was reading it',
    'nothing was changed; read faster, request fewer keys, or raise memory-max',
  );
}
