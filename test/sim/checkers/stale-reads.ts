import type { Item } from '../../../src/node/kv/tree/items.ts';
import { stringOf } from '../../../src/shared/keys/stored-bytes.ts';
import type { ReadItem } from '../history.ts';
import type { StateHistory } from './state-history.ts';
import { check } from './violation.ts';

/** What a node answered from its own store, without contacting another node. */
interface StaleRead {
  readonly appliedIndex: number;
  readonly revision: number;
  readonly key: string;
  readonly item: ReadItem | undefined;
  /** The age that the answer reports. */
  readonly ageMs: number;
  /**
   * Time since the node last heard from a leader, or led, by its own clock. It cannot know of
   * anything newer.
   */
  readonly silenceMs: number;
  /**
   * What had been acknowledged before the node caught up. It must include this before it answers.
   */
  readonly floor: number;
}

/**
 * I16, for one process: its reads never go back, return a state that the log had, are not older
 * than the state with which the node caught up, and report an age that is not too low.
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
    const name = (): string => `stale read of ${key} on ${this.#node} at ${appliedIndex}`;
    check(
      appliedIndex >= this.#appliedIndex,
      'I16',
      () => `${name()} goes back from ${this.#appliedIndex}`,
    );
    check(appliedIndex >= floor, 'I16', () => `${name()}: the node had caught up with ${floor}`);
    check(
      this.#log.revisionAt(appliedIndex) === revision,
      'I16',
      () => `${name()}: revision ${revision}, the log has ${this.#log.revisionAt(appliedIndex)}`,
    );
    const expected = this.#log.itemAt(key, revision);
    check(isSame(item, expected), 'I16', () => {
      return `${name()}: revision ${item?.modRevision}, the log has ${expected?.modRevision}`;
    });
    check(
      ageMs >= silenceMs,
      'I16',
      () => `${name()}: ${ageMs} ms old, and the node has heard of no leader for ${silenceMs} ms`,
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
