import { stringBytesMax } from './stored-bytes.ts';

/** What follows the key of a retained version in the store: two NULs, and a revision in hexadecimal digits. */
export const versionSuffixBytes = 16;

/** The totals of some keys or retained versions. */
export interface ItemTotals {
  items: number;
  /** The size of their keys, values and authors. */
  bytes: number;
  /** How many of them expire. */
  expiring: number;
}

/** What a client announces of a backup, so that a restore that cannot fit is rejected before the upload. */
export interface BackupSize {
  /** Items of less than 2 KiB, which a node stores differently from longer ones. */
  readonly shortItems: ItemTotals;
  readonly longItems: ItemTotals;
  /** The size of all keys and values, as the store counts it. */
  storeBytes: number;
}

export function emptyBackupSize(): BackupSize {
  const none = { items: 0, bytes: 0, expiring: 0 };
  return { shortItems: { ...none }, longItems: { ...none }, storeBytes: 0 };
}

export function countItem(
  size: BackupSize,
  contentBytes: number,
  stampBytes: number,
  expires: boolean,
): void {
  const bytes = contentBytes + stampBytes;
  const totals = bytes > stringBytesMax ? size.longItems : size.shortItems;
  size.storeBytes += contentBytes;
  totals.items += 1;
  totals.bytes += bytes;
  if (expires) totals.expiring += 1;
}
