import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  encodeSnapshotFile,
  readSnapshotFile,
  type SnapshotParts,
  writeSnapshotFile,
} from '../../../api/snapshot-file.ts';
import { rethrowFileError } from '../../../shared/files/file-error.ts';
import { onSpareThread } from '../../runtime/spare-threads.ts';
import type { DiskReserve } from '../../storage/disk-reserve.ts';

/** Matches backup file names: mokv-SERIES-TIME-INDEX-NODE.snap, with a .part suffix until the file is verified. */
const namePattern = /^mokv-([0-9a-z]+)-(\d{8})T\d{6}Z-(\d+)-(.+)\.snap(\.part)?$/;

export interface BackupOrigin {
  readonly node: string;
  /** Unix milliseconds. */
  readonly timeMs: number;
  /** The last log entry in the backup. */
  readonly index: number;
}

interface BackupFile {
  readonly name: string;
  /** The UTC date, as YYYYMMDD. */
  readonly day: string;
  readonly index: number;
  readonly node: string;
  readonly isPartial: boolean;
}

/**
 * Manages one cluster's backup files in a directory that other nodes and clusters may share. File names include a
 * series name derived from the cluster ID, so a new cluster never deletes the backups of the cluster it replaced.
 */
export class BackupDirectory {
  readonly #path: string;
  readonly #series: string;
  readonly #reserve: Pick<DiskReserve, 'check'>;

  constructor(path: string, series: string, reserve: Pick<DiskReserve, 'check'>) {
    this.#path = path;
    this.#series = series;
    this.#reserve = reserve;
  }

  async create(): Promise<void> {
    await onSpareThread(() => mkdir(this.#path, { recursive: true, mode: 0o700 }));
  }

  /**
   * Saves a backup under a temporary name and renames it once it is synced and verified. A failed save leaves no file
   * behind.
   */
  async save(
    { node, timeMs, index }: BackupOrigin,
    parts: SnapshotParts,
    signal: AbortSignal,
  ): Promise<{ readonly file: string; readonly bytes: number }> {
    const time = new Date(timeMs).toISOString().replaceAll(/[-:]|\.\d+/g, '');
    const file = join(this.#path, `mokv-${this.#series}-${time}-${index}-${node}.snap`);
    const checkAborted = (): void => signal.throwIfAborted();
    const verify = (part: string) => readSnapshotFile(part, checkAborted);
    const pieces = this.#withSpaceCheck(encodeSnapshotFile(parts, checkAborted));
    // A directory that already has backups keeps getting them, and the `readable-files` alarm reports it.
    const names = await onSpareThread(() => readdir(this.#path)).catch(() => []);
    const mayBeReadable = names.some((name) => namePattern.test(name));
    const write = () => writeSnapshotFile(file, pieces, { verify, suffix: '.part', mayBeReadable });
    return { file, bytes: await onSpareThread(write) };
  }

  /**
   * Keeps the `keep` newest backups, always including `file`, and the first one of the last `keepDaily` days that have
   * any. Sorts by log index and never reads the clock, because timestamps may be wrong.
   */
  async rotate(file: string, keep: number, keepDaily: number): Promise<void> {
    const newestFirst = (await this.#list())
      .filter(({ isPartial }) => !isPartial)
      .sort((a, b) => b.index - a.index || (a.name < b.name ? 1 : -1));
    const days = [...Map.groupBy(newestFirst, ({ day }) => day).values()];
    const daily = new Set(days.slice(0, keepDaily).map((ofDay) => ofDay.at(-1)));
    const others = newestFirst.filter(({ name }) => join(this.#path, name) !== file);
    await this.#remove(others.slice(keep - 1).filter((one) => !daily.has(one)));
  }

  /** Removes partial backups that the matching nodes left behind in a crash. */
  async removePartial(matchesNode: (node: string) => boolean): Promise<void> {
    const found = await this.#list();
    await this.#remove(found.filter(({ isPartial, node }) => isPartial && matchesNode(node)));
  }

  async *#withSpaceCheck(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const piece of pieces) {
      await this.#reserve.check(this.#path, piece.length);
      yield piece;
    }
  }

  async #list(): Promise<BackupFile[]> {
    const names = await onSpareThread(() => readdir(this.#path)).catch(
      rethrowFileError('read', this.#path),
    );
    return names.flatMap((name) => {
      const [, series, day = '', index, node = '', part] = namePattern.exec(name) ?? [];
      if (series !== this.#series) return [];
      return [{ name, day, index: Number(index), node, isPartial: part !== undefined }];
    });
  }

  async #remove(files: readonly BackupFile[]): Promise<void> {
    for (const { name } of files) {
      const path = join(this.#path, name);
      // In a shared directory, another node may already have removed the file.
      await onSpareThread(() => rm(path, { force: true })).catch(rethrowFileError('remove', path));
    }
  }
}
