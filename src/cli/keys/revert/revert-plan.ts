import type { Item } from '../../../client/kv-api.ts';
import type { Plan, PlannedChange } from '../files/plan.ts';

/** A key's current and target state. Undefined means the key doesn't exist. */
export interface StepBack {
  readonly key: string;
  readonly now: Item | undefined;
  readonly wanted: Item | undefined;
  /**
   * True if the key had a lease at the target revision. `wanted` is then undefined although the key existed, because
   * retention rules don't keep versions of leased keys.
   */
  readonly wasLeased?: boolean;
  /** True if the value was changed again after the change being undone. */
  readonly hasOtherChanges?: boolean;
}

/** Why a key was skipped. These exact values appear as `reason` in JSON output. */
type LeftOutReason = 'is not UTF-8' | `${'has' | 'had'} a ${'lease' | 'TTL'}`;

export interface LeftOutKey {
  readonly key: string;
  readonly reason: LeftOutReason;
}

export interface RevertPlan {
  readonly plan: Plan;
  readonly leftOut: readonly LeftOutKey[];
  /** Keys in the plan that were modified after the revision being undone. */
  readonly changedSince: readonly string[];
}

export function planReversal(steps: readonly StepBack[]): RevertPlan {
  const changes: PlannedChange[] = [];
  const leftOut: LeftOutKey[] = [];
  const changedSince: string[] = [];
  for (const step of steps) {
    const { key, now, wanted, hasOtherChanges } = step;
    const why = whyLeftOut(step);
    if (why === undefined ? haveOneValue(now, wanted) : isUntouched(step)) continue;
    if (why !== undefined) {
      leftOut.push({ key, reason: why });
      continue;
    }
    if (hasOtherChanges) changedSince.push(key);
    changes.push(...changeOf(step));
  }
  const unchanged = steps.length - changes.length - leftOut.length;
  return { plan: { changes, unchanged }, leftOut, changedSince };
}

/**
 * Returns the reason a key can't be reverted, if any. Expiring keys signal liveness or lock ownership, so only their
 * owner should write them.
 */
export function whyLeftOut({ now, wanted, wasLeased }: StepBack): LeftOutReason | undefined {
  for (const [item, has] of [
    [now, 'has'],
    [wanted, 'had'],
  ] as const) {
    if (item?.rawKey) return 'is not UTF-8';
    if (item?.leaseId) return `${has} a lease`;
    if (item?.expiresAtMs) return `${has} a TTL`;
  }
  return wasLeased ? 'had a lease' : undefined;
}

export function isPermanent(item: Item | undefined): boolean {
  return item !== undefined && !item.leaseId && !item.expiresAtMs;
}

export function isUntouched({ now, wanted }: StepBack): boolean {
  return now?.modRevision === wanted?.modRevision;
}

export function haveOneValue(a: Item | undefined, b: Item | undefined): boolean {
  return a && b ? Buffer.compare(a.value, b.value) === 0 : a === b;
}

function changeOf({ key, now: before, wanted }: StepBack): PlannedChange[] {
  if (wanted === undefined) return before ? [{ action: 'delete', key, before }] : [];
  const after = wanted.value;
  return [before ? { action: 'update', key, before, after } : { action: 'create', key, after }];
}
