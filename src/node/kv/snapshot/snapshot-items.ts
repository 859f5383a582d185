import { limits } from '../../../shared/keys/size-limits.ts';
import { stringBytesMax } from '../../../shared/keys/stored-bytes.ts';
import type { Footprint } from '../footprint.ts';
import { Items } from '../tree/items.ts';
import type { KeyRecord } from '../tree/key-record.ts';
import { fingerprintOfBytes } from '../tree/packed-item.ts';
import { Page, type Slot, slotAt } from '../tree/page.ts';
import {
  add,
  emptySummary,
  type Summary,
  summaryOfShape,
  widthInOrder,
} from '../tree/tree-node.ts';

/**
 * Bulk-loads the item tree from key records, one leaf at a time. This dominates startup time, so records are copied
 * into pages verbatim without allocating strings or objects.
 */
export class ItemsReader {
  #items = new Items();
  #discarded = 0;
  /** Buffers the items of the leaf being built. */
  readonly #bytes = Buffer.allocUnsafeSlow(widthInOrder * stringBytesMax);
  #used = 0;
  #slots: Slot[] = [];
  #fingerprints: number[] = [];
  #summary: Summary = { ...emptySummary };
  readonly #lastKey = Buffer.allocUnsafeSlow(limits.keyBytesMax);
  #lastKeyBytes = 0;

  get size(): number {
    return this.#discarded + this.#items.size + this.#slots.length;
  }

  /** Memory used by the items read so far, excluding the leaf being built. */
  get footprint(): Footprint {
    return this.#items.footprint;
  }

  /** Frees the items read so far. They still count toward `size`, and later keys must still sort after them. */
  discard(): void {
    this.#discarded += this.items.size;
    this.#items = new Items();
  }

  /** All items added so far. */
  get items(): Items {
    this.#finishLeaf();
    return this.#items;
  }

  /**
   * Adds a key record from the snapshot. Returns false if the key is out of sort order. The caller must validate the
   * key length.
   */
  add(record: KeyRecord): boolean {
    if (!this.#advanceLastKey(record)) return false;
    const { bytes, start, end, keyStart, keyBytes } = record;
    if (end - start > stringBytesMax) this.#slots.push(record.packed());
    else {
      this.#slots.push(slotAt(this.#used, end - start));
      this.#used += bytes.copy(this.#bytes, this.#used, start, end);
    }
    this.#fingerprints.push(fingerprintOfBytes(bytes, keyStart, keyStart + keyBytes));
    add(this.#summary, summaryOfShape(record));
    if (this.#slots.length === widthInOrder) this.#finishLeaf();
    return true;
  }

  #advanceLastKey({ bytes, keyStart, keyBytes }: KeyRecord): boolean {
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
    // Copy the array to drop its spare capacity.
    const slots = this.#slots.slice();
    const fingerprints = String.fromCharCode(...this.#fingerprints);
    this.#items.append(
      (owner) => ({ owner, page: Page.of(bytes, owner), slots, fingerprints }),
      this.#summary,
    );
    this.#used = 0;
    this.#slots = [];
    this.#fingerprints = [];
    this.#summary = { ...emptySummary };
  }
}
