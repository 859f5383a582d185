import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  readSnapshotFile,
  type SnapshotParts,
  snapshotBytes,
  writeSnapshotFile,
} from '../../api/snapshot-file.ts';
import { failedTo } from '../../shared/files/file-error.ts';
import { onSpareThread } from '../runtime/spare-threads.ts';
import type { Reserve } from '../storage/reserve.ts';

/** mokv-SERIES-TIME-INDEX-NODE.snap, and .part after it until the file is verified. */
const namePattern = /^mokv-([0-9a-z]+)-\d{8}T\d{6}Z-(\d+)-(.+)\.snap(\.part)?$/;

export interface BackupOrigin {
  readonly node: string;
  /** Unix milliseconds. */
  readonly timeMs: number;
  /** The last log entry in the backup. */
  readonly index: number;
}

interface Found {
  readonly name: string;
  readonly index: number;
  readonly node: string;
  readonly isPartial: boolean;
}

/**
 * The backups of one series in a directory, which other nodes and other clusters may share. The series is the id of
 * the cluster, so that no cluster touches the files of its predecessor.
 */
export class BackupDirectory {
  readonly #path: string;
  readonly #series: string;
  readonly #reserve: Pick<Reserve, 'check'>;

  constructor(path: string, series: string, reserve: Pick<Reserve, 'check'>) {
    this.#path = path;
    this.#series = series;
    this.#reserve = reserve;
  }

  async create(): Promise<void> {
    await onSpareThread(() => mkdir(this.#path, { recursive: true, mode: 0o700 }));
  }

  /** The file gets its name when it is on disk and has been read back. After a failure nothing is left. */
  async save(
    { node, timeMs, index }: BackupOrigin,
    parts: SnapshotParts,
    signal: AbortSignal,
  ): Promise<{ readonly file: string; readonly bytes: number }> {
    const time = new Date(timeMs).toISOString().replaceAll(/[-:]|\.\d+/g, '');
    const file = join(this.#path, `mokv-${this.#series}-${time}-${index}-${node}.snap`);
    const goOn = (): void => signal.throwIfAborted();
    const verify = (part: string) => readSnapshotFile(part, goOn);
    const pieces = this.#whileThereIsRoom(snapshotBytes(parts, goOn));
    return { file, bytes: await onSpareThread(() => writeSnapshotFile(file, pieces, verify)) };
  }

  /** Keeps `file` and the newest others. The log index tells their order, because a clock may have been wrong. */
  async rotate(file: string, keep: number): Promise<void> {
    const others = (await this.#list())
      .filter(({ name, isPartial }) => !isPartial && join(this.#path, name) !== file)
      .sort((a, b) => b.index - a.index || (a.name < b.name ? 1 : -1));
    await this.#remove(others.slice(keep - 1));
  }

  /** Removes what crashes have left of these nodes' unfinished backups. */
  async removePartial(isOf: (node: string) => boolean): Promise<void> {
    const found = await this.#list();
    await this.#remove(found.filter(({ isPartial, node }) => isPartial && isOf(node)));
  }

  async *#whileThereIsRoom(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const piece of pieces) {
      await this.#reserve.check(this.#path, piece.length);
      yield piece;
    }
  }

  async #list(): Promise<Found[]> {
    const names = await onSpareThread(() => readdir(this.#path)).catch(
      failedTo('read', this.#path),
    );
    return names.flatMap((name) => {
      const [, series, index, node = '', part] = namePattern.exec(name) ?? [];
      if (series !== this.#series) return [];
      return [{ name, index: Number(index), node, isPartial: part !== undefined }];
    });
  }

  async #remove(files: readonly Found[]): Promise<void> {
    for (const { name } of files) {
      const path = join(this.#path, name);
      // In a shared directory another node may have been faster.
      await onSpareThread(() => rm(path, { force: true })).catch(failedTo('remove', path));
    }
  }
}
