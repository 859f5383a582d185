import { close, constants, fstat, open, type Stats, write } from 'node:fs';
import { open as openHandle, rename, stat } from 'node:fs/promises';
import { promisify } from 'node:util';
import { serialQueue } from '../../shared/async/serial-queue.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { privateMode } from '../../shared/files/replace-files.ts';
import type { DiskReserve } from '../storage/disk-reserve.ts';

const openFile = promisify(open);
const writeBytes = promisify(write);
const closeFile = promisify(close);
const statDescriptor = promisify(fstat);

/** Without O_NONBLOCK, opening a named pipe would wait for a reader. */
const flags = constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK;

/**
 * Getters for the stdout and stderr file descriptors. They access `process.stdout` and `process.stderr` for the side
 * effect: Node switches a pipe or socket to non-blocking mode, so that writes don't tie up a thread.
 */
const streams: Readonly<Record<number, () => number>> = {
  1: () => process.stdout.fd,
  2: () => process.stderr.fd,
};

const descriptorQueue = serialQueue();

interface OpenFile {
  readonly fd: number;
  readonly state: Stats;
}

interface LineFileOptions {
  /** Once the file reaches this size, it replaces `PATH.1` and a new file is started. By default, it is never rotated. */
  readonly rotateBytes?: number;
}

/** The file or stream that lines are appended to. */
export class LineFile {
  readonly #destination: string | number;
  readonly #reserve: Pick<DiskReserve, 'check'>;
  readonly #rotateBytes: number;
  #file: OpenFile | undefined;

  /** `destination` is a path, or a file descriptor that stays open. */
  constructor(
    destination: string | number,
    reserve: Pick<DiskReserve, 'check'>,
    { rotateBytes = Number.POSITIVE_INFINITY }: LineFileOptions = {},
  ) {
    this.#destination = destination;
    this.#rotateBytes = rotateBytes;
    this.#reserve = reserve;
  }

  /**
   * Opens the file, or reopens it if it is full or was renamed or removed (e.g. by logrotate). Resolves with whether a
   * file was opened, and rejects with the raw system error.
   */
  async ensureOpen(): Promise<boolean> {
    const destination = this.#destination;
    if (typeof destination === 'number') {
      this.#file ??= {
        fd: streams[destination]?.() ?? destination,
        state: await statDescriptor(destination),
      };
      return false;
    }
    const before = this.#file;
    const found = await stat(destination).catch(() => undefined);
    if (found?.isFile() && found.size >= this.#rotateBytes)
      await rename(destination, `${destination}.1`);
    else if (before !== undefined && isSameFile(found, before.state)) return false;
    const fd = await openFile(destination, flags, privateMode);
    const state = await statDescriptor(fd);
    this.#file = { fd, state };
    if (before !== undefined) await closeFile(before.fd);
    if (await endsMidLine(destination, state)) await writeBytes(fd, '\n');
    return true;
  }

  /** Serializes writers that share a descriptor, because partial writes to a pipe would interleave their lines. */
  withLock<Result>(work: () => Promise<Result>): Promise<Result> {
    return typeof this.#destination === 'number'
      ? descriptorQueue(work, `${this.#destination}`)
      : work();
  }

  /** Rejects with RESOURCE_EXHAUSTED if writing `bytes` would use disk space reserved for the data directory. */
  async checkFreeSpace(bytes: number): Promise<void> {
    const destination = this.#destination;
    if (!this.#file?.state.isFile()) return;
    await this.#reserve.check(
      typeof destination === 'number' ? `/dev/fd/${destination}` : destination,
      bytes,
    );
  }

  /** Resolves with the number of bytes written, which is 0 if the destination is a full pipe. */
  async write(bytes: Uint8Array): Promise<number> {
    if (this.#file === undefined) return 0;
    try {
      const { bytesWritten } = await writeBytes(this.#file.fd, bytes);
      return bytesWritten;
    } catch (error) {
      if (errnoCodeOf(error) === 'EAGAIN') return 0;
      throw error;
    }
  }

  async close(): Promise<void> {
    const file = this.#file;
    if (file === undefined || typeof this.#destination === 'number') return;
    this.#file = undefined;
    await closeFile(file.fd);
  }
}

function isSameFile(found: Stats | undefined, { dev, ino }: Stats): boolean {
  return found?.dev === dev && found.ino === ino;
}

/** Detects a last line truncated by a crash or a full disk, so that the next line is not appended to it. */
async function endsMidLine(path: string, { size }: Stats): Promise<boolean> {
  if (size === 0) return false;
  try {
    await using file = await openHandle(path, 'r');
    const { buffer } = await file.read(Buffer.alloc(1), 0, 1, size - 1);
    return buffer[0] !== 0x0a;
  } catch {
    return false; // the file may be writable but not readable
  }
}
