import { constants, writev } from 'node:fs';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { privateMode, syncPath } from '../../shared/files/replace-files.ts';
import { readFully, writeFully } from './directory.ts';
import { diskError, type FailureLatch } from './disk-error.ts';
import { encodeFrameHeader, type Frame } from './frames.ts';
import type { StoredLog } from './stored-log.ts';

const limits = {
  /**
   * Size at which a new log segment file is started. Small enough that deleting a file takes only a few milliseconds.
   */
  segmentBytes: 8 * 1024 * 1024,
  /**
   * Zero padding preallocated whenever a frame extends the file. Overwriting it is twice as fast as appending, because
   * the file system does not have to allocate blocks or update the file size.
   */
  zerosBytes: 256 * 1024,
  /**
   * Writes of at least this size do not preallocate file space, because writing the zeros would cost more than it
   * saves.
   */
  largeFrameBytes: 64 * 1024,
} as const;

/** A log segment file. It holds one frame (a checksummed batch of entries) per write. */
export interface Segment {
  readonly number: number;
  /** Start and end offsets of the last frame. */
  lastStart: number;
  end: number;
  /** The lowest entry index in the segment. It replaced the entries of earlier segments from that index on. */
  lowestIndex: number;
}

export function emptySegment(number: number): Segment {
  return { number, lastStart: 0, end: 0, lowestIndex: Number.POSITIVE_INFINITY };
}

export function segmentPath(directory: string, number: number): string {
  return join(directory, `${String(number).padStart(6, '0')}.entries`);
}

/** Returns undefined if the name is not a segment file name. */
export function segmentNumberOf(name: string): number | undefined {
  const digits = /^(\d{6,15})\.entries$/.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Appends frames to the newest segment, and removes segments that the log no longer needs. */
export class Segments {
  readonly #directory: string;
  readonly #failure: FailureLatch;
  readonly #segmentBytes: number;
  /** All segments except the newest, oldest first. */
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

  /** Opens the segments for appending after the last complete frame, discarding any partial write. */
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

  /** Rotates to a new segment so that the current one can be removed. */
  async seal(): Promise<void> {
    if (this.#newest?.segment.end) await this.#startSegment();
  }

  /** Appends a frame and resolves once it is durable. */
  async append(frame: Frame): Promise<void> {
    const newest = this.#newest;
    const hasCapacity = newest !== undefined && newest.segment.end < this.#segmentBytes;
    const file = hasCapacity ? newest : await this.#startSegment();
    await file.append(frame, Math.min(limits.zerosBytes, this.#segmentBytes >> 2));
  }

  /** Removes, in the background, the full segments that hold no entry of this log, whose bounds must be durable. */
  removeUnused({ base, last }: StoredLog): void {
    const unused =
      last.index === base.index
        ? this.#full.length
        : this.all.findLastIndex(({ lowestIndex }) => lowestIndex <= base.index + 1);
    for (const { number } of this.#full.splice(0, unused)) {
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
 * With O_DSYNC, a write returns once it is durable, which avoids a separate fsync call on the thread pool. Used only on
 * Linux, because elsewhere the flag is missing or does not flush the disk cache. Writing on the event loop would save a
 * thread wakeup, but a hung disk would then freeze the node.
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
   * Creates the file, or truncates it after its last frame. That frame is rewritten because it may exist only in the
   * page cache after a kill, and after a failed write, fsync alone would not flush it.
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
    // After a short write, writing the remainder surfaces the underlying error.
    if (taken < written) {
      await writeFully(this.#handle, Buffer.concat(parts).subarray(taken), start + taken);
    }
    if (syncFlag === 0) await this.#handle.datasync();
    this.#length = Math.max(this.#length, start + written);
    segment.lastStart = start;
    segment.end = start + bytes;
    segment.lowestIndex = Math.min(segment.lowestIndex, frame.firstIndex);
  }

  close(): Promise<void> {
    return this.#handle.close();
  }
}

/** Resolves to the number of bytes written. Uses the callback API, which is cheaper than FileHandle's method. */
function writeParts(handle: FileHandle, parts: Buffer[], position: number): Promise<number> {
  return new Promise((resolve, reject) => {
    writev(handle.fd, parts, position, (error, bytes) => (error ? reject(error) : resolve(bytes)));
  });
}
