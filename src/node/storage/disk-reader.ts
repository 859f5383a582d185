import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { type ReadHandle, readFully } from './directory.ts';

const limits = {
  /** A direct read begins and ends at a multiple of the disk's blocks, which are at most this large. */
  blockBytes: 4096,
  /** A chunk of a snapshot, wherever it begins. A write to the log waits for no more than this. */
  readBytes: 260 * 1024,
  bytesPerSecond: 8 * 1024 * 1024,
  /** The pause after a read is at least so many times as long as the read, which leaves a slow disk to the log. */
  pausePerRead: 4,
} as const;

/**
 * Reads files slowly, one read at a time, and from the disk itself where the system allows that. The kernel's cache
 * would answer with what was written, whatever became of it.
 */
export class DiskReader {
  readonly #signal: AbortSignal;
  /** A direct read needs memory that begins at a page, as that of a resizable buffer does. */
  readonly #memory = Buffer.from(
    new ArrayBuffer(limits.readBytes, { maxByteLength: limits.readBytes }),
  );

  /** The signal ends a pause, and the read rejects. */
  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  readonly open = async (path: string): Promise<ReadHandle> => {
    const handle = (await this.#openDirect(path)) ?? (await open(path, 'r'));
    return {
      stat: () => handle.stat(),
      close: () => handle.close(),
      read: (bytes, offset, length, position) =>
        this.#read(handle, bytes.subarray(offset, offset + length), position),
    };
  };

  /** Reads a whole file, or its first bytes. */
  readonly readFile = async (path: string, length?: number): Promise<Buffer> => {
    const handle = await this.open(path);
    try {
      return await readFully(handle, 0, length ?? (await handle.stat()).size);
    } finally {
      await handle.close();
    }
  };

  /** Undefined where the system has no direct reads. Some file systems say so only at the first one. */
  async #openDirect(path: string): Promise<ReadHandle | undefined> {
    if (process.platform !== 'linux') return undefined;
    let handle: ReadHandle | undefined;
    try {
      handle = await open(path, constants.O_RDONLY | constants.O_DIRECT);
      await handle.read(this.#memory, 0, limits.blockBytes, 0);
      return handle;
    } catch (error) {
      await handle?.close();
      if (errnoCodeOf(error) === 'EINVAL') return undefined;
      throw error;
    }
  }

  async #read(
    handle: ReadHandle,
    target: Buffer,
    position: number,
  ): Promise<{ bytesRead: number }> {
    const { blockBytes, readBytes, bytesPerSecond, pausePerRead } = limits;
    const skipped = position % blockBytes;
    const blocks = Math.ceil((skipped + target.length) / blockBytes);
    const length = Math.min(blocks * blockBytes, readBytes);
    const startedMs = performance.now();
    const read = (await handle.read(this.#memory, 0, length, position - skipped)).bytesRead;
    const bytesRead = this.#memory.subarray(skipped, read).copy(target);
    const tookMs = performance.now() - startedMs;
    const pauseMs = Math.max((1000 * read) / bytesPerSecond, pausePerRead * tookMs);
    await delay(pauseMs, undefined, { signal: this.#signal, ref: false });
    return { bytesRead };
  }
}
