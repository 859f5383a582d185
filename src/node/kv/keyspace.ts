import type { ByteString } from '../../shared/byte-string.ts';
import type { LoggedOf, Refused, Write, WriteOutcome } from './command.ts';
import { conditionHolds } from './condition.ts';
import type { KeyEvent, RevisionChange } from './history.ts';
import type { Cell, Item, ItemEntry, Items, ItemsView } from './items.ts';
import { Leases } from './leases.ts';
import { type Timed, TimeOrder } from './ordered-map.ts';
import type { StateView, StoreState } from './store-state.ts';

type KeyspaceField =
  | 'items'
  | 'bytes'
  | 'leases'
  | 'lastLeaseId'
  | 'revision'
  | 'timeMs'
  | 'leaseClockMs';
type Content = Pick<Item, 'value' | 'expiresAtMs' | 'leaseId'>;
type NotFound = Extract<Refused, { type: 'notFound' }>;
type ConditionFailed = Extract<Refused, { type: 'conditionFailed' }>;

/**
 * The keys and their leases, at a revision and a time, and what writes do to them. Everything that is written
 * between two commits happens at one revision.
 */
export class Keyspace {
  readonly leases: Leases;
  readonly #items: Items;
  readonly #expiries = new TimeOrder<ByteString>();
  #bytes: number;
  #revision: number;
  #timeMs: number;
  #leaseClockMs: number;
  /** Since the last commit. */
  #events: KeyEvent[] | undefined;

  constructor(state: Pick<StoreState, KeyspaceField>) {
    this.leases = new Leases(state.leases, state.lastLeaseId);
    this.#items = state.items;
    this.#bytes = state.bytes;
    this.#revision = state.revision;
    this.#timeMs = state.timeMs;
    this.#leaseClockMs = state.leaseClockMs;
    this.#items.forEach((key, item) => {
      if (isTimed(item)) this.#index(key, item);
    });
  }

  get size(): number {
    return this.#items.size;
  }

  /** Of all keys and values, without what it costs to hold them. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Of the last change. */
  get revision(): number {
    return this.#events !== undefined ? this.#revision + 1 : this.#revision;
  }

  /** The clock of the state machine, Unix milliseconds. */
  get timeMs(): number {
    return this.#timeMs;
  }

  /** The clock that leases run by, in milliseconds. It counts only the time in which the cluster had a leader. */
  get leaseClockMs(): number {
    return this.#leaseClockMs;
  }

  /** The key that expires first by a time of its own. */
  get firstExpiry(): Timed<ByteString> | undefined {
    return this.#expiries.first;
  }

  get(key: ByteString): Item | undefined {
    return this.#items.get(key);
  }

  /** The items as they are, unaffected by later changes. O(1). */
  items(): ItemsView {
    return this.#items.view();
  }

  /** The state as it is, unaffected by later changes. O(1). */
  view(): Pick<StateView, KeyspaceField> {
    return {
      items: this.#items.view(),
      bytes: this.#bytes,
      leases: this.leases.view(),
      lastLeaseId: this.leases.lastId,
      revision: this.revision,
      timeMs: this.#timeMs,
      leaseClockMs: this.#leaseClockMs,
    };
  }

  /** The clocks never go back. Without `elapsedMs` both are the same, as in the cluster versions before `etcd`. */
  advance(timeMs: number, elapsedMs: number | undefined): void {
    if (timeMs > this.#timeMs) this.#timeMs = timeMs;
    this.#leaseClockMs = elapsedMs === undefined ? this.#timeMs : this.leaseExpiryAfter(elapsedMs);
  }

  /** When a key expires that lives so long from now on. */
  expiryAfter(ttlMs: number): number {
    return Math.min(this.#timeMs + ttlMs, Number.MAX_SAFE_INTEGER);
  }

  /** The same for a lease, by the lease clock. */
  leaseExpiryAfter(ttlMs: number): number {
    return Math.min(this.#leaseClockMs + ttlMs, Number.MAX_SAFE_INTEGER);
  }

  /** Lets the next commit take a revision even if nothing is written. */
  takeRevision(): void {
    this.#events ??= [];
  }

  /** What a set needs and does not find; undefined when it can be done. */
  missingFor({ key, leaseId, leaseAlias, mustExist }: LoggedOf<'set'>): NotFound | undefined {
    const lease = leaseAlias ?? leaseId;
    if (lease !== undefined && !this.leases.term(lease)) return { type: 'notFound', what: 'lease' };
    return mustExist && !this.get(key) ? { type: 'notFound', what: 'key' } : undefined;
  }

  /** What was written since the last commit; undefined when nothing was. */
  commit(): RevisionChange | undefined {
    const events = this.#events;
    if (events === undefined) return undefined;
    this.#revision += 1;
    this.#events = undefined;
    return { revision: this.#revision, events };
  }

  /** Leaves one event for each key that differs from the last commit, in the order of the last changes. */
  mergeEvents(): void {
    if (this.#events !== undefined && this.#events.length > 1) this.#events = merged(this.#events);
  }

  /** Writes if the condition holds. */
  write(write: Write<ByteString>): WriteOutcome | NotFound | ConditionFailed {
    switch (write.type) {
      case 'set':
        return this.#set(write);
      case 'delete':
        return this.#delete(write);
      case 'deleteRange':
        return this.#deleteRange(write);
      case 'touch':
        return this.#touch(write);
    }
  }

  /** Deletes an existing key because its time, or that of its lease, is over. */
  expire(key: ByteString): void {
    const cell = this.#items.cell(key);
    if (cell !== undefined) this.#remove(cell, true);
  }

  #set(write: LoggedOf<'set'>): WriteOutcome | NotFound | ConditionFailed {
    const { key, condition } = write;
    const cell = this.#items.cell(key);
    const previous = cell?.item;
    if (condition !== undefined && !conditionHolds(condition, previous)) {
      return this.#failed(previous);
    }
    const missing = this.missingFor(write);
    if (missing !== undefined) return missing;
    this.#put(key, cell, this.#contentOf(write, previous));
    const created = previous === undefined;
    const { revision } = this;
    return write.returnPrevious === true && previous !== undefined
      ? { type: 'set', revision, created, previous }
      : { type: 'set', revision, created };
  }

  #contentOf(write: LoggedOf<'set'>, previous: Item | undefined): Content {
    const { ttlMs, leaseId, leaseAlias } = write;
    const kept = write.keepTtl ? previous : undefined;
    const lease = leaseAlias === undefined ? leaseId : this.leases.term(leaseAlias)?.id;
    return {
      value: write.keepValue && previous ? previous.value : write.value,
      expiresAtMs: ttlMs === undefined ? (kept?.expiresAtMs ?? 0) : this.expiryAfter(ttlMs),
      leaseId: lease ?? kept?.leaseId ?? 0,
    };
  }

  #delete(write: LoggedOf<'delete'>): WriteOutcome | ConditionFailed {
    const { key, condition } = write;
    const cell = this.#items.cell(key);
    if (condition !== undefined && !conditionHolds(condition, cell?.item)) {
      return this.#failed(cell?.item);
    }
    if (cell === undefined) return { type: 'delete', revision: this.revision, existed: false };
    this.#remove(cell, false);
    const { revision } = this;
    return write.returnPrevious === true
      ? { type: 'delete', revision, existed: true, previous: cell.item }
      : { type: 'delete', revision, existed: true };
  }

  #deleteRange({ start, end, returnPrevious }: LoggedOf<'deleteRange'>): WriteOutcome {
    const keysBefore = this.size;
    const previous: ItemEntry[] | undefined = returnPrevious ? [] : undefined;
    this.#items.removeRange(start, end, (cell) => {
      previous?.push([cell.key, cell.item]);
      this.#removed(cell, false);
    });
    const deleted = keysBefore - this.size;
    return { type: 'deleteRange', revision: this.revision, deleted, ...(previous && { previous }) };
  }

  #touch({ key, condition, ttlMs }: LoggedOf<'touch'>): WriteOutcome | NotFound | ConditionFailed {
    const cell = this.#items.cell(key);
    const previous = cell?.item;
    if (condition !== undefined && !conditionHolds(condition, previous)) {
      return this.#failed(previous);
    }
    if (previous === undefined) return { type: 'notFound', what: 'key' };
    const expiresAtMs = ttlMs === 0 ? 0 : this.expiryAfter(ttlMs);
    const leaseId = ttlMs === 0 ? 0 : previous.leaseId;
    this.#put(key, cell, { value: previous.value, expiresAtMs, leaseId });
    return { type: 'touch', revision: this.revision, expiresAtMs };
  }

  #failed(current: Item | undefined): ConditionFailed {
    return { type: 'conditionFailed', revision: this.revision, current };
  }

  #put(key: ByteString, cell: Cell | undefined, { value, expiresAtMs, leaseId }: Content): void {
    const previous = cell?.item;
    const revision = this.#revision + 1;
    let item: Item = {
      value,
      createRevision: previous === undefined ? revision : previous.createRevision,
      modRevision: revision,
      version: previous === undefined ? 1 : previous.version + versionStep(previous, revision),
      expiresAtMs,
      leaseId,
    };
    const leaseAlias = leaseId === 0 ? undefined : this.leases.term(leaseId)?.alias;
    if (leaseAlias !== undefined) item = { ...item, leaseAlias };
    // The string of the command is another copy of a key that is stored already, and must not be kept.
    const stored = cell?.key ?? key;
    if (cell === undefined || previous === undefined) {
      this.#bytes += key.length + value.length;
      this.#items.add(key, item);
    } else {
      this.#bytes += value.length - previous.value.length;
      this.#items.replace(cell, item);
      if (isTimed(previous)) this.#unindex(stored, previous);
    }
    if (isTimed(item)) this.#index(stored, item);
    this.#addEvent({ key: stored, item, previous, expired: false });
  }

  #remove(cell: Cell, expired: boolean): void {
    this.#items.remove(cell);
    this.#removed(cell, expired);
  }

  #removed({ key, item }: Cell, expired: boolean): void {
    this.#bytes -= key.length + item.value.length;
    if (isTimed(item)) this.#unindex(key, item);
    this.#addEvent({ key, item: undefined, previous: item, expired });
  }

  #index(key: ByteString, { expiresAtMs, leaseId }: Item): void {
    if (expiresAtMs !== 0) this.#expiries.add(expiresAtMs, key);
    if (leaseId !== 0) this.leases.attach(leaseId, key);
  }

  #unindex(key: ByteString, { expiresAtMs, leaseId }: Item): void {
    if (expiresAtMs !== 0) this.#expiries.delete(expiresAtMs, key);
    if (leaseId !== 0) this.leases.detach(leaseId, key);
  }

  #addEvent(event: KeyEvent): void {
    // Most revisions have one event, and an array that grows by `push` reserves room for 17.
    if (this.#events === undefined) this.#events = [event];
    else this.#events.push(event);
  }
}

/** Most keys neither expire nor have a lease, and need no index. */
function isTimed({ expiresAtMs, leaseId }: Item): boolean {
  return expiresAtMs !== 0 || leaseId !== 0;
}

/** A transaction that changes a key twice makes one version of it. */
function versionStep({ modRevision }: Item, revision: number): number {
  return modRevision === revision ? 0 : 1;
}

function merged(events: readonly KeyEvent[]): KeyEvent[] {
  const byKey = new Map<ByteString, KeyEvent>();
  for (const event of events) {
    const { key, item } = event;
    const earlier = byKey.get(key);
    const previous = earlier === undefined ? event.previous : earlier.previous;
    // A map leaves a key that it has in its place, so the key is deleted to move it to the end.
    byKey.delete(key);
    if (item !== undefined || previous !== undefined) byKey.set(key, { ...event, previous });
  }
  return [...byKey.values()];
}
