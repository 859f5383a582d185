import type { Item } from '../../../client/kv-api.ts';
import { formatKeyCount } from '../../../shared/keys/key-samples.ts';
import type { LocalRun } from '../../command-context.ts';
import { printWarning } from '../../output/output.ts';

/** Returns true if a prefix has no trailing separator such as `/` or `:`, so `app` would also match `apple`. */
export function endsMidSegment(prefix: string): boolean {
  return /[\p{L}\p{M}\p{N}]$/u.test(prefix);
}

/**
 * Filters out leased keys with a warning. They belong to running processes, and a copied lock or service registration
 * would never be released.
 */
export async function withoutLeased(run: LocalRun, items: readonly Item[]): Promise<Item[]> {
  await warnAboutKeys(
    run,
    items.filter(({ leaseId }) => leaseId !== 0),
    'skipped: attached to a lease',
  );
  return items.filter(({ leaseId }) => leaseId === 0);
}

export async function warnAboutKeys(
  run: LocalRun,
  items: readonly Item[],
  what: string,
  hint?: string,
): Promise<void> {
  const keys = items.map(({ key }) => key);
  if (keys.length > 0) await printWarning(run, `${formatKeyCount(keys)} ${what}`, hint);
}

export function filterExpiring(items: readonly Item[]): Item[] {
  return items.filter(({ expiresAtMs }) => expiresAtMs !== undefined);
}

/** Returns the prefix for `-r`. As with `cp -r`, `app` means the folder `app/`. */
export function treePrefix(name: string): string {
  return endsMidSegment(name) ? `${name}/` : name;
}
