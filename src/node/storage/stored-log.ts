import { invariant } from '../../shared/invariant.ts';
import { originAt, type Position } from './log-records.ts';

/** An inclusive range of indices to delete. Empty if `to` is less than `from`. */
export interface IndexRange {
  readonly from: number;
  readonly to: number;
}

/**
 * Tracks the entries that will be on disk once the in-flight write completes. Keeps only each entry's term and running
 * checksum (12 bytes).
 */
export class StoredLog {
  #base: Position;
  #terms: number[] = [];
  #chains: number[] = [];

  constructor(base: Position) {
    this.#base = base;
  }

  get base(): Position {
    return this.#base;
  }

  get last(): Position {
    return this.positionOf(this.#base.index + this.#terms.length);
  }

  /**
   * Returns the term and running checksum at `index`, which must be in the log or immediately before its first entry.
   */
  positionOf(index: number): Position {
    const offset = index - this.#base.index - 1;
    if (offset === -1) return this.#base;
    const term = this.#terms[offset];
    const chain = this.#chains[offset];
    invariant(term !== undefined && chain !== undefined, `index ${index} is not in the stored log`);
    return { index, term, chain };
  }

  append(position: Position): void {
    const { last } = this;
    invariant(position.index === last.index + 1, `entry ${position.index} follows ${last.index}`);
    invariant(position.term >= last.term, `term ${position.term} follows ${last.term}`);
    this.#terms.push(position.term);
    this.#chains.push(position.chain);
  }

  /** Discards all entries and restarts the log after a snapshot. */
  reset(index: number, term: number): IndexRange {
    const range = { from: this.#base.index + 1, to: this.last.index };
    this.#base = originAt(index, term);
    this.#terms = [];
    this.#chains = [];
    return range;
  }

  truncate(from: number): IndexRange {
    invariant(
      from > this.#base.index,
      `cannot truncate the log from index ${from}: it is already compacted into a snapshot`,
    );
    const range = { from, to: this.last.index };
    const kept = from - this.#base.index - 1;
    if (kept < this.#terms.length) {
      this.#terms.length = kept;
      this.#chains.length = kept;
    }
    return range;
  }

  /** Drops entries from the start of the log through index `to`, but no more than `entriesMax` of them. */
  compact(to: number, entriesMax: number): IndexRange {
    const from = this.#base.index + 1;
    const end = Math.min(to, this.last.index, this.#base.index + entriesMax);
    if (end < from) return { from, to: end };
    const base = this.positionOf(end);
    this.#terms.splice(0, end - from + 1);
    this.#chains.splice(0, end - from + 1);
    this.#base = base;
    return { from, to: end };
  }
}
