import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { type ReadHandle, readFully } from './directory.ts';

const limits = {
  /** Direct I/O must be aligned to the disk's block size, which is at most this large. */
  blockBytes: 4096,
  /**
   * Size of each read: enough for one snapshot chunk at any alignment. A Raft log write waits for at most one read of
   * this size.
   */
  readBytes: 260 * 1024,
  bytesPerSecond: 8 * 1024 * 1024,
  /**
   * The reader pauses for at least this many times as long as it spent reading, so that a slow disk stays available for
   * Raft log writes.
   */
  pausePerRead: 4,
} as const;

/**
 * Reads files sequentially at a throttled rate, using direct I/O where available. Reading through the page cache would
 * hide on-disk corruption.
 */
export class DiskReader {
  readonly #signal: AbortSignal;
  /** Direct I/O needs page-aligned memory, which a resizable ArrayBuffer provides. */
  readonly #memory = Buffer.from(
    new ArrayBuffer(limits.readBytes, { maxByteLength: limits.readBytes }),
  );

  /** Aborting the signal interrupts the current pause and rejects the read. */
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

  /** Reads a whole file, or its first `length` bytes. */
  readonly readFile = async (path: string, length?: number): Promise<Buffer> => {
    const handle = await this.open(path);
    try {
      return await readFully(handle, 0, length ?? (await handle.stat()).size);
    } finally {
      await handle.close();
    }
  };

  /** Returns undefined if direct I/O is unsupported. Some file systems report this only on the first read. */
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
