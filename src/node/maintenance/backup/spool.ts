import { type FileHandle, open } from 'node:fs/promises';
import { join } from 'node:path';
import { serialQueue } from '../../../shared/async/serial-queue.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { Spool } from '../../server/local-node.ts';
import type { DiskReserve } from '../../storage/disk-reserve.ts';
import { UnlinkedFile } from '../../storage/unlinked-file.ts';

const limits = {
  /**
   * Maximum number of open spool files. Each can grow to the size of the store, and client writes may be paused while
   * they are being filled.
   */
  spoolsMax: 4,
  /** Number of bytes written to a spool file between checks for free disk space. */
  checkedBytes: 4 * 1024 * 1024,
} as const;

/**
 * Creates spools: temporary files in the data directory that buffer a backup when memory is low. They are unlinked
 * immediately, so a crash leaves no data behind.
 */
export class Spools {
  readonly #dataDir: string;
  readonly #reserve: Pick<DiskReserve, 'check'>;
  /**
   * Serializes file I/O. Does not use `onSpareThread`, because a hung backup directory can block all of its threads.
   */
  readonly #serialize = serialQueue();
  #count = 0;

  constructor(dataDir: string, reserve: Pick<DiskReserve, 'check'>) {
    this.#dataDir = dataDir;
    this.#reserve = reserve;
  }

  /** Returns undefined if too many spools are open. */
  open(): Spool | undefined {
    if (this.#count >= limits.spoolsMax) return undefined;
    this.#count += 1;
    const lengths: number[] = [];
    let opened: { readonly file: FileHandle; readonly unlinked: UnlinkedFile } | undefined;
    let [readBytes, writtenBytes, checkedBytes] = [0, 0, 0];
    const write = async (chunk: Uint8Array): Promise<void> => {
      if (writtenBytes + chunk.length > checkedBytes) {
        const bytes = Math.max(chunk.length, limits.checkedBytes);
        await this.#reserve.check(this.#dataDir, bytes);
        checkedBytes = writtenBytes + bytes;
      }
      opened ??= await this.#create();
      await opened.file.writeFile(chunk);
      writtenBytes += chunk.length;
      lengths.push(chunk.length);
    };
    const read = async (): Promise<Buffer> => {
      const chunk = Buffer.allocUnsafeSlow(lengths.shift() ?? 0);
      const result = await opened?.file.read(chunk, 0, chunk.length, readBytes);
      if (result?.bytesRead !== chunk.length)
        throw new MokvError('CORRUPT', 'the temporary backup file is truncated');
      readBytes += chunk.length;
      return chunk;
    };
    const close = async (): Promise<void> => {
      await this.#serialize(async () => opened?.file.close()).catch(() => undefined);
      await this.#serialize(async () => opened?.unlinked.free(), 'free').catch(() => undefined);
      this.#count -= 1;
    };
    return {
      get length() {
        return lengths.length;
      },
      write: (chunk) => this.#serialize(() => write(chunk)),
      read: () => this.#serialize(read),
      close: () => void close(),
    };
  }

  async #create(): Promise<{ readonly file: FileHandle; readonly unlinked: UnlinkedFile }> {
    const path = join(this.#dataDir, 'backup.spool');
    const file = await open(path, 'w+', 0o600);
    try {
      return { file, unlinked: await UnlinkedFile.of(path) };
    } catch (error) {
      await file.close();
      throw error;
    }
  }
}
