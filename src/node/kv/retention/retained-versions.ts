import { versionSuffixBytes } from '../../../shared/keys/backup-size.ts';
import { type ByteString, bytesOf } from '../../../shared/keys/byte-string.ts';
import type { Footprint } from '../footprint.ts';
import { type KeyRange, rangeOfKey } from '../key-range.ts';
import { stripAuthor } from '../stamp.ts';
import type { ItemCursor, ItemRange } from '../tree/item-range.ts';
import { bytesIn } from '../tree/item-tree.ts';
import { type Item, Items } from '../tree/items.ts';
import { noItem, pack } from '../tree/packed-item.ts';
import { decodeRetained, encodeVersion, type RetainedVersion } from './retained-record.ts';

/**
 * Retained versions, sorted by key and revision. Uses the same tree as the live keys, which provides cloning, size
 * accounting and expiry ordering.
 */
export class RetainedVersions {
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

  get footprint(): Footprint {
    return this.#tree.footprint;
  }

  /** The earliest time a version expires, or Infinity if none will. */
  get firstDropMs(): number {
    return this.#tree.firstExpiryMs;
  }

  bytesIn(range: KeyRange): number {
    const [start, end] = toTreeRange(range);
    return bytesIn(this.#tree.root, { start, end });
  }

  /** The undecoded versions, for counting and measuring them. See `keyOfVersion`. */
  entries(range: KeyRange): ItemRange {
    return this.#tree.entries(...toTreeRange(range));
  }

  *in(range: KeyRange): Generator<RetainedVersion> {
    for (const [, stored] of this.entries(range)) yield decodeVersion(stored);
  }

  /** Returns the key's newest version, or with `nth` an older one, counting from 1. */
  lastOf(key: ByteString, nth = 1): RetainedVersion | undefined {
    const versions = this.#tree.entries(...toTreeRange(rangeOfKey(key)));
    const position = versions.length - nth;
    return position < 0 ? undefined : decodeVersion(versions.cursor().entryAt(position)[1]);
  }

  *records(): Generator<Uint8Array> {
    for (const [, { value }] of this.#tree.entries()) yield bytesOf(value);
  }

  /** Like `records`, but removes them as it goes. */
  *drain(): Generator<Uint8Array> {
    for (const piece of this.#tree.drain()) yield* new RetainedVersions(piece).records();
  }

  /** Replaces any existing version with the same key and revision. */
  put(version: RetainedVersion): void {
    const treeKey = toTreeKey(version);
    const stored = { ...noItem, value: encodeVersion(version), expiresAtMs: version.dropAtMs };
    this.#tree.write(treeKey, pack(treeKey, stored));
  }

  /** Keeps a key's newest `left` versions and replaces the older ones with a single placeholder (gap marker). */
  trim(key: ByteString, left: number): void {
    const versions = this.entries(rangeOfKey(key));
    const excess = versions.length - left;
    if (excess <= 0) return;
    const cursor = versions.cursor();
    const [firstTreeKey, first] = cursor.entryAt(0);
    const [lastTreeKey, last] = cursor.entryAt(excess - 1);
    this.#tree.removeRange(`${firstTreeKey}\0` as ByteString, `${lastTreeKey}\0` as ByteString);
    const { modRevision, stamp } = decodeVersion(first).item;
    this.put({
      ...decodeVersion(last),
      item: { ...noItem, modRevision, stamp: stripAuthor(stamp) },
    });
  }

  /** Drops all versions in the range in O(log n), without leaving placeholders for them. */
  drop(range: KeyRange): void {
    this.#tree.removeRange(...toTreeRange(range));
  }

  /** Drops and returns the version that expires first, which must exist. The key's earlier versions are dropped too. */
  dropFirst(): RetainedVersion {
    const treeKey = this.#tree.firstExpiring as ByteString;
    const version = decodeVersion(this.#tree.get(treeKey) as Item);
    this.#tree.removeRange(escapeKey(version.key), rangeOfKey(treeKey).end);
    return version;
  }

  /** Returns a copy-on-write clone in O(1). */
  clone(): RetainedVersions {
    return new RetainedVersions(this.#tree.clone());
  }
}

/**
 * Returns the B-tree key under which a version is stored: the escaped key followed by the NUL-padded revision in hex.
 */
function toTreeKey({ key, item }: RetainedVersion): ByteString {
  return (escapeKey(key) +
    item.modRevision.toString(16).padStart(versionSuffixBytes, '\0')) as ByteString;
}

export function keyOfVersion(entry: ItemCursor): ByteString {
  return entry.key().slice(0, -versionSuffixBytes).replaceAll('\0\x01', '\0') as ByteString;
}

function toTreeRange({ start, end }: KeyRange): [ByteString, ByteString | undefined] {
  return [escapeKey(start), end === undefined ? undefined : escapeKey(end)];
}

/**
 * Escapes NUL bytes in a key, preserving sort order. Versions are stored under the escaped key followed by two NULs and
 * the revision. An escaped key never contains two consecutive NULs, so all versions of "a" sort before those of any
 * longer key that starts with "a".
 */
function escapeKey(key: ByteString): ByteString {
  return key.replaceAll('\0', '\0\x01') as ByteString;
}

function decodeVersion({ value }: Item): RetainedVersion {
  return decodeRetained(bytesOf(value)) as RetainedVersion;
}
