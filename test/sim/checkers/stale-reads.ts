import type { Item } from '../../../src/node/kv/tree/items.ts';
import { stringOf } from '../../../src/shared/keys/stored-bytes.ts';
import type { ReadItem } from '../history.ts';
import type { StateHistory } from './state-history.ts';
import { check } from './violation.ts';

/** A read served from a node's local store, without contacting other nodes. */
interface StaleRead {
  readonly appliedIndex: number;
  readonly revision: number;
  readonly key: string;
  readonly item: ReadItem | undefined;
  /** The age reported in the response. */
  readonly ageMs: number;
  /** Time since the node last had leader contact or was the leader, by its own clock. A lower bound for `ageMs`. */
  readonly silenceMs: number;
  /** The highest index acknowledged before the node caught up. The read must reflect at least this index. */
  readonly floor: number;
}

/**
 * I16, for one process: stale reads are monotonic, return a committed state no older than the one the node caught up
 * to, and never underreport their age.
 */
export class StaleReads {
  readonly #node: string;
  readonly #log: StateHistory;
  #appliedIndex = 0;

  constructor(node: string, log: StateHistory) {
    this.#node = node;
    this.#log = log;
  }

  answered({ appliedIndex, revision, key, item, ...rest }: StaleRead): void {
    const { ageMs, silenceMs, floor } = rest;
    const name = (): string => `stale read of ${key} on ${this.#node} at index ${appliedIndex}`;
    check(
      appliedIndex >= this.#appliedIndex,
      'I16',
      () => `${name()} regressed from index ${this.#appliedIndex}`,
    );
    check(
      appliedIndex >= floor,
      'I16',
      () => `${name()}: the node had already caught up to index ${floor}`,
    );
    check(
      this.#log.revisionAt(appliedIndex) === revision,
      'I16',
      () =>
        `${name()}: got store revision ${revision}, expected ${this.#log.revisionAt(appliedIndex)}`,
    );
    const expected = this.#log.itemAt(key, revision);
    check(isSame(item, expected), 'I16', () => {
      return `${name()}: got key revision ${item?.modRevision}, expected ${expected?.modRevision}`;
    });
    check(
      ageMs >= silenceMs,
      'I16',
      () =>
        `${name()}: reported age is ${ageMs} ms, but the last leader contact was ${silenceMs} ms ago`,
    );
    this.#appliedIndex = appliedIndex;
  }
}

function isSame(item: ReadItem | undefined, expected: Item | undefined): boolean {
  return (
    item?.modRevision === expected?.modRevision &&
    item?.value === (expected && stringOf(expected.value))
  );
}
