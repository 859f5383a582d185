import type { Item } from '../../../client/kv-api.ts';
import type { Plan, PlannedChange } from '../files/plan.ts';

/** What a key is, and what it is to be again. Undefined stands for an absent key. */
export interface StepBack {
  readonly key: string;
  readonly now: Item | undefined;
  readonly wanted: Item | undefined;
  /** Only when the keys go back to a revision: that one. */
  readonly to?: number | undefined;
  /** Only when one revision is undone: what that had made of the key. */
  readonly undone?: { readonly item: Item | undefined };
}

export interface RevertPlan {
  readonly plan: Plan;
  readonly leftOut: readonly { readonly key: string; readonly why: string }[];
  /** The keys of the plan that no longer have what the undone revision gave them. */
  readonly changedSince: readonly string[];
}

export function planReversal(steps: readonly StepBack[]): RevertPlan {
  const changes: PlannedChange[] = [];
  const leftOut: { key: string; why: string }[] = [];
  const changedSince: string[] = [];
  for (const step of steps) {
    const { key, now, wanted, undone } = step;
    const why = whyLeftOut(now, wanted) ?? whyNotKept(step);
    if (why === undefined ? haveOneValue(now, wanted) : isUntouched(step)) continue;
    if (why !== undefined) {
      leftOut.push({ key, why });
      continue;
    }
    if (undone && !haveOneValue(now, undone.item)) changedSince.push(key);
    changes.push(...changeOf(step));
  }
  const unchanged = steps.length - changes.length - leftOut.length;
  return { plan: { changes, unchanged }, leftOut, changedSince };
}

/** A key that expires says that somebody is alive or holds a lock, and only they may say so. */
export function whyLeftOut(now: Item | undefined, wanted: Item | undefined): string | undefined {
  for (const [item, has] of [
    [now, 'has'],
    [wanted, 'had'],
  ] as const) {
    if (item?.rawKey) return 'is not UTF-8';
    if (item?.leaseId) return `${has} a lease`;
    if (item?.expiresAtMs) return `${has} a time to live`;
  }
  return undefined;
}

/** Kept versions lack a key that existed only if it had a lease. */
function whyNotKept({ now, wanted, to = 0 }: StepBack): string | undefined {
  return now && !wanted && now.createRevision <= to ? 'had a lease' : undefined;
}

function isUntouched({ now, wanted }: StepBack): boolean {
  return now?.modRevision === wanted?.modRevision;
}

function haveOneValue(a: Item | undefined, b: Item | undefined): boolean {
  return a && b ? Buffer.compare(a.value, b.value) === 0 : a === b;
}

function changeOf({ key, now: before, wanted }: StepBack): PlannedChange[] {
  if (wanted === undefined) return before ? [{ action: 'delete', key, before }] : [];
  const after = wanted.value;
  return [before ? { action: 'update', key, before, after } : { action: 'create', key, after }];
}
