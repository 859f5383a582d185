import { crc32 } from 'node:zlib';
import { type Entry, type EntryType, entryTypes, noBytes } from '../raft/entry.ts';
import type { HardState } from '../raft/persistence.ts';

/** A log index with its term and chain value (a running checksum of all records up to that index). */
export interface Position {
  readonly index: number;
  readonly term: number;
  readonly chain: number;
}

export interface EncodedRecord {
  readonly bytes: Buffer;
  readonly chain: number;
}

export type DecodedRecord =
  | { readonly type: 'entry'; readonly entry: Entry; readonly chain: number }
  | { readonly type: 'damaged'; readonly problem: string };

/**
 * Encodes one entry. Format, big-endian: version u8, entry type u8, appendedAt length u16,
 * extensions length u32, data length u32, index u64, term u64, the three byte strings, chain u32.
 *
 * The chain value is the CRC-32 of everything before it, seeded with the chain value of the
 * previous entry. A corrupt, missing, swapped or stale record therefore breaks the chain at its own
 * position or at the next.
 */
export function encodeRecord(
  entry: Entry,
  previousChain: number,
  allocate: (bytes: number) => Buffer = Buffer.allocUnsafe,
): EncodedRecord {
  const { data, extensions, appendedAt } = entry;
  const bodyEnd = headerBytes + data.length + extensions.length + appendedAt.length;
  const bytes = allocate(bodyEnd + chainBytes);
  bytes.writeUInt8(recordVersion, 0);
  bytes.writeUInt8(entry.type, 1);
  bytes.writeUInt16BE(appendedAt.length, 2);
  bytes.writeUInt32BE(extensions.length, 4);
  bytes.writeUInt32BE(data.length, 8);
  writeUint64(bytes, entry.index, 12);
  writeUint64(bytes, entry.term, 20);
  bytes.set(data, headerBytes);
  bytes.set(extensions, headerBytes + data.length);
  bytes.set(appendedAt, headerBytes + data.length + extensions.length);
  const chain = crc32(bytes.subarray(0, bodyEnd), previousChain);
  bytes.writeUInt32BE(chain, bodyEnd);
  return { bytes, chain };
}

/** Decodes an entry. Its byte strings are views of `bytes`. */
export function decodeRecord(bytes: Buffer, previousChain: number): DecodedRecord {
  if (bytes.length < headerBytes + chainBytes) return corrupt('record too short');
  const bodyEnd = bytes.length - chainBytes;
  const chain = bytes.readUInt32BE(bodyEnd);
  if (crc32(bytes.subarray(0, bodyEnd), previousChain) !== chain) {
    return corrupt('checksum mismatch');
  }
  if (bytes.readUInt8(0) !== recordVersion) return corrupt('unknown record version');
  const type = entryTypeOf(bytes.readUInt8(1));
  if (type === undefined) return corrupt('unknown entry type');
  const dataEnd = headerBytes + bytes.readUInt32BE(8);
  const extensionsEnd = dataEnd + bytes.readUInt32BE(4);
  if (extensionsEnd + bytes.readUInt16BE(2) !== bodyEnd)
    return corrupt('inconsistent field lengths');
  const entry: Entry = {
    index: Number(bytes.readBigUInt64BE(12)),
    term: Number(bytes.readBigUInt64BE(20)),
    type,
    data: bytes.subarray(headerBytes, dataEnd),
    extensions: viewOf(bytes, dataEnd, extensionsEnd),
    appendedAt: viewOf(bytes, extensionsEnd, bodyEnd),
  };
  return { type: 'entry', entry, chain };
}

/** Returns the end offset of the record at `start`, using only its header. Undefined if no record starts there. */
export function recordEnd(bytes: Buffer, start: number): number | undefined {
  if (start + headerBytes > bytes.length || bytes[start] !== recordVersion) return undefined;
  const strings =
    bytes.readUInt16BE(start + 2) + bytes.readUInt32BE(start + 4) + bytes.readUInt32BE(start + 8);
  return start + headerBytes + strings + chainBytes;
}

/** Returns the position before the first entry of a log that is empty or follows a snapshot. */
export function originAt(index: number, term: number): Position {
  const bytes = Buffer.allocUnsafe(16);
  writeUint64(bytes, index, 0);
  writeUint64(bytes, term, 8);
  return { index, term, chain: crc32(bytes) };
}

const recordVersion = 1;
const headerBytes = 28;
const chainBytes = 4;

export function writeUint64(bytes: Buffer, value: number, at: number): void {
  bytes.writeUInt32BE(Math.floor(value / 2 ** 32), at);
  bytes.writeUInt32BE(value >>> 0, at + 4);
}

function entryTypeOf(byte: number): EntryType | undefined {
  return Object.values(entryTypes).find((type) => type === byte);
}

/**
 * Returns a subarray of `bytes`, or a shared empty array if the range is empty. Sharing saves memory: almost every log
 * entry has two empty fields, and even an empty subarray object is as large as a small entry.
 */
function viewOf(bytes: Buffer, start: number, end: number): Uint8Array {
  return start === end ? noBytes : bytes.subarray(start, end);
}

function corrupt(problem: string): DecodedRecord {
  return { type: 'damaged', problem };
}

/**
 * The LevelDB key of the log's metadata record (`Head`). It sorts before all entries, so iteration returns it first.
 */
export const headKey = Buffer.from([0]);

export function entryKey(index: number): Buffer {
  const key = Buffer.allocUnsafe(entryKeyBytes);
  key[0] = entryPrefix;
  writeUint64(key, index, 1);
  return key;
}

/** Returns undefined if the key is not an entry key. */
export function indexOfKey(key: Buffer): number | undefined {
  if (key.length !== entryKeyBytes || key[0] !== entryPrefix) return undefined;
  return Number(key.readBigUInt64BE(1));
}

const entryPrefix = 1;
const entryKeyBytes = 9;

/**
 * The log's metadata record in LevelDB: the hard state and the log's bounds when the record was written. Later appends
 * to segment files may extend the log without updating it.
 */
export interface Head {
  /** Sequence number of writes to this directory. Starts at 1 and never decreases. */
  readonly generation: number;
  readonly nodeId: string;
  readonly hardState: HardState;
  /** The position just before the log's first entry. Everything up to this position is covered by a snapshot. */
  readonly base: Position;
  /** The position of the last entry, or `base` when there is none. */
  readonly last: Position;
  /** The last known commit index. Absent if written by release 0.1. */
  readonly commitIndex?: number | undefined;
}

/** Format: CRC-32 of the rest u32, version u8, JSON. */
export function encodeHead(head: Head): Buffer {
  const json = JSON.stringify(head);
  const bytes = Buffer.allocUnsafe(jsonOffset + Buffer.byteLength(json));
  bytes.writeUInt8(headVersion, checksumBytes);
  bytes.write(json, jsonOffset);
  bytes.writeUInt32BE(crc32(bytes.subarray(checksumBytes)), 0);
  return bytes;
}

/** Returns undefined if the bytes are not a valid head record. */
export function decodeHead(bytes: Buffer): Head | undefined {
  if (bytes.length <= jsonOffset) return undefined;
  if (crc32(bytes.subarray(checksumBytes)) !== bytes.readUInt32BE(0)) return undefined;
  if (bytes.readUInt8(checksumBytes) !== headVersion) return undefined;
  return JSON.parse(bytes.toString('utf8', jsonOffset)) as Head;
}

const headVersion = 1;
const checksumBytes = 4;
const jsonOffset = checksumBytes + 1;
