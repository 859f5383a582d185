import type { KeyRange } from '../../client/kv-api.ts';
import { formatKeySamples } from '../../shared/keys/key-samples.ts';
import type { Cluster } from '../context.ts';
import { isInHistory } from './past-items.ts';
import { type RevertStep, skipReason } from './plan-reversal.ts';
import type { Warning } from './reversal.ts';
import { RevisionLog } from './revision-log.ts';

interface Target {
  readonly revision: number;
  /** True if the user specified a time. `revision` is then the last known revision before that time. */
  readonly isTime: boolean;
}

/**
 * Sets `wasLeased` for keys that had a lease at the target revision. Retention rules don't keep versions of leased
 * keys, so after compaction those keys would appear not to have existed, and the revert would delete them.
 */
export async function accountForLeases(
  cluster: Cluster,
  range: KeyRange,
  target: Target,
  steps: readonly RevertStep[],
): Promise<{ readonly steps: readonly RevertStep[]; readonly warnings: readonly Warning[] }> {
  const isDeleted = (step: RevertStep): boolean => !step.wanted && skipReason(step) === undefined;
  if (!steps.some(isDeleted) || (await isInHistory(cluster, range, target.revision)))
    return { steps, warnings: [] };
  const log = new RevisionLog(cluster, range, target.revision + 1);
  const existing = await keysExistingAt(log, target);
  const marked = steps.map((step) => ({
    ...step,
    wasLeased: !step.wanted && existing.has(step.key),
  }));
  if (log.leased && log.leased.completeFrom <= target.revision)
    return { steps: marked, warnings: [] };
  const keys = marked.filter(isDeleted).map(({ key }) => key);
  const message =
    `lease history for revision ${target.revision} has been compacted, so the revert will delete ${formatKeySamples(keys)}, ` +
    'which may have existed with a lease at that revision';
  return { steps: marked, warnings: keys.length > 0 ? [{ message }] : [] };
}

/** Returns the keys created before the target and changed or deleted after it. */
async function keysExistingAt(log: RevisionLog, target: Target): Promise<Set<string>> {
  const created: { readonly key: string; readonly createRevision: number }[] = [];
  // When reverting to a time, a leased key's creation time is unknown, because only its revisions are retained. Assume
  // that the key existed at the target time if its create revision precedes the first known change after that time.
  let createdBy = target.isTime ? Number.POSITIVE_INFINITY : target.revision;
  for await (const { revision, changes } of log) {
    createdBy = Math.min(createdBy, revision - 1);
    for (const { key, item, previous } of changes) {
      const known = previous ?? item;
      if (known) created.push({ key, createRevision: known.createRevision });
    }
  }
  const spans = log.leased?.spans.filter(({ deleteRevision }) => deleteRevision > target.revision);
  const existing = created
    .concat(spans ?? [])
    .filter(({ createRevision }) => createRevision <= createdBy);
  return new Set(existing.map(({ key }) => key));
}
