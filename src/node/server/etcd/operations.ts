import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { mokv } from '../../../api/gen/messages.js';
import { MokvError } from '../../../shared/errors.ts';
import { type ByteString, byteStringOf, bytesOf } from '../../../shared/keys/byte-string.ts';
import { limits as sizes } from '../../../shared/keys/size-limits.ts';
import type {
  DeleteRangeWrite,
  DeleteWrite,
  RangeRead,
  SetWrite,
  Transaction,
  TransactionOperation,
} from '../../kv/commands/command.ts';
import type { Compare } from '../../kv/commands/condition.ts';
import { type KeyRange, rangeOfKey } from '../../kv/key-range.ts';
import { checkKeySize } from '../store/store-limits.ts';
import { etcdError } from './errors.ts';
import { checkTransaction, tooManyOperations } from './transaction-rules.ts';

// Validates KV requests as etcd does and converts them to store operations. Invalid requests throw INVALID_ARGUMENT.

export const limits = {
  /** Maximum transaction nesting depth, well below the log decoder's limit. */
  depthMax: 32,
} as const;

const { Relation } = mokv.v1.Compare;
const { CompareResult, CompareTarget } = pb.Compare;
const noBytes = Buffer.alloc(0);

type Bytes = Uint8Array | null | undefined;

export function toRangeRead(request: pb.IRangeRequest): RangeRead {
  const { start, end } = toKeyRange(parseKey(request.key), request.rangeEnd);
  const { SortOrder, SortTarget } = pb.RangeRequest;
  if (!(SortOrder[request.sortOrder ?? 0] && SortTarget[request.sortTarget ?? 0]))
    throw invalid('invalid sort option');
  return { type: 'range', start, end, revision: clampToSafeInteger(request.revision ?? 0) };
}

export function toSetWrite(request: pb.IPutRequest): SetWrite {
  const { lease, prevKv, ignoreValue, ignoreLease } = request;
  const set: SetWrite = {
    type: 'set',
    key: parseKey(request.key),
    value: request.value ?? noBytes,
  };
  if (set.value.length > sizes.valueBytesMax) throw invalid('request is too large');
  if (!(lease || prevKv || ignoreValue || ignoreLease)) return set;
  if (ignoreValue && set.value.length > 0) throw invalid('value is provided');
  if (ignoreLease && lease) throw invalid('lease is provided');
  const name = toLeaseIdOrAlias(lease ?? 0n);
  return {
    ...set,
    ...(typeof name === 'string' ? { leaseAlias: name } : name > 0 && { leaseId: name }),
    ...(prevKv && { returnPrevious: true }),
    ...(ignoreValue && { keepValue: true, mustExist: true }),
    ...(ignoreLease && { keepTtl: true, mustExist: true }),
  };
}

export function toDeleteWrite(request: pb.IDeleteRangeRequest): DeleteWrite | DeleteRangeWrite {
  const key = parseKey(request.key);
  const returnPrevious = request.prevKv ?? false;
  if (!request.rangeEnd?.length) return { type: 'delete', key, returnPrevious };
  return {
    type: 'deleteRange',
    start: key,
    end: toKeyRange(key, request.rangeEnd).end,
    returnPrevious,
  };
}

export function toTransaction(request: pb.ITxnRequest): Transaction {
  const transaction = convertTransaction(request, 1);
  checkTransaction(transaction);
  return transaction;
}

/**
 * Converts a 64-bit etcd lease ID. A non-negative safe integer is used directly as the mokv lease ID. Any other value
 * becomes a decimal string, which the store uses as an alias for the lease.
 */
export function toLeaseIdOrAlias(id: bigint): number | string {
  return id >= 0n && id <= Number.MAX_SAFE_INTEGER ? Number(id) : `${id}`;
}

/** As in etcd, an empty `rangeEnd` selects only `key`, and "\0" selects all keys >= `key`. */
export function toKeyRange(key: ByteString, rangeEnd: Bytes): KeyRange {
  if (!rangeEnd?.length) return rangeOfKey(key);
  // Truncating is safe: bytes beyond the maximum key length cannot affect the range.
  const end = byteStringOf(rangeEnd.subarray(0, sizes.keyBytesMax + 1));
  return { start: key, end: end === '\0' ? undefined : end };
}

/**
 * Clamps a number to the non-negative safe integers, the range that a Raft log entry can encode. All real revisions and
 * versions are in this range.
 */
export function clampToSafeInteger(number: number): number {
  return Math.min(Math.max(number, 0), Number.MAX_SAFE_INTEGER);
}

export function parseKey(key: Bytes): ByteString {
  if (!key?.length) throw invalid('key is not provided');
  checkKeySize(key);
  return byteStringOf(key);
}

function convertTransaction(request: pb.ITxnRequest, depth: number): Transaction {
  const [compare, success, failure] = [
    request.compare ?? [],
    request.success ?? [],
    request.failure ?? [],
  ];
  const longest = Math.max(compare.length, success.length, failure.length);
  if (longest > sizes.txnListMax || depth > limits.depthMax) throw tooManyOperations();
  const toOperation = (operation: pb.IRequestOp): TransactionOperation => {
    if (operation.requestRange) return toRangeRead(operation.requestRange);
    if (operation.requestPut) return toSetWrite(operation.requestPut);
    if (operation.requestDeleteRange) return toDeleteWrite(operation.requestDeleteRange);
    if (operation.requestTxn) return convertTransaction(operation.requestTxn, depth + 1);
    throw invalid('key not found');
  };
  return {
    type: 'txn',
    compares: compare.flatMap(toCompares),
    success: success.map(toOperation),
    failure: failure.map(toOperation),
  };
}

const relations: Readonly<Record<number, number>> = {
  [CompareResult.EQUAL]: Relation.EQUAL,
  [CompareResult.GREATER]: Relation.GREATER,
  [CompareResult.LESS]: Relation.LESS,
  [CompareResult.NOT_EQUAL]: Relation.NOT_EQUAL,
};

/** Converts an etcd comparison to an equivalent list of store comparisons, all of which must hold. */
function toCompares(compare: pb.ICompare): Compare[] {
  const key = parseKey(compare.key);
  const range = toKeyRange(key, compare.rangeEnd);
  const end = compare.rangeEnd?.length ? bytesOf(range.end ?? byteStringOf(noBytes)) : null;
  const relation = relations[compare.result ?? 0];
  if (relation === undefined) throw unknownComparison();
  const compareNumber = (target: 'version' | 'createRevision' | 'modRevision'): Compare[] => {
    const number = compare[target] ?? 0;
    if (number >= 0) return [{ key, end, relation, [target]: clampToSafeInteger(number) }];
    // The operand is negative, but versions and revisions never are, so the result is constant. Return no comparisons
    // for true, or an impossible one (version < 0) for false.
    const holds = relation === Relation.GREATER || relation === Relation.NOT_EQUAL;
    return holds ? [] : [{ key, end, relation: Relation.LESS, version: 0 }];
  };
  switch (compare.target ?? CompareTarget.VERSION) {
    case CompareTarget.VERSION:
      return compareNumber('version');
    case CompareTarget.CREATE:
      return compareNumber('createRevision');
    case CompareTarget.MOD:
      return compareNumber('modRevision');
    case CompareTarget.LEASE:
      return [{ key, end, relation, lease: `${compare.lease ?? 0}` }];
    case CompareTarget.VALUE: {
      const valueCompare = { key, end, relation, value: compare.value ?? noBytes };
      // In etcd, a value comparison on a missing key is always false, even with NOT_EQUAL.
      const exists = { key, end, relation: Relation.GREATER, version: 0 };
      return relation === Relation.NOT_EQUAL ? [exists, valueCompare] : [valueCompare];
    }
    default:
      throw unknownComparison();
  }
}

function unknownComparison(): MokvError {
  return new MokvError('INVALID_ARGUMENT', 'unknown comparison target or result');
}

function invalid(text: string): MokvError {
  return etcdError('INVALID_ARGUMENT', text);
}
