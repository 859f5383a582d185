import { constants, writev } from 'node:fs';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { privateMode, syncPath } from '../../shared/files/replace-files.ts';
import { readFully, writeFully } from './directory.ts';
import { diskError, type FailureLatch } from './disk-error.ts';
import { encodeFrameHeader, type Frame } from './frames.ts';

const limits = {
  /** A segment that is this long gets no further frame. Removing one takes the disk a few milliseconds. */
  segmentBytes: 8 * 1024 * 1024,
  /**
   * The zeros after a frame that makes its file longer. The next frames overwrite them, which takes half as long,
   * because the file system has neither blocks to allocate nor a length to record.
   */
  zerosBytes: 256 * 1024,
  /** A frame of this size gains less from zeros than it costs to write them. */
  largeFrameBytes: 64 * 1024,
} as const;

/** A file of frames in the directory of the log. */
export interface Segment {
  readonly number: number;
  /** Where its last frame begins and ends. */
  lastStart: number;
  end: number;
  /** The highest index of its entries, also of those that were truncated later. */
  highestIndex: number;
}

export function emptySegment(number: number): Segment {
  return { number, lastStart: 0, end: 0, highestIndex: 0 };
}

export function segmentPath(directory: string, number: number): string {
  return join(directory, `${String(number).padStart(6, '0')}.entries`);
}

/** Returns undefined for the name of another file. */
export function segmentNumberOf(name: string): number | undefined {
  const digits = /^(\d{6,15})\.entries$/.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Appends frames to the newest segment, and removes segments that the log no longer needs. */
export class Segments {
  readonly #directory: string;
  readonly #failure: FailureLatch;
  readonly #segmentBytes: number;
  /** Oldest first, without the newest. */
  readonly #full: Segment[];
  #newest: SegmentFile | undefined;
  #removing: Promise<void> = Promise.resolve();

  private constructor(
    directory: string,
    full: Segment[],
    failure: FailureLatch,
    segmentBytes: number,
  ) {
    this.#segmentBytes = segmentBytes;
    this.#directory = directory;
    this.#full = full;
    this.#failure = failure;
  }

  /** Goes on after the last frame of these segments, and drops what an unfinished write has left there. */
  static async open(
    directory: string,
    found: readonly Segment[],
    failure: FailureLatch,
    segmentBytes: number = limits.segmentBytes,
  ): Promise<Segments> {
    const segments = new Segments(directory, found.slice(0, -1), failure, segmentBytes);
    const newest = found.at(-1);
    segments.#newest = newest && (await SegmentFile.open(directory, newest));
    return segments;
  }

  /** Oldest first. */
  get all(): readonly Segment[] {
    return this.#newest === undefined ? this.#full : [...this.#full, this.#newest.segment];
  }

  /** Counts the newest segment as full, so that it can be removed. */
  async seal(): Promise<void> {
    if (this.#newest?.segment.end) await this.#startSegment();
  }

  /** The frame is durable when this resolves. */
  async append(frame: Frame): Promise<void> {
    const newest = this.#newest;
    const hasRoom = newest !== undefined && newest.segment.end < this.#segmentBytes;
    const file = hasRoom ? newest : await this.#startSegment();
    await file.append(frame, Math.min(limits.zerosBytes, this.#segmentBytes >> 2));
  }

  /** Removes the full segments without a later entry. No write waits for that. */
  removeThrough(index: number): void {
    const needed = this.#full.findIndex(({ highestIndex }) => highestIndex > index);
    for (const { number } of this.#full.splice(0, needed === -1 ? this.#full.length : needed)) {
      const path = segmentPath(this.#directory, number);
      this.#removing = this.#removing
        .then(() => rm(path, { force: true }))
        .catch((error: unknown) => void this.#failure.raise(diskError(path, error)));
    }
  }

  async close(): Promise<void> {
    await this.#removing;
    await this.#newest?.close();
  }

  async #startSegment(): Promise<SegmentFile> {
    const before = this.#newest;
    const segment = emptySegment((before?.segment.number ?? 0) + 1);
    const file = await SegmentFile.open(this.#directory, segment);
    this.#newest = file;
    if (before !== undefined) this.#full.push(before.segment);
    await before?.close();
    return file;
  }
}

/**
 * With this flag a write returns when it is durable, which saves a second trip through the thread pool. On other
 * systems it is missing, or does not empty the cache of the disk.
 */
const syncFlag = process.platform === 'linux' ? constants.O_DSYNC : 0;

const zeros = Buffer.alloc(limits.zerosBytes);

/** The segment that is being written. */
class SegmentFile {
  readonly segment: Segment;
  readonly #handle: FileHandle;
  /** The length of the file, including the zeros after its last frame. */
  #length: number;

  private constructor(segment: Segment, handle: FileHandle) {
    this.segment = segment;
    this.#handle = handle;
    this.#length = segment.end;
  }

  /**
   * Creates the file, or cuts it after its last frame. That frame is written again: after a kill it may be in the
   * kernel's cache alone, and after a failed write no sync would take it from there.
   */
  static async open(directory: string, segment: Segment): Promise<SegmentFile> {
    const flags = constants.O_RDWR | constants.O_CREAT | syncFlag;
    const handle = await open(segmentPath(directory, segment.number), flags, privateMode);
    try {
      const { lastStart, end } = segment;
      await writeFully(handle, await readFully(handle, lastStart, end - lastStart), lastStart);
      await handle.truncate(end);
      await handle.sync();
      await syncPath(directory);
    } catch (error) {
      await handle.close();
      throw error;
    }
    return new SegmentFile(segment, handle);
  }

  async append(frame: Frame, zerosBytes: number): Promise<void> {
    const { segment } = this;
    const start = segment.end;
    const parts = [encodeFrameHeader(frame, segment.number, start), ...frame.records];
    const bytes = parts.reduce((sum, part) => sum + part.length, 0);
    let written = bytes;
    if (start + bytes > this.#length && bytes < limits.largeFrameBytes) {
      parts.push(zeros.subarray(0, zerosBytes));
      written += zerosBytes;
    }
    const taken = await writeParts(this.#handle, parts, start);
    // The rest meets the error that ended the write.
    if (taken < written) {
      await writeFully(this.#handle, Buffer.concat(parts).subarray(taken), start + taken);
    }
    if (syncFlag === 0) await this.#handle.datasync();
    this.#length = Math.max(this.#length, start + written);
    segment.lastStart = start;
    segment.end = start + bytes;
    segment.highestIndex = Math.max(
      segment.highestIndex,
      frame.firstIndex + frame.records.length - 1,
    );
  }

  close(): Promise<void> {
    return this.#handle.close();
  }
}

/** Resolves with the number of bytes that were written. The method of the handle costs more. */
function writeParts(handle: FileHandle, parts: Buffer[], position: number): Promise<number> {
  return new Promise((resolve, reject) => {
    writev(handle.fd, parts, position, (error, bytes) => (error ? reject(error) : resolve(bytes)));
  });
}
