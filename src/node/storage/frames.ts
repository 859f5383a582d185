import { crc32 } from 'node:zlib';
import { recordEnd, writeUint64 } from './log-records.ts';

/** The entries of one write, as a segment holds them. */
export interface Frame {
  /** The number of the write, as the head counts it. */
  readonly generation: number;
  /** The commit index that the node knew, or 0 if it knew none. */
  readonly commitIndex: number;
  /** The write changes the head, too. It has happened only when LevelDB has that head. */
  readonly awaitsHead: boolean;
  readonly firstIndex: number;
  /** The records of one or more consecutive entries. */
  readonly records: readonly Buffer[];
}

export interface FoundFrame extends Frame {
  /** Where it ends in its segment. */
  readonly end: number;
}

/** A segment that was read. */
export interface SegmentBytes {
  readonly number: number;
  readonly bytes: Buffer;
}

/**
 * Returns what stands before the records of a frame that begins at `start` of a segment. Format, big-endian:
 * CRC-32 u32, length of the whole frame u32, generation u64, commit index u64, first index u64, awaitsHead u8.
 *
 * The checksum covers the rest of the frame. Its seed comes from the place, so that a frame is none anywhere else:
 * in a value, or in a block that a removed segment has left.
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

/** Yields the frames of a segment up to the first place where none begins. Their records are views of the segment. */
export function* decodeFrames(segment: SegmentBytes): Generator<FoundFrame, void, undefined> {
  for (let frame = frameAt(segment, 0); frame; frame = frameAt(segment, frame.end)) yield frame;
}

/** Whether there is anything but zeros from this place on. */
export function hasRest({ bytes }: SegmentBytes, place: number): boolean {
  return !bytes.subarray(place).equals(Buffer.alloc(bytes.length - place));
}

/** Whether a frame begins anywhere after this place. Then what is at the place was not the last write. */
export function hasFrameAfter(segment: SegmentBytes, place: number): boolean {
  for (let start = place + 1; start + headerBytes < segment.bytes.length; start += 1) {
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

function frameAt({ number, bytes }: SegmentBytes, start: number): FoundFrame | undefined {
  const recordsStart = start + headerBytes;
  if (recordsStart >= bytes.length) return undefined;
  const end = start + bytes.readUInt32BE(start + offsets.length);
  if (end <= recordsStart || end > bytes.length) return undefined;
  // Before the checksum, which would take too long for every place that `hasFrameAfter` tries.
  const records: Buffer[] = [];
  for (let at = recordsStart; at < end; ) {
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
