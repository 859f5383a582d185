import { BTreeEx as BTree } from 'sorted-btree/extended/index.js';
import type { ByteString } from '../../shared/keys/byte-string.ts';

/** A sorted map with an O(1) copy-on-write clone. */
export type OrderedMap<Key, Value> = BTree<Key, Value>;

/** Maximum keys per B-tree node. This was the fastest of the benchmarked sizes, which ranged from 16 to 128. */
const keysPerNodeMax = 64;

export function orderedMap<Key, Value>(
  compare: (one: Key, other: Key) => number,
): OrderedMap<Key, Value> {
  // `BTree` is a subclass that the library provides as a named export. Avoid its base class, a CommonJS default export
  // that Node, bundlers and test runners each unwrap differently.
  return new BTree<Key, Value>(undefined, compare, keysPerNodeMax);
}

// Strings and numbers have separate comparators, because a polymorphic one would compare strings more slowly.

export function byteOrder(one: ByteString, other: ByteString): number {
  return one > other ? 1 : one < other ? -1 : 0;
}

export function numberOrder(one: number, other: number): number {
  return one - other;
}

export interface Timed<Id> {
  readonly timeMs: number;
  readonly id: Id;
}

/** A set of IDs sorted by time, then by ID. */
export class TimeOrder<Id extends string | number> {
  readonly #entries: OrderedMap<Timed<Id>, undefined> = orderedMap(byTimeAndId);

  get first(): Timed<Id> | undefined {
    return this.#entries.minKey();
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Returns the entry that follows `timed`. */
  after(timed: Timed<Id>): Timed<Id> | undefined {
    return this.#entries.nextHigherKey(timed);
  }

  add(timeMs: number, id: Id): void {
    this.#entries.set({ timeMs, id }, undefined);
  }

  delete(timeMs: number, id: Id): void {
    this.#entries.delete({ timeMs, id });
  }
}

export function byTimeAndId<Id extends string | number>(one: Timed<Id>, other: Timed<Id>): number {
  if (one.timeMs !== other.timeMs) return one.timeMs - other.timeMs;
  if (one.id === other.id) return 0;
  return one.id < other.id ? -1 : 1;
}
