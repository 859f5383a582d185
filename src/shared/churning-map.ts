const limits = {
  /**
   * Minimum number of insertions before the underlying Map is copied to a fresh one. The Map's size at the last copy is
   * added, to amortize the cost.
   */
  insertsMin: 1024,
} as const;

/**
 * An insertion-ordered Map for high-churn entries. When V8 rehashes a Map, it links the old table to the new one. Once
 * any table reaches the old generation, entries in all later tables survive until the next full GC, which dominates the
 * cost of small objects. Periodically copying the entries to a fresh Map breaks that chain.
 */
export class ChurningMap<Key, Value> {
  #map = new Map<Key, Value>();
  #insertsLeft: number = limits.insertsMin;

  get size(): number {
    return this.#map.size;
  }

  get(key: Key): Value | undefined {
    return this.#map.get(key);
  }

  /** Must not be called during iteration. */
  set(key: Key, value: Value): void {
    if (this.#insertsLeft === 0) {
      this.#map = new Map(this.#map);
      this.#insertsLeft = limits.insertsMin + this.#map.size;
    }
    this.#insertsLeft -= 1;
    this.#map.set(key, value);
  }

  delete(key: Key): boolean {
    return this.#map.delete(key);
  }

  values(): MapIterator<Value> {
    return this.#map.values();
  }

  [Symbol.iterator](): MapIterator<[Key, Value]> {
    return this.#map.entries();
  }
}
