import type { StatsFs } from 'node:fs';
import { stat, statfs } from 'node:fs/promises';
import { MokvError } from '../../shared/errors.ts';

const mebibyte = 1024 * 1024;

const limits = {
  /** Fraction of the file system reserved for the Raft log, capped at `logBytesMax`. */
  logShare: 0.05,
  logBytesMax: 256 * mebibyte,
  sampleMs: 2000,
} as const;

/** The statfs `type` of ZFS, whose file systems report different sizes but share one pool. */
const zfs = 0x2fc12fc1;

export interface FileSystem
  extends Pick<StatsFs, 'type' | 'bsize' | 'blocks' | 'bavail' | 'files' | 'ffree'> {
  readonly dev: number;
}

export interface DiskSpace {
  readonly bytes: number;
  readonly freeBytes: number;
  readonly inodes: number;
  readonly freeInodes: number;
  /** The space reserved for the Raft log. */
  readonly logBytes: number;
  readonly snapshotBytes: number;
}

/**
 * Disk space that backups, the audit log and log files must leave free on the data directory's file system, because a
 * node stops if it cannot write its Raft log or next snapshot.
 */
export class DiskReserve {
  /** Estimates the size of the next snapshot. Set once the store is loaded. */
  snapshotBytes: () => number = () => 0;
  #dataDir = '';
  #data: FileSystem | undefined;
  #latest: FileSystem | undefined;
  #nextSampleMs = Number.POSITIVE_INFINITY;
  #isSampling = false;

  /** Enables the reserve. Until this is called, all writes are allowed. */
  async enableFor(dataDir: string): Promise<void> {
    this.#dataDir = dataDir;
    await this.#sample();
    this.#data = this.#latest;
  }

  /**
   * Returns the last sample of the data directory's file system, or undefined if it is unresponsive or reports no size.
   * Samples are taken in the background and one at a time, so a hung disk blocks no caller and only one thread.
   */
  space(): DiskSpace | undefined {
    if (performance.now() >= this.#nextSampleMs) {
      if (this.#isSampling) return undefined;
      void this.#sample();
    }
    const disk = this.#latest;
    if (!disk?.blocks) return undefined;
    return {
      bytes: sizeOf(disk),
      freeBytes: disk.bavail * disk.bsize,
      inodes: disk.files,
      freeInodes: disk.ffree,
      logBytes: reservedBytes(disk, disk, 0),
      snapshotBytes: this.snapshotBytes(),
    };
  }

  async #sample(): Promise<void> {
    this.#nextSampleMs = performance.now() + limits.sampleMs;
    this.#isSampling = true;
    this.#latest = await statFileSystem(this.#dataDir);
    this.#isSampling = false;
  }

  /** Rejects with RESOURCE_EXHAUSTED if writing `bytes` to `path` would use reserved space. */
  async check(path: string, bytes: number): Promise<void> {
    const data = this.#data;
    // Uses cached stats for the data directory, so that logging still works if that directory hangs.
    const target = data && (await statFileSystem(path));
    if (data === undefined || target === undefined) return;
    const reserved = reservedBytes(target, data, this.snapshotBytes());
    if (reserved === 0 || target.bavail * target.bsize - bytes >= reserved) return;
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      `the disk is nearly full, and the last ${Math.ceil(reserved / mebibyte)} MiB are reserved for data-dir`,
    );
  }
}

/**
 * Returns the bytes that must stay free on the `target` file system, or 0 if it shares no space with the data
 * directory's file system (`data`).
 */
export function reservedBytes(target: FileSystem, data: FileSystem, snapshotBytes: number): number {
  const size = sizeOf(target);
  // Treat file systems of equal size as the same disk. Btrfs subvolumes and container overlays have their own device
  // ID, but report the size of the underlying disk.
  const isShared =
    target.dev === data.dev || size === sizeOf(data) || (target.type === zfs && data.type === zfs);
  if (!isShared || size === 0) return 0;
  return Math.min(size * limits.logShare, limits.logBytesMax) + snapshotBytes;
}

function sizeOf({ blocks, bsize }: FileSystem): number {
  return blocks * bsize;
}

/** Returns undefined on error. The subsequent write will report the problem. */
async function statFileSystem(path: string): Promise<FileSystem | undefined> {
  try {
    return { ...(await statfs(path)), dev: (await stat(path)).dev };
  } catch {
    return undefined;
  }
}
