import { type FileHandle, open, rm } from 'node:fs/promises';

const limits = {
  /**
   * Disk space freed per step. Each step delays a Raft log fsync by a few milliseconds, whereas freeing 160 MiB at once
   * delays it by 100 ms.
   */
  pieceBytes: 8 * 1024 * 1024,
} as const;

/** An unlinked file whose disk space has not been freed yet. */
export class UnlinkedFile {
  readonly #handle: FileHandle | undefined;

  private constructor(handle: FileHandle | undefined) {
    this.#handle = handle;
  }

  /** Unlinks the file if it exists. If it cannot be opened first, its space is freed immediately. */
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

  /** Frees the space incrementally, unless the file has another hard link. The file must have no remaining readers. */
  async free(): Promise<void> {
    const handle = this.#handle;
    if (handle === undefined) return;
    try {
      const { size, nlink } = await handle.stat();
      if (nlink > 0) return;
      for (let left = size - limits.pieceBytes; left > 0; left -= limits.pieceBytes) {
        await handle.truncate(left);
        // Sync each step, or the file system journal would batch the truncations into one.
        await handle.datasync();
      }
    } finally {
      await handle.close();
    }
  }
}
