import type { ByteString } from '../../shared/byte-string.ts';
import { Items } from './items.ts';

const limits = {
  /** So many keys can be deleted one by one when their lease ends, in about 10 ms. */
  listedMax: 1024,
} as const;

export type ReadonlyKeysOfLease = Omit<KeysOfLease, 'add' | 'delete' | 'deleteRange'>;

/**
 * The keys of a lease. All of them are between `first` and `last`, so that one rule that allows everything between
 * the two allows them all. A large lease has their items, too, which are its events when it ends.
 */
export class KeysOfLease implements Iterable<ByteString> {
  #keys: Set<ByteString> | Items = new Set();
  #first: ByteString | undefined;
  #last: ByteString | undefined;

  get size(): number {
    return this.#keys.size;
  }

  /** At or before the lowest key: it may have been detached. */
  get first(): ByteString | undefined {
    return this.#first;
  }

  /** At or after the highest key: it may have been detached. */
  get last(): ByteString | undefined {
    return this.#last;
  }

  get isLarge(): boolean {
    return this.#keys instanceof Items;
  }

  /** Undefined unless the lease is large, or has been. O(1). */
  get items(): Items | undefined {
    return this.#keys instanceof Items ? this.#keys.clone() : undefined;
  }

  /** In no particular order. The keys may change meanwhile, and one that is added then may be missing. */
  *[Symbol.iterator](): Generator<ByteString, void, undefined> {
    if (this.#keys instanceof Set) yield* this.#keys;
    else for (const [key] of this.#keys.clone().entries()) yield key;
  }

  /** Adds a key of `store`, or notes that its item has changed. */
  add(key: ByteString, store: Items): void {
    if (this.#first === undefined || key < this.#first) this.#first = key;
    if (this.#last === undefined || key > this.#last) this.#last = key;
    const keys = this.#keys;
    if (keys instanceof Items) keys.write(key, store.packed(key));
    else if (keys.add(key).size > limits.listedMax) {
      const items = new Items();
      for (const each of keys) items.write(each, store.packed(each));
      this.#keys = items;
    }
  }

  delete(key: ByteString): void {
    if (this.#keys instanceof Items) this.#keys.write(key, undefined);
    else this.#keys.delete(key);
  }

  deleteRange(start: ByteString, end: ByteString | undefined): void {
    const [keys, first, last] = [this.#keys, this.#first, this.#last];
    if (!first || !last || last < start || (end !== undefined && end <= first)) return;
    if (keys instanceof Items) keys.removeRange(start, end);
    else
      for (const key of keys)
        if (start <= key && (end === undefined || key < end)) keys.delete(key);
  }
}
