import { readdir, readFile } from 'node:fs/promises';
import { corrupt } from './disk-error.ts';
import {
  type DecodedFrame,
  decodeFrames,
  hasFrameAfter,
  hasTrailingData,
  type SegmentBytes,
} from './frames.ts';
import type { Head } from './log-records.ts';
import { emptySegment, type Segment, segmentNumberOf, segmentPath } from './segments.ts';

/** The part of the log that is stored in segments. */
export interface LoadedSegments {
  /** Oldest first. */
  readonly segments: readonly Segment[];
  /**
   * The most recently written record for each uncompacted log index. Records past the end of the log belong to
   * truncated entries.
   */
  readonly records: ReadonlyMap<number, Buffer>;
  /** The last frame appended since the log's metadata record (`Head`) was written, if any. */
  readonly appended: DecodedFrame | undefined;
}

/**
 * Reads the log's segments without modifying them. Only the last write may be incomplete; it is skipped, and the
 * high-water mark shows whether it was acknowledged. Any other inconsistency throws CORRUPT.
 */
export async function readSegments(directory: string, head: Head): Promise<LoadedSegments> {
  const numbers = (await readdir(directory)).flatMap((name) => segmentNumberOf(name) ?? []);
  const segments: Segment[] = [];
  const records = new Map<number, Buffer>();
  let appended: DecodedFrame | undefined;
  for (const number of numbers.sort((a, b) => a - b)) {
    const path = segmentPath(directory, number);
    const isNewest = number === numbers.at(-1);
    const segment = emptySegment(number);
    const bytes = await readFile(path);
    for (const frame of finishedFrames(path, { number, bytes }, head, isNewest)) {
      if (frame.generation > head.generation) {
        checkAppended(path, frame, (appended ?? head).generation + 1);
        appended = frame;
      }
      frame.records.forEach((record, offset) => {
        const index = frame.firstIndex + offset;
        if (index > head.base.index) records.set(index, record);
      });
      segment.lowestIndex = Math.min(segment.lowestIndex, frame.firstIndex);
      segment.lastStart = segment.end;
      segment.end = frame.end;
    }
    segments.push(segment);
  }
  return { segments, records, appended };
}

function finishedFrames(
  path: string,
  segment: SegmentBytes,
  head: Head,
  isNewest: boolean,
): DecodedFrame[] {
  const frames = [...decodeFrames(segment)];
  const last = frames.at(-1);
  const end = last?.end ?? 0;
  const isTorn = hasTrailingData(segment, end);
  if (isTorn && (!isNewest || hasFrameAfter(segment, end))) {
    throw corrupt(path, `corrupt data at byte ${end}`);
  }
  const lacksHead = isNewest && !isTorn && last?.awaitsHead && last.generation > head.generation;
  return lacksHead ? frames.slice(0, -1) : frames;
}

/** Frames written after the log's metadata record (`Head`) must be plain appends with consecutive sequence numbers. */
function checkAppended(path: string, frame: DecodedFrame, expected: number): void {
  if (frame.generation === expected && !frame.awaitsHead) return;
  throw corrupt(path, `write ${expected} is missing, but the log continues after it`);
}
