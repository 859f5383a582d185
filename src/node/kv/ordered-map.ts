import { BTreeEx as BTree } from 'sorted-btree/extended/index.js';
import type { ByteString } from '../../shared/keys/byte-string.ts';

/** A map in the order of its keys, with an O(1) copy-on-write clone. */
export type OrderedMap<Key, Value> = BTree<Key, Value>;

/** The fastest of 16 to 128, measured. */
const keysPerNodeMax = 64;

export function orderedMap<Key, Value>(
  compare: (one: Key, other: Key) => number,
): OrderedMap<Key, Value> {
  // The plain class is the default export of a CommonJS module, which Node, bundlers and test runners
  // unwrap differently; this subclass of it has a name.
  return new BTree<Key, Value>(undefined, compare, keysPerNodeMax);
}

// These are two functions because a single one for both types would compare strings more slowly.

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

/** Ids in the order of a time; those of the same time in their own order. */
export class TimeOrder<Id extends string | number> {
  readonly #entries: OrderedMap<Timed<Id>, undefined> = orderedMap(byTimeAndId);

  get first(): Timed<Id> | undefined {
    return this.#entries.minKey();
  }

  get size(): number {
    return this.#entries.size;
  }

  /** The next one in the order. */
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
