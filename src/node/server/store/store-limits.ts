import { MokvError } from '../../../shared/errors.ts';
import { type ByteString, textOf } from '../../../shared/keys/byte-string.ts';
import { isChangesetId } from '../../../shared/keys/changeset.ts';
import { limits as sizes } from '../../../shared/keys/size-limits.ts';
import { isMarker, typeNameOf } from '../../../shared/keys/value-type.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { SetWrite, TransactionOperation } from '../../kv/commands/command.ts';
import { type Condition, conditionHolds } from '../../kv/commands/condition.ts';
import type { AuthorFields } from '../../kv/stamp.ts';
import { invalid } from '../errors.ts';
import type { WatchLimits } from '../memory/client-memory.ts';

export const limits = {
  /** Ten years. */
  ttlMsMax: 10 * 365 * 24 * 3600 * 1000,
  /**
   * The global limit on in-flight writes is at least `writesMin`, and at least `headroomMin` above the per-user
   * limit.
   */
  writesMin: 8192,
  headroomMin: 4096,
} as const;

/** Configurable limits. */
export interface ServiceLimits extends WatchLimits {
  readonly writesPerUserMax: number;
  /** Maximum concurrent lists and ranges per user. */
  readonly listsPerUserMax: number;
}

/** Returns the limit on in-flight writes across all users. */
export function writesMaxOf(writesPerUserMax: number): number {
  return Math.max(limits.writesMin, writesPerUserMax + limits.headroomMin);
}

/**
 * Validation common to all APIs.
 * @throws INVALID_ARGUMENT, or RESOURCE_EXHAUSTED if a value is too large
 */
export function checkOperation(operation: TransactionOperation & AuthorFields): void {
  if (operation.note) checkNote(operation.note);
  if (operation.changeset) checkChangeset(operation.changeset);
  if (operation.type === 'txn') {
    for (const { key } of operation.compares) checkKeySize(key);
    for (const each of operation.success.concat(operation.failure)) checkOperation(each);
  }
  if ('key' in operation) checkKeySize(operation.key);
  if (operation.type === 'set') checkSet(operation);
  if ('value' in operation) checkValueSize(operation.value);
  if ('condition' in operation) checkCondition(operation.condition);
  if ('ttlMs' in operation && operation.ttlMs > limits.ttlMsMax) {
    throw invalid(
      `a TTL of ${operation.ttlMs} ms exceeds the maximum of ${limits.ttlMsMax} (ten years)`,
    );
  }
}

/** Whether the operation counts toward `shortTxnListMax`. A nested transaction's own lists are counted separately. */
export function isExpensive(operation: TransactionOperation): boolean {
  if (operation.type === 'set' || operation.type === 'delete')
    return operation.returnPrevious === true;
  return operation.type !== 'txn';
}

export function checkKeySize({ length }: ByteString | Uint8Array): void {
  if (length === 0) throw invalid('the key is empty');
  if (length > sizes.keyBytesMax)
    throw invalid(`the key is too long: ${length} bytes (limit ${sizes.keyBytesMax})`);
}

export function checkValueSize({ length }: Uint8Array): void {
  if (length <= sizes.valueBytesMax) return;
  throw new MokvError(
    'RESOURCE_EXHAUSTED',
    `the value is too large: ${length} bytes (limit ${sizes.valueBytesMax})`,
  );
}

function checkSet({ key, value, valueType: number, keepTtl, ttlMs, leaseId }: SetWrite): void {
  if (keepTtl && (ttlMs || leaseId))
    throw invalid('keep_ttl cannot be combined with ttl_ms or lease_id');
  if (!number) return;
  const valueType = typeNameOf(number);
  if (valueType === undefined) throw invalid(`${quoted(textOf(key))} has an unknown value type`);
  if (isMarker({ valueType }) && !(key.endsWith('/') && value.length === 0))
    throw invalid(`the marker ${quoted(textOf(key))} must end in a slash and have no value`);
}

function checkChangeset(id: string): void {
  if (!isChangesetId(id))
    throw invalid('invalid changeset ID: expected an ID returned by NewChangeset');
}

function checkNote({ length }: ByteString): void {
  if (length > sizes.noteBytesMax)
    throw invalid(`the note is too long: ${length} bytes (limit ${sizes.noteBytesMax})`);
}

function checkCondition(condition: Condition): void {
  if (conditionHolds(condition, undefined) === undefined) throw invalid('unknown condition type');
  if (condition.value) checkValueSize(condition.value);
}
