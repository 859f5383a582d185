import { ChurningMap } from '../../../../shared/churning-map.ts';
import type { ByteString } from '../../../../shared/keys/byte-string.ts';
import { contains, type KeyRange } from '../../../kv/key-range.ts';

/** The keys that a write may change. */
export interface WriteScope {
  readonly keys: readonly ByteString[];
  readonly ranges: readonly KeyRange[];
}

/** A key's pending operations. */
interface KeyState {
  /** Completes when all pending writes have finished. */
  writes: Completion | undefined;
  /** Completes when all pending reads have finished. */
  reads: Completion | undefined;
}

interface RangeState {
  readonly range: KeyRange;
  readonly finished: Completion;
}

/**
 * Orders one caller's operations per key. A read waits for earlier reads and writes; a write waits for earlier reads.
 * Writes need not wait for each other, because the Raft log preserves their order.
 */
export class KeyOrder {
  readonly #keys = new ChurningMap<ByteString, KeyState>();
  readonly #ranges = new Set<RangeState>();
  /** The promise on which the last blocked write is waiting. Later writes must queue behind it. */
  #waiting: Promise<void> | undefined;

  /** True if no operations are pending or blocked. */
  get isEmpty(): boolean {
    return this.#keys.size === 0 && this.#ranges.size === 0 && this.#waiting === undefined;
  }

  /**
   * Returns a promise that resolves when earlier operations on the key have finished, or undefined if there are none.
   * `shared` identifies the batch of reads that the new read will join. Those reads are not awaited, because the caller
   * already runs them in order.
   */
  beforeRead(key: ByteString, shared: Completion | undefined): Promise<void> | undefined {
    const state = this.#keys.get(key);
    const reads = state?.reads === shared ? undefined : state?.reads;
    if (state === undefined && this.#ranges.size === 0) return undefined;
    const ranges = [...this.#ranges].filter(({ range }) => contains(range, key));
    return allOf([state?.writes, reads, ...ranges.map(({ finished }) => finished)]);
  }

  /** Resolves when earlier reads in the write's scope have finished; undefined if there is nothing to wait for. */
  beforeWrite({ keys, ranges }: WriteScope): Promise<void> | undefined {
    const reads = keys.map((key) => this.#keys.get(key)?.reads);
    for (const [key, state] of ranges.length > 0 ? this.#keys : []) {
      if (state.reads && ranges.some((range) => contains(range, key))) reads.push(state.reads);
    }
    const before = both(this.#waiting, allOf(reads));
    if (before !== undefined && before !== this.#waiting) this.#waitFor(before);
    return before;
  }

  /** Resolves when earlier writes to these keys have finished. */
  writesOf({ keys }: WriteScope): Promise<void> | undefined {
    return allOf(keys.map((key) => this.#keys.get(key)?.writes));
  }

  /**
   * Registers a pending read. When it is done, the caller must unregister it with `ended(key, finished)` and then call
   * `finished.complete()`.
   */
  addRead(key: ByteString, finished: Completion): void {
    const state = this.#stateOf(key);
    state.reads = this.#joinPending(key, state.reads, finished);
  }

  /**
   * Registers a pending write. When it is done, the caller must unregister each key with `ended(key, finished)` and
   * then call `finished.complete()`.
   */
  addWrite(scope: WriteScope, finished: Completion): void {
    for (const key of scope.keys) {
      const state = this.#stateOf(key);
      state.writes = this.#joinPending(key, state.writes, finished);
    }
    for (const range of scope.ranges) {
      const state: RangeState = { range, finished };
      this.#ranges.add(state);
      void finished.whenComplete.then(() => this.#ranges.delete(state));
    }
  }

  ended(key: ByteString, finished: Completion): void {
    const state = this.#keys.get(key);
    if (state === undefined) return;
    if (state.writes === finished) state.writes = undefined;
    if (state.reads === finished) state.reads = undefined;
    if (state.writes === undefined && state.reads === undefined) this.#keys.delete(key);
  }

  #waitFor(before: Promise<void>): void {
    this.#waiting = before;
    // Attach this callback in a microtask, so that the blocked write, which awaits the same promise, resumes before
    // `#waiting` is cleared.
    queueMicrotask(() => {
      void before.then(() => {
        if (this.#waiting === before) this.#waiting = undefined;
      });
    });
  }

  #stateOf(key: ByteString): KeyState {
    let state = this.#keys.get(key);
    if (state === undefined) {
      state = { writes: undefined, reads: undefined };
      this.#keys.set(key, state);
    }
    return state;
  }

  #joinPending(key: ByteString, earlier: Completion | undefined, finished: Completion): Completion {
    if (earlier === undefined || earlier === finished) return finished;
    const joined = Completion.of(Promise.all([earlier.whenComplete, finished.whenComplete]));
    void joined.whenComplete.then(() => this.ended(key, joined));
    return joined;
  }
}

/** Waits for all completions, deduplicated because many keys and ranges can share one. */
function allOf(completions: readonly (Completion | undefined)[]): Promise<void> | undefined {
  const open = [...new Set(completions)].flatMap((one) => one?.whenComplete ?? []);
  return open.length > 1 ? Promise.all(open).then(() => {}) : open[0];
}

function both(
  a: Promise<void> | undefined,
  b: Promise<void> | undefined,
): Promise<void> | undefined {
  if (a === undefined || b === undefined || a === b) return a ?? b;
  return Promise.all([a, b]).then(() => {});
}

/** A completion signal. The promise is created lazily, because most completions are never awaited. */
export class Completion {
  #isComplete = false;
  #waited: PromiseWithResolvers<void> | undefined;

  /** Completes when the promise resolves. */
  static of(promise: Promise<unknown>): Completion {
    const completion = new Completion();
    void promise.then(() => completion.complete());
    return completion;
  }

  complete(): void {
    this.#isComplete = true;
    this.#waited?.resolve();
  }

  get whenComplete(): Promise<void> {
    if (this.#waited === undefined) {
      this.#waited = Promise.withResolvers<void>();
      if (this.#isComplete) this.#waited.resolve();
    }
    return this.#waited.promise;
  }
}
