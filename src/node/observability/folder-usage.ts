import { prefixOfGuard } from '../../shared/guards/guard.ts';
import { type ByteString, textOf } from '../../shared/keys/byte-string.ts';
import { rangeOfPrefix, resolveRangeSpec } from '../kv/key-range.ts';
import type { Store } from '../kv/store.ts';
import { bytesIn, keyAtByte } from '../kv/tree/item-tree.ts';
import type { Trust } from '../kv/trust.ts';
import type { MetricFamily } from './metric-families.ts';

const limits = {
  /** A folder needs two samples to be listed, which it gets with about 2% of the store. */
  samples: 128,
  foldersMax: 5,
  folderBytesMax: 128,
  /** A subfolder with this share of a folder's samples is listed in its place. */
  dominantShare: 0.9,
} as const;

export interface FolderUsage {
  readonly prefix: string;
  readonly usedBytes: number;
}

interface QuotaUsage extends FolderUsage {
  readonly quotaBytes: number;
}

/** Each quota takes microseconds to measure, so the result is reused until the keys or the guards change. */
const measured = new WeakMap<Trust, { revision: number; quotas: readonly QuotaUsage[] }>();

export function measureQuotas(
  trust: Trust,
  store: Pick<Store, 'bytesIn' | 'revision'>,
): readonly QuotaUsage[] {
  const last = measured.get(trust);
  if (last?.revision === store.revision) return last.quotas;
  const quotas = [...trust.guards.values()]
    .filter(({ quotaBytes }) => quotaBytes > 0)
    .map(({ name, quotaBytes }) => {
      const prefix = prefixOfGuard(name);
      return { prefix, quotaBytes, usedBytes: store.bytesIn(resolveRangeSpec({ prefix })) };
    });
  measured.set(trust, { revision: store.revision, quotas });
  return quotas;
}

/** @param measure returns no quotas while the node has no store */
export function quotaMetrics(measure: () => readonly QuotaUsage[]): MetricFamily[] {
  const read = (field: 'usedBytes' | 'quotaBytes') => () =>
    measure().map((quota) => ({ labels: { prefix: quota.prefix }, value: quota[field] }));
  return [
    {
      name: 'mokv_quota_used_bytes',
      help: 'Size of the keys and values under a prefix that has a quota.',
      read: read('usedBytes'),
    },
    { name: 'mokv_quota_max_bytes', help: 'Quota of a prefix.', read: read('quotaBytes') },
  ];
}

/**
 * Returns the largest folders at any depth, largest first. Keys are sampled at equal distances in bytes, so the cost
 * does not depend on the number of keys or folders. The sizes are exact.
 */
export function findLargestFolders({
  items,
  retention: { kept },
}: ReturnType<Store['view']>): (FolderUsage & { readonly retainedBytes: number })[] {
  const step = (items.root.bytes + kept.bytes) / limits.samples;
  const hits = new Map<ByteString, number>();
  for (const root of [items.root, kept.root]) {
    for (let offset = step / 2; offset < root.bytes; offset += step) {
      // A NUL separates a retained version's key from its revision.
      const [key = ''] = keyAtByte(root, offset).slice(0, limits.folderBytesMax).split('\0');
      for (const { index } of key.matchAll(/\//g)) {
        const folder = key.slice(0, index + 1) as ByteString;
        hits.set(folder, (hits.get(folder) ?? 0) + 1);
      }
    }
  }
  const folders = [...hits].filter(([, count]) => count > 1);
  for (const [folder, count] of folders) {
    const parent = folder.replace(/[^/]*\/$/, '') as ByteString;
    if (count >= limits.dominantShare * (hits.get(parent) ?? 0)) hits.delete(parent);
  }
  return folders
    .filter(([folder]) => hits.has(folder))
    .sort(([, a], [, b]) => b - a)
    .slice(0, limits.foldersMax)
    .map(([folder]) => ({
      prefix: textOf(folder),
      usedBytes: bytesIn(items.root, rangeOfPrefix(folder)),
      retainedBytes: kept.bytesIn(rangeOfPrefix(folder)),
    }))
    .sort((a, b) => b.usedBytes + b.retainedBytes - a.usedBytes - a.retainedBytes);
}
