import { describeKeyRange } from '../../client/keys/key-range.ts';
import type { Item, KeyRange } from '../../client/kv-api.ts';
import type { Hint } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { TreeContext } from '../context.ts';
import type { Plan, PlannedChange } from '../plan/plan.ts';
import type { Revision } from './revision-log.ts';

/** The keys selected by the user: one key, a prefix or all keys. A revert never writes outside its scope. */
export interface Scope {
  readonly key?: string;
  readonly range: KeyRange;
}

/** The revision to undo, the last change by default. */
export interface UndoTarget {
  readonly undo?: number | undefined;
  /** Whether to also undo the other revisions written by the same command. */
  readonly whole?: boolean | undefined;
}

export type RevertTarget = UndoTarget & { readonly to?: number };

export interface RevertContext extends TreeContext {
  /** Tells the user how to run another revert or to show the history, for use in hints. */
  suggest(action: 'revert' | 'history', scope: Scope, target?: RevertTarget): string;
}

export interface Warning {
  readonly message: string;
  readonly hint?: Hint | undefined;
}

/** The state to revert to. */
export interface Destination {
  readonly revision: number;
  /**
   * Timestamp of the revision, or of a neighboring revision (see `relation`). Undefined for changes written before
   * cluster version 7.
   */
  readonly timeMs: number | undefined;
  readonly relation: 'at' | 'before' | 'after';
  /** If set, the revision is a backup's, and may be unrelated to this cluster's history. */
  readonly isBackup?: boolean;
}

/** Describes a revert: each key's current and target state, as read from the change history or a backup. */
export interface Reversal {
  readonly steps: readonly RevertStep[];
  readonly destination: Destination;
  /** Description for messages, e.g. "undo revision 12". */
  readonly description: string;
  /** The target that repeats this exact revert. Undefined if the same command line does. */
  readonly target: RevertTarget | undefined;
  /** The undone revisions, oldest first; none for a rewind. */
  readonly undone: readonly Revision[];
  readonly warnings: readonly Warning[];
}

export function isInScope({ key, range }: Scope, other: string): boolean {
  return key === undefined ? other.startsWith(range.prefix ?? '') : other === key;
}

export function describeScope({ key, range }: Scope): string {
  return key === undefined ? `a key ${describeKeyRange(range)}` : quoted(key);
}

/** A key's current and target state. Undefined means the key doesn't exist. */
export interface RevertStep {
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
type SkipReason = 'is not UTF-8' | `${'has' | 'had'} a ${'lease' | 'TTL'}`;

export interface SkippedKey {
  readonly key: string;
  readonly reason: SkipReason;
}

export interface RevertPlan {
  readonly plan: Plan;
  readonly skipped: readonly SkippedKey[];
  /** Keys in the plan that were modified after the revision being undone. */
  readonly changedSince: readonly string[];
}

export function planReversal(steps: readonly RevertStep[]): RevertPlan {
  const changes: PlannedChange[] = [];
  const skipped: SkippedKey[] = [];
  const changedSince: string[] = [];
  for (const step of steps) {
    const { key, now, wanted, hasOtherChanges } = step;
    const why = skipReason(step);
    if (why === undefined ? haveSameValue(now, wanted) : isUntouched(step)) continue;
    if (why !== undefined) {
      skipped.push({ key, reason: why });
      continue;
    }
    if (hasOtherChanges) changedSince.push(key);
    changes.push(...toPlannedChanges(step));
  }
  const unchanged = steps.length - changes.length - skipped.length;
  return { plan: { changes, unchanged }, skipped, changedSince };
}

/**
 * Returns the reason a key can't be reverted, if any. Expiring keys signal liveness or lock ownership, so only their
 * owner should write them.
 */
export function skipReason({ now, wanted, wasLeased }: RevertStep): SkipReason | undefined {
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

/** Compares the values too, because another cluster's backup may have the same revision by chance. */
export function isUntouched({ now, wanted }: RevertStep): boolean {
  return now?.modRevision === wanted?.modRevision && haveSameValue(now, wanted);
}

export function haveSameValue(a: Item | undefined, b: Item | undefined): boolean {
  return a && b ? Buffer.compare(a.value, b.value) === 0 : a === b;
}

function toPlannedChanges({ key, now: before, wanted }: RevertStep): PlannedChange[] {
  if (wanted === undefined) return before ? [{ action: 'delete', key, before }] : [];
  const after = wanted.value;
  return [before ? { action: 'update', key, before, after } : { action: 'create', key, after }];
}

export function skippedKeysHint(keys: readonly SkippedKey[], isBackup = false): string {
  const source = isBackup ? 'export KEY --from-backup FILE' : 'history KEY';
  const restore = `'mokv ${source}' shows the earlier values, and 'mokv set' restores one`;
  const hasTtl = keys.some(({ reason }) => reason === 'has a TTL');
  return hasTtl ? `'mokv ttl KEY --clear' removes a TTL; ${restore}` : restore;
}

export function formatSkippedKey({ key, reason }: SkippedKey): string {
  return `key ${quoted(key)} was not reverted because it ${reason}`;
}
