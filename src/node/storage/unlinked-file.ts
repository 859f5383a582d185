import { type FileHandle, open, rm } from 'node:fs/promises';

const limits = {
  /** Freeing this much delays a sync of the log by some milliseconds; 160 MiB at once, by 100. */
  pieceBytes: 8 * 1024 * 1024,
} as const;

/** A removed file whose space on the disk is not freed yet. */
export class UnlinkedFile {
  readonly #handle: FileHandle | undefined;

  private constructor(handle: FileHandle | undefined) {
    this.#handle = handle;
  }

  /** Removes the name, if it exists. A file that cannot be opened is freed at once. */
  static async of(path: string): Promise<UnlinkedFile> {
    const handle = await open(path, 'r+').catch(() => undefined);
    try {
      await rm(path, { force: true });
    } catch (error) {
      await handle?.close();
      throw error;
    }
    return new UnlinkedFile(handle);
  }

  /** Frees the space in pieces, unless the file has another name. Nobody may read it any more. */
  async free(): Promise<void> {
    const handle = this.#handle;
    if (handle === undefined) return;
    try {
      const { size, nlink } = await handle.stat();
      if (nlink > 0) return;
      for (let left = size - limits.pieceBytes; left > 0; left -= limits.pieceBytes) {
        await handle.truncate(left);
        // A journal would collect the pieces and free them together.
        await handle.datasync();
      }
    } finally {
      await handle.close();
    }
  }
}
