import { api, mokv } from '../../../api/gen/messages.js';
import { MokvError } from '../../../shared/errors.ts';
import {
  type ByteString,
  byteStringOf,
  byteStringOfText,
} from '../../../shared/keys/byte-string.ts';
import { parseCounter } from '../../../shared/keys/counter.ts';
import { limits as sharedLimits } from '../../../shared/keys/size-limits.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type {
  Command,
  DeleteRangeWrite,
  DeleteWrite,
  SetDraft,
  SetWrite,
  TouchWrite,
  Transaction,
  TransactionOperation,
  Write,
} from '../../kv/commands/command.ts';
import { type Compare, compareHolds } from '../../kv/commands/condition.ts';
import type { AuthorFields } from '../../kv/stamp.ts';
import { invalid } from '../errors.ts';
import { namedRange } from '../store/key-access.ts';
import { commandFor } from '../store/sessions.ts';
import { checkValueSize, isExpensive } from '../store/store-limits.ts';
import { type Consistency, isLinearizable } from '../store/store-reads.ts';
import type { KeyCommand } from '../store/store-service.ts';

// Converts mokv API messages to store operations. Errors specific to these messages throw INVALID_ARGUMENT here; the
// store service checks permissions and sizes.

const { Relation } = mokv.v1.Compare;
const noBytes = new Uint8Array(0);

export function toSetWrite(request: api.ISetRequest): SetWrite {
  const { value, valueType, condition, ttlMs, keepTtl, leaseId, returnPrevious } = request;
  const write: SetDraft = {
    type: 'set',
    key: toStoreKey(request.key),
    value: value ?? noBytes,
  };
  if (valueType) write.valueType = valueType;
  if (condition) write.condition = condition;
  if (ttlMs) write.ttlMs = ttlMs;
  if (keepTtl) write.keepTtl = keepTtl;
  if (leaseId) write.leaseId = leaseId;
  if (returnPrevious) write.returnPrevious = returnPrevious;
  return write;
}

export function toIncrementWrite({ key, by }: mokv.v1.IIncrementRequest): SetWrite {
  const increment = parseCounter(by || '1');
  if (increment === undefined) throw invalid(`${quoted(by ?? '')} is not a 64-bit integer`);
  return { type: 'set', key: toStoreKey(key), value: noBytes, increment, keepTtl: true };
}

export function toDeleteWrite(request: api.IDeleteRequest): DeleteWrite {
  const { key, condition, returnPrevious } = request;
  return {
    type: 'delete',
    key: toStoreKey(key),
    ...(condition ? { condition } : undefined),
    ...(returnPrevious ? { returnPrevious } : undefined),
  };
}

export function toTouchWrite({ key, ttlMs, condition }: mokv.v1.ITouchRequest): TouchWrite {
  return {
    type: 'touch',
    key: toStoreKey(key),
    ttlMs: ttlMs ?? 0,
    ...(condition ? { condition } : undefined),
  };
}

/** A request without a range deletes every key. */
export function toDeleteRangeWrite({ range }: mokv.v1.IDeleteRangeRequest): DeleteRangeWrite {
  return { type: 'deleteRange', ...namedRange(range) };
}

/** Converts an operation to a write. Returns undefined for gets, transactions and empty operations. */
function toWrite(operation: mokv.v1.IOperation): Write | undefined {
  const { set, delete: deletion, rawKey } = operation;
  const write = set ? toSetWrite(set) : deletion && toDeleteWrite(deletion);
  if (write) return rawKey ? { ...write, key: byteStringOf(rawKey) } : write;
  if (operation.increment) return toIncrementWrite(operation.increment);
  if (operation.touch) return toTouchWrite(operation.touch);
  return operation.deleteRange ? toDeleteRangeWrite(operation.deleteRange) : undefined;
}

/** Fields common to all write requests. */
export type WriteRequest = Pick<api.ISetRequest, 'requestId' | 'note' | 'changeset'>;

/** Adds the user, request ID, note and changeset to `change`, and returns it. */
export function toCommand<Change extends Command>(
  user: string,
  { requestId, note, changeset }: WriteRequest,
  change: Change,
): Change {
  const author: { -readonly [Name in keyof AuthorFields]: AuthorFields[Name] } = change;
  if (note) author.note = byteStringOfText(note);
  if (changeset) author.changeset = byteStringOfText(changeset);
  return commandFor(user, requestId, change);
}

function writeRequestOf(
  operation: mokv.v1.IOperation,
): WriteRequest & Pick<api.ISetRequest, 'condition'> {
  const { set, delete: deletion, touch, increment, deleteRange, txn } = operation;
  return set ?? deletion ?? touch ?? increment ?? deleteRange ?? txn ?? {};
}

/** Converts a batch or pipeline operation, including its request ID and annotations. */
export function toBatchOperation(
  user: string,
  operation: mokv.v1.IOperation,
): KeyCommand | Extract<TransactionOperation, { type: 'get' }> {
  const { get, deleteRange, txn } = operation;
  if (get) return { type: 'get', key: toStoreKey(get.key) };
  if (deleteRange?.dryRun) throw invalid('dry_run is only supported by the DeleteRange method');
  const change = toWrite(operation) ?? (txn && toTransaction(txn));
  if (!change) throw invalid('an operation of no known kind');
  return toCommand(user, writeRequestOf(operation), change);
}

/** The request fields that select a read's consistency and revision. */
type ReadRequest = Pick<api.IGetRequest, 'consistency' | 'maxLagMs' | 'revision' | 'kept'>;

export function toConsistency({ consistency, maxLagMs, revision, kept }: ReadRequest): Consistency {
  const isStale = consistency === api.Consistency.CONSISTENCY_STALE;
  return { isStale, maxLagMs: maxLagMs ?? 0, revision: revision ?? 0, isKept: kept ?? false };
}

export function isPlainRead(request: ReadRequest): boolean {
  return isLinearizable(toConsistency(request));
}

export function toTransaction(request: mokv.v1.ITxnRequest): Transaction {
  const { compares, success, failure } = request;
  checkCount('comparisons', compares);
  checkCount('success operations', success);
  checkCount('failure operations', failure);
  const transaction: Transaction = {
    type: 'txn',
    compares: (compares ?? []).map(toCompare),
    success: (success ?? []).map(toTxnOperation),
    failure: (failure ?? []).map(toTxnOperation),
  };
  checkExpensiveOps(transaction.success);
  checkExpensiveOps(transaction.failure);
  checkTransactionSize(transaction);
  return transaction;
}

export function toStoreKey(key: string | null | undefined): ByteString {
  return byteStringOfText(key ?? '');
}

function checkCount(what: string, list: readonly unknown[] | null | undefined): void {
  if (list && list.length > sharedLimits.txnListMax) {
    throw invalid(`the transaction has ${list.length} ${what} (limit ${sharedLimits.txnListMax})`);
  }
}

function checkExpensiveOps(operations: readonly TransactionOperation[]): void {
  if (operations.length <= sharedLimits.shortTxnListMax) return;
  const { length } = operations.filter(isExpensive);
  if (length <= sharedLimits.shortTxnListMax) return;
  throw invalid(
    `the transaction has ${length} operations that get, touch, delete a range or return the previous item (limit ${sharedLimits.shortTxnListMax})`,
  );
}

function toCompare(compare: mokv.v1.ICompare): Compare {
  const relation = compare.relation ?? Relation.EQUAL;
  // A newer client may send enum values unknown to this version.
  if (Relation[relation] === undefined) throw invalid('unknown comparison relation');
  const key = compare.rawKey ? byteStringOf(compare.rawKey) : toStoreKey(compare.key);
  const compared = { key, relation, ...targetOf(compare) };
  if (compareHolds(compared, undefined) === undefined) {
    throw invalid('a comparison requires a target');
  }
  if (compare.value) checkValueSize(compare.value);
  return compared;
}

/**
 * Extracts the comparison target. If a client sets several oneof fields, numeric targets take precedence over `value`.
 */
function targetOf(compare: mokv.v1.ICompare): Omit<Compare, 'key' | 'relation'> {
  const { modRevision, createRevision, version, value } = compare;
  if (typeof modRevision === 'number') return { modRevision };
  if (typeof createRevision === 'number') return { createRevision };
  return typeof version === 'number' ? { version } : { value: value ?? null };
}

function toTxnOperation(operation: mokv.v1.IOperation): TransactionOperation {
  const { get, deleteRange } = operation;
  const { condition, requestId, note, changeset } = writeRequestOf(operation);
  if (changeset) throw invalid('set the changeset on the transaction, not on its operations');
  if (note) throw invalid('set the note on the transaction, not on its operations');
  if ((condition && !operation.set?.condition?.empty) || requestId) {
    throw invalid('operations in a transaction cannot have their own condition or request ID');
  }
  if (deleteRange?.dryRun) throw invalid('dry_run is not supported in a transaction');
  const write = toWrite(operation);
  if (write !== undefined) return write;
  if (get) {
    const { key, revision, consistency } = get;
    if (revision || consistency) {
      throw invalid('a get in a transaction cannot specify a revision or consistency');
    }
    return { type: 'get', key: toStoreKey(key) };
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
      `the transaction is too large: ${bytes} bytes (limit ${sharedLimits.txnBytesMax})`,
    );
  }
}
