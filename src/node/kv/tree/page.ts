import { lengthBytes, writeLength } from '../../../api/record-splitter.ts';
import { type ByteString, bytesOf } from '../../../shared/keys/byte-string.ts';
import { readLatin1, writeLatin1 } from '../latin1.ts';
import { lengthDelimitedBytes, writeByteString, writeBytes } from '../protobuf-fields.ts';
import { KeyRecord } from './key-record.ts';
import {
  compareKey,
  compareKeyAt,
  type ItemShape,
  keyBytesAt,
  keyOf,
  type PackedItem,
  shapeOf,
  tags,
} from './packed-item.ts';

const limits = {
  /**
   * Number of bits in a `Slot` that hold the item's length (at most `stringBytesMax`). The offset uses another 20, so a
   * slot fits in a V8 small integer.
   */
  lengthBits: 11,
} as const;

const lengthMask = (1 << limits.lengthBits) - 1;

/**
 * An item's offset and length in a page, or the item itself. Large items keep their own Buffer to avoid costly copies.
 */
export type Slot = number | PackedItem;

/** A copy-on-write ownership token. Only the owner may modify a tree node or overwrite an item in a page. */
export type Owner = symbol;

const record = new KeyRecord();
/** Scratch buffer for copying items between pages. Grows to twice the size of the largest leaf page. */
let scratch = Buffer.alloc(0);

/**
 * Stores packed items in one off-heap buffer, so the garbage collector tracks one object instead of one per item
 * (docs/internals/decisions.md, "Copy-on-write B+ tree"). Any holder may append, since that does not affect existing
 * slots.
 */
export class Page {
  readonly #bytes: Buffer;
  readonly #owner: Owner | undefined;
  #used = 0;

  /** `capacity` must not exceed 1 MiB. */
  constructor(capacity: number, owner?: Owner) {
    this.#bytes = Buffer.allocUnsafeSlow(capacity);
    this.#owner = owner;
  }

  /** Creates an exactly sized page holding a copy of `bytes`. */
  static of(bytes: Buffer, owner?: Owner): Page {
    const page = new Page(bytes.length, owner);
    page.#used = bytes.copy(page.#bytes);
    return page;
  }

  get capacity(): number {
    return this.#bytes.length;
  }

  get freeBytes(): number {
    return this.#bytes.length - this.#used;
  }

  /** Returns a copy with no spare capacity. Existing slots remain valid. */
  shrinkToFit(): Page {
    return Page.of(this.#bytes.subarray(0, this.#used), this.#owner);
  }

  /** Returns the item in a slot. The result does not keep the page in memory. */
  at(slot: Slot): PackedItem {
    if (typeof slot !== 'number') return slot;
    const start = startOf(slot);
    return readLatin1(this.#bytes, start, start + lengthOf(slot)) as PackedItem;
  }

  /** Compares the item's key with `key` in byte order. */
  compareKey(slot: Slot, key: ByteString): number {
    if (typeof slot !== 'number') return compareKey(slot, key);
    return compareKeyAt(this.#bytes, startOf(slot), key);
  }

  read(slot: Slot, into: KeyRecord): void {
    if (typeof slot !== 'number') into.read(bytesOf(slot), 0, slot.length);
    else into.read(this.#bytes, startOf(slot), startOf(slot) + lengthOf(slot));
  }

  /** The result is valid until the next call, on any page. */
  shapeAt(slot: Slot): ItemShape {
    if (typeof slot !== 'number') return shapeOf(slot);
    this.read(slot, record);
    return record;
  }

  /** Copies the item to `target` and returns the end offset. */
  copyItem(slot: Slot, target: Buffer, at: number): number {
    if (typeof slot !== 'number') return writeBytes(target, at, slot);
    return at + this.#bytes.copy(target, at, startOf(slot), startOf(slot) + lengthOf(slot));
  }

  /** Like `copyItem`, for only the key field. */
  copyKey(slot: Slot, target: Buffer, at: number): number {
    if (typeof slot !== 'number') return writeByteString(target, at, tags.key, keyOf(slot));
    const start = startOf(slot);
    const end = start + lengthDelimitedBytes(keyBytesAt(this.#bytes, start));
    return at + this.#bytes.copy(target, at, start, end);
  }

  /** The page must have room for `pageBytesOf(packed)`. */
  add(packed: PackedItem): Slot {
    if (typeof packed !== 'string') return packed;
    writeLatin1(this.#bytes, this.#used, packed);
    return this.#allocate(packed.length);
  }

  /** Overwrites an item in place if the lengths match and `owner` owns the page. Returns whether it did. */
  overwrite(slot: Slot, packed: PackedItem, owner: Owner): boolean {
    if (owner !== this.#owner || typeof slot !== 'number') return false;
    if (typeof packed !== 'string' || lengthOf(slot) !== packed.length) return false;
    writeLatin1(this.#bytes, startOf(slot), packed);
    return true;
  }

  /** Copies items from another page and returns their new slots. */
  addFrom(source: Page, slots: readonly Slot[]): Slot[] {
    // A page that has only grown has no gaps to close.
    if (this.#used === 0 && bytesOfSlots(slots) === source.#used) {
      this.#used = source.#bytes.copy(this.#bytes, 0, 0, source.#used);
      return slots.slice();
    }
    // Gather the items in the scratch buffer, because copying within a buffer is much cheaper than copying between
    // buffers.
    if (scratch.length < 2 * source.capacity) scratch = Buffer.allocUnsafeSlow(2 * source.capacity);
    const buffer = scratch;
    buffer.set(source.#bytes);
    const start = this.#used;
    let [from, to, end] = [0, 0, source.capacity];
    const added = slots.map((slot) => {
      if (typeof slot !== 'number') return slot;
      // Adjacent items are copied in one call.
      if (startOf(slot) !== to) {
        buffer.copyWithin(end, from, to);
        end += to - from;
        from = startOf(slot);
      }
      to = startOf(slot) + lengthOf(slot);
      return this.#allocate(lengthOf(slot));
    });
    buffer.copyWithin(end, from, to);
    buffer.copy(this.#bytes, start, source.capacity, end + to - from);
    return added;
  }

  /**
   * Writes the items in `slots` to `chunk` as snapshot records and returns the end offset. The whole page is first
   * copied to the end of `chunk`, which must have room for it, because copying items within one buffer is twice as fast
   * as copying them between buffers.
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

  #allocate(length: number): number {
    const slot = slotAt(this.#used, length);
    this.#used += length;
    return slot;
  }
}

/** An empty page, shared by all branch nodes and empty leaves. */
export const noPage = new Page(0);

/** The page space an item needs. */
export function pageBytesOf(packed: PackedItem): number {
  return typeof packed === 'string' ? packed.length : 0;
}

/** The page space used by these slots. */
export function bytesOfSlots(slots: readonly Slot[]): number {
  let bytes = 0;
  for (const slot of slots) if (typeof slot === 'number') bytes += lengthOf(slot);
  return bytes;
}

export function itemBytesOf(slot: Slot): number {
  return typeof slot === 'number' ? lengthOf(slot) : slot.length;
}

export function slotAt(start: number, length: number): number {
  return (start << limits.lengthBits) | length;
}

function startOf(slot: number): number {
  return slot >> limits.lengthBits;
}

function lengthOf(slot: number): number {
  return slot & lengthMask;
}
