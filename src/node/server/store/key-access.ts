import { type ByteString, isText, textOf } from '../../../shared/keys/byte-string.ts';
import type {
  CommandOutcome,
  Transaction,
  TransactionOperation,
  TransactionOutcome,
  TransactionResult,
  Write,
} from '../../kv/commands/command.ts';
import { rangeOfCompare } from '../../kv/commands/condition.ts';
import { isIncrement } from '../../kv/commands/increment.ts';
import {
  isOneKey,
  type KeyRange,
  type RangeSpec,
  rangeOfPrefix,
  resolveRangeSpec,
} from '../../kv/key-range.ts';
import type { Caller } from '../access/caller.ts';
import type { ActiveCall } from '../activity/client-activity.ts';
import type { Access } from '../activity/key-target.ts';
import type { AuditedCaller } from '../audit.ts';
import type { ConnectionMemory } from '../memory/call-memory.ts';

/** The call behind a store operation. */
export interface StoreCall {
  readonly caller: Caller;
  readonly record: StoreRecord;
  readonly memory: Pick<ConnectionMemory, 'reserveForResponse'>;
}

/** The part of a call's record that the store service uses. */
export interface StoreRecord extends ActiveCall {
  readonly identity: AuditedCaller;
  /** The keys of the caller's latest operation. */
  accesses: readonly Access[] | undefined;
  restartTimer(): void;
}

/** A range, optionally with the form in which the caller specified it, for denial errors and the audit log. */
export interface NamedRange extends KeyRange {
  readonly name?: RangeSpec;
}

/** An operation's access to a key or range. Determines the required permissions and the audit record. */
export interface KeyAccess {
  readonly operation: string;
  /** Undefined if the call was rejected before its keys were known. */
  readonly keys?: ByteString | NamedRange;
  readonly writes: boolean;
  /** Whether the operation reveals anything about a value. */
  readonly reads: boolean;
  /** The operation's result, once known. */
  readonly result?: CommandOutcome | TransactionResult | undefined;
}

/** Returns every key access that the operation could make or, given its result, those that it did make. */
export function keyAccessesOf(
  operation: TransactionOperation,
  result?: KeyAccess['result'],
): KeyAccess[] {
  switch (operation.type) {
    case 'get':
      return [readAccessOf('get', operation.key, result)];
    case 'range':
      return [rangeAccessOf(operation)];
    case 'txn':
      return txnKeyAccesses(operation, result?.type === 'txn' ? result : undefined);
    default: {
      const keys = operation.type === 'deleteRange' ? operation : operation.key;
      const name = isIncrement(operation) ? 'increment' : operation.type;
      return [{ operation: name, keys, writes: true, reads: revealsData(operation), result }];
    }
  }
}

export function readAccessOf(
  operation: string,
  keys: ByteString | NamedRange,
  result?: KeyAccess['result'],
): KeyAccess {
  return { operation, keys, writes: false, reads: true, result };
}

/** Reading the range of a single key counts as a get of that key. */
export function rangeAccessOf(range: NamedRange): KeyAccess {
  return isOneKey(range) ? readAccessOf('get', range.start) : readAccessOf('list', range);
}

/** Returns a transaction's key accesses. If it has not run yet, includes both the success and failure branches. */
function txnKeyAccesses(
  { compares, success, failure }: Transaction,
  done: TransactionOutcome | undefined,
): KeyAccess[] {
  const operations = done ? (done.succeeded ? success : failure) : success.concat(failure);
  const uses = compares.map((compare) =>
    readAccessOf('compare', compare.end ? rangeOfCompare(compare) : compare.key),
  );
  for (const [at, each] of operations.entries())
    uses.push(...keyAccessesOf(each, done?.results[at]));
  return uses;
}

/** Whether a write's result may depend on a value. */
export function revealsData(write: Write | Transaction): boolean {
  if (write.type === 'txn') return true;
  if ('increment' in write || ('returnPrevious' in write && write.returnPrevious)) return true;
  return 'condition' in write && Boolean(write.condition.value);
}

export function namedRange(given: RangeSpec | null | undefined): NamedRange {
  const name = given ?? {};
  return { ...resolveRangeSpec(name), name };
}

/** Returns a range's text form. Bounds that are not valid UTF-8 are widened, so that no key is excluded. */
export function nameOfRange({ start, end, name }: NamedRange): RangeSpec {
  if (name !== undefined) return name;
  const [first = ''] = textOf(start).split('\ufffd');
  if (end === rangeOfPrefix(start).end) return { prefix: first };
  return end === undefined || !isText(end) ? { start: first } : { start: first, end: textOf(end) };
}
