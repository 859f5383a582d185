import { type api, mokv } from '../../../api/gen/messages.js';
import { type ByteString, byteStringOfText } from '../../../shared/byte-string.ts';
import { MokvError } from '../../../shared/errors.ts';
import { limits as sharedLimits } from '../../../shared/size-limits.ts';
import type {
  Command,
  DeleteRangeWrite,
  DeleteWrite,
  RequestKey,
  SetWrite,
  TouchWrite,
  Transaction,
  TransactionOperation,
  Write,
} from '../../kv/command.ts';
import { type Compare, type Condition, compareHolds, conditionHolds } from '../../kv/condition.ts';
import { boundsOf } from '../access/key-bounds.ts';

// Checks what a caller asks for, and makes the command of it that goes to the log. All functions here throw
// INVALID_ARGUMENT, and RESOURCE_EXHAUSTED for what is too large.

const limits = {
  /** Ten years of 365 days. */
  ttlMsMax: 10 * 365 * 24 * 3600 * 1000,
  clientNameBytesMax: 64,
} as const;

const { Relation } = mokv.v1.Compare;
const noBytes = new Uint8Array(0);

type Mutable<Part> = { -readonly [Name in keyof Part]: Part[Name] };

/** The write as a command, with the request that it answers when the caller, a user, named one. */
export function commandFor<Change extends Command>(
  requests: RequestKeys | string,
  requestId: api.IRequestId | null | undefined,
  change: Change,
): Change {
  if (!requestId) return change;
  const keys = typeof requests === 'string' ? new RequestKeys(requests) : requests;
  return { ...change, request: keys.of(requestId) };
}

/** The keys under which the state machine remembers the requests of one user. */
export class RequestKeys {
  readonly #user: string;
  #client: string | undefined;
  #owned = '' as ByteString;

  constructor(user: string) {
    this.#user = user;
  }

  of({ client, sequence, firstOpen }: api.IRequestId): RequestKey {
    const owned = this.#ownedBy(client ?? '');
    if (!sequence) throw invalid('the sequence of a request id starts at 1');
    if (firstOpen && firstOpen > sequence) {
      throw invalid('first_open of a request id is above its sequence');
    }
    return { client: owned, sequence, firstOpen: firstOpen ?? 0 };
  }

  /** No name of a user holds a NUL, so the ids of two users always differ. */
  #ownedBy(client: string): ByteString {
    if (client === this.#client) return this.#owned;
    const bytes = Buffer.byteLength(client, 'utf8');
    if (bytes === 0 || bytes > limits.clientNameBytesMax) {
      throw invalid(
        `the client of a request id has ${bytes} bytes, 1 to ${limits.clientNameBytesMax} are allowed`,
      );
    }
    this.#client = client;
    this.#owned = byteStringOfText(`${this.#user}\0${client}`);
    return this.#owned;
  }
}

export function setWriteOf(request: api.ISetRequest): SetWrite {
  const { value, condition, ttlMs, keepTtl, leaseId, returnPrevious } = request;
  checkValueSize(value ?? noBytes);
  if (keepTtl && (ttlMs || leaseId)) {
    throw invalid('keep_ttl goes with neither ttl_ms nor lease_id');
  }
  const write: Mutable<SetWrite> = {
    type: 'set',
    key: keyOf(request.key),
    value: value ?? noBytes,
  };
  if (condition) write.condition = checkedCondition(condition);
  if (ttlMs) write.ttlMs = checkedTtl(ttlMs);
  if (keepTtl) write.keepTtl = keepTtl;
  if (leaseId) write.leaseId = leaseId;
  if (returnPrevious) write.returnPrevious = returnPrevious;
  return write;
}

export function deleteWriteOf(request: api.IDeleteRequest): DeleteWrite {
  const { key, condition, returnPrevious } = request;
  return {
    type: 'delete',
    key: keyOf(key),
    ...(condition ? { condition: checkedCondition(condition) } : undefined),
    ...(returnPrevious ? { returnPrevious } : undefined),
  };
}

export function touchWriteOf({ key, ttlMs, condition }: mokv.v1.ITouchRequest): TouchWrite {
  return {
    type: 'touch',
    key: keyOf(key),
    ttlMs: checkedTtl(ttlMs ?? 0),
    ...(condition ? { condition: checkedCondition(condition) } : undefined),
  };
}

/** A request without bounds deletes every key. */
export function deleteRangeWriteOf({ range }: mokv.v1.IDeleteRangeRequest): DeleteRangeWrite {
  const { lo, hi } = boundsOf(range);
  return { type: 'deleteRange', start: lo, end: hi };
}

/** The write of an operation of any kind; undefined when it has none, or a transaction. */
export function writeOf(operation: mokv.v1.IOperation): Write | undefined {
  if (operation.set) return setWriteOf(operation.set);
  if (operation.delete) return deleteWriteOf(operation.delete);
  if (operation.touch) return touchWriteOf(operation.touch);
  return operation.deleteRange ? deleteRangeWriteOf(operation.deleteRange) : undefined;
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
  checkTransactionSize(transaction);
  return transaction;
}

export function keyOf(key: string | null | undefined): ByteString {
  checkKeySize(key ?? '');
  return byteStringOfText(key ?? '');
}

export function checkKeySize(key: string): void {
  if (key === '') throw invalid('the key is empty');
  // Most keys are so short that no encoding of them is too long.
  if (key.length * 3 <= sharedLimits.keyBytesMax) return;
  const bytes = Buffer.byteLength(key, 'utf8');
  if (bytes > sharedLimits.keyBytesMax) {
    throw invalid(`the key has ${bytes} bytes, at most ${sharedLimits.keyBytesMax} are allowed`);
  }
}

function checkValueSize({ length }: Uint8Array): void {
  if (length > sharedLimits.valueBytesMax) {
    throw exhausted(
      `the value has ${length} bytes, at most ${sharedLimits.valueBytesMax} are allowed`,
    );
  }
}

function checkedTtl(ttlMs: number): number {
  if (ttlMs <= limits.ttlMsMax) return ttlMs;
  throw invalid(`a ttl of ${ttlMs} ms, at most ${limits.ttlMsMax} (ten years) are allowed`);
}

function checkedCondition(condition: api.ICondition): Condition {
  if (conditionHolds(condition, undefined) === undefined) {
    throw invalid('a condition of no known kind');
  }
  if (condition.value) checkValueSize(condition.value);
  return condition;
}

function checkCount(what: string, list: readonly unknown[] | null | undefined): void {
  if (list && list.length > sharedLimits.txnListMax) {
    throw invalid(
      `${list.length} ${what} in a transaction, at most ${sharedLimits.txnListMax} are allowed`,
    );
  }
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
  const request = operation.set ?? operation.delete ?? operation.touch;
  if (request?.condition || (request ?? deleteRange)?.requestId) {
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
    throw exhausted(
      `a transaction of ${bytes} bytes, at most ${sharedLimits.txnBytesMax} are allowed`,
    );
  }
}

function invalid(message: string): MokvError {
  return new MokvError('INVALID_ARGUMENT', message);
}

function exhausted(message: string): MokvError {
  return new MokvError('RESOURCE_EXHAUSTED', message);
}
