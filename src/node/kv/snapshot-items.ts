import { FieldReader, varintBytes } from '../../shared/protobuf-fields.ts';
import { limits } from '../../shared/size-limits.ts';
import { Items } from './items.ts';
import { fingerprintOfBytes, type PackedItem, tagEnd, tags } from './packed-item.ts';
import { itemBytesMax, Page, type Slot, slotAt } from './page.ts';
import { add, nothing, type Summary, widthInOrder } from './tree-node.ts';

/**
 * Builds the items of a store from the records of its keys, a leaf at a time. A start spends most of its time here, so
 * a record goes into its page as it is, and no string or object is made of it.
 */
export class ItemsReader {
  readonly #items = new Items();
  /** The items of the next leaf. */
  readonly #bytes = Buffer.allocUnsafeSlow(widthInOrder * itemBytesMax);
  #used = 0;
  #slots: Slot[] = [];
  #fingerprints: number[] = [];
  #summary: Summary = { ...nothing };
  readonly #lastKey = Buffer.allocUnsafeSlow(limits.keyBytesMax);
  #lastKeyBytes = 0;

  get size(): number {
    return this.#items.size + this.#slots.length;
  }

  /** All that were added so far. */
  get items(): Items {
    this.#finishLeaf();
    return this.#items;
  }

  /** The key must have a valid length. Returns false when it does not come after the last one. */
  add(record: KeyRecord): boolean {
    if (!this.#takeKey(record)) return false;
    const { bytes, start, end, keyStart, keyBytes, valueBytes, leaseId, expiresAtMs } = record;
    if (end - start > itemBytesMax) this.#slots.push(record.packed());
    else {
      this.#slots.push(slotAt(this.#used, end - start));
      this.#used += bytes.copy(this.#bytes, this.#used, start, end);
    }
    this.#fingerprints.push(fingerprintOfBytes(bytes, keyStart, keyStart + keyBytes));
    add(this.#summary, {
      size: 1,
      bytes: keyBytes + valueBytes,
      leased: leaseId === 0 ? 0 : 1,
      firstExpiryMs: expiresAtMs || nothing.firstExpiryMs,
    });
    if (this.#slots.length === widthInOrder) this.#finishLeaf();
    return true;
  }

  #takeKey({ bytes, keyStart, keyBytes }: KeyRecord): boolean {
    const last = this.#lastKey;
    const shorter = Math.min(keyBytes, this.#lastKeyBytes);
    let at = 0;
    while (at < shorter && last[at] === bytes[keyStart + at]) at += 1;
    const isAfter =
      at === shorter
        ? keyBytes > this.#lastKeyBytes
        : (bytes[keyStart + at] as number) > (last[at] as number);
    for (; at < keyBytes; at += 1) last[at] = bytes[keyStart + at] as number;
    this.#lastKeyBytes = keyBytes;
    return isAfter;
  }

  #finishLeaf(): void {
    if (this.#slots.length === 0) return;
    const bytes = this.#bytes.subarray(0, this.#used);
    // The copies have no spare room.
    const [slots, fingerprints] = [this.#slots.slice(), this.#fingerprints.slice()];
    this.#items.append(
      (owner) => ({ owner, page: Page.of(bytes, owner), slots, fingerprints }),
      this.#summary,
    );
    this.#used = 0;
    this.#slots = [];
    this.#fingerprints = [];
    this.#summary = { ...nothing };
  }
}

/** The record of a key that was read last. One object serves for all of them. */
export class KeyRecord {
  #fields = new FieldReader(Buffer.alloc(0));
  start = 0;
  end = 0;
  keyStart = 0;
  keyBytes = 0;
  valueBytes = 0;
  createRevision = 0;
  modRevision = 0;
  version = 0;
  expiresAtMs = 0;
  leaseId = 0;

  get bytes(): Buffer {
    return this.#fields.buffer;
  }

  packed(): PackedItem {
    return this.bytes.toString('latin1', this.start, this.end) as PackedItem;
  }

  /** Reads what `pack` writes. Returns false for any other record. */
  read(bytes: Buffer, start: number, end: number): boolean {
    if (bytes !== this.bytes) this.#fields = new FieldReader(bytes);
    const fields = this.#fields;
    fields.at = start;
    this.start = start;
    this.end = end;
    this.keyBytes = fields.takes(tags.key, end) ? this.#skipBytes() : -1;
    this.keyStart = fields.at - this.keyBytes;
    if (this.keyBytes < 0 || this.keyStart !== start + 1 + varintBytes(this.keyBytes)) return false;
    this.valueBytes = fields.takes(tags.value, end) ? this.#skipBytes() : -1;
    this.createRevision = this.#number(tags.createRevision);
    this.modRevision = this.#number(tags.modRevision);
    this.version = this.#number(tags.version);
    this.expiresAtMs = this.#number(tags.expiresAtMs);
    this.leaseId = this.#number(tags.leaseId);
    if (fields.takesBoth(tags.leaseAlias, tagEnd, end) && this.#skipBytes() <= 0) return false;
    return this.valueBytes >= 0 && fields.at === end;
  }

  /** Returns their number, or -1 when they do not end within the record. */
  #skipBytes(): number {
    const fields = this.#fields;
    const fieldEnd = fields.fieldEnd(this.end);
    if (fieldEnd === undefined) return -1;
    const length = fieldEnd - fields.at;
    fields.at = fieldEnd;
    return length;
  }

  /** 0 when the field does not come next. One that cannot be read leaves the reader behind the end. */
  #number(tag: number): number {
    const fields = this.#fields;
    if (!fields.takesBoth(tag, tagEnd, this.end)) return 0;
    const number = fields.varint(this.end);
    if (number === undefined) fields.at = this.end + 1;
    return number ?? 0;
  }
}
