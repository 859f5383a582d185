import type { ByteString } from '../../../shared/keys/byte-string.ts';
import { fingerprintOf, keyOf, type PackedItem } from './packed-item.ts';
import { bytesOfSlots, noPage, type Owner, Page, pageBytesOf, type Slot } from './page.ts';

const limits = {
  /** The size of a page for a leaf that grows, as a multiple of its items. Less room means more copies. */
  growth: 1.2,
  /** A page that is larger than so many times its items is replaced. The footprint depends on it. */
  wasteMax: 1.28,
  /** The size of the page that replaces it, which leaves room for a change in either direction. */
  shrunk: 1.1,
} as const;

export const pageWasteMax = limits.wasteMax;

/** The items of a leaf, in the order of their keys. Only the owner may call the functions that change them. */
export interface LeafItems {
  readonly owner: Owner;
  /** Copies of the leaf share it. It also holds items that were replaced or removed. */
  page: Page;
  slots: Slot[];
  /** A character for each item's key: a search mostly reads one item from memory, where a binary one reads six. */
  fingerprints: string;
}

export function itemAt({ page, slots }: LeafItems, place: number): PackedItem {
  return page.at(slots[place] as Slot);
}

/** -1 when the leaf does not have the key. */
export function placeOfItem(
  { page, slots, fingerprints }: LeafItems,
  key: ByteString,
  fingerprint = fingerprintOf(key),
): number {
  let place = fingerprints.indexOf(fingerprint);
  while (place !== -1 && page.compareKey(slots[place] as Slot, key) !== 0) {
    place = fingerprints.indexOf(fingerprint, place + 1);
  }
  return place;
}

/** The first item at or after the key. The end is tried first, for keys that come in order. */
export function placeFrom({ page, slots }: LeafItems, key: ByteString): number {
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
  place: number,
  packed: PackedItem,
  fingerprint: string,
): void {
  const slot = added(leaf, packed);
  leaf.slots.splice(place, 0, slot);
  leaf.fingerprints = spliced(leaf.fingerprints, place, place, fingerprint);
}

/** The new item must have the same key. */
export function replaceItem(leaf: LeafItems, place: number, packed: PackedItem): void {
  if (leaf.page.overwrite(leaf.slots[place] as Slot, packed, leaf.owner)) return;
  const slot = added(leaf, packed);
  leaf.slots[place] = slot;
  dropWaste(leaf);
}

/** The places must be in order. */
export function removeItems(leaf: LeafItems, places: readonly number[]): void {
  const kept: string[] = [];
  let from = 0;
  for (const place of places) {
    leaf.slots.splice(place - kept.length, 1);
    kept.push(leaf.fingerprints.slice(from, place));
    from = place + 1;
  }
  kept.push(leaf.fingerprints.slice(from));
  leaf.fingerprints = kept.join('');
  dropWaste(leaf);
}

/** The items of a new leaf, in a full page. They must be in the order of their keys. */
export function leafItemsOf(owner: Owner, items: readonly PackedItem[]): LeafItems {
  const page = new Page(
    items.reduce((sum, packed) => sum + pageBytesOf(packed), 0),
    owner,
  );
  const fingerprints = items.map((packed) => fingerprintOf(keyOf(packed))).join('');
  return { owner, page, slots: items.map((packed) => page.add(packed)), fingerprints };
}

/** Removes the items from one place to before another, and returns them in a page of their own. */
export function takeItems(leaf: LeafItems, from: number, to: number): LeafItems {
  const { owner, page, slots, fingerprints } = leaf;
  const taken = {
    owner,
    page,
    slots: slots.slice(from, to),
    fingerprints: fingerprints.slice(from, to),
  };
  moveToNewPage(taken, 0);
  leaf.slots = slots.toSpliced(from, to - from);
  leaf.fingerprints = spliced(fingerprints, from, to, '');
  dropWaste(leaf);
  return taken;
}

/** Adds the items of the next leaf, which stays as it is. */
export function addItems(leaf: LeafItems, next: LeafItems): void {
  makeRoom(leaf, bytesOfSlots(next.slots));
  leaf.slots = leaf.slots.concat(leaf.page.addFrom(next.page, next.slots));
  leaf.fingerprints = spliced(next.fingerprints, 0, 0, leaf.fingerprints);
}

/** Leaves the page with room for so many bytes, and with nothing that was replaced or removed. */
export function moveToNewPage(leaf: LeafItems, roomBytes: number, growth = 1): void {
  const capacity = Math.floor(bytesOfSlots(leaf.slots) * growth) + roomBytes;
  const page = capacity === 0 ? noPage : new Page(capacity, leaf.owner);
  leaf.slots = page.addFrom(leaf.page, leaf.slots);
  leaf.page = page;
}

/** It may give the leaf other slots. */
function added(leaf: LeafItems, packed: PackedItem): Slot {
  makeRoom(leaf, pageBytesOf(packed));
  return leaf.page.add(packed);
}

function makeRoom(leaf: LeafItems, bytes: number): void {
  if (leaf.page.room < bytes) moveToNewPage(leaf, bytes, limits.growth);
}

function dropWaste(leaf: LeafItems): void {
  const { page, slots } = leaf;
  if (page !== noPage && page.capacity > limits.wasteMax * bytesOfSlots(slots))
    moveToNewPage(leaf, 0, limits.shrunk);
}

/** `+` would leave a tree of strings, which are five objects instead of one. */
function spliced(text: string, from: number, to: number, inserted: string): string {
  return [text.slice(0, from), inserted, text.slice(to)].join('');
}
