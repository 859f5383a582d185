import { formatBytes } from '../../shared/text/quantity.ts';
import type { DiskSpace } from '../storage/disk-reserve.ts';
import type { Alarm } from './alarms.ts';

const mebibyte = 1024 * 1024;

const limits = {
  /** Log segments, snapshots and LevelDB each create a few files at a time. */
  inodesMin: 32,
  inodesLow: 1000,
} as const;

const remedy =
  'free space on the file system of data-dir, or enlarge it; docs/running/alerts.md#mokvdisknearlyfull lists the files that are safe to delete';

/**
 * Returns an alarm if the data directory's file system is running out of space or inodes. The message has the threshold
 * rather than the free space, so that nodes on one disk report the same text and share a finding.
 */
export function diskAlarms(disk: DiskSpace | undefined): Alarm[] {
  if (disk === undefined) return [];
  const { freeBytes, inodes, freeInodes, logBytes, snapshotBytes } = disk;
  const shortage = (bytes: number, inodesMin: number): string | undefined => {
    const rounded = Math.ceil(bytes / mebibyte) * mebibyte;
    if (freeBytes < bytes) return `the data disk has less than ${formatBytes(rounded)} free`;
    // Btrfs has no inode limit, and reports 0 of 0.
    if (freeInodes < Math.min(inodesMin, inodes / 10)) return 'the data disk has few inodes left';
    return undefined;
  };
  const full = shortage(logBytes + snapshotBytes, limits.inodesMin);
  if (full) return [{ kind: 'disk-full', message: `${full}, so the node may soon stop`, remedy }];
  // The log of a large store grows to the store's size before the next snapshot.
  const message = shortage(4 * logBytes + 2 * snapshotBytes, limits.inodesLow);
  return message ? [{ kind: 'disk-nearly-full', message, remedy }] : [];
}
