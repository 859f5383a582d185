import { clusterVersions, decodeClusterIdentity } from '../../shared/cluster/cluster-identity.ts';
import { InvariantViolation, invariant } from '../../shared/invariant.ts';
import { entryTypes, type SnapshotMeta } from '../raft/entry.ts';
import { type HardState, startsBlank, type Write } from '../raft/persistence.ts';
import { Interval, withoutOverlap } from '../runtime/interval.ts';
import { diskError, type FailureLatch, type StorageFailure } from './disk-error.ts';
import { FileCheck } from './file-check.ts';
import { type NeededFile, neededFiles, type OpenFiles } from './needed-files.ts';
import { type DirectoryFormat, ensureDirectoryId } from './node-file.ts';
import type { SnapshotSink } from './snapshot-file.ts';

const limits = {
  fileCheckMs: 1000,
} as const;

interface StorageParts extends OpenFiles {
  readonly format: DirectoryFormat;
  readonly failure: FailureLatch;
}

export type SnapshotSource = Pick<Storage, 'snapshotSize' | 'readSnapshot'>;

/**
 * A node's durable state: its log, hard state and snapshots.
 *
 *     open --- a write fails, or its files are gone ---> failed --- close ---> closed
 *       \---------------------------- close --------------------------------->/
 *
 * Once failed, it rejects all calls, because LevelDB would acknowledge further writes and lose
 * them. Only a restart, which checks everything, can use the directory again.
 */
export class Storage {
  readonly #files: OpenFiles;
  readonly #format: DirectoryFormat;
  readonly #failure: FailureLatch;
  readonly #fileCheck: FileCheck;
  #watch: Interval | undefined;
  #closed = false;
  #writing: Promise<void> | undefined;
  #renewing: Promise<void> | undefined;
  #removing: Promise<unknown> | undefined;
  #sequence = 0;

  constructor({ format, failure, ...files }: StorageParts) {
    this.#files = files;
    this.#format = format;
    this.#failure = failure;
    this.#fileCheck = new FileCheck(files);
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /**
   * Returns the data directory's ID. Only a starting node calls this, so offline commands assign none.
   *
   * A directory that has never caught up gets a new ID at each start. It may be an image of one that went on to vote,
   * and would otherwise take that one's record in the log as permission to vote (raft/membership/blank.ts).
   */
  directoryId(hardState: HardState): Promise<string> {
    const { node } = this.#files.paths;
    return ensureDirectoryId(node, startsBlank(hardState)).catch((error: unknown) =>
      Promise.reject(diskError(node, error)),
    );
  }

  /** Starts monitoring the files. The storage fails if any file needed for a restart is moved, deleted or replaced. */
  async watchFiles(): Promise<void> {
    await this.#checkFiles();
    const check = withoutOverlap(() => this.#checkFiles());
    if (!this.#closed) this.#watch = new Interval(check, limits.fileCheckMs).unref();
  }

  /** Resolves once the write is durable. After a DISK error, all later calls fail too. */
  async write(write: Write): Promise<void> {
    this.#requireOpen();
    invariant(this.#writing === undefined, 'writes must not overlap');
    invariant(write.sequence === this.#sequence + 1, `write ${write.sequence} is out of sequence`);
    this.#requireSnapshotFor(write);
    this.#sequence = write.sequence;
    this.#writing = this.#renewing?.then(() => this.#apply(write)) ?? this.#apply(write);
    try {
      await this.#writing;
      this.#removeUnusedSnapshots();
    } catch (error) {
      throw this.#onFailure(error);
    } finally {
      this.#writing = undefined;
    }
  }

  /** Resolves when the in-flight write has settled. */
  async whenWritten(): Promise<void> {
    await Promise.allSettled([this.#writing, this.#renewing]);
  }

  /**
   * Compacts the log up to an applied index covered by a snapshot, and deletes the files that held those entries. Runs
   * between writes, and a failure is handled like a failed write.
   */
  async renewLog(compactTo: number): Promise<void> {
    this.#requireOpen();
    invariant(this.#renewing === undefined, 'log renewals must not overlap');
    this.#requireSnapshotFor({ compactTo });
    this.#renewing = Promise.resolve(this.#writing).then(() => this.#files.log.renew(compactTo));
    try {
      await this.#renewing;
    } catch (error) {
      throw this.#onFailure(error);
    } finally {
      this.#renewing = undefined;
    }
  }

  async neededFiles(): Promise<NeededFile[]> {
    this.#requireOpen();
    return neededFiles(this.#files);
  }

  /** Starts writing a snapshot. Rejects with DISK if the file cannot be created, but the storage remains usable. */
  async createSnapshot(meta: SnapshotMeta): Promise<SnapshotSink> {
    this.#requireOpen();
    return this.#files.snapshots.createSink(meta);
  }

  keepSnapshot(index: number): void {
    this.#files.snapshots.indexInUse = index;
  }

  /**
   * Yields the payload in 256 KiB chunks, verifying the checksum before the last one. Throws NOT_FOUND if newer
   * snapshots have replaced this one, CORRUPT, or DISK.
   */
  async *readSnapshot(meta: SnapshotMeta): AsyncGenerator<Uint8Array, void, undefined> {
    this.#requireOpen();
    yield* this.#files.snapshots.read(meta);
  }

  /** Returns the length of the payload. Throws the errors of readSnapshot. */
  async snapshotSize(meta: SnapshotMeta): Promise<number> {
    this.#requireOpen();
    return this.#files.snapshots.sizeOf(meta);
  }

  /** Waits for the in-flight write. Open snapshot sinks must be closed by their owners. */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    this.#watch?.close();
    await this.whenWritten();
    await this.#removing;
    await this.#files.log.close();
  }

  #apply(write: Write): Promise<void> {
    const version = requiredVersion(write);
    return this.#format.allows(version)
      ? this.#files.log.apply(write)
      : this.#format.raise(version).then(() => this.#files.log.apply(write));
  }

  /** Runs in the background, because freeing a large file takes longer than a write may. */
  #removeUnusedSnapshots(): void {
    const { log, snapshots } = this.#files;
    if ((snapshots.names.at(-1)?.index ?? log.baseIndex) >= log.baseIndex) return;
    this.#removing = Promise.all([this.#removing, snapshots.removeBefore(log.baseIndex)]).catch(
      (error: unknown) => this.#failure.raise(diskError(snapshots.path, error)),
    );
  }

  #onFailure(error: unknown): StorageFailure {
    const isBug = error instanceof InvariantViolation;
    return this.#failure.raise(isBug ? error : diskError(this.#files.log.path, error));
  }

  async #checkFiles(): Promise<void> {
    const error = await this.#fileCheck.run();
    if (error !== undefined && !this.#closed) this.#failure.raise(error);
  }

  #requireOpen(): void {
    invariant(!this.#closed, 'the storage is closed');
    if (this.#failure.error !== undefined) throw this.#failure.error;
  }

  /** The log may only delete entries that a snapshot on this disk covers. */
  #requireSnapshotFor({ resetTo, compactTo }: Pick<Write, 'resetTo' | 'compactTo'>): void {
    if (resetTo !== undefined) {
      const { index } = resetTo;
      invariant(
        this.#files.snapshots.has(resetTo),
        `cannot reset the log: no snapshot at index ${index}`,
      );
    }
    if (compactTo === undefined) return;
    const covered = this.#files.snapshots.names[0]?.index ?? 0;
    invariant(
      compactTo <= covered,
      `cannot compact the log to index ${compactTo}: the snapshot ends at index ${covered}`,
    );
  }
}

/** Returns the minimum cluster version needed to read this write. */
function requiredVersion({ hardState, resetTo, entries }: Omit<Write, 'sequence'>): number {
  let version: number = clusterVersions.first;
  for (const cluster of [hardState?.cluster, resetTo?.cluster]) {
    // Require at least the cluster version that introduced cluster IDs. A founding member stores its cluster ID before
    // any log entry contains it, and a directory of format 1 has no place for it.
    if (cluster !== undefined) version = Math.max(version, cluster.version, clusterVersions.withId);
  }
  for (const { type, data } of entries) {
    if (type === entryTypes.cluster)
      version = Math.max(version, decodeClusterIdentity(data).version);
  }
  return version;
}
