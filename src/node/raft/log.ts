import { invariant } from '../../shared/invariant.ts';
import type { Entry } from './entry.ts';

/** Approximate memory overhead per entry: three objects and an allocation header. */
export const entryOverheadBytes = 350;

/** The entry preceding the log's first entry. Its term may be unknown after a restart. */
export interface LogBase {
  readonly index: number;
  readonly term: number | undefined;
}

/** Maximum entries and bytes per request. */
export interface BatchLimit {
  readonly entriesMax: number;
  readonly bytesMax: number;
}

/**
 * The in-memory Raft log: a contiguous sequence of entries with non-decreasing terms. `Persistence` tracks which
 * entries are on disk.
 */
export class Log {
  #base: LogBase;
  #entries: Entry[];
  #bytes: number;

  constructor(base: LogBase, entries: readonly Entry[]) {
    this.#base = base;
    this.#entries = [];
    this.#bytes = 0;
    invariant(
      base.term !== undefined || entries.length > 0,
      'the last term must be known even if the log is empty',
    );
    this.append(entries);
  }

  get firstIndex(): number {
    return this.#base.index + 1;
  }

  get lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }

  get lastTerm(): number {
    const term = this.termAt(this.lastIndex);
    invariant(term !== undefined, "the last entry's term must be known");
    return term;
  }

  /** Bytes of entry data. */
  get bytes(): number {
    return this.#bytes;
  }

  get memoryBytes(): number {
    return this.#bytes + this.#entries.length * entryOverheadBytes;
  }

  /**
   * Returns the term of the entry at `index`, or undefined if it was compacted or is past the end of the log. Index 0
   * always has term 0.
   */
  termAt(index: number): number | undefined {
    if (index === 0) return 0;
    return index === this.#base.index ? this.#base.term : this.entryAt(index)?.term;
  }

  entryAt(index: number): Entry | undefined {
    return this.#entries[index - this.firstIndex];
  }

  some(test: (entry: Entry) => boolean): boolean {
    return this.#entries.some(test);
  }

  /** Returns the entries in the inclusive range [from, through]. */
  slice(from: number, through: number): Entry[] {
    invariant(from >= this.firstIndex, `entry ${from} was compacted`);
    invariant(through <= this.lastIndex, `entry ${through} is beyond the end of the log`);
    return this.#entries.slice(from - this.firstIndex, through + 1 - this.firstIndex);
  }

  /** Returns as many entries from [from, through] as fit in one request, and always at least one. */
  batch(from: number, through: number, limit: BatchLimit): Entry[] {
    const last = Math.min(through, from + limit.entriesMax - 1);
    let bytes = 0;
    for (let index = from; index <= last; index += 1) {
      bytes += this.entryAt(index)?.data.length ?? 0;
      if (bytes > limit.bytesMax && index > from) return this.slice(from, index - 1);
    }
    return this.slice(from, last);
  }

  /**
   * Returns the first index of the longest run of entries that ends at `last` and fits the limit, or `last` + 1 if none
   * fits.
   */
  trailing(last: number, limit: BatchLimit): number {
    if (this.#bytes <= limit.bytesMax)
      return Math.max(last - limit.entriesMax + 1, this.firstIndex);
    let bytes = 0;
    for (let index = last; index >= this.firstIndex; index -= 1) {
      bytes += this.entryAt(index)?.data.length ?? 0;
      if (bytes > limit.bytesMax || last - index >= limit.entriesMax) return index + 1;
    }
    return this.firstIndex;
  }

  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      invariant(
        entry.index === this.lastIndex + 1,
        `entry ${entry.index} leaves a hole in the log`,
      );
      invariant(
        entry.term >= (this.termAt(this.lastIndex) ?? 0),
        'terms in the log must never decrease',
      );
      this.#entries.push(entry);
      this.#bytes += entry.data.length;
    }
  }

  /** Deletes the entries from `index` onward. */
  truncateFrom(index: number): void {
    invariant(index >= this.firstIndex && index <= this.lastIndex, `no entry ${index} to truncate`);
    this.#forget(this.#entries.splice(index - this.firstIndex));
  }

  /** Deletes the entries up to and including `index`. */
  compactThrough(index: number): void {
    invariant(index <= this.lastIndex, `entry ${index} is beyond the end of the log`);
    if (index < this.firstIndex) return;
    const base = { index, term: this.termAt(index) };
    this.#forget(this.#entries.splice(0, index + 1 - this.firstIndex));
    this.#base = base;
  }

  /** Deletes everything: the log starts again after a snapshot (Raft paper §7). */
  resetTo(base: { readonly index: number; readonly term: number }): void {
    this.#base = { index: base.index, term: base.term };
    this.#entries = [];
    this.#bytes = 0;
  }

  #forget(entries: readonly Entry[]): void {
    for (const entry of entries) this.#bytes -= entry.data.length;
  }
}
