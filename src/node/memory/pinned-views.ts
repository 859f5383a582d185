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
  /** View holders stop pausing once this share of the limit is pinned. */
  hurryShare: 1 / 2,
  /** The share of the limit that readers keep when competing with a snapshot or backup. */
  readersShare: 3 / 4,
  /**
   * While the store is small, readers may always pin this multiple of its size: enough for one slow list and a few fast
   * ones.
   */
  readerStoresMin: 1.25,
  /** Writes are throttled once draining holders use this share of the memory not used by readers. */
  throttleShare: 3 / 4,
  /** While writes are throttled, one slice of entries is applied after each pause of this length. */
  throttledPauseMs: 100,
  /** Measurement intervals: normally, and while applying entries is paused. */
  intervalMs: 250,
  pausedIntervalMs: 5,
  /**
   * Measurements are spaced by at least this multiple of their duration, leaving CPU for holders to drain and end the
   * pause.
   */
  intervalPerMeasurement: 8,
  /** Caps the recorded duration of a measurement. Anything longer is assumed to have been interrupted. */
  measurementMsMax: 10,
  /** A write can copy its key's whole page, which holds up to this many items. */
  pinnedPerWrittenByte: 64,
} as const;

export interface HeldView extends Disposable {
  /** @throws RESOURCE_EXHAUSTED */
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
  /** Called while applying is paused, to make the replica check `mayApply` again. */
  readonly wake: () => void;
}

/**
 * Measures the memory pinned by store views and keeps it within the pool's limit (docs/internals/decisions.md, "Pinned
 * memory is measured"). A view's leases, client sessions and tree branches are not counted.
 */
export class PinnedViews {
  /** Cumulative counters for metrics. */
  cancelledReaders = 0;
  pausedMs = 0;
  readonly #options: PinnedViewsOptions;
  readonly #meter: ViewMeter;
  /** Upper bound on the memory pinned by all writes so far. */
  #changedBytes = 0;
  /** The next measurement runs when either threshold is reached. */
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

  /** Whether applying entries has been paused for longer than one throttling pause. */
  get isBlocking(): boolean {
    const sinceMs = this.#pausedSinceMs;
    return sinceMs !== undefined && this.#options.ports.now() - sinceMs > limits.throttledPauseMs;
  }

  /** Tracks a newly created view until the result is disposed or its reader is canceled. O(1). */
  hold(holder: ViewHolder): HeldView {
    const held = this.#meter.add(holder, this.#changedBytes);
    return {
      throwIfCancelled: () => {
        if (held.isCancelled) throw tooOld();
      },
      [Symbol.dispose]: () => this.#meter.remove(held),
    };
  }

  /** Tracks immutable trees. Without a `reader`, the caller must call `throwIfCancelled` after each pause. */
  read(trees: readonly Tree[], reader: Reader = polling): HeldView {
    return this.hold({ trees, reader, isFrozen: true });
  }

  /**
   * Runs a generator and tracks the trees it passes to `track`. Throws RESOURCE_EXHAUSTED at the next step if canceled.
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
   * Calls `done`, possibly synchronously, once the views fit within the pool's current limit. Cancels readers as needed
   * and waits for other holders to drain.
   */
  whenWithinLimit(done: () => void): void {
    this.#waiting.push(done);
    this.#measure();
  }

  /** Call after applying each entry, with the size of its data. */
  applied(bytes: number): void {
    this.#changedBytes += limits.pinnedPerWrittenByte * bytes;
  }

  /** Call every few tens of milliseconds. */
  tick(): void {
    if (this.#isPolling) return;
    if (this.#isTight || this.#options.ports.now() >= this.#dueMs) this.#measure();
  }

  /** Check before applying each slice of entries. */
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
    // History is not counted as draining: a snapshot releases it only on completion, so waiting would cause one long
    // pause.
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
      ports.defer(() => reader?.cancel(tooOld()));
      usage = this.#meter.usage();
    }
    return usage;
  }

  /** Readers are guaranteed part of the store's unused budget, so that a burst of calls cannot evict a slow list. */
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
    'nothing was changed; read faster, request fewer keys, or raise memory-max',
  );
}
