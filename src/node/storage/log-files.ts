import { fstatSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { limits as databaseLimits } from './log-database.ts';

const limits = {
  /** Bytes to append before a file is preallocated. The log of an idle node stays small. */
  preallocateFromBytes: 64 * 1024,
  /**
   * The time of a directory advances with the kernel's clock tick. Two changes within one tick look
   * like one.
   */
  timestampDoubtMs: 50,
} as const;

/**
 * Does two things for the file that LevelDB appends to:
 *
 * - It syncs the directory when LevelDB has started that file, which LevelDB does not. Compactions
 *   change the directory far more often, but LevelDB syncs it for them.
 * - It extends the file to its final length early, with a hole that takes no space on the disk.
 *   Otherwise each sync must also write a new length to the journal of the file system, which takes
 *   half as long again. LevelDB ignores the zeros after the last record.
 */
export class LogDirectory {
  readonly #path: string;
  readonly #handle: FileHandle;
  /** The time of the directory when it was listed last, if no change can hide behind that time. */
  #listedMs: number | undefined;
  /** The newest log file, whose name is durable, and the bytes that were appended to it. */
  #newest: string | undefined;
  #bytes = 0;

  private constructor(path: string, handle: FileHandle) {
    this.#path = path;
    this.#handle = handle;
  }

  static async open(path: string): Promise<LogDirectory> {
    return new LogDirectory(path, await open(path, 'r'));
  }

  /**
   * Follows each synced batch, which is durable when this resolves. Nothing may be appended
   * meanwhile: a file that has become longer than its final length would be cut.
   */
  async appended(bytes: number): Promise<void> {
    const { mtimeMs } = fstatSync(this.#handle.fd);
    if (mtimeMs !== this.#listedMs) await this.#syncNewFile(mtimeMs);
    const isSmall = this.#bytes < limits.preallocateFromBytes;
    this.#bytes += bytes;
    if (isSmall && this.#bytes >= limits.preallocateFromBytes) await this.#preallocate();
  }

  close(): Promise<void> {
    return this.#handle.close();
  }

  async #syncNewFile(mtimeMs: number): Promise<void> {
    const isSettled = Math.abs(Date.now() - mtimeMs) > limits.timestampDoubtMs;
    const newest = newestLogFile(await readdir(this.#path));
    if (newest !== this.#newest) {
      await this.#handle.sync();
      this.#newest = newest;
      this.#bytes = 0;
    }
    this.#listedMs = isSettled ? mtimeMs : undefined;
  }

  async #preallocate(): Promise<void> {
    if (this.#newest === undefined) return;
    const file = await open(join(this.#path, this.#newest), 'r+');
    try {
      const { size } = await file.stat();
      if (size < databaseLimits.logFileBytes) await file.truncate(databaseLimits.logFileBytes);
    } finally {
      await file.close();
    }
  }
}

/** Returns the log file with the highest number, which is the newest. */
function newestLogFile(names: readonly string[]): string | undefined {
  const numbers = names.flatMap((name) => /^(\d+)\.log$/.exec(name)?.[1] ?? []);
  const newest = numbers.reduce((a, b) => (Number(b) > Number(a) ? b : a), '0');
  return newest === '0' ? undefined : `${newest}.log`;
}
