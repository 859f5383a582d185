import { type ByteString, copyOf } from '../../shared/keys/byte-string.ts';
import type { FailedOutcome, LoggedOf, Write, WriteOutcome } from './commands/command.ts';
import { conditionHolds } from './commands/condition.ts';
import { applyIncrement, type CounterError } from './commands/increment.ts';
import { type Footprint, withLeases } from './footprint.ts';
import { type EventPart, Events, mergeEvents } from './history/events.ts';
import type { RevisionChange } from './history/history.ts';
import type { KeyRange } from './key-range.ts';
import { type Lease, Leases } from './leases.ts';
import { addValueType, type Stamp, valueTypeOf } from './stamp.ts';
import type { StateView, StoreState } from './store-state.ts';
import { bytesIn } from './tree/item-tree.ts';
import type { Item, Items, Lookup } from './tree/items.ts';
import type { PackedItem } from './tree/packed-item.ts';

type KeyspaceField = 'items' | 'leases' | 'lastLeaseId' | 'revision' | 'timeMs' | 'leaseClockMs';
type Content = Pick<Item, 'value' | 'expiresAtMs' | 'leaseId'> & {
  readonly valueType: number | undefined;
};
type NotFound = Extract<FailedOutcome, { type: 'notFound' }>;
type ConditionFailed = Extract<FailedOutcome, { type: 'conditionFailed' }>;

/** Holds the keys and leases and applies writes to them. All writes between two commits share one revision. */
export class Keyspace {
  readonly leases: Leases;
  /** Author metadata for subsequent writes. */
  stamp: Stamp | undefined;
  /**
   * False before cluster version 15, when even a touch drops the type. A key can have one then if an older release
   * restored a newer backup.
   */
  recordsValueTypes = false;
  readonly #items: Items;
  #revision: number;
  #timeMs: number;
  #leaseClockMs: number;
  /** Events since the last commit. */
  #events: EventPart[] | undefined;
  /** Whether a key may have several pending events: one was set twice, or deleted, which leaves no item to tell by. */
  #mayRepeatKeys = false;

  constructor(state: Pick<StoreState, KeyspaceField>) {
    this.leases = new Leases(state.leases, state.lastLeaseId);
    this.#items = state.items;
    this.#revision = state.revision;
    this.#timeMs = state.timeMs;
    this.#leaseClockMs = state.leaseClockMs;
    for (const [key, leaseId] of this.#items.leased()) this.leases.attach(leaseId, copyOf(key));
  }

  get size(): number {
    return this.#items.size;
  }

  /** Total size of all keys and values, excluding overhead. */
  get bytes(): number {
    return this.#items.bytes;
  }

  get footprint(): Footprint {
    return withLeases(this.#items.footprint, this.leases.size, this.leases.withKeys);
  }

  /** The revision of the last change, committed or not. */
  get revision(): number {
    return this.#events !== undefined ? this.#revision + 1 : this.#revision;
  }

  /** State machine time in Unix milliseconds. */
  get timeMs(): number {
    return this.#timeMs;
  }

  /** The lease clock in milliseconds. It advances only while the cluster has a leader. */
  get leaseClockMs(): number {
    return this.#leaseClockMs;
  }

  /** The earliest expiry time of any key with its own TTL, or Infinity if there is none. */
  get firstExpiryMs(): number {
    return this.#items.firstExpiryMs;
  }

  get(key: ByteString): Item | undefined {
    return this.#items.get(key);
  }

  bytesIn(range: KeyRange): number {
    return bytesIn(this.#items.root, range);
  }

  hasOverdue(start: ByteString, end: ByteString | undefined, timeMs: number): boolean {
    return this.#items.hasOverdue(start, end, timeMs);
  }

  /** Counts the keys in the range that have expired at `timeMs` but are not yet deleted, up to `countMax`. */
  countOverdue(range: KeyRange, timeMs: number, countMax: number): number {
    const keys = this.#items.overdue(range, timeMs);
    let count = 0;
    while (count < countMax && !keys.next().done) count += 1;
    return count;
  }

  /** The live tree. Unlike `items`, this does not trigger copy-on-write for the next write. */
  get root(): Items['root'] {
    return this.#items.root;
  }

  /** Returns a point-in-time copy of the items in O(1). */
  items(): Items {
    return this.#items.clone();
  }

  packed(key: ByteString): PackedItem | undefined {
    return this.#items.packed(key);
  }

  /** Returns a point-in-time view in O(1). */
  view(): Pick<StateView, KeyspaceField> {
    return {
      items: this.#items.clone(),
      leases: this.leases.view(),
      lastLeaseId: this.leases.lastId,
      revision: this.revision,
      timeMs: this.#timeMs,
      leaseClockMs: this.#leaseClockMs,
    };
  }

  /**
   * Advances the state machine clock to `timeMs` (never backward), and the lease expiry clock by `elapsedMs`. If
   * `elapsedMs` is undefined, as it is before cluster version 4, the lease clock is set to the state machine clock.
   */
  advance(timeMs: number, elapsedMs: number | undefined): void {
    if (timeMs > this.#timeMs) this.#timeMs = timeMs;
    this.#leaseClockMs = elapsedMs === undefined ? this.#timeMs : this.leaseExpiryAfter(elapsedMs);
  }

  /** The expiry time for a key written now with this TTL. */
  expiryAfter(ttlMs: number): number {
    return Math.min(this.#timeMs + ttlMs, Number.MAX_SAFE_INTEGER);
  }

  /** The expiry time, on the lease clock, for a lease granted or renewed now. */
  leaseExpiryAfter(ttlMs: number): number {
    return Math.min(this.#leaseClockMs + ttlMs, Number.MAX_SAFE_INTEGER);
  }

  /** Forces the next commit to create a revision even if nothing is written. */
  forceRevision(): void {
    this.#events ??= [];
  }

  /** Returns notFound if the set requires a lease or key that does not exist. */
  findMissing({ key, leaseId, leaseAlias, mustExist }: LoggedOf<'set'>): NotFound | undefined {
    const lease = leaseAlias ?? leaseId;
    if (lease !== undefined && !this.leases.term(lease)) return { type: 'notFound', what: 'lease' };
    return mustExist && !this.get(key) ? { type: 'notFound', what: 'key' } : undefined;
  }

  /** Commits and returns the pending changes, or undefined if there are none. */
  commit(): RevisionChange | undefined {
    const events = this.#events;
    if (events === undefined) return undefined;
    this.#revision += 1;
    this.#events = undefined;
    this.#mayRepeatKeys = false;
    return { revision: this.#revision, events: new Events(events, this.stamp) };
  }

  /** Merges the pending events into one net change per key, ordered by each key's last change. */
  mergeEvents(): void {
    if (this.#mayRepeatKeys && this.#events !== undefined && this.#events.length > 1)
      this.#events = mergeEvents(this.#events);
  }

  /** Writes if the condition holds. */
  write(write: Write<Buffer>): WriteOutcome | NotFound | ConditionFailed | CounterError {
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

  /** Deletes the key whose own TTL expires first. */
  expireFirst(): void {
    const key = this.#items.firstExpiring;
    if (key) this.#expire(key);
  }

  /** Deletes the keys of a range whose own TTL has expired. */
  expireIn(range: KeyRange): void {
    for (const key of [...this.#items.overdue(range, this.#timeMs)]) this.#expire(key);
  }

  #expire(key: ByteString): void {
    this.#remove(this.#items.lookUp(key), true);
  }

  /** Deletes a lease and its keys. Keys are deleted in byte order so that all nodes emit events in the same order. */
  deleteLease(lease: Lease): number {
    const { size, span } = lease.keys;
    if (span !== undefined) this.#addRemoval(this.#removeLeaseKeys(lease, span), true);
    this.leases.delete(lease);
    return size;
  }

  /**
   * Removes and returns a lease's keys. If no other keys lie between them, as is usual for a large lease, they are
   * removed as one range in O(log n).
   */
  #removeLeaseKeys({ keys }: Lease, { start, end }: KeyRange): Items {
    const { size } = keys;
    if (size > 1 && this.#items.count(start, end) === size)
      return this.#items.removeRange(start, end);
    return this.#items.removeKeys([...keys]);
  }

  #set(write: LoggedOf<'set'>): WriteOutcome | NotFound | ConditionFailed | CounterError {
    const { key, condition } = write;
    const found = this.#items.lookUp(key);
    const previous = found.item;
    if (condition !== undefined && !conditionHolds(condition, previous)) {
      return this.#conditionFailure(previous);
    }
    const missing = this.findMissing(write);
    if (missing !== undefined) return missing;
    if (write.increment !== undefined) return this.#increment(write, found, write.increment);
    this.#put(found, this.#contentOf(write, previous));
    const created = previous === undefined;
    const { revision } = this;
    return write.returnPrevious === true && previous !== undefined
      ? { type: 'set', revision, created, previous }
      : { type: 'set', revision, created };
  }

  #increment(write: LoggedOf<'set'>, found: Lookup, by: bigint): WriteOutcome | CounterError {
    const value = applyIncrement(write.key, found.item?.value, by);
    if (typeof value !== 'string') return value;
    this.#put(found, { ...this.#contentOf(write, found.item), value });
    return {
      type: 'set',
      revision: this.revision,
      created: found.item === undefined,
      counter: value,
    };
  }

  #contentOf(write: LoggedOf<'set'>, previous: Item | undefined): Content {
    const { ttlMs, leaseId, leaseAlias } = write;
    const kept = write.keepTtl ? previous : undefined;
    const lease = leaseAlias === undefined ? leaseId : this.leases.term(leaseAlias)?.id;
    const same = write.keepValue ? previous : undefined;
    return {
      value: same ? same.value : write.value,
      valueType: same ? valueTypeOf(same.stamp) : write.valueType,
      expiresAtMs: ttlMs === undefined ? (kept?.expiresAtMs ?? 0) : this.expiryAfter(ttlMs),
      leaseId: lease ?? kept?.leaseId ?? 0,
    };
  }

  #delete(write: LoggedOf<'delete'>): WriteOutcome | ConditionFailed {
    const { key, condition } = write;
    const found = this.#items.lookUp(key);
    const previous = found.item;
    if (condition !== undefined && !conditionHolds(condition, previous)) {
      return this.#conditionFailure(previous);
    }
    if (previous === undefined) return { type: 'delete', revision: this.revision, existed: false };
    this.#remove(found, false);
    const { revision } = this;
    return write.returnPrevious === true
      ? { type: 'delete', revision, existed: true, previous }
      : { type: 'delete', revision, existed: true };
  }

  #deleteRange({ start, end, returnPrevious }: LoggedOf<'deleteRange'>): WriteOutcome {
    const removed = this.#items.removeRange(start, end);
    for (const [key, leaseId] of removed.leased()) this.leases.detach(leaseId, key);
    const previous = returnPrevious && { previous: removed.clone().entries() };
    if (removed.size > 0) this.#addRemoval(removed, false);
    return { type: 'deleteRange', revision: this.revision, deleted: removed.size, ...previous };
  }

  #touch({ key, condition, ttlMs }: LoggedOf<'touch'>): WriteOutcome | NotFound | ConditionFailed {
    const found = this.#items.lookUp(key);
    const previous = found.item;
    if (condition !== undefined && !conditionHolds(condition, previous)) {
      return this.#conditionFailure(previous);
    }
    if (previous === undefined) return { type: 'notFound', what: 'key' };
    const expiresAtMs = ttlMs === 0 ? 0 : this.expiryAfter(ttlMs);
    const leaseId = ttlMs === 0 ? 0 : previous.leaseId;
    const { value, stamp } = previous;
    this.#put(found, { value, valueType: valueTypeOf(stamp), expiresAtMs, leaseId });
    return { type: 'touch', revision: this.revision, expiresAtMs };
  }

  #conditionFailure(current: Item | undefined): ConditionFailed {
    return { type: 'conditionFailed', revision: this.revision, current };
  }

  #put(found: Lookup, { value, valueType, expiresAtMs, leaseId }: Content): void {
    const previous = found.item;
    const { key } = found.position;
    const revision = this.#revision + 1;
    if (previous?.modRevision === revision) this.#mayRepeatKeys = true;
    const { stamp, recordsValueTypes } = this;
    let item: Item = {
      value,
      stamp: valueType && recordsValueTypes && stamp ? addValueType(stamp, valueType) : stamp,
      createRevision: previous === undefined ? revision : previous.createRevision,
      modRevision: revision,
      version: previous === undefined ? 1 : previous.version + versionStep(previous, revision),
      expiresAtMs,
      leaseId,
    };
    const leaseAlias = leaseId === 0 ? undefined : this.leases.term(leaseId)?.alias;
    if (leaseAlias !== undefined) item = { ...item, leaseAlias };
    const packed = this.#items.put(found, item);
    const leaseBefore = previous?.leaseId ?? 0;
    if (leaseBefore !== 0 && leaseBefore !== leaseId) this.leases.detach(leaseBefore, key);
    if (leaseId !== 0 && leaseId !== leaseBefore) this.leases.attach(leaseId, key);
    this.#addEvent({ item: packed, previous: found.packed, expired: false });
  }

  #remove({ position, item, packed }: Lookup, expired: boolean): void {
    if (item === undefined) return;
    this.#items.writeAt(position, undefined);
    if (item.leaseId !== 0) this.leases.detach(item.leaseId, position.key);
    this.#mayRepeatKeys = true;
    this.#addEvent({ item: undefined, previous: packed, expired });
  }

  /**
   * Records the deletion of the items in `removed`. A single item is stored as a plain event, since keeping its B-tree
   * would use more memory than the item itself.
   */
  #addRemoval(removed: Items, expired: boolean): void {
    this.#mayRepeatKeys = true;
    const [previous] = removed.size === 1 ? removed.allPacked() : [];
    this.#addEvent(previous ? { item: undefined, previous, expired } : { removed, expired });
  }

  #addEvent(event: EventPart): void {
    // Most revisions have one event, and `push` on an empty array would allocate capacity for 17.
    if (this.#events === undefined) this.#events = [event];
    else this.#events.push(event);
  }
}

/** Changing a key twice in one transaction increments its version only once. */
function versionStep({ modRevision }: Item, revision: number): number {
  return modRevision === revision ? 0 : 1;
}
