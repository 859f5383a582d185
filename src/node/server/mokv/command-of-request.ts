import { api, mokv } from '../../../api/gen/messages.js';
import { MokvError } from '../../../shared/errors.ts';
import { type ByteString, byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { counterOf } from '../../../shared/keys/counter.ts';
import { limits as sharedLimits } from '../../../shared/keys/size-limits.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type {
  DeleteRangeWrite,
  DeleteWrite,
  SetWrite,
  TouchWrite,
  Transaction,
  TransactionOperation,
  Write,
} from '../../kv/commands/command.ts';
import { type Compare, compareHolds } from '../../kv/commands/condition.ts';
import { invalid } from '../refusals.ts';
import { namedRange } from '../store/key-uses.ts';
import { commandFor } from '../store/sessions.ts';
import { checkValueSize } from '../store/store-limits.ts';
import { type Consistency, isLinearizable } from '../store/store-reads.ts';
import type { KeyCommand } from '../store/store-service.ts';

// Makes the operations of the store of mokv's messages. The store service checks rights and sizes. What only these
// messages can get wrong is refused here, with INVALID_ARGUMENT.

const { Relation } = mokv.v1.Compare;
const noBytes = new Uint8Array(0);

type Mutable<Part> = { -readonly [Name in keyof Part]: Part[Name] };

export function setWriteOf(request: api.ISetRequest): SetWrite {
  const { value, condition, ttlMs, keepTtl, leaseId, returnPrevious } = request;
  const write: Mutable<SetWrite> = {
    type: 'set',
    key: keyOf(request.key),
    value: value ?? noBytes,
  };
  if (condition) write.condition = condition;
  if (ttlMs) write.ttlMs = ttlMs;
  if (keepTtl) write.keepTtl = keepTtl;
  if (leaseId) write.leaseId = leaseId;
  if (returnPrevious) write.returnPrevious = returnPrevious;
  return write;
}

export function incrementWriteOf({ key, by }: mokv.v1.IIncrementRequest): SetWrite {
  const increment = counterOf(by || '1');
  if (increment === undefined) throw invalid(`${quoted(by ?? '')} is no whole number of 64 bits`);
  return { type: 'set', key: keyOf(key), value: noBytes, increment, keepTtl: true };
}

export function deleteWriteOf(request: api.IDeleteRequest): DeleteWrite {
  const { key, condition, returnPrevious } = request;
  return {
    type: 'delete',
    key: keyOf(key),
    ...(condition ? { condition } : undefined),
    ...(returnPrevious ? { returnPrevious } : undefined),
  };
}

export function touchWriteOf({ key, ttlMs, condition }: mokv.v1.ITouchRequest): TouchWrite {
  return {
    type: 'touch',
    key: keyOf(key),
    ttlMs: ttlMs ?? 0,
    ...(condition ? { condition } : undefined),
  };
}

/** A request without a range deletes every key. */
export function deleteRangeWriteOf({ range }: mokv.v1.IDeleteRangeRequest): DeleteRangeWrite {
  return { type: 'deleteRange', ...namedRange(range) };
}

/** The write of an operation of any kind; undefined when it has none, or a transaction. */
function writeOf(operation: mokv.v1.IOperation): Write | undefined {
  if (operation.set) return setWriteOf(operation.set);
  if (operation.delete) return deleteWriteOf(operation.delete);
  if (operation.increment) return incrementWriteOf(operation.increment);
  if (operation.touch) return touchWriteOf(operation.touch);
  return operation.deleteRange ? deleteRangeWriteOf(operation.deleteRange) : undefined;
}

/** What every request for a write can have. */
export type WriteRequest = Pick<api.ISetRequest, 'requestId' | 'note' | 'changeset'>;

/** The change with the request id, the note and the changeset of its request. */
export function commandOf(user: string, request: WriteRequest, change: KeyCommand): KeyCommand {
  return commandFor(user, request.requestId, annotated(change, request));
}

export function annotated<Change>(change: Change, { note, changeset }: WriteRequest): Change {
  const noted = note ? { ...change, note: byteStringOfText(note) } : change;
  return changeset ? { ...noted, changeset: byteStringOfText(changeset) } : noted;
}

function writeRequestOf(
  operation: mokv.v1.IOperation,
): WriteRequest & Pick<api.ISetRequest, 'condition'> {
  const { set, delete: deletion, touch, increment, deleteRange, txn } = operation;
  return set ?? deletion ?? touch ?? increment ?? deleteRange ?? txn ?? {};
}

/** An operation of a batch or a pipeline, with the request that it answers. */
export function batchedOperationOf(
  user: string,
  operation: mokv.v1.IOperation,
): KeyCommand | Extract<TransactionOperation, { type: 'get' }> {
  const { get, deleteRange, txn } = operation;
  if (get) return { type: 'get', key: keyOf(get.key) };
  if (deleteRange?.dryRun) throw invalid('dry_run goes with DeleteRange alone');
  const change = writeOf(operation) ?? (txn && transactionOf(txn));
  if (!change) throw invalid('an operation of no known kind');
  return commandOf(user, writeRequestOf(operation), change);
}

/** The fields by which a request says which state it reads. */
type ReadRequest = Pick<api.IGetRequest, 'consistency' | 'maxLagMs' | 'revision' | 'kept'>;

export function consistencyOf({ consistency, maxLagMs, revision, kept }: ReadRequest): Consistency {
  const isStale = consistency === api.Consistency.CONSISTENCY_STALE;
  return { isStale, maxLagMs: maxLagMs ?? 0, revision: revision ?? 0, isKept: kept ?? false };
}

export function isPlainRead(request: ReadRequest): boolean {
  return isLinearizable(consistencyOf(request));
}

export function transactionOf(request: mokv.v1.ITxnRequest): Transaction {
  const { compares, success, failure } = request;
  checkCount('comparisons', compares);
  checkCount('operations for success', success);
  checkCount('operations for failure', failure);
  const transaction: Transaction = {
    type: 'txn',
    compares: (compares ?? []).map(compareOf),
    success: (success ?? []).map(operationOf),
    failure: (failure ?? []).map(operationOf),
  };
  checkCostly(transaction.success);
  checkCostly(transaction.failure);
  checkTransactionSize(transaction);
  return transaction;
}

export function keyOf(key: string | null | undefined): ByteString {
  return byteStringOfText(key ?? '');
}

function checkCount(what: string, list: readonly unknown[] | null | undefined): void {
  if (list && list.length > sharedLimits.txnListMax) {
    throw invalid(
      `${list.length} ${what} in a transaction, at most ${sharedLimits.txnListMax} are allowed`,
    );
  }
}

function checkCostly(operations: readonly TransactionOperation[]): void {
  if (operations.length <= sharedLimits.shortTxnListMax) return;
  const { length } = operations.filter(
    (one) => (one.type !== 'set' && one.type !== 'delete') || one.returnPrevious,
  );
  if (length <= sharedLimits.shortTxnListMax) return;
  throw invalid(
    `${length} operations of a transaction get, touch, delete a range or return the previous item, at most ${sharedLimits.shortTxnListMax} are allowed`,
  );
}

function compareOf(compare: mokv.v1.ICompare): Compare {
  const relation = compare.relation ?? Relation.EQUAL;
  // The wire may carry numbers that this version has no name for.
  if (Relation[relation] === undefined) throw invalid('an unknown relation');
  const compared = { key: keyOf(compare.key), relation, ...targetOf(compare) };
  if (compareHolds(compared, undefined) === undefined) {
    throw invalid('a comparison without a target');
  }
  if (compare.value) checkValueSize(compare.value);
  return compared;
}

/** What is compared. A client that breaks the oneof may send several; a number then counts before a value. */
function targetOf(compare: mokv.v1.ICompare): Omit<Compare, 'key' | 'relation'> {
  const { modRevision, createRevision, version, value } = compare;
  if (typeof modRevision === 'number') return { modRevision };
  if (typeof createRevision === 'number') return { createRevision };
  return typeof version === 'number' ? { version } : { value: value ?? null };
}

function operationOf(operation: mokv.v1.IOperation): TransactionOperation {
  const { get, deleteRange } = operation;
  const { condition, requestId, note, changeset } = writeRequestOf(operation);
  if (changeset) throw invalid('set the changeset on the transaction, not on its operations');
  if (note) throw invalid('a transaction has one note, and its operations have none');
  if ((condition && !operation.set?.condition?.empty) || requestId) {
    throw invalid('an operation of a transaction has neither condition nor request id of its own');
  }
  if (deleteRange?.dryRun) throw invalid('a transaction has no dry run');
  const write = writeOf(operation);
  if (write !== undefined) return write;
  if (get) {
    const { key, revision, consistency } = get;
    if (revision || consistency) {
      throw invalid('a get of a transaction reads what is, as it is');
    }
    return { type: 'get', key: keyOf(key) };
  }
  throw invalid('an operation of no kind that a transaction can hold');
}

function checkTransactionSize({ compares, success, failure }: Transaction): void {
  let bytes = 0;
  for (const { key, value } of compares) bytes += key.length + (value?.length ?? 0);
  for (const operation of [...success, ...failure]) {
    if (!('key' in operation)) continue;
    bytes += operation.key.length + (operation.type === 'set' ? operation.value.length : 0);
  }
  if (bytes > sharedLimits.txnBytesMax) {
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      `a transaction of ${bytes} bytes, at most ${sharedLimits.txnBytesMax} are allowed`,
    );
  }
}
