import { toFailure } from '../../../api/error-status.ts';
import type { api, mokv } from '../../../api/gen/messages.js';
import { MokvError } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import { type ByteString, bytesOf, isText, textOf } from '../../../shared/keys/byte-string.ts';
import { resultBytes } from '../../kv/client-sessions.ts';
import type { CommandOutcome } from '../../kv/commands/command.ts';
import { decodeAuthor, valueTypeOf } from '../../kv/stamp.ts';
import type { Item } from '../../kv/tree/items.ts';
import type { StoreClock } from '../local-node.ts';
import { expectOutcome, keyNotFound, outcomeToError } from '../store/outcomes.ts';
import type { Found } from '../store/store-reads.ts';

const limits = {
  /** A transaction that read more than this cannot fit in any response, so fail before copying its values. */
  txnReadBytesMax: 5 * 1024 * 1024,
} as const;

/** A single-key request. */
interface KeyRequest {
  readonly key?: string | null;
}

export function toGetResponse(
  { key }: KeyRequest,
  { item, revision, ageMs }: Omit<Found, 'key'>,
  clock: StoreClock,
): api.IGetResponse {
  const response: api.IGetResponse = itemMessage(key ?? '', item, clock);
  response.revision = revision;
  if (ageMs !== undefined) response.ageMs = ageMs;
  return response;
}

/** Builds a Set response. Like the other write response builders, throws if the write was rejected. */
export function toSetResponse(
  { key }: KeyRequest,
  outcome: CommandOutcome,
  clock: StoreClock,
): api.ISetResponse {
  const { revision, created, previous, counter } = expectOutcome(outcome, 'set');
  const response: api.ISetResponse = { ok: true, revision };
  if (created) response.created = true;
  if (counter) response.counter = counter;
  if (previous !== undefined) response.previous = itemMessage(key ?? '', previous, clock);
  return response;
}

export function toDeleteResponse(
  { key }: KeyRequest,
  outcome: CommandOutcome,
  clock: StoreClock,
): api.IDeleteResponse {
  const { revision, existed, previous } = expectOutcome(outcome, 'delete');
  const response: api.IDeleteResponse = { ok: true, revision };
  if (existed) response.deleted = true;
  if (previous !== undefined) response.previous = itemMessage(key ?? '', previous, clock);
  return response;
}

export function toTouchResponse(
  { key }: KeyRequest,
  outcome: CommandOutcome,
  clock: StoreClock,
): mokv.v1.ITouchResponse {
  const { revision, expiresAtMs } = expectOutcome(outcome, 'touch', key ?? '');
  return expiresAtMs === 0 ? { revision } : { revision, ...expiryFields(expiresAtMs, clock) };
}

export function toDeleteRangeResponse(outcome: CommandOutcome): mokv.v1.IDeleteRangeResponse {
  const { revision, deleted } = expectOutcome(outcome, 'deleteRange');
  return { revision, deleted };
}

/** @throws if the transaction was rejected, or OUTCOME_UNKNOWN if its results exceed `txnReadBytesMax` */
export function toTxnResponse(
  { success, failure }: mokv.v1.ITxnRequest,
  outcome: CommandOutcome,
  clock: StoreClock,
): mokv.v1.ITxnResponse {
  const { revision, succeeded, results } = expectOutcome(outcome, 'txn');
  const bytes = resultBytes(outcome);
  if (bytes > limits.txnReadBytesMax) throw txnTooLarge(bytes, revision);
  const operations = (succeeded ? success : failure) ?? [];
  return {
    succeeded,
    revision,
    results: results.map((result, position) => {
      const operation = operations[position];
      invariant(
        operation !== undefined && result.type !== 'range',
        'a transaction result does not match its operation',
      );
      if (result.type !== 'get' && result.type !== 'notFound')
        return toOperationResult(operation, result, clock);
      const request = operation.get ?? operation.touch ?? {};
      const item = result.type === 'get' ? result.item : undefined;
      if (item === undefined) return { failure: toFailure(keyNotFound(request.key ?? '')) };
      return { get: toGetResponse(request, { item, revision }, clock) };
    }),
  };
}

/** Builds the result of a write in a batch, pipeline or transaction. Throws if the write was rejected. */
export function toOperationResult(
  { set, delete: deletion, touch, increment, txn }: mokv.v1.IOperation,
  outcome: CommandOutcome,
  clock: StoreClock,
): mokv.v1.IOperationResult {
  if (set) return { set: toSetResponse(set, outcome, clock) };
  if (deletion) return { delete: toDeleteResponse(deletion, outcome, clock) };
  if (increment) return { set: toSetResponse(increment, outcome, clock) };
  if (touch) return { touch: toTouchResponse(touch, outcome, clock) };
  if (txn) return { txn: toTxnResponse(txn, outcome, clock) };
  return { deleteRange: toDeleteRangeResponse(outcome) };
}

/**
 * Builds the result of a past request from its recorded outcome. The key is not recorded, so values are omitted too:
 * read permission cannot be checked without it.
 */
export function toRecordedResult(
  outcome: CommandOutcome,
  clock: StoreClock,
): mokv.v1.IOperationResult | undefined {
  switch (outcome.type) {
    case 'set':
    case 'delete': {
      const { previous: _, ...rest } = outcome;
      return toOperationResult({ [outcome.type]: {} }, rest, clock);
    }
    case 'deleteRange':
    case 'touch':
      return toOperationResult({ [outcome.type]: {} }, outcome, clock);
    case 'txn':
      return { txn: { succeeded: outcome.succeeded, revision: outcome.revision } };
    case 'lease':
      return { set: { ok: true, revision: outcome.revision } };
    case 'revoked':
      return { deleteRange: { revision: outcome.revision, deleted: outcome.deleted } };
    case 'rejected':
    case 'conditionFailed':
    case 'notFound':
    case 'noCounter':
    case 'refused':
    case 'requestReused':
    case 'requestBeforeRestore':
    case 'requestForgotten':
    case 'leaseExists':
    case 'noRevision': {
      const error = outcomeToError(outcome);
      invariant(error !== undefined, `outcome ${outcome.type} must map to an error`);
      return { failure: toFailure(error) };
    }
    case 'done':
    case 'expired':
    case 'forgotten':
    case 'staged':
    case 'restored':
      // Commands that carry a request ID never produce these outcomes.
      return undefined;
  }
}

export function txnTooLarge(bytes: number, revision: number): MokvError {
  return new MokvError(
    'OUTCOME_UNKNOWN',
    `the transaction was applied, but its response of ${bytes} bytes is too large to send`,
    { hint: 'read fewer keys in one transaction', metadata: { revision: String(revision) } },
  );
}

function expiryFields(expiresAtMs: number, clock: StoreClock) {
  return { expiresAtMs, remainingMs: remainingMsOf(expiresAtMs, clock) };
}

/** Clamps the remaining time to 0, because an expired key exists until the leader commits its deletion. */
export function remainingMsOf(expiresAtMs: number, clock: StoreClock): number {
  return Math.max(expiresAtMs - clock.timeMs, 0);
}

/** The fields that api.Item and api.GetResponse have in common. */
export function itemMessage(key: string, item: Item, clock: StoreClock): api.IItem {
  const message: api.IItem = {
    key,
    value: bytesOf(item.value),
    createRevision: item.createRevision,
    modRevision: item.modRevision,
    version: item.version,
  };
  if (item.expiresAtMs !== 0) Object.assign(message, expiryFields(item.expiresAtMs, clock));
  if (item.leaseId !== 0) message.leaseId = item.leaseId;
  if (item.stamp !== undefined) message.author = decodeAuthor(item.stamp);
  const valueType = valueTypeOf(item.stamp);
  if (valueType !== 0) message.valueType = valueType;
  return message;
}

/** Like `itemMessage`, for a stored key, which may not be valid UTF-8. */
export function entryMessage(key: ByteString, item: Item, clock: StoreClock): api.IItem {
  return Object.assign(itemMessage('', item, clock), keyFields(key));
}

export function keyFields(key: ByteString): Pick<api.IItem, 'key' | 'rawKey'> {
  const text = textOf(key);
  return text === key || isText(key) ? { key: text } : { key: text, rawKey: bytesOf(key) };
}

/** Builds an item's response message with the key and metadata, but without the value. */
export function keyMessage(key: ByteString, item: Item, clock: StoreClock): api.IItem {
  const { value: _, ...message } = entryMessage(key, { ...item, value: '' as ByteString }, clock);
  return message;
}

/** Approximate encoding overhead per result, excluding keys and values. */
const overheadBytes = 64;

/** Estimates a result's encoded size. */
export function resultBytesOf(result: mokv.v1.IOperationResult): number {
  const { get, set, delete: deletion, txn } = result;
  if (get) return itemBytesOf(get);
  if (set?.previous) return itemBytesOf(set.previous);
  if (deletion?.previous) return itemBytesOf(deletion.previous);
  if (txn) {
    return (txn.results ?? []).reduce((sum, one) => sum + resultBytesOf(one), overheadBytes);
  }
  return overheadBytes;
}

/** Estimates an item's encoded size. */
export function itemBytesOf({ key, value, author }: api.IItem): number {
  // Each UTF-16 code unit is at most 3 bytes in UTF-8.
  const authorBytes = 3 * ((author?.user?.length ?? 0) + (author?.note?.length ?? 0));
  return overheadBytes + authorBytes + (key?.length ?? 0) + (value?.length ?? 0);
}
