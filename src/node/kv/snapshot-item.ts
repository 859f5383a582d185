import type { ByteString } from '../../shared/byte-string.ts';
import { FieldReader, writeByteString, writeVarint } from '../../shared/protobuf-fields.ts';
import type { Item } from './items.ts';
import type { Undo } from './snapshot-history.ts';

/*
 * Writes and reads a key with its item as a mokv.v1.SnapshotRecord, with the same bytes as generated code but without
 * an object for the message: a snapshot has millions of them.
 */

/** The tags of a mokv.v1.SnapshotRecord. */
const tags = {
  key: 0x0a,
  value: 0x12,
  /** Tags of two bytes, which all end with the same one. */
  createRevision: 0x80,
  modRevision: 0x88,
  version: 0x90,
  expiresAtMs: 0x98,
  leaseId: 0xa0,
  leaseAlias: 0xaa,
  eventRevision: 0xb0,
  expired: 0xb8,
} as const;
const tagEnd = 0x01;

/** Two lengths of up to 5 bytes, six numbers of up to 8, an alias, a flag, and all tags. */
const overheadBytes = 100;

/** The most bytes that writeKeyRecord and writeEventFields take. */
export function keyRecordBytesMax(key: ByteString, { value }: Item): number {
  return overheadBytes + key.length + value.length;
}

/** Writes the record at `at` and returns where it ends. */
export function writeKeyRecord(chunk: Buffer, at: number, key: ByteString, item: Item): number {
  const { value, createRevision, modRevision, version, expiresAtMs, leaseId } = item;
  let end = writeByteString(chunk, at, tags.key, key);
  end = writeByteString(chunk, end, tags.value, value);
  end = writeNumber(chunk, end, tags.createRevision, createRevision);
  end = writeNumber(chunk, end, tags.modRevision, modRevision);
  end = writeNumber(chunk, end, tags.version, version);
  // proto3 has no bytes for a 0.
  if (expiresAtMs > 0) end = writeNumber(chunk, end, tags.expiresAtMs, expiresAtMs);
  if (leaseId > 0) end = writeNumber(chunk, end, tags.leaseId, leaseId);
  if (item.leaseAlias === undefined) return end;
  end = writeNumber(chunk, end, tags.leaseAlias, item.leaseAlias.length);
  return end + chunk.write(item.leaseAlias, end, 'latin1');
}

/** Makes an event of the record that ends at `at`, and returns where it ends then. */
export function writeEventFields(chunk: Buffer, at: number, { revision, expired }: Undo): number {
  const end = writeNumber(chunk, at, tags.eventRevision, revision);
  return expired ? writeNumber(chunk, end, tags.expired, 1) : end;
}

export interface KeyRecord extends Item {
  readonly key: ByteString;
}

/** Reads a key without an alias. Returns undefined for any other record; generated code reads it then. */
export function readKeyRecord(record: Buffer): KeyRecord | undefined {
  const fields = new FieldReader(record);
  const key = readBytes(fields, tags.key);
  const value = readBytes(fields, tags.value);
  const createRevision = readNumber(fields, tags.createRevision);
  const modRevision = readNumber(fields, tags.modRevision);
  const version = readNumber(fields, tags.version);
  const expiresAtMs = readNumber(fields, tags.expiresAtMs, 0);
  const leaseId = readNumber(fields, tags.leaseId, 0);
  if (key === undefined || value === undefined || fields.at !== record.length) return undefined;
  if (createRevision === undefined || modRevision === undefined || version === undefined) {
    return undefined;
  }
  if (expiresAtMs === undefined || leaseId === undefined) return undefined;
  return { key, value, createRevision, modRevision, version, expiresAtMs, leaseId };
}

function writeNumber(chunk: Buffer, at: number, tag: number, number: number): number {
  chunk[at] = tag;
  chunk[at + 1] = tagEnd;
  return writeVarint(chunk, at + 2, number);
}

function readBytes(fields: FieldReader, tag: number): ByteString | undefined {
  const { buffer } = fields;
  const end = fields.takes(tag, buffer.length) ? fields.fieldEnd(buffer.length) : undefined;
  if (end === undefined) return undefined;
  const bytes = buffer.toString('latin1', fields.at, end);
  fields.at = end;
  return bytes as ByteString;
}

/** An absent field has the value `absent`. */
function readNumber(fields: FieldReader, tag: number, absent?: number): number | undefined {
  const end = fields.buffer.length;
  return fields.takesBoth(tag, tagEnd, end) ? fields.varint(end) : absent;
}
