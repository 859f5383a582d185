import { versionSuffixBytes } from '../../../shared/keys/backup-size.ts';
import { type ByteString, bytesOf } from '../../../shared/keys/byte-string.ts';
import type { StoreFootprint } from '../footprint.ts';
import { type KeyRange, rangeOfKey } from '../key-range.ts';
import { onlyTimeOf } from '../stamp.ts';
import { type Item, Items } from '../tree/items.ts';
import { noItem, pack } from '../tree/packed-item.ts';
import { decodeKept, encodeVersion, type KeptVersion } from './kept-record.ts';

/**
 * Retained versions, sorted by key and revision. Uses the same tree as the live keys, which provides cloning, size
 * accounting and expiry ordering.
 */
export class KeptVersions {
  readonly #tree: Items;

  constructor(tree = new Items()) {
    this.#tree = tree;
  }

  get root(): Items['root'] {
    return this.#tree.root;
  }

  get size(): number {
    return this.#tree.size;
  }

  get bytes(): number {
    return this.#tree.bytes;
  }

  get footprint(): StoreFootprint {
    return this.#tree.footprint;
  }

  /** The earliest time a version expires, or Infinity if none will. */
  get firstDropMs(): number {
    return this.#tree.firstExpiryMs;
  }

  bytesIn(range: KeyRange): number {
    return this.#tree.clone().removeRange(...placesOf(range)).bytes;
  }

  *in(range: KeyRange): Generator<KeptVersion> {
    for (const [, stored] of this.#tree.entries(...placesOf(range))) yield versionIn(stored);
  }

  lastOf(key: ByteString): KeptVersion | undefined {
    const [last] = this.#tree.entries(...placesOf(rangeOfKey(key))).reversed();
    return last && versionIn(last[1]);
  }

  *records(): Generator<Uint8Array> {
    for (const [, { value }] of this.#tree.entries()) yield bytesOf(value);
  }

  /** Like `records`, but removes them as it goes. */
  *drain(): Generator<Uint8Array> {
    for (const piece of this.#tree.drain()) yield* new KeptVersions(piece).records();
  }

  /** Replaces any existing version with the same key and revision. */
  put(version: KeptVersion): void {
    const place = placeOf(version);
    const stored = { ...noItem, value: encodeVersion(version), expiresAtMs: version.dropAtMs };
    this.#tree.write(place, pack(place, stored));
  }

  /** Keeps a key's newest `left` versions and replaces the older ones with a single placeholder (gap marker). */
  trim(key: ByteString, left: number): void {
    const versions = this.#tree.entries(...placesOf(rangeOfKey(key)));
    const excess = versions.length - left;
    if (excess <= 0) return;
    const cursor = versions.cursor();
    const [firstPlace, first] = cursor.entryAt(0);
    const [lastPlace, last] = cursor.entryAt(excess - 1);
    this.#tree.removeRange(`${firstPlace}\0` as ByteString, `${lastPlace}\0` as ByteString);
    const { modRevision, stamp } = versionIn(first).item;
    this.put({ ...versionIn(last), item: { ...noItem, modRevision, stamp: onlyTimeOf(stamp) } });
  }

  /** Drops all versions in the range in O(log n), without leaving placeholders for them. */
  drop(range: KeyRange): void {
    this.#tree.removeRange(...placesOf(range));
  }

  /** Drops and returns the version that expires first, which must exist. The key's earlier versions are dropped too. */
  dropFirst(): KeptVersion {
    const place = this.#tree.firstExpiring as ByteString;
    const version = versionIn(this.#tree.get(place) as Item);
    this.#tree.removeRange(escaped(version.key), rangeOfKey(place).end);
    return version;
  }

  /** Returns a copy-on-write clone in O(1). */
  clone(): KeptVersions {
    return new KeptVersions(this.#tree.clone());
  }
}

/** The key of a version in the tree. */
function placeOf({ key, item }: KeptVersion): ByteString {
  return (escaped(key) +
    item.modRevision.toString(16).padStart(versionSuffixBytes, '\0')) as ByteString;
}

function placesOf({ start, end }: KeyRange): [ByteString, ByteString | undefined] {
  return [escaped(start), end === undefined ? undefined : escaped(end)];
}

/** Order-preserving escaping that never emits two consecutive NULs, so a key's versions sort before any longer key. */
function escaped(key: ByteString): ByteString {
  return key.replaceAll('\0', '\0\x01') as ByteString;
}

function versionIn({ value }: Item): KeptVersion {
  return decodeKept(bytesOf(value)) as KeptVersion;
}
