import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { mokv } from '../../../api/gen/messages.js';
import {
  encodeSnapshotFile,
  readHead,
  readSnapshotFile,
  type SnapshotParts,
  writeSnapshotFile,
} from '../../../api/snapshot-file.ts';
import { backupNamePattern } from '../../../api/snapshot-head.ts';
import { serialQueue } from '../../../shared/async/serial-queue.ts';
import { isMissingFile, rethrowFileError } from '../../../shared/files/file-error.ts';
import type { BackupSettings } from '../../config/node-config.ts';
import { onSpareThread } from '../../runtime/spare-threads.ts';
import type { DiskReserve } from '../../storage/disk-reserve.ts';

const limits = {
  /** Enough for a year of daily backups. Each listed file is opened, which must fit in a client's 5 s timeout. */
  listedMax: 400,
  /** A scheduled backup's header has about 150 bytes and the node's name. */
  headBytesMax: 2048,
} as const;

const dayMs = 86_400_000;

const enqueue = serialQueue();

type Retention = Pick<BackupSettings, 'keep' | 'keepDaily' | 'everyMs'>;

export interface BackupOrigin {
  readonly node: string;
  /** Unix milliseconds. */
  readonly timeMs: number;
  /** The last log entry in the backup. */
  readonly index: number;
}

interface BackupFile {
  readonly name: string;
  readonly series: string;
  /** Unix milliseconds, rounded down to a second. */
  readonly timeMs: number;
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

  /** Runs I/O on the directory, one operation at a time, so that a hung directory blocks only one thread. */
  run<Result>(work: () => Promise<Result>): Promise<Result> {
    return enqueue(() => onSpareThread(work), this.#path);
  }

  async create(): Promise<void> {
    await this.run(() => mkdir(this.#path, { recursive: true, mode: 0o700 }));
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
    const names = await this.run(() => readdir(this.#path)).catch(() => []);
    const mayBeReadable = names.some((name) => backupNamePattern.test(name));
    const write = () => writeSnapshotFile(file, pieces, { verify, suffix: '.part', mayBeReadable });
    return { file, bytes: await this.run(write) };
  }

  /**
   * Keeps the `keep` newest backups, always including `file`, and the first one of the last `keep` periods and
   * `keepDaily` days that have any. The extra backups of a rolling restart therefore never displace scheduled ones.
   * Sorts by log index and never reads the clock, because timestamps may be wrong.
   */
  async rotate(file: string, { keep, keepDaily, everyMs }: Retention): Promise<void> {
    const isNew = ({ name }: BackupFile): number => Number(join(this.#path, name) === file);
    const newestFirst = (await this.#list())
      .filter(({ isPartial }) => !isPartial)
      .sort((a, b) => isNew(b) - isNew(a) || b.index - a.index || (a.name < b.name ? 1 : -1));
    const firstOfLast = (count: number, spanMs: number) =>
      Map.groupBy(newestFirst, ({ timeMs }) => Math.floor(timeMs / spanMs))
        .values()
        .take(count)
        .map((files) => files.at(-1));
    const kept = new Set([...firstOfLast(keep, everyMs), ...firstOfLast(keepDaily, dayMs)]);
    const others = newestFirst.filter((one) => !isNew(one));
    await this.#remove(others.slice(keep - 1).filter((one) => !kept.has(one)));
  }

  /** Removes partial backups that the matching nodes left behind in a crash. */
  async removePartial(matchesNode: (node: string) => boolean): Promise<void> {
    const found = await this.#list();
    await this.#remove(found.filter(({ isPartial, node }) => isPartial && matchesNode(node)));
  }

  /** Lists the finished backups of all clusters: first this cluster's, and then newest first. */
  async describe(): Promise<mokv.v1.IListBackupsResponse> {
    const isOther = ({ series }: BackupFile): number => Number(series !== this.#series);
    const found = (await this.#listAll())
      .filter(({ isPartial }) => !isPartial)
      .sort((a, b) => isOther(a) - isOther(b) || b.timeMs - a.timeMs);
    const files: mokv.v1.IBackupFile[] = [];
    for (const { name, series, timeMs, node } of found.slice(0, limits.listedMax)) {
      const path = join(this.#path, name);
      const facts = await this.run(() => inspect(path));
      const origin = { savedBy: node, clusterId: series, isOtherCluster: series !== this.#series };
      if (facts) files.push({ path, timeMs, ...origin, ...facts });
    }
    return { directory: this.#path, files, omitted: Math.max(found.length - limits.listedMax, 0) };
  }

  async *#withSpaceCheck(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const piece of pieces) {
      await this.#reserve.check(this.#path, piece.length);
      yield piece;
    }
  }

  async #list(): Promise<BackupFile[]> {
    return (await this.#listAll()).filter(({ series }) => series === this.#series);
  }

  async #listAll(): Promise<BackupFile[]> {
    const names = await this.run(() => readdir(this.#path)).catch(
      rethrowFileError('read', this.#path),
    );
    return names.flatMap((name) => {
      const [, series, time = '', index, node = '', part] = backupNamePattern.exec(name) ?? [];
      if (series === undefined) return [];
      const timeMs = Math.max(
        Date.parse(time.replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:')) || 0,
        0,
      );
      return [{ name, series, timeMs, index: Number(index), node, isPartial: part !== undefined }];
    });
  }

  async #remove(files: readonly BackupFile[]): Promise<void> {
    for (const { name } of files) {
      const path = join(this.#path, name);
      // In a shared directory, another node may already have removed the file.
      await this.run(() => rm(path, { force: true })).catch(rethrowFileError('remove', path));
    }
  }
}

/** Returns undefined if the path is not a regular file, or has just been rotated. Omits the facts that it cannot read. */
async function inspect(path: string): Promise<mokv.v1.IBackupFile | undefined> {
  const facts: mokv.v1.IBackupFile = {};
  try {
    const stats = await stat(path).catch(rethrowFileError('read', path));
    if (!stats.isFile()) return undefined;
    facts.bytes = stats.size;
    facts.revision = (await readHead(path, limits.headBytesMax)).origin.revision;
  } catch (error) {
    if (isMissingFile(error)) return undefined;
  }
  return facts;
}
