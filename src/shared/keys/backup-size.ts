import { stringBytesMax } from './stored-bytes.ts';

/** Length of a retained version's key suffix: two NULs and the revision in hex. */
export const versionSuffixBytes = 16;

/** Totals for a set of keys or retained versions. */
export interface ItemTotals {
  items: number;
  /** Combined size of keys, values and author metadata. */
  bytes: number;
  /** Number of items with an expiry. */
  expiring: number;
}

/** Sent by the client ahead of a restore, so that a backup that won't fit is rejected before the upload. */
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
