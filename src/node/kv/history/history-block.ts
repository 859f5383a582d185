import type { Stamp } from '../stamp.ts';
import type { EventFields, PackedItem } from '../tree/packed-item.ts';
import { Page, pageBytesOf, type Slot } from '../tree/page.ts';
import { type EventPart, Events, type Removal } from './events.ts';

const limits = {
  pageBytes: 64 * 1024,
  /** Maximum size of the off-heap buffer (`Page`) for a block's items. Items that do not fit are kept as strings. */
  pageBytesMax: 1024 * 1024,
  /** Maximum block size. Kept small because a block stays in memory until its last revision is evicted. */
  bytesMax: 512 * 1024,
  /**
   * When a block stops accepting revisions, its buffer is shrunk if more than this many bytes are unused. Unused bytes
   * occupy memory without counting toward the history size limit.
   */
  slackBytesMax: 8 * 1024,
} as const;

/**
 * Sentinels stored in `#slots` in place of an item: `expired` if the key was deleted by expiry, and `absent` for any
 * other missing item.
 */
const absent = -1;
const expired = -2;

/** What it takes to undo an event. Only the last event of each revision has an `eventStamp`. */
export interface Undo extends EventFields {
  readonly page: Page;
  /** The item that the event replaced, or the new item if the event created its key. */
  readonly slot: Slot;
  readonly isCreation: boolean;
}

/**
 * Holds the events of consecutive revisions, with their items in one off-heap buffer. Append-only, so it can be shared
 * with point-in-time views.
 */
export class HistoryBlock {
  readonly #first: number;
  #page: Page;
  /**
   * Two slots per event: the new item and the previous item. A bulk deletion stores its `Removal` in the first slot and
   * `absent` in the second.
   */
  readonly #slots: (Slot | Removal)[] = [];
  /** For each revision, the index in `#slots` at which its events end. */
  readonly #ends: number[] = [];
  /** The number of events in each revision. */
  readonly #lengths: number[] = [];
  /** Each revision's contribution to the history size, in bytes. */
  readonly #sizes: number[] = [];
  readonly #stamps: (Stamp | undefined)[] = [];
  #bytes = 0;

  constructor(revision: number, events: Events, bytes: number) {
    this.#first = revision;
    const needed = Math.min(totalPageBytes(events), limits.pageBytesMax);
    // Large items have their own buffers, so allocate no shared buffer space if the first revision has only large
    // items.
    this.#page = new Page(needed === 0 ? 0 : Math.max(needed, limits.pageBytes));
    this.#push(events, bytes);
  }

  /** This block's contribution to the history size. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The last revision. */
  get last(): number {
    return this.#first + this.#ends.length - 1;
  }

  /** Adds the next revision, unless the block is full. Returns whether it did. */
  add(events: Events, bytes: number): boolean {
    if (this.#bytes >= limits.bytesMax || totalPageBytes(events) > this.#page.freeBytes) {
      if (this.#page.freeBytes > limits.slackBytesMax) this.#page = this.#page.shrinkToFit();
      return false;
    }
    this.#push(events, bytes);
    return true;
  }

  bytesAt(revision: number): number {
    return this.#sizes[revision - this.#first] ?? 0;
  }

  /** Counts the events after `revision`. */
  eventsAfter(revision: number): number {
    const later = this.#lengths.slice(Math.max(revision + 1 - this.#first, 0));
    return later.reduce((sum, length) => sum + length, 0);
  }

  eventsAt(revision: number): Events {
    const index = revision - this.#first;
    const end = this.#ends[index] ?? 0;
    const parts: EventPart[] = [];
    for (let at = this.#startOf(index); at < end; at += 2) {
      parts.push(this.#partOf(this.#slots[at] as Slot | Removal, this.#slots[at + 1] as Slot));
    }
    return new Events(parts, this.#stamps[index]);
  }

  /** Yields this block's events in the revisions (after, last], newest first, without reading their items. */
  *undoLog(after: number, last: number): Generator<Undo, void, undefined> {
    const oldest = Math.max(after + 1 - this.#first, 0);
    for (let index = Math.min(last, this.last) - this.#first; index >= oldest; index -= 1) {
      const eventRevision = this.#first + index;
      let eventStamp = this.#stamps[index];
      for (let at = this.#startOf(index + 1) - 2; at >= this.#startOf(index); at -= 2) {
        const item = this.#slots[at] as Slot | Removal;
        if (!isRemoval(item)) {
          yield this.#undoOf(item, this.#slots[at + 1] as Slot, eventRevision, eventStamp);
          eventStamp = undefined;
          continue;
        }
        for (const previous of item.removed.packedReversed()) {
          yield this.#undoOf(deletionOf(item), previous, eventRevision, eventStamp);
          eventStamp = undefined;
        }
      }
    }
  }

  #undoOf(item: Slot, previous: Slot, eventRevision: number, eventStamp: Stamp | undefined): Undo {
    const isCreation = previous === absent;
    const slot = isCreation ? item : previous;
    return {
      page: this.#page,
      slot,
      isCreation,
      eventRevision,
      expired: item === expired,
      eventStamp,
    };
  }

  /** The index in `#slots` at which the events of this block's nth revision start. */
  #startOf(index: number): number {
    return index === 0 ? 0 : (this.#ends[index - 1] ?? 0);
  }

  #partOf(item: Slot | Removal, previous: Slot): EventPart {
    if (isRemoval(item)) return item;
    return {
      item: item === absent || item === expired ? undefined : this.#page.at(item),
      previous: previous === absent ? undefined : this.#page.at(previous),
      expired: item === expired,
    };
  }

  #push(events: Events, bytes: number): void {
    for (const part of events.parts) {
      if ('removed' in part) this.#slots.push(part, absent);
      else {
        const item = this.#slotOf(part.item, deletionOf(part));
        this.#slots.push(item, this.#slotOf(part.previous, absent));
      }
    }
    this.#ends.push(this.#slots.length);
    this.#lengths.push(events.length);
    this.#sizes.push(bytes);
    this.#stamps.push(events.stamp);
    this.#bytes += bytes;
  }

  #slotOf(packed: PackedItem | undefined, otherwise: number): Slot {
    if (packed === undefined) return otherwise;
    return pageBytesOf(packed) > this.#page.freeBytes ? packed : this.#page.add(packed);
  }
}

function isRemoval(slot: Slot | Removal): slot is Removal {
  return typeof slot === 'object' && 'removed' in slot;
}

/** The sentinel that stands for the new item of a deleted key. */
function deletionOf(part: EventPart): number {
  return part.expired ? expired : absent;
}

function totalPageBytes({ parts }: Events): number {
  let bytes = 0;
  for (const part of parts) {
    if ('removed' in part) continue;
    if (part.item !== undefined) bytes += pageBytesOf(part.item);
    if (part.previous !== undefined) bytes += pageBytesOf(part.previous);
  }
  return bytes;
}
