import type { ByteString } from '../../../shared/keys/byte-string.ts';
import { readLatin1, writeLatin1 } from '../latin1.ts';
import { fingerprintOf, keyOf, type PackedItem } from './packed-item.ts';
import { bytesOfSlots, noPage, type Owner, Page, pageBytesOf, type Slot } from './page.ts';

const limits = {
  /** Maximum items per leaf, and children per branch. */
  widthMax: 64,
  /**
   * Capacity of a growing leaf's page (item buffer), as a multiple of its items' size. A lower factor means more
   * copying.
   */
  growth: 1.2,
  /**
   * A leaf's item buffer is shrunk when its capacity exceeds the size of its items by this factor. The memory estimate
   * in footprint.ts depends on this value.
   */
  wasteMax: 1.28,
  /**
   * Ratio of capacity to used bytes after shrinking a leaf's buffer. The slack avoids reallocating on the next small
   * change.
   */
  shrunk: 1.1,
} as const;

export const pageWasteMax = limits.wasteMax;
export const { widthMax, growth: pageGrowth } = limits;

/** Buffer for editing a leaf's fingerprints. A leaf has one item too many before it is split. */
const scratch = Buffer.allocUnsafeSlow(widthMax + 1);

/** A leaf's items, sorted by key. Only the leaf's copy-on-write owner may modify them. */
export interface LeafItems {
  readonly owner: Owner;
  /**
   * The buffer that holds the items. It is shared with copies of the leaf, and may also contain replaced or removed
   * items.
   */
  page: Page;
  slots: Slot[];
  /**
   * A one-character hash of each key. By scanning these, a lookup usually reads only one item, whereas a binary search
   * would read six.
   */
  fingerprints: string;
}

export function itemAt({ page, slots }: LeafItems, index: number): PackedItem {
  return page.at(slots[index] as Slot);
}

/** Returns -1 if the key is not in the leaf. */
export function findItemIndex(
  { page, slots, fingerprints }: LeafItems,
  key: ByteString,
  fingerprint = fingerprintOf(key),
): number {
  let index = fingerprints.indexOf(fingerprint);
  while (index !== -1 && page.compareKey(slots[index] as Slot, key) !== 0) {
    index = fingerprints.indexOf(fingerprint, index + 1);
  }
  return index;
}

/** Index of the first item at or after the key. Checks the last item first, to speed up sequential inserts. */
export function lowerBound({ page, slots }: LeafItems, key: ByteString): number {
  let low = 0;
  let high = slots.length;
  for (let middle = high - 1; low < high; middle = (low + high) >>> 1) {
    if (page.compareKey(slots[middle] as Slot, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function insertItem(
  leaf: LeafItems,
  index: number,
  packed: PackedItem,
  fingerprint: string,
): void {
  // Leave no room for more items than the leaf can hold.
  const slot = addToPage(leaf, packed, Math.min(limits.growth, widthMax / leaf.slots.length));
  leaf.slots.splice(index, 0, slot);
  leaf.fingerprints = spliced(leaf.fingerprints, index, index, fingerprint);
}

/** Replaces the item at `index`. The new item must have the same key. */
export function replaceItem(leaf: LeafItems, index: number, packed: PackedItem): void {
  if (leaf.page.overwrite(leaf.slots[index] as Slot, packed, leaf.owner)) return;
  const slot = addToPage(leaf, packed, limits.growth);
  leaf.slots[index] = slot;
  shrinkIfSparse(leaf);
}

/** Removes the items at `indexes`, which must be in ascending order. */
export function removeItems(leaf: LeafItems, indexes: readonly number[]): void {
  const kept: string[] = [];
  let from = 0;
  for (const index of indexes) {
    leaf.slots.splice(index - kept.length, 1);
    kept.push(leaf.fingerprints.slice(from, index));
    from = index + 1;
  }
  kept.push(leaf.fingerprints.slice(from));
  leaf.fingerprints = kept.join('');
  shrinkIfSparse(leaf);
}

/** Builds a leaf's contents in a buffer with no spare capacity. The items must be sorted by key. */
export function createLeafItems(owner: Owner, items: readonly PackedItem[]): LeafItems {
  const page = new Page(
    items.reduce((sum, packed) => sum + pageBytesOf(packed), 0),
    owner,
  );
  const fingerprints = items.map((packed) => fingerprintOf(keyOf(packed))).join('');
  return { owner, page, slots: items.map((packed) => page.add(packed)), fingerprints };
}

/**
 * Removes the items at indexes [from, to) and returns them, copied into a new buffer. If `growth` is given, both
 * parts get buffers of that many times their size.
 */
export function takeItems(leaf: LeafItems, from: number, to: number, growth?: number): LeafItems {
  const { owner, page, slots, fingerprints } = leaf;
  const taken = {
    owner,
    page,
    slots: slots.slice(from, to),
    fingerprints: fingerprints.slice(from, to),
  };
  moveToNewPage(taken, 0, growth);
  leaf.slots = slots.toSpliced(from, to - from);
  leaf.fingerprints = spliced(fingerprints, from, to, '');
  if (growth === undefined) shrinkIfSparse(leaf);
  else moveToNewPage(leaf, 0, growth);
  return taken;
}

/** Appends the items of `next`, which is not modified. */
export function addItems(leaf: LeafItems, next: LeafItems): void {
  ensureCapacity(leaf, bytesOfSlots(next.slots), limits.growth);
  leaf.slots = leaf.slots.concat(leaf.page.addFrom(next.page, next.slots));
  leaf.fingerprints = spliced(next.fingerprints, 0, 0, leaf.fingerprints);
}

/** Compacts the live items into a new page with at least `freeBytes` of free space. */
export function moveToNewPage(leaf: LeafItems, freeBytes: number, growth = 1): void {
  const capacity = Math.floor(bytesOfSlots(leaf.slots) * growth) + freeBytes;
  const page = capacity === 0 ? noPage : new Page(capacity, leaf.owner);
  leaf.slots = page.addFrom(leaf.page, leaf.slots);
  leaf.page = page;
}

/** Adds the item to the page. May reallocate the page and replace `leaf.slots`. */
function addToPage(leaf: LeafItems, packed: PackedItem, growth: number): Slot {
  ensureCapacity(leaf, pageBytesOf(packed), growth);
  return leaf.page.add(packed);
}

function ensureCapacity(leaf: LeafItems, bytes: number, growth: number): void {
  if (leaf.page.freeBytes < bytes) moveToNewPage(leaf, bytes, growth);
}

function shrinkIfSparse(leaf: LeafItems): void {
  const { page, slots } = leaf;
  if (page !== noPage && page.capacity > limits.wasteMax * bytesOfSlots(slots))
    moveToNewPage(leaf, 0, limits.shrunk);
}

/**
 * Replaces the characters in [from, to) with `inserted`. Uses a buffer to get one flat string, because with `+` V8 would
 * keep a tree of five string objects.
 */
function spliced(text: string, from: number, to: number, inserted: string): string {
  writeLatin1(scratch, 0, text);
  scratch.copyWithin(from + inserted.length, to, text.length);
  writeLatin1(scratch, from, inserted);
  return readLatin1(scratch, 0, text.length + inserted.length - (to - from));
}
