import type { StatsFs } from 'node:fs';
import { stat, statfs } from 'node:fs/promises';
import { MokvError } from '../../shared/errors.ts';

const mebibyte = 1024 * 1024;

const limits = {
  /** The share of the file system that stays free for the log, but at most `logBytesMax`. */
  logShare: 0.05,
  logBytesMax: 256 * mebibyte,
} as const;

/** The `type` of ZFS, whose file systems have sizes of their own and take their room from one pool. */
const zfs = 0x2fc12fc1;

export interface FileSystem extends Pick<StatsFs, 'type' | 'bsize' | 'blocks' | 'bavail'> {
  readonly dev: number;
}

/**
 * The room that backups, the audit log and a log file leave on the file system of the data directory, because a node
 * stops when it cannot write its Raft log or its next snapshot.
 */
export class Reserve {
  /** Estimates the size of the next snapshot, as soon as the store is loaded. */
  snapshotBytes: () => number = () => 0;
  #data: FileSystem | undefined;

  /** Nothing is refused before this. */
  async keepFor(dataDir: string): Promise<void> {
    this.#data = await fileSystemOf(dataDir);
  }

  /** Rejects with RESOURCE_EXHAUSTED if so many more bytes at this path would take from the reserve. */
  async check(path: string, bytes: number): Promise<void> {
    const data = this.#data;
    // The data directory itself is not asked: when it hangs, the log must still tell that.
    const target = data && (await fileSystemOf(path));
    if (data === undefined || target === undefined) return;
    const reserved = reservedBytes(target, data, this.snapshotBytes());
    if (reserved === 0 || target.bavail * target.bsize - bytes >= reserved) return;
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      `its disk is nearly full, and the last ${Math.ceil(reserved / mebibyte)} MiB are left to data-dir`,
    );
  }
}

/** How much of `target` must stay free. */
export function reservedBytes(target: FileSystem, data: FileSystem, snapshotBytes: number): number {
  const size = sizeOf(target);
  // A subvolume of Btrfs, or the overlay of a container, is another device with the size of the disk below it.
  const isShared =
    target.dev === data.dev || size === sizeOf(data) || (target.type === zfs && data.type === zfs);
  if (!isShared || size === 0) return 0;
  return Math.min(size * limits.logShare, limits.logBytesMax) + snapshotBytes;
}

function sizeOf({ blocks, bsize }: FileSystem): number {
  return blocks * bsize;
}

/** Undefined if it does not tell. A write there then reports what is wrong. */
async function fileSystemOf(path: string): Promise<FileSystem | undefined> {
  try {
    return { ...(await statfs(path)), dev: (await stat(path)).dev };
  } catch {
    return undefined;
  }
}
