import { mokv } from '../../../api/gen/messages.js';
import { type ByteString, byteStringOf, bytesOf } from '../../../shared/keys/byte-string.ts';
import type { StoredBytes } from '../../../shared/keys/stored-bytes.ts';
import { type KeyRange, rangeOfKey } from '../key-range.ts';
import { isAlias, wideLeaseId } from '../leases.ts';
import type { Item } from '../tree/items.ts';

const { Relation } = mokv.v1.Compare;

/**
 * A write precondition. The request message, api.Condition, has the same fields. To add a condition type, add a field
 * to both messages and a case to `conditionHolds`, and bump the cluster version. Otherwise older nodes would reject a
 * command that newer nodes execute.
 */
export type Condition = mokv.v1.IWriteCondition;

/** A transaction comparison on a key. `relation` is a Compare.Relation enum value. */
export type Compare = Omit<mokv.v1.ITxnCompare, 'key'> & { readonly key: ByteString };

/** Returns undefined for an unknown condition type. */
export function conditionHolds(condition: Condition, item: Item | undefined): boolean | undefined {
  const { empty, absent, exists, revision, value } = condition;
  if (empty) return !item?.value.length;
  if (absent) return item === undefined;
  if (exists) return item !== undefined;
  if (isGiven(revision)) return item?.modRevision === revision;
  if (isGiven(value))
    return item?.value.length === value.length && compareValues(item.value, value) === 0;
  return undefined;
}

export function hasEmptyCondition(part: {
  readonly type: string;
  readonly condition?: Condition;
}): boolean {
  return part.condition?.empty === true;
}

export function rangeOfCompare({ key, end }: Compare): KeyRange {
  return end ? { start: key, end: byteStringOf(end) || undefined } : rangeOfKey(key);
}

/** Returns undefined for an unknown relation or comparison target. */
export function compareHolds(compare: Compare, item: Item | undefined): boolean | undefined {
  const order = compareTarget(compare, item);
  if (order === undefined) return undefined;
  switch (compare.relation ?? Relation.EQUAL) {
    case Relation.EQUAL:
      return order === 0;
    case Relation.NOT_EQUAL:
      return order !== 0;
    case Relation.LESS:
      return order < 0;
    case Relation.GREATER:
      return order > 0;
    default:
      return undefined;
  }
}

/** Three-way comparison of the item with the operand: negative, zero or positive. */
function compareTarget(compare: Compare, item: Item | undefined): number | undefined {
  const { value, modRevision, createRevision, version, lease } = compare;
  // A missing key has no value. Returning NaN makes every relation except NOT_EQUAL false.
  if (isGiven(value)) return item === undefined ? Number.NaN : compareValues(item.value, value);
  if (isGiven(modRevision)) return (item?.modRevision ?? 0) - modRevision;
  if (isGiven(createRevision)) return (item?.createRevision ?? 0) - createRevision;
  if (isGiven(version)) return (item?.version ?? 0) - version;
  if (isGiven(lease) && isAlias(lease)) return Number(wideLeaseId(item) - BigInt(lease));
  return undefined;
}

function compareValues(value: StoredBytes, other: Uint8Array): number {
  return bytesOf(value).compare(other);
}

export function isGiven<Value>(value: Value | null | undefined): value is Value {
  return value !== null && value !== undefined;
}
