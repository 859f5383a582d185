import { type api, mokv } from '../../../src/api/gen/messages.js';
import type { KeyEvent } from '../../../src/node/kv/history/events.ts';
import { decodeAuthor, valueTypeOf } from '../../../src/node/kv/stamp.ts';
import type { Item } from '../../../src/node/kv/tree/items.ts';
import { stringOf } from '../../../src/shared/keys/stored-bytes.ts';
import type { StateHistory } from './state-history.ts';
import { check } from './violation.ts';

const { Kind } = mokv.v1.WatchResponse;
const { Type } = mokv.v1.WatchEvent;

/** A watch's filter and options. */
export interface WatchFilter {
  /** Whether the key is in the watched range and readable by the user. */
  has(key: string): boolean;
  readonly keysOnly: boolean;
  readonly previous: boolean;
}

/**
 * Checks I17 for one watch: its responses contain every matching change in the log exactly once, in order, and nothing
 * else. Partial-revision flags and progress notifications must be accurate.
 */
export class ChangeStream {
  readonly #name: string;
  readonly #log: StateHistory;
  readonly #wanted: WatchFilter;
  /** All changes up to this revision have been sent. */
  #revision: number;
  /** The remaining expected events from `#readRevision`, in reverse order. */
  #due: KeyEvent[] = [];
  #readRevision: number;
  readonly #initial: mokv.v1.IWatchEvent[] = [];

  /** The watch begins after `revision`. */
  constructor(name: string, log: StateHistory, wanted: WatchFilter, revision: number) {
    this.#name = name;
    this.#log = log;
    this.#wanted = wanted;
    this.#revision = revision;
    this.#readRevision = revision;
  }

  /** The first committed revision with a matching change that has not been sent. */
  get dueRevision(): number | undefined {
    while (this.#due.length === 0 && this.#readRevision < this.#log.revision) {
      this.#readRevision += 1;
      const events = [...(this.#log.changeAt(this.#readRevision)?.events ?? [])];
      this.#due = events.filter(({ key }) => this.#wanted.has(key)).reverse();
    }
    return this.#due.length > 0 ? this.#readRevision : undefined;
  }

  sent(response: mokv.v1.WatchResponse): void {
    const { kind, revision, events } = response;
    if (kind === Kind.CHANGES) this.#changes(response);
    else if (kind === Kind.PROGRESS) this.#progress(revision);
    else {
      this.#check(revision === this.#revision, () => `started after revision ${revision}`);
      if (kind === Kind.INITIAL) this.#initial.push(...events);
      if (kind === Kind.INITIAL_END) this.#checkInitial();
    }
  }

  /** Advances past revisions with no matching changes, as an unblocked watch does without sending a response. */
  passed(revision: number): void {
    const isSent = (this.dueRevision ?? Number.POSITIVE_INFINITY) > revision;
    if (isSent) this.#revision = Math.max(this.#revision, revision);
  }

  /** Checks that a COMPACTED error is justified, given that the node may have compacted up to `compactableRevision`. */
  compacted(compactableRevision: number): void {
    this.#check(
      this.#revision < compactableRevision,
      () =>
        `received COMPACTED from a node that should have all changes after revision ${compactableRevision}`,
    );
  }

  #changes({ events, revision, partial }: mokv.v1.WatchResponse): void {
    for (const event of events) this.#event(event);
    const last = events.at(-1)?.item?.modRevision;
    this.#check(
      revision === last,
      () => `received changes up to revision ${last} in a response for revision ${revision}`,
    );
    this.#check(
      partial === this.#due.length > 0,
      () => `received revision ${revision} wrongly marked ${partial ? 'partial' : 'complete'}`,
    );
    this.#revision = partial ? revision - 1 : revision;
  }

  #event({ type, item, previous, expired }: mokv.v1.IWatchEvent): void {
    const { dueRevision } = this;
    const due = this.#due.pop();
    const got = (): string => `received ${item?.key} at revision ${item?.modRevision}`;
    this.#check(
      due?.key === item?.key && dueRevision === item?.modRevision,
      () =>
        `${got()}, expected ${due === undefined ? 'no event' : `${due.key} at revision ${dueRevision}`}`,
    );
    this.#check(
      this.#isSame(type === Type.DELETE ? undefined : item, due?.item) &&
        this.#isSame(previous, this.#wanted.previous ? due?.previous : undefined) &&
        expired === due?.expired &&
        JSON.stringify({ ...item?.author }) ===
          JSON.stringify(due?.stamp ? decodeAuthor(due.stamp) : {}),
      () => `${got()}, but the event differs from the log`,
    );
  }

  #progress(revision: number): void {
    const due = this.dueRevision ?? this.#log.revision + 1;
    this.#check(
      this.#revision <= revision && revision < due,
      () => `received invalid progress revision ${revision} (next undelivered revision: ${due})`,
    );
    this.#revision = revision;
  }

  #checkInitial(): void {
    const keys = this.#log.keysAt(this.#revision).filter((key) => this.#wanted.has(key));
    const isSame = keys.every((key, at) => {
      const item = this.#initial[at]?.item;
      return item?.key === key && this.#isSame(item, this.#log.itemAt(key, this.#revision));
    });
    this.#check(
      isSame && keys.length === this.#initial.length,
      () => 'received initial keys that differ from the log',
    );
  }

  #isSame(got: api.IItem | null | undefined, item: Item | undefined): boolean {
    if (!got || !item) return !got && !item;
    if ((got.valueType ?? 0) !== valueTypeOf(item.stamp)) return false;
    const value = Buffer.from(got.value ?? []).toString('latin1');
    return (
      got.modRevision === item.modRevision &&
      value === (this.#wanted.keysOnly ? '' : stringOf(item.value))
    );
  }

  #check(isTrue: boolean, what: () => string): void {
    check(isTrue, 'I17', () => `${this.#name}, at revision ${this.#revision}, ${what()}`);
  }
}
