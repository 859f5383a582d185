const limits = {
  /**
   * Minimum number of insertions between copies of the underlying Map. The actual interval is this number plus the
   * Map's size at the last copy, which amortizes the cost of copying.
   */
  insertsMin: 1024,
} as const;

/**
 * An insertion-ordered Map that reduces GC cost when entries are added and deleted frequently. When V8 rehashes a Map,
 * the old hash table keeps a reference to the new one. Once one table is promoted to the old generation, this chain of
 * references keeps all later tables and their entries alive until the next full GC. For small entries, that GC work is
 * the dominant cost. Periodically copying the entries to a fresh Map breaks the chain.
 */
export class ChurningMap<Key, Value> {
  #map = new Map<Key, Value>();
  #insertsLeft: number = limits.insertsMin;

  get size(): number {
    return this.#map.size;
  }

  has(key: Key): boolean {
    return this.#map.has(key);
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

  clear(): void {
    this.#map.clear();
  }

  values(): MapIterator<Value> {
    return this.#map.values();
  }

  [Symbol.iterator](): MapIterator<[Key, Value]> {
    return this.#map.entries();
  }
}
