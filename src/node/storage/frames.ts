import { crc32 } from 'node:zlib';
import { recordEnd, writeUint64 } from './log-records.ts';

/** The entries from one write, as stored in a segment. */
export interface Frame {
  /** The write's sequence number (see `Head.generation`). */
  readonly generation: number;
  /** The commit index at the time of the write, or 0 if unknown. */
  readonly commitIndex: number;
  /**
   * Whether the write also updates the log's metadata record (`Head`) in LevelDB. If so, this frame takes effect only
   * once that record is written.
   */
  readonly awaitsHead: boolean;
  readonly firstIndex: number;
  /** The records of one or more consecutive entries. */
  readonly records: readonly Buffer[];
}

export interface DecodedFrame extends Frame {
  /** The frame's end offset in its segment. */
  readonly end: number;
}

/** A segment loaded into memory. */
export interface SegmentBytes {
  readonly number: number;
  readonly bytes: Buffer;
}

/**
 * Encodes the header of a frame at offset `start` in a segment. Format, big-endian: CRC-32 u32, total frame length u32,
 * generation u64, commit index u64, first index u64, awaitsHead u8.
 *
 * The checksum covers the rest of the frame and is seeded with the segment number and offset. The same bytes are
 * therefore invalid anywhere else, such as inside a value or in a stale block from a deleted segment.
 */
export function encodeFrameHeader(frame: Frame, segment: number, start: number): Buffer {
  const { records } = frame;
  const header = Buffer.allocUnsafe(headerBytes);
  const length = records.reduce((sum, record) => sum + record.length, headerBytes);
  header.writeUInt32BE(length, offsets.length);
  writeUint64(header, frame.generation, offsets.generation);
  writeUint64(header, frame.commitIndex, offsets.commitIndex);
  writeUint64(header, frame.firstIndex, offsets.firstIndex);
  header[offsets.awaitsHead] = frame.awaitsHead ? 1 : 0;
  let checksum = crc32(header.subarray(offsets.length), seedOf(segment, start));
  for (const record of records) checksum = crc32(record, checksum);
  header.writeUInt32BE(checksum, 0);
  return header;
}

/** Yields a segment's frames, stopping at the first invalid one. The records share memory with the segment. */
export function* decodeFrames(segment: SegmentBytes): Generator<DecodedFrame, void, undefined> {
  for (let frame = frameAt(segment, 0); frame; frame = frameAt(segment, frame.end)) yield frame;
}

/** Whether there are any nonzero bytes at or after this offset. */
export function hasTrailingData({ bytes }: SegmentBytes, offset: number): boolean {
  return !bytes.subarray(offset).equals(Buffer.alloc(bytes.length - offset));
}

/** Whether a valid frame starts after this offset. If so, bad data at the offset is not just a torn final write. */
export function hasFrameAfter(segment: SegmentBytes, offset: number): boolean {
  for (let start = offset + 1; start + headerBytes < segment.bytes.length; start += 1) {
    if (frameAt(segment, start) !== undefined) return true;
  }
  return false;
}

const offsets = {
  length: 4,
  generation: 8,
  commitIndex: 16,
  firstIndex: 24,
  awaitsHead: 32,
} as const;
const headerBytes = 33;

function seedOf(segment: number, start: number): number {
  return (Math.imul(segment, 0x9e3779b1) ^ start) >>> 0;
}

function frameAt({ number, bytes }: SegmentBytes, start: number): DecodedFrame | undefined {
  const recordsStart = start + headerBytes;
  if (recordsStart >= bytes.length) return undefined;
  const end = start + bytes.readUInt32BE(start + offsets.length);
  if (end <= recordsStart || end > bytes.length) return undefined;
  // Check the record structure first: a checksum is too slow for every offset that `hasFrameAfter` tries.
  const records: Buffer[] = [];
  for (let at = recordsStart; at < end;) {
    const next = recordEnd(bytes, at);
    if (next === undefined || next > end) return undefined;
    records.push(bytes.subarray(at, next));
    at = next;
  }
  const checksum = crc32(bytes.subarray(start + offsets.length, end), seedOf(number, start));
  if (checksum !== bytes.readUInt32BE(start)) return undefined;
  const numberAt = (offset: number): number => Number(bytes.readBigUInt64BE(start + offset));
  return {
    generation: numberAt(offsets.generation),
    commitIndex: numberAt(offsets.commitIndex),
    awaitsHead: bytes[start + offsets.awaitsHead] === 1,
    firstIndex: numberAt(offsets.firstIndex),
    records,
    end,
  };
}
