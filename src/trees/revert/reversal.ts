import type { KeyChange } from '../../client/keys/key-changes.ts';
import { describeKeyRange } from '../../client/keys/key-range.ts';
import type { Item, KeyRange } from '../../client/kv-api.ts';
import type { Hint } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { clientSkewMsMax } from '../../shared/time/clock-skew.ts';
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

export function undoTargetOf({
  revision,
  author,
}: Omit<Revision, 'changes'> | KeyChange): UndoTarget {
  return { undo: revision, whole: Boolean(author?.changeset) };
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
  /** True if `wanted` is from a backup in which a leased key looks like a key with a TTL. */
  readonly mayHideLease?: boolean;
  /** True if the key was changed again after the change being undone. */
  readonly hasOtherChanges?: boolean;
}

/** Why a key was skipped. These exact values appear as `reason` in JSON output. */
type SkipReason = 'has a lease' | 'had a lease' | 'had a TTL';

export interface SkippedKey {
  readonly key: string;
  readonly reason: SkipReason;
}

export interface RevertPlan {
  readonly plan: Plan;
  readonly skipped: readonly SkippedKey[];
  /** Keys that existed at the target, but would have expired by now. */
  readonly expired: readonly string[];
  /** Keys in the plan that were modified after the revision being undone. */
  readonly changedSince: readonly string[];
}

/** `readAtMs` is the `steadyTimeMs` from which the remaining TTLs count. */
export function planReversal(steps: readonly RevertStep[], readAtMs: number): RevertPlan {
  const changes: PlannedChange[] = [];
  const skipped: SkippedKey[] = [];
  const changedSince: string[] = [];
  for (const step of steps) {
    const { key, now, wanted, hasOtherChanges } = step;
    const why = skipReason(step);
    if (why?.endsWith('lease') ? isUntouched(step) : haveSameState(now, wanted)) continue;
    if (why !== undefined) {
      skipped.push({ key, reason: why });
      continue;
    }
    if (hasOtherChanges) changedSince.push(key);
    changes.push(...toPlannedChanges(step, readAtMs));
  }
  const unchanged = steps.length - changes.length - skipped.length;
  const expired = steps
    .filter((step) => step.wanted?.remainingMs === 0 && !skipReason(step))
    .map(({ key }) => key);
  return { plan: { changes, unchanged }, skipped, expired, changedSince };
}

/**
 * Returns the reason a key can't be reverted, if any. Leased keys signal liveness or lock ownership, so only their
 * owner should write them.
 */
export function skipReason(step: RevertStep): SkipReason | undefined {
  const { now, wanted, wasLeased, mayHideLease } = step;
  if (now?.leaseId) return 'has a lease';
  if (wanted?.leaseId || wasLeased) return 'had a lease';
  return mayHideLease && unexpired(wanted)?.expiresAtMs ? 'had a TTL' : undefined;
}

/** An earlier version whose TTL has run out since counts as absent. */
function unexpired(item: Item | undefined): Item | undefined {
  return item?.remainingMs === 0 ? undefined : item;
}

/** Whether a revert could write this version. */
export function isRestorable(item: Item | undefined): boolean {
  return unexpired(item)?.leaseId === 0;
}

/** Compares values, types and expiration times. The latter may differ slightly, because a write can only specify a TTL. */
export function haveSameState(first: Item | undefined, second: Item | undefined): boolean {
  const [a, b] = [unexpired(first), unexpired(second)];
  const driftMs = Math.abs((a?.expiresAtMs ?? 0) - (b?.expiresAtMs ?? 0));
  return haveSameValue(a, b) && a?.valueType === b?.valueType && driftMs <= clientSkewMsMax;
}

/** Compares the values too, because another cluster's backup may have the same revision by chance. */
export function isUntouched({ now, wanted }: RevertStep): boolean {
  return now?.modRevision === wanted?.modRevision && haveSameValue(now, wanted);
}

export function haveSameValue(a: Item | undefined, b: Item | undefined): boolean {
  return a && b ? Buffer.compare(a.value, b.value) === 0 : a === b;
}

function toPlannedChanges(step: RevertStep, readAtMs: number): PlannedChange[] {
  const { key, now: before } = step;
  const rawKey = (before ?? step.wanted)?.rawKey;
  const wanted = unexpired(step.wanted);
  if (wanted === undefined) return before ? [{ action: 'delete', key, rawKey, before }] : [];
  const { value: after, valueType, remainingMs } = wanted;
  const write = {
    key,
    rawKey,
    after,
    valueType,
    localExpiresAtMs: remainingMs && readAtMs + remainingMs,
  };
  return [before ? { action: 'update', before, ...write } : { action: 'create', ...write }];
}

export function skippedKeyHint(isBackup = false): string {
  const source = isBackup ? 'export KEY --from-backup FILE --include-expiring' : 'history KEY';
  return `'mokv ${source}' shows the earlier values, and 'mokv set' restores one`;
}

export function formatSkippedKey({ key, reason }: SkippedKey): string {
  return `key ${quoted(key)} was not reverted because it ${reason}`;
}
