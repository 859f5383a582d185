import type { Stamp } from '../stamp.ts';
import type { PackedItem } from '../tree/packed-item.ts';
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
    for (let at = index === 0 ? 0 : (this.#ends[index - 1] ?? 0); at < end; at += 2) {
      parts.push(this.#partOf(this.#slots[at] as Slot | Removal, this.#slots[at + 1] as Slot));
    }
    return new Events(parts, this.#stamps[index]);
  }

  #partOf(item: Slot | Removal, previous: Slot): EventPart {
    if (typeof item === 'object' && 'removed' in item) return item;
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
        const item = this.#slotOf(part.item, part.expired ? expired : absent);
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

function totalPageBytes({ parts }: Events): number {
  let bytes = 0;
  for (const part of parts) {
    if ('removed' in part) continue;
    if (part.item !== undefined) bytes += pageBytesOf(part.item);
    if (part.previous !== undefined) bytes += pageBytesOf(part.previous);
  }
  return bytes;
}
