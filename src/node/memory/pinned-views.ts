import { overloaded } from '../../shared/cluster/leader-errors.ts';
import type { MokvError } from '../../shared/errors.ts';
import type { Store } from '../kv/store.ts';
import type { Tree } from '../kv/tree/unshared-bytes.ts';
import type { MemoryPool } from './pool.ts';
import {
  type Held,
  type Reader,
  sizeOf,
  totalOf,
  type Usage,
  type ViewHolder,
  ViewMeter,
} from './view-meter.ts';

export type { Reader };

const limits = {
  /** Holders hurry once this share of the limit is pinned. */
  hurryShare: 1 / 2,
  /** The share of the limit that readers keep while a snapshot or a backup needs memory, too. */
  readersShare: 3 / 4,
  /** Next to a small store, readers may always pin this many copies of it: one slow list, and some quick ones. */
  readerStoresMin: 1.25,
  /** Writes are throttled once draining holders use this share of what the readers leave them. */
  throttleShare: 3 / 4,
  /** While writes are throttled, one slice of entries is applied after each pause of this length. */
  throttledPauseMs: 100,
  /** The time between two measurements, and the same while applying is paused. */
  intervalMs: 250,
  pausedIntervalMs: 5,
  /** A pause ends sooner if the holders get the CPU, so measurements are at least this many times their duration apart. */
  intervalPerMeasurement: 8,
  /** A longer measurement was interrupted. */
  measurementMsMax: 10,
  /** A write can copy the page of its key, which has up to this many items. */
  pinnedPerWrittenByte: 64,
} as const;

export interface HeldView extends Disposable {
  /** @throws RESOURCE_EXHAUSTED */
  throwIfCancelled(): void;
}

export interface PinnedViewsOptions {
  readonly pool: MemoryPool;
  readonly store: () => Store;
  /** Those of the replica, so that the simulator controls them. */
  readonly ports: {
    now(): number;
    defer(work: () => void): void;
    later(delayMs: number, work: () => void): void;
  };
  /** Called while applying is paused, when `mayApply` should be asked again. */
  readonly wake: () => void;
}

/**
 * Measures the memory that only views of the store still refer to, and keeps it within the pool's limit
 * (docs/internals/decisions.md, "Pinned pages are measured").
 */
export class PinnedViews {
  /** Totals since the start, for the metrics. */
  cancelledReaders = 0;
  pausedMs = 0;
  readonly #options: PinnedViewsOptions;
  readonly #meter: ViewMeter;
  /** The most that all writes so far can have pinned. */
  #changedBytes = 0;
  /** The next measurement is due at either. */
  #dueBytes = 0;
  #dueMs = 0;
  #measurementMs = 0;
  #isUrgent = false;
  #isTight = false;
  #writes: 'free' | 'throttled' | 'blocked' = 'free';
  #pausedSinceMs: number | undefined;
  #isPolling = false;
  #waiting: (() => void)[] = [];

  constructor(options: PinnedViewsOptions) {
    this.#options = options;
    this.#meter = new ViewMeter(options.pool.floors.pinned, options.store);
  }

  /** Whether holders should work without pauses. */
  get isUrgent(): boolean {
    return this.#isUrgent;
  }

  /** Whether draining holders are near their limit, so that large writes should wait. */
  get isTight(): boolean {
    return this.#isTight;
  }

  /** Whether applying has been paused for longer than throttling does. */
  get isBlocking(): boolean {
    const sinceMs = this.#pausedSinceMs;
    return sinceMs !== undefined && this.#options.ports.now() - sinceMs > limits.throttledPauseMs;
  }

  /** Counts a view that was just taken, until the result is disposed of or its reader is cancelled. O(1). */
  hold(holder: ViewHolder): HeldView {
    const held = this.#meter.add(holder, this.#changedBytes);
    return {
      throwIfCancelled: () => {
        if (held.isCancelled) throw tooOld();
      },
      [Symbol.dispose]: () => this.#meter.remove(held),
    };
  }

  /** Holds trees that do not change. Without a `reader`, the caller must check `throwIfCancelled` after each pause. */
  read(trees: readonly Tree[], reader: Reader = polling): HeldView {
    return this.hold({ trees, reader, isFrozen: true });
  }

  /** Holds the trees that the steps pass to `track`, and throws RESOURCE_EXHAUSTED instead of a step once cancelled. */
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
   * Calls `done`, possibly at once, when the views fit into what the pool leaves them now. It cancels readers for that,
   * and waits for the other holders to drain.
   */
  whenWithinLimit(done: () => void): void {
    this.#waiting.push(done);
    this.#measure();
  }

  /** To be called after each entry, with the size of its data. */
  applied(bytes: number): void {
    this.#changedBytes += limits.pinnedPerWrittenByte * bytes;
  }

  /** To be called every few tens of milliseconds. */
  tick(): void {
    if (this.#isPolling) return;
    if (this.#isTight || this.#options.ports.now() >= this.#dueMs) this.#measure();
  }

  /** To be asked before each slice of entries. */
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
      for (const { holder } of this.#meter.held) holder.hurry?.();
      usage = this.#shed(limit);
    }
    const { readers, draining, history } = usage;
    const leftBytes = (takenBytes: number): number =>
      Math.max(limit - takenBytes, (1 - limits.readersShare) * limit);
    // A snapshot releases its history only at its end, so waiting for that would be one long pause.
    const drainingMax = leftBytes(readers + history);
    if (draining > drainingMax) this.#writes = 'blocked';
    else this.#writes = draining > limits.throttleShare * drainingMax ? 'throttled' : 'free';
    if (this.#writes === 'free') this.#endPause();
    this.#isTight = draining + history > limits.throttleShare * leftBytes(readers);
    pool.used.pinned = totalOf(usage);
    const headroom = this.#meter.held.size === 0 ? pool.floors.pinned : limit - pool.used.pinned;
    this.#dueBytes = this.#changedBytes + Math.max(headroom / 2, this.#meter.stepBytes);
    this.#dueMs = startMs + limits.intervalMs;
    this.#measurementMs = Math.min(ports.now() - startMs, limits.measurementMsMax);
    if (!this.#isTight) for (const done of this.#waiting.splice(0)) done();
  }

  /** Drops the cached views and cancels readers as far as the limit requires. Returns what remains. */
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
      // No call is cancelled in the middle of the replica's turn.
      ports.defer(() => reader?.cancel(tooOld()));
      usage = this.#meter.usage();
    }
    return usage;
  }

  /** The part of the store's own budget that it does not use, which a burst of calls must not take from a slow list. */
  #guaranteedBytes(readers: readonly Held[]): number {
    const { storeMax, used } = this.#options.pool;
    const largest = readers.reduce((max, { holder }) => Math.max(max, sizeOf(holder.trees)), 0);
    return Math.min(limits.readerStoresMin * largest, storeMax.bytes - used.store - used.incoming);
  }
}

const polling: Reader = { cancel: () => undefined };

function tooOld(): MokvError {
  return overloaded(
    'too much of the store was overwritten while this call was reading it',
    'nothing was changed; read faster or less at once, or raise memory-max',
  );
}
