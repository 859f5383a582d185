import type { Item } from '../../../client/kv-api.ts';
import type { LocalRun } from '../../command-context.ts';
import { printWarning } from '../../output/output.ts';
import { keysText } from '../key-selection.ts';

/** Whether a prefix lacks a separator such as `/` or `:` at its end, so that `app` also selects `apple`. */
export function endsInName(prefix: string): boolean {
  return /[\p{L}\p{M}\p{N}]$/u.test(prefix);
}

/** The key of a lease belongs to a running program. Its copy would be a lock or a service that nobody ends. */
export async function withoutLeased(run: LocalRun, items: readonly Item[]): Promise<Item[]> {
  await warnOfKeys(
    run,
    items.filter(({ leaseId }) => leaseId !== 0),
    'left out, because of a lease',
  );
  return items.filter(({ leaseId }) => leaseId === 0);
}

export async function warnOfKeys(
  run: LocalRun,
  items: readonly Item[],
  what: string,
  hint?: string,
): Promise<void> {
  const keys = items.map(({ key }) => key);
  if (keys.length > 0) await printWarning(run, `${keysText(keys)} ${what}`, hint);
}

export function expiring(items: readonly Item[]): Item[] {
  return items.filter(({ expiresAtMs }) => expiresAtMs !== undefined);
}

/** The prefix that `-r` covers. As with `cp -r`, `app` means the folder `app/`. */
export function treePrefix(name: string): string {
  return endsInName(name) ? `${name}/` : name;
}
