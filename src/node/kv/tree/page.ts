import { lengthBytes, writeLength } from '../../../api/record-splitter.ts';
import { type ByteString, bytesOf } from '../../../shared/keys/byte-string.ts';
import { KeyRecord } from './key-record.ts';
import { compareKey, compareKeyAt, expiryOf, type PackedItem } from './packed-item.ts';

const limits = {
  /**
   * The bits of a slot that hold the length, up to `stringBytesMax`. Another 20 hold the start, so that it stays a small
   * integer for V8.
   */
  lengthBits: 11,
} as const;

/** Where an item lies in a page, or the item itself. A long one keeps its own Buffer: copying it would be costly. */
export type Slot = number | PackedItem;

/** Only its owner changes a node of the tree, or overwrites an item in a page. */
export type Owner = symbol;

const record = new KeyRecord();
/** Grows to twice the largest page of a leaf. */
let scratch = Buffer.alloc(0);

/**
 * Packed items in one piece of memory outside of V8's heap, so that the garbage collector sees one object instead of
 * each of them (docs/internals/decisions.md, "Items lie in pages"). Everybody who has the page may add to it, because
 * that changes nothing that a slot refers to.
 */
export class Page {
  readonly #bytes: Buffer;
  readonly #owner: Owner | undefined;
  #used = 0;

  /** At most 1 MiB. */
  constructor(capacity: number, owner?: Owner) {
    this.#bytes = Buffer.allocUnsafeSlow(capacity);
    this.#owner = owner;
  }

  /** A full page with a copy of these bytes. */
  static of(bytes: Buffer, owner?: Owner): Page {
    const page = new Page(bytes.length, owner);
    page.#used = bytes.copy(page.#bytes);
    return page;
  }

  get capacity(): number {
    return this.#bytes.length;
  }

  get room(): number {
    return this.#bytes.length - this.#used;
  }

  /** A full page in which the slots of this one hold. */
  withoutRoom(): Page {
    return Page.of(this.#bytes.subarray(0, this.#used), this.#owner);
  }

  /** The result does not keep the page in memory. */
  at(slot: Slot): PackedItem {
    if (typeof slot !== 'number') return slot;
    const start = startOf(slot);
    return this.#bytes.toString('latin1', start, start + lengthOf(slot)) as PackedItem;
  }

  /** The byte order of the item's key and another one. */
  compareKey(slot: Slot, key: ByteString): number {
    if (typeof slot !== 'number') return compareKey(slot, key);
    return compareKeyAt(this.#bytes, startOf(slot), key);
  }

  read(slot: Slot, into: KeyRecord): void {
    if (typeof slot !== 'number') into.read(bytesOf(slot), 0, slot.length);
    else into.read(this.#bytes, startOf(slot), startOf(slot) + lengthOf(slot));
  }

  /** The `expiresAtMs` of the item. */
  expiryAt(slot: Slot): number {
    if (typeof slot !== 'number') return expiryOf(slot);
    this.read(slot, record);
    return record.expiresAtMs;
  }

  /** The page must have room for `pageBytesOf(packed)`. */
  add(packed: PackedItem): Slot {
    if (typeof packed !== 'string') return packed;
    this.#bytes.write(packed, this.#used, 'latin1');
    return this.#take(packed.length);
  }

  /** Puts an item in the place of one with the same length, if nobody else can see that. Returns whether it did. */
  overwrite(slot: Slot, packed: PackedItem, owner: Owner): boolean {
    if (owner !== this.#owner || typeof slot !== 'number') return false;
    if (typeof packed !== 'string' || lengthOf(slot) !== packed.length) return false;
    this.#bytes.write(packed, startOf(slot), 'latin1');
    return true;
  }

  /** Adds items of another page, and returns their slots in this one. */
  addFrom(source: Page, slots: readonly Slot[]): Slot[] {
    // The items are gathered in the scratch buffer, because a copy within one buffer is much cheaper than one between two.
    if (scratch.length < 2 * source.capacity) scratch = Buffer.allocUnsafeSlow(2 * source.capacity);
    const buffer = scratch;
    buffer.set(source.#bytes);
    const start = this.#used;
    let [from, to, end] = [0, 0, source.capacity];
    const added = slots.map((slot) => {
      if (typeof slot !== 'number') return slot;
      // Neighbors in the source are copied together.
      if (startOf(slot) !== to) {
        buffer.copyWithin(end, from, to);
        end += to - from;
        from = startOf(slot);
      }
      to = startOf(slot) + lengthOf(slot);
      return this.#take(lengthOf(slot));
    });
    buffer.copyWithin(end, from, to);
    buffer.copy(this.#bytes, start, source.capacity, end + to - from);
    return added;
  }

  /**
   * Writes items as the records of a snapshot, and returns where they end. After them the chunk needs room for the whole
   * page: a copy within one buffer takes half the time of one between two.
   */
  writeRecords(slots: readonly number[], chunk: Buffer, at: number): number {
    const copyStart = chunk.length - this.#used;
    this.#bytes.copy(chunk, copyStart, 0, this.#used);
    let end = at;
    for (const slot of slots) {
      const from = copyStart + startOf(slot);
      const start = end + lengthBytes;
      end = start + lengthOf(slot);
      chunk.copyWithin(start, from, from + lengthOf(slot));
      writeLength(chunk, start, end);
    }
    return end;
  }

  #take(length: number): number {
    const slot = slotAt(this.#used, length);
    this.#used += length;
    return slot;
  }
}

/** Branches and leaves without items share this page. */
export const noPage = new Page(0);

/** The room that an item would take in a page. */
export function pageBytesOf(packed: PackedItem): number {
  return typeof packed === 'string' ? packed.length : 0;
}

/** The room that these items take in their page. */
export function bytesOfSlots(slots: readonly Slot[]): number {
  let bytes = 0;
  for (const slot of slots) if (typeof slot === 'number') bytes += lengthOf(slot);
  return bytes;
}

export function slotAt(start: number, length: number): number {
  return (start << limits.lengthBits) | length;
}

function startOf(slot: number): number {
  return slot >> limits.lengthBits;
}

function lengthOf(slot: number): number {
  return slot & (2 ** limits.lengthBits - 1);
}
