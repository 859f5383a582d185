import type { ByteString } from '../../../shared/keys/byte-string.ts';
import {
  copySlice,
  type StoredBytes,
  sliceStored,
  stringBytesMax,
  stringOf,
} from '../../../shared/keys/stored-bytes.ts';
import { readLatin1 } from '../latin1.ts';
import {
  lengthDelimitedBytes,
  writeByteString,
  writeBytes,
  writeVarint,
} from '../protobuf-fields.ts';
import { isStampSize, type Stamp, stampBytesMax } from '../stamp.ts';

/** A key's value and metadata. Revisions are assigned by the state machine and are the same on every node. */
export interface Item {
  readonly value: StoredBytes;
  /** The author of the last change. Undefined if the change predates cluster version 7. */
  readonly stamp?: Stamp | undefined;
  readonly createRevision: number;
  readonly modRevision: number;
  /** Starts at 1 and is incremented on every change. */
  readonly version: number;
  /** Expiry time on the state machine clock, in Unix milliseconds, or 0 if the key never expires. */
  readonly expiresAtMs: number;
  /** The attached lease, or 0 if none. */
  readonly leaseId: number;
  /** The lease's alias. Stored on the item because items in the history outlive their leases. */
  readonly leaseAlias?: string;
}

/** Placeholder for a missing item. */
export const noItem: Item = {
  value: '' as ByteString,
  createRevision: 0,
  modRevision: 0,
  version: 0,
  expiresAtMs: 0,
  leaseId: 0,
};

/**
 * A key and its item, encoded together as a mokv.v1.SnapshotRecord (docs/internals/decisions.md, "Copy-on-write B+
 * tree"). Keys and values extracted from it share its memory.
 */
export type PackedItem = StoredBytes & { readonly __packed: unique symbol };

/** Protobuf tags of mokv.v1.SnapshotRecord. */
export const tags = {
  key: 0x0a,
  value: 0x12,
  stamp: 0x22,
  /**
   * The fields from here on have two-byte tags. Only the first byte is listed, because the second is always `tagEnd`.
   */
  createRevision: 0x80,
  modRevision: 0x88,
  version: 0x90,
  expiresAtMs: 0x98,
  leaseId: 0xa0,
  leaseAlias: 0xaa,
  eventRevision: 0xb0,
  expired: 0xb8,
  eventStamp: 0xc2,
} as const;
export const tagEnd = 0x01;

/** Worst-case overhead: two 5-byte lengths, five 8-byte numbers, a lease alias, author metadata and all tags. */
const overheadBytes = 103 + stampBytesMax;
/**
 * Maximum encoded size of an item's five numeric fields (create and mod revisions, version, expiry time and lease ID),
 * including their tags.
 */
export const numbersBytesMax = 50;
/** Maximum size of an event's revision, expired flag and author metadata, including tags. */
export const eventFieldsBytesMax = 17 + stampBytesMax;

/** Buffer for assembling small items. Concatenating strings is three times slower. */
const scratch = Buffer.allocUnsafeSlow(stringBytesMax + overheadBytes);

export function pack(key: ByteString, item: Item): PackedItem {
  const { value } = item;
  if (key.length + value.length <= stringBytesMax) {
    const end = writeItem(scratch, key, item);
    if (end <= stringBytesMax) return readLatin1(scratch, 0, end) as PackedItem;
  }
  const contentBytes = lengthDelimitedBytes(key.length) + lengthDelimitedBytes(value.length);
  const packed: StoredBytes = Buffer.allocUnsafeSlow(
    contentBytes + writeMetadata(scratch, 0, item),
  );
  writeItem(packed, key, item);
  return packed as PackedItem;
}

function writeItem(buffer: Buffer, key: ByteString, item: Item): number {
  const keyEnd = writeByteString(buffer, 0, tags.key, key);
  return writeMetadata(buffer, writeByteString(buffer, keyEnd, tags.value, item.value), item);
}

function writeMetadata(buffer: Buffer, start: number, item: Item): number {
  const { leaseAlias, stamp } = item;
  let end = stamp === undefined ? start : writeByteString(buffer, start, tags.stamp, stamp);
  end = writeNumbers(buffer, end, item);
  if (leaseAlias !== undefined) {
    end = writeNumber(buffer, end, tags.leaseAlias, leaseAlias.length);
    end += buffer.write(leaseAlias, end, 'latin1');
  }
  return end;
}

/** Writes the item's numeric fields at `start` and returns the end offset. */
export function writeNumbers(buffer: Buffer, start: number, item: Omit<Item, 'value'>): number {
  const { createRevision, modRevision, version, expiresAtMs, leaseId } = item;
  let end = writeNumber(buffer, start, tags.createRevision, createRevision);
  end = writeNumber(buffer, end, tags.modRevision, modRevision);
  end = writeNumber(buffer, end, tags.version, version);
  // proto3 omits zero values.
  if (expiresAtMs > 0) end = writeNumber(buffer, end, tags.expiresAtMs, expiresAtMs);
  return leaseId > 0 ? writeNumber(buffer, end, tags.leaseId, leaseId) : end;
}

/** Completes a record whose key field ends at `at` with the fields of `noItem`, and returns the end offset. */
export function writeNoItem(chunk: Buffer, at: number): number {
  return writeNumbers(chunk, writeByteString(chunk, at, tags.value, noItem.value), noItem);
}

/** Appends the event fields to the record that ends at `at`, and returns the new end offset. */
export function writeEventFields(
  chunk: Buffer,
  at: number,
  { eventRevision, expired, eventStamp }: EventFields,
): number {
  let end = writeNumber(chunk, at, tags.eventRevision, eventRevision);
  if (expired) end = writeNumber(chunk, end, tags.expired, 1);
  if (eventStamp === undefined) return end;
  return writeBytes(chunk, writeNumber(chunk, end, tags.eventStamp, eventStamp.length), eventStamp);
}

function writeNumber(buffer: Buffer, at: number, tag: number, number: number): number {
  buffer[at] = tag;
  buffer[at + 1] = tagEnd;
  return writeVarint(buffer, at + 2, number);
}

/** Read offset shared by the functions below. A reader object would cost an allocation per key. */
let at = 0;

export function unpack(packed: PackedItem): Item {
  skipKey(packed);
  const value = readBytes(packed, readLength(packed));
  const item: Item = {
    value,
    stamp: readStampField(packed, readStampLength(packed)),
    createRevision: readNumber(packed, tags.createRevision),
    modRevision: readNumber(packed, tags.modRevision),
    version: readNumber(packed, tags.version),
    expiresAtMs: readNumber(packed, tags.expiresAtMs),
    leaseId: readNumber(packed, tags.leaseId),
  };
  const aliasLength = readNumber(packed, tags.leaseAlias);
  return aliasLength === 0
    ? item
    : { ...item, leaseAlias: stringOf(readBytes(packed, aliasLength)) };
}

/**
 * A decoded mokv.v1.SnapshotRecord. It holds either a current key, or a history event together with the item that the
 * event replaced.
 */
export interface ItemRecord extends EventFields {
  readonly packed: PackedItem;
  readonly item: Omit<Item, 'value'>;
}

export interface EventFields {
  /** The event's revision, or 0 if the record holds a key instead of an event. */
  readonly eventRevision: number;
  readonly expired: boolean;
  readonly eventStamp: Stamp | undefined;
}

/**
 * Fast path for decoding a snapshot record written by `pack`, optionally followed by `writeEventFields`. Returns
 * undefined for any other record or for an item with a lease alias, in which case the caller uses the general decoder.
 */
export function readItemRecord(bytes: Buffer, start: number, end: number): ItemRecord | undefined {
  const all = sliceStored(bytes, start, end) as PackedItem;
  skipKey(all);
  if (byteAt(all, 0) !== tags.key || byteAt(all, at) !== tags.value) return undefined;
  const item = unpack(all);
  const itemBytes = at;
  const eventRevision = readNumber(all, tags.eventRevision);
  const expired = readNumber(all, tags.expired) !== 0;
  const eventStamp = readStampField(all, readNumber(all, tags.eventStamp));
  if (at !== all.length || item.leaseAlias !== undefined) return undefined;
  const packed = copySlice(bytes, start, start + itemBytes) as PackedItem;
  return { packed, item, eventRevision, expired, eventStamp };
}

export function keyOf(packed: PackedItem): ByteString {
  at = 0;
  return stringOf(readBytes(packed, readLength(packed)));
}

/** Compares the item's key with `key` in byte order, without allocating a string. */
export function compareKey(packed: PackedItem, key: ByteString): number {
  if (typeof packed !== 'string') return compareKeyAt(packed, 0, key);
  const length = keyBytesOf(packed);
  const start = at;
  const shorter = Math.min(length, key.length);
  for (let offset = 0; offset < shorter; offset += 1) {
    const difference = packed.charCodeAt(start + offset) - key.charCodeAt(offset);
    if (difference !== 0) return difference;
  }
  return length - key.length;
}

/** Like `compareKey`, for an item at offset `start` in a page. */
export function compareKeyAt(page: Buffer, start: number, key: ByteString): number {
  const length = keyBytesAt(page, start);
  const keyStart = start + (length < 128 ? 2 : 3);
  const shorter = Math.min(length, key.length);
  for (let offset = 0; offset < shorter; offset += 1) {
    const difference = (page[keyStart + offset] as number) - key.charCodeAt(offset);
    if (difference !== 0) return difference;
  }
  return length - key.length;
}

/** Like `keyBytesOf`, for an item at offset `start` in a page. The key length varint is one or two bytes. */
export function keyBytesAt(page: Buffer, start: number): number {
  const first = page[start + 1] as number;
  return first < 128 ? first : (first & 127) | ((page[start + 2] as number) << 7);
}

/** Returns a one-character hash of a key. Lookups in a B+ tree leaf scan these hashes before comparing full keys. */
export function fingerprintOf(key: ByteString): string {
  let hash = 0;
  for (let offset = 0; offset < key.length; offset += 1)
    hash = mixByte(hash, key.charCodeAt(offset));
  return String.fromCharCode(finishHash(hash));
}

/** Like `fingerprintOf`, but reads from a buffer and returns a byte. */
export function fingerprintOfBytes(bytes: Buffer, start: number, end: number): number {
  let hash = 0;
  for (let offset = start; offset < end; offset += 1) hash = mixByte(hash, bytes[offset] as number);
  return finishHash(hash);
}

function mixByte(hash: number, byte: number): number {
  return Math.imul(hash + byte, 0x9e3779b1);
}

/** Reduces the hash to a byte. Its top byte alone barely depends on the second-to-last character of the key. */
function finishHash(hash: number): number {
  return Math.imul(hash ^ (hash >>> 16), 0x85ebca6b) >>> 24;
}

export function hasKey(packed: PackedItem, key: ByteString): boolean {
  return keyBytesOf(packed) === key.length && compareKey(packed, key) === 0;
}

function keyBytesOf(packed: PackedItem): number {
  at = 0;
  return readLength(packed);
}

/** The size of the key and the value together. */
export function contentBytesOf(packed: PackedItem): number {
  const keyBytes = keyBytesOf(packed);
  at += keyBytes;
  return keyBytes + readLength(packed);
}

export function valueBytesOf(packed: PackedItem): number {
  skipKey(packed);
  return readLength(packed);
}

/** Returns the encoded key and value fields. */
export function contentFieldsOf(packed: PackedItem): StoredBytes {
  skipContent(packed);
  return sliceStored(packed, 0, at);
}

/** Reads `expiresAtMs` without unpacking the item. */
export function expiryOf(packed: PackedItem): number {
  return shapeOf(packed).expiresAtMs;
}

export function leaseIdOf(packed: PackedItem): number {
  return shapeOf(packed).leaseId;
}

/** The item properties needed to compute subtree totals. */
export interface ItemShape extends Pick<Item, 'expiresAtMs' | 'leaseId'> {
  readonly keyBytes: number;
  readonly valueBytes: number;
  readonly stampBytes: number;
}

export function shapeOf(packed: PackedItem): ItemShape {
  const keyBytes = keyBytesOf(packed);
  at += keyBytes;
  const valueBytes = readLength(packed);
  at += valueBytes;
  const stampBytes = readStampLength(packed);
  at += stampBytes;
  skipNumber(packed, tags.createRevision);
  skipNumber(packed, tags.modRevision);
  skipNumber(packed, tags.version);
  const expiresAtMs = readNumber(packed, tags.expiresAtMs);
  return {
    keyBytes,
    valueBytes,
    stampBytes,
    expiresAtMs,
    leaseId: readNumber(packed, tags.leaseId),
  };
}

function skipContent(packed: PackedItem): void {
  skipKey(packed);
  const valueBytes = readLength(packed);
  at += valueBytes;
}

function skipNumber(packed: PackedItem, tag: number): void {
  if (at === packed.length || byteAt(packed, at) !== tag) return;
  let last = at + 2;
  while (byteAt(packed, last) > 127) last += 1;
  at = last + 1;
}

function skipKey(packed: PackedItem): void {
  const keyBytes = keyBytesOf(packed);
  at += keyBytes;
}

/** Skips a one-byte tag and reads the length that follows. */
function readLength(packed: PackedItem): number {
  at += 1;
  return readVarint(packed);
}

function readStampLength(packed: PackedItem): number {
  return at < packed.length && byteAt(packed, at) === tags.stamp ? readLength(packed) : 0;
}

function readStampField(packed: PackedItem, length: number): Stamp | undefined {
  return isStampSize(length) ? (readBytes(packed, length) as Stamp) : undefined;
}

function readBytes(packed: PackedItem, length: number): StoredBytes {
  at += length;
  return sliceStored(packed, at - length, at);
}

/** Returns 0 if the field is absent. */
function readNumber(packed: PackedItem, tag: number): number {
  if (at + 2 >= packed.length || byteAt(packed, at) !== tag) return 0;
  if (byteAt(packed, at + 1) !== tagEnd) return 0;
  at += 2;
  return readVarint(packed);
}

/**
 * Reads a varint at the shared read offset, `at`. If the varint is truncated or too large, signals the error by moving
 * `at` past the end of the item.
 */
function readVarint(packed: PackedItem): number {
  let number = 0;
  // Fast path: up to four bytes fit in a V8 small integer, which avoids a heap-allocated double.
  for (let shift = 0; shift < 28 && at < packed.length; shift += 7) {
    const byte = byteAt(packed, at);
    at += 1;
    number |= (byte & 127) << shift;
    if (byte < 128) return number;
  }
  return readLongVarint(packed, number);
}

function readLongVarint(packed: PackedItem, low: number): number {
  let number = low;
  for (let scale = 2 ** 28; at < packed.length && scale < 2 ** 53; scale *= 128) {
    const byte = byteAt(packed, at);
    at += 1;
    number += (byte & 127) * scale;
    if (byte < 128 && number <= Number.MAX_SAFE_INTEGER) return number;
  }
  at = packed.length + 1;
  return 0;
}

function byteAt(packed: PackedItem, offset: number): number {
  return typeof packed === 'string' ? packed.charCodeAt(offset) : (packed[offset] as number);
}
