import type { Compare, Item, NamedKey, Operation, Transaction } from '../../client/kv-api.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import { limits } from '../../shared/keys/size-limits.ts';
import { isMarker, type ValueType } from '../../shared/keys/value-type.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { steadyTimeMs } from '../../shared/time/steady-time.ts';

export interface Plan {
  readonly changes: readonly PlannedChange[];
  /** The number of keys that already have the desired value. */
  readonly unchanged: number;
  /** The keys of either tree that --match and --exclude leave out. Undefined without these flags. */
  readonly leftOut?: ReadonlySet<string> | undefined;
  /** What the safety checks found. Report it before applying the plan. */
  readonly risks?: readonly Risk[];
}

/** A change to one key. It applies only if the key still matches `before` or, for a create, is still absent. */
export type PlannedChange = NamedKey & {
  /** The change only records a type, or adds or removes the marker of a folder that stays. */
  readonly isTypeOnly?: boolean;
} & (
    | ({ readonly action: 'create' } & PlannedWrite)
    | ({ readonly action: 'update'; readonly before: Item } & PlannedWrite)
    | { readonly action: 'delete'; readonly before: Item }
  );

export type PlannedDeletion = Extract<PlannedChange, { readonly action: 'delete' }>;

interface PlannedWrite {
  readonly after: Uint8Array;
  readonly valueType?: ValueType | undefined;
  /** The expiry time, if any, by `steadyTimeMs`, so time spent at the confirmation prompt doesn't extend the TTL. */
  readonly localExpiresAtMs?: number | undefined;
}

/** What a file or another tree says that the keys under a prefix should be. */
export interface Desired {
  readonly prefix: string;
  readonly values: ReadonlyMap<string, Uint8Array>;
  /** A key without an entry keeps its type, unless its value changes. */
  readonly types: ReadonlyMap<string, ValueType | undefined>;
  /** Each `localExpiresAtMs`. A key without an entry keeps its TTL, unless its value changes. */
  readonly expiries: ReadonlyMap<string, number | undefined>;
  /** The lists, as in `enclosingLists`. */
  readonly lists: ReadonlySet<string>;
}

/** Plans a write of each desired key that differs, or with `rewrites` of every one, sorted by key bytes. */
export function planWrites(
  { values, types, expiries }: Desired,
  current: ReadonlyMap<string, Item>,
  rewrites = false,
): PlannedChange[] {
  const writes = [...values].flatMap(([key, after]): PlannedChange | [] => {
    const before = current.get(key);
    const write = { key, after, valueType: types.get(key), localExpiresAtMs: expiries.get(key) };
    if (!before) return { action: 'create', ...write, isTypeOnly: isMarker(write) };
    const update = { action: 'update', before, ...write } as const;
    // A leased key with the same value keeps its lease.
    const changesTtl =
      expiries.has(key) &&
      !before.leaseId &&
      (before.expiresAtMs ?? write.localExpiresAtMs) !== undefined;
    if (rewrites || changesTtl || changesValue(update)) return update;
    return types.has(key) && before.valueType !== write.valueType
      ? { ...update, isTypeOnly: true }
      : [];
  });
  return sortByKey(writes);
}

export function changesValue(change: PlannedChange): boolean {
  return change.action !== 'update' || Buffer.compare(change.before.value, change.after) !== 0;
}

/** Plans the deletion of keys not in `desired`. Leased keys are left to expire with their leases. */
export function planPruning(
  desired: Pick<ReadonlySet<string>, 'has'>,
  current: ReadonlyMap<string, Item>,
): PlannedDeletion[] {
  const changes: PlannedDeletion[] = [];
  for (const before of current.values()) {
    const { key, leaseId } = before;
    if (!desired.has(key) && leaseId === 0) changes.push({ action: 'delete', key, before });
  }
  return sortByKey(changes);
}

/** Returns the key's mod revision at planning time, or 0 if the key didn't exist. */
export function plannedRevision(change: PlannedChange): number {
  return change.action === 'create' ? 0 : change.before.modRevision;
}

/** Returns a comparison that succeeds if the key was last modified at `revision`. 0 means the key is absent. */
export function isAtRevision(key: string, revision: number): Compare {
  return { key, relation: 'equal', target: { type: 'modRevision', number: revision } };
}

/** Builds a transaction that fails if any of its keys changed after planning. */
export function buildTransaction(part: readonly PlannedChange[]): Transaction {
  return {
    compares: part.map((change) => ({
      ...isAtRevision(change.key, plannedRevision(change)),
      rawKey: change.rawKey,
    })),
    success: part.map(toOperation),
    failure: [],
  };
}

/**
 * Splits the changes into parts that each fit in one transaction. With multiple parts, deletions go last, so an
 * interrupted rename leaves a complete set of keys at either the source or the destination.
 */
export function splitPlan(plan: readonly PlannedChange[], keysMax: number): PlannedChange[][] {
  const parts = split(plan, keysMax);
  if (parts.length <= 1) return parts;
  const writes = plan.filter(({ action }) => action !== 'delete');
  const deletions = plan.filter(({ action }) => action === 'delete');
  return split([...writes, ...deletions], keysMax);
}

function split(plan: readonly PlannedChange[], keysMax: number): PlannedChange[][] {
  const parts: PlannedChange[][] = [];
  let bytes = 0;
  for (const change of plan) {
    const part = parts.at(-1);
    const size = bytesOf(change);
    bytes += size;
    if (part !== undefined && part.length < keysMax && bytes <= limits.txnBytesMax) {
      part.push(change);
      continue;
    }
    parts.push([change]);
    bytes = size;
  }
  return parts;
}

/** Returns the bytes a change adds to a transaction. The key counts twice: in the comparison and in the operation. */
function bytesOf(change: PlannedChange): number {
  const value = change.action === 'delete' ? 0 : change.after.length;
  return 2 * Buffer.byteLength(change.key) + value;
}

function toOperation(change: PlannedChange): Operation {
  const { action, key, rawKey } = change;
  if (action === 'delete') return { type: 'delete', key, rawKey };
  const { after: value, valueType, localExpiresAtMs, isTypeOnly } = change;
  const set = { type: 'set', key, rawKey, value, valueType } as const;
  if (isTypeOnly && action === 'update') return { ...set, keepTtl: true };
  if (localExpiresAtMs === undefined) return set;
  return { ...set, ttlMs: Math.max(localExpiresAtMs - steadyTimeMs(), 1) };
}

function sortByKey<Change extends PlannedChange>(changes: Change[]): Change[] {
  return changes
    .map((change) => ({ change, bytes: byteStringOfText(change.key) }))
    .sort((a, b) => (a.bytes < b.bytes ? -1 : 1))
    .map(({ change }) => change);
}
