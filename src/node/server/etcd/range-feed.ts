import { setImmediate } from 'node:timers/promises';
import type { KeyEvent } from '../../kv/events.ts';
import type { RevisionChange } from '../../kv/history.ts';
import type { KeyBounds } from '../access/key-bounds.ts';
import type { LocalNode } from '../local-node.ts';
import { RangeIndex } from '../watch/range-index.ts';
import { eventBytesOf, isLarge } from '../watch/watch-messages.ts';

const limits = {
  /** How many subscribers work between two passes of the event loop. */
  turnsPerPass: 64,
} as const;

/** Somebody who follows a range of keys. It is called while the store applies an entry, and must not take long. */
export interface Subscriber {
  readonly bounds: KeyBounds;
  /** The change may concern the range, with so many bytes. The same change may come several times in a row. */
  changed(change: RevisionChange, bytes: number): void;
  /** A snapshot replaced the store. Its history may have the changes from this revision on. */
  missed(revision: number): void;
}

/** Tells subscribers of the changes that meet their ranges. Without any it does not follow the store. */
export class RangeFeed {
  readonly #node: LocalNode;
  readonly #index = new RangeIndex<Subscriber>();
  readonly #subscribers = new Set<Subscriber>();
  #unfollow: (() => void) | undefined;
  #revision = 0;
  #turns = 0;
  #turn = Promise.resolve();

  constructor(node: LocalNode) {
    this.#node = node;
  }

  /** For every change after the present revision. */
  subscribe(subscriber: Subscriber): Disposable {
    this.#index.add(subscriber);
    this.#subscribers.add(subscriber);
    this.#revision = this.#node.revision;
    this.#unfollow ??= this.#node.followChanges({
      changed: (changes) => {
        for (const change of changes) this.#changed(change);
      },
      restored: () => {
        for (const each of this.#subscribers) each.missed(this.#revision + 1);
        this.#revision = this.#node.revision;
      },
    });
    return { [Symbol.dispose]: () => this.#unsubscribe(subscriber) };
  }

  /** Resolves when a subscriber may do a piece of its work, so that thousands of them hold nobody up. */
  turn(): Promise<void> {
    this.#turns += 1;
    if (this.#turns % limits.turnsPerPass === 0) this.#turn = this.#turn.then(() => setImmediate());
    return this.#turn;
  }

  #unsubscribe(subscriber: Subscriber): void {
    this.#index.remove(subscriber);
    this.#subscribers.delete(subscriber);
    if (this.#subscribers.size > 0) return;
    this.#unfollow?.();
    this.#unfollow = undefined;
  }

  #changed(change: RevisionChange): void {
    this.#revision = change.revision;
    const { events } = change;
    if (isLarge(events)) {
      for (const each of this.#subscribers) {
        if (events.count(each.bounds.lo, each.bounds.hi) > 0) each.changed(change, events.bytes);
      }
      return;
    }
    for (const event of events) {
      this.#index.eachContaining(event.key, (each) => each.changed(change, sizeOf(event)));
    }
  }
}

function sizeOf(event: KeyEvent): number {
  return eventBytesOf(event, { keysOnly: false, previous: true });
}
