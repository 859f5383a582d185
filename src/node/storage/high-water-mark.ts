import { type FileHandle, open, readFile } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { Interval } from '../runtime/interval.ts';
import { readFully, writeDataFile, writeFully } from './directory.ts';
import { corrupt, diskError, type FailureLatch, isMissing } from './disk-error.ts';

/**
 * A high-water mark: identifies the latest log write known to be durable (`generation`), along with the log's last
 * index and running checksum (`chain`) after that write.
 */
export interface Mark {
  readonly generation: number;
  readonly lastIndex: number;
  readonly chain: number;
}

/**
 * Records the log's progress in a separate file. Without it, a truncated, corrupt or missing last file would look like
 * a write interrupted by a crash. The mark covers only durable writes, so a log that ends before the mark has lost
 * acknowledged writes.
 *
 * Writes never wait for the mark. It lags by tens of milliseconds after a process crash, and by about a second after a
 * power failure.
 *
 * The generation increases even when a write truncates the log, so the mark never has to be lowered.
 *
 * The file has two slots. Only one is written between syncs, so a power failure cannot corrupt both.
 */
export class HighWaterMark {
  readonly #path: string;
  readonly #handle: FileHandle;
  readonly #failure: FailureLatch;
  #slot: number;
  #pending: Mark | undefined;
  /**
   * Coalesces updates to the high-water mark file, so that log appends do not each cost an extra thread pool operation.
   * It shares its wakeup with the Raft tick.
   */
  #markTimer: Interval | undefined;
  #syncDue = false;
  #syncTimer: NodeJS.Timeout | undefined;
  #running: Promise<void> | undefined;
  /** While closing, each write is synced immediately, because a timer could fire after the file is closed. */
  #isClosing = false;

  private constructor(found: FoundMark, path: string, failure: FailureLatch) {
    this.#path = path;
    this.#handle = found.handle;
    this.#slot = 1 - found.slot;
    this.#failure = failure;
  }

  static async create(path: string, mark: Mark): Promise<void> {
    const bytes = Buffer.alloc(fileBytes);
    encodeMark(mark).copy(bytes);
    await writeDataFile(path, bytes);
  }

  /** Opens the high-water mark file. Throws CORRUPT if it is missing or both of its copies of the mark are corrupt. */
  static async open(
    path: string,
    failure: FailureLatch,
  ): Promise<{ highWaterMark: HighWaterMark; mark: Mark }> {
    const found = await findMark(path);
    return { highWaterMark: new HighWaterMark(found, path, failure), mark: found.mark };
  }

  /** Advances the mark to a write that is already durable. */
  advance(mark: Mark): void {
    this.#pending = mark;
    this.#markTimer ??= new Interval(() => this.#writeMark(), limits.markIntervalMs).unref();
  }

  /** Writes and syncs the latest mark immediately. */
  async flush(): Promise<void> {
    this.#syncDue = true;
    this.#writeMark();
    while (this.#running !== undefined) await this.#running;
  }

  async close(): Promise<void> {
    clearTimeout(this.#syncTimer);
    this.#isClosing = true;
    await this.flush();
    await this.#handle.close();
  }

  #writeMark(): void {
    this.#markTimer?.close();
    this.#markTimer = undefined;
    this.#run();
  }

  #run(): void {
    if (this.#failure.error !== undefined) return;
    this.#running ??= this.#work()
      .catch((error: unknown) => {
        this.#failure.raise(diskError(this.#path, error));
      })
      .then(() => {
        this.#running = undefined;
        const isMarkDue = this.#pending !== undefined && this.#markTimer === undefined;
        if (this.#syncDue || isMarkDue) this.#run();
      });
  }

  async #work(): Promise<void> {
    if (this.#pending !== undefined) {
      const mark = this.#pending;
      this.#pending = undefined;
      await writeFully(this.#handle, encodeMark(mark), this.#slot * slotBytes);
      this.#syncSoon();
    }
    if (this.#syncDue || this.#isClosing) await this.#sync();
  }

  #syncSoon(): void {
    this.#syncTimer ??= setTimeout(() => {
      this.#syncDue = true;
      this.#run();
    }, limits.syncIntervalMs).unref();
  }

  async #sync(): Promise<void> {
    clearTimeout(this.#syncTimer);
    this.#syncTimer = undefined;
    this.#syncDue = false;
    await this.#handle.datasync();
    this.#slot = 1 - this.#slot;
  }
}

const limits = { markIntervalMs: 50, syncIntervalMs: 1000 } as const;

/** Each of the file's two slots fills a 4 KiB page, so that writing one to disk does not touch the other. */
const slotBytes = 4096;
const fileBytes = 2 * slotBytes;
const magic = 0x4d4b4857;
const markBytes = 28;

interface FoundMark {
  readonly handle: FileHandle;
  readonly mark: Mark;
  readonly slot: number;
}

/** Reads the mark without changing the file. Throws like `HighWaterMark.open`. */
export async function readMark(path: string): Promise<Mark> {
  return newestMark(path, await readFile(path).catch(rethrowMissing(path))).mark;
}

function rethrowMissing(path: string): (error: unknown) => never {
  return (error) => {
    throw isMissing(error) ? corrupt(path, 'the high-water mark is missing', error) : error;
  };
}

async function findMark(path: string): Promise<FoundMark> {
  const handle = await open(path, 'r+').catch(rethrowMissing(path));
  try {
    const found = newestMark(path, await readFully(handle, 0, fileBytes));
    // Sync first: a killed process may have left this mark unsynced, and the next write overwrites the other slot.
    await handle.datasync();
    return { handle, ...found };
  } catch (error) {
    await handle.close();
    throw error;
  }
}

/**
 * The file stores two copies of the high-water mark. Returns the newest valid copy, or throws CORRUPT if neither is
 * valid.
 */
export function newestMark(path: string, file: Buffer): Omit<FoundMark, 'handle'> {
  const first = decodeMark(file.subarray(0, slotBytes));
  const second = decodeMark(file.subarray(slotBytes));
  if (second !== undefined && (first === undefined || second.generation > first.generation)) {
    return { mark: second, slot: 1 };
  }
  if (first !== undefined) return { mark: first, slot: 0 };
  throw corrupt(path, 'the high-water mark is corrupt');
}

/**
 * Format: magic u32, generation u64, last index u64, chain u32, CRC-32 of everything before it u32.
 */
function encodeMark(mark: Mark): Buffer {
  const bytes = Buffer.allocUnsafe(markBytes);
  bytes.writeUInt32BE(magic, 0);
  bytes.writeBigUInt64BE(BigInt(mark.generation), 4);
  bytes.writeBigUInt64BE(BigInt(mark.lastIndex), 12);
  bytes.writeUInt32BE(mark.chain, 20);
  bytes.writeUInt32BE(crc32(bytes.subarray(0, 24)), 24);
  return bytes;
}

function decodeMark(slot: Buffer): Mark | undefined {
  if (slot.length < markBytes || slot.readUInt32BE(0) !== magic) return undefined;
  if (slot.readUInt32BE(24) !== crc32(slot.subarray(0, 24))) return undefined;
  return {
    generation: Number(slot.readBigUInt64BE(4)),
    lastIndex: Number(slot.readBigUInt64BE(12)),
    chain: slot.readUInt32BE(20),
  };
}
