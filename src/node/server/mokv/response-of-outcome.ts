import type { api, mokv } from '../../../api/gen/messages.js';
import { MokvError } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import { type ByteString, bytesOf, isText, textOf } from '../../../shared/keys/byte-string.ts';
import { resultBytes } from '../../kv/client-sessions.ts';
import type { CommandOutcome } from '../../kv/commands/command.ts';
import { authorOf } from '../../kv/stamp.ts';
import type { Item } from '../../kv/tree/items.ts';
import type { StoreClock } from '../local-node.ts';
import { expectOutcome, keyNotFound, refusalOf } from '../store/outcomes.ts';
import type { Found } from '../store/store-reads.ts';

const limits = {
  /** No message has room for the answer to a transaction that has read more, so its values are not copied. */
  txnReadBytesMax: 5 * 1024 * 1024,
} as const;

/** A request that names one key. */
interface OfKey {
  readonly key?: string | null;
}

export function getResponseOf(
  { key }: OfKey,
  { item, revision, ageMs }: Found,
  clock: StoreClock,
): api.IGetResponse {
  const response: api.IGetResponse = itemMessage(key ?? '', item, clock);
  response.revision = revision;
  if (ageMs !== undefined) response.ageMs = ageMs;
  return response;
}

/** Like the other responses to writes, it throws an outcome that is a refusal. */
export function setResponseOf(
  { key }: OfKey,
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

export function deleteResponseOf(
  { key }: OfKey,
  outcome: CommandOutcome,
  clock: StoreClock,
): api.IDeleteResponse {
  const { revision, existed, previous } = expectOutcome(outcome, 'delete');
  const response: api.IDeleteResponse = { ok: true, revision };
  if (existed) response.deleted = true;
  if (previous !== undefined) response.previous = itemMessage(key ?? '', previous, clock);
  return response;
}

export function touchResponseOf(
  { key }: OfKey,
  outcome: CommandOutcome,
  clock: StoreClock,
): mokv.v1.ITouchResponse {
  const { revision, expiresAtMs } = expectOutcome(outcome, 'touch', key ?? '');
  return expiresAtMs === 0 ? { revision } : { revision, ...expiryFields(expiresAtMs, clock) };
}

export function deleteRangeResponseOf(outcome: CommandOutcome): mokv.v1.IDeleteRangeResponse {
  const { revision, deleted } = expectOutcome(outcome, 'deleteRange');
  return { revision, deleted };
}

/** @throws as expectOutcome, and OUTCOME_UNKNOWN when the answer is far too large to send */
export function txnResponseOf(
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
        'each operation has a result of its kind',
      );
      if (result.type !== 'get' && result.type !== 'notFound')
        return resultOfOutcome(operation, result, clock);
      const request = operation.get ?? operation.touch ?? {};
      const item = result.type === 'get' ? result.item : undefined;
      if (item === undefined) return { failure: failureOf(keyNotFound(request.key ?? '')) };
      return { get: getResponseOf(request, { item, revision }, clock) };
    }),
  };
}

/** The result of a write that was part of a batch, a pipeline or a transaction. @throws as expectOutcome */
export function resultOfOutcome(
  { set, delete: deletion, touch, increment, txn }: mokv.v1.IOperation,
  outcome: CommandOutcome,
  clock: StoreClock,
): mokv.v1.IOperationResult {
  if (set) return { set: setResponseOf(set, outcome, clock) };
  if (deletion) return { delete: deleteResponseOf(deletion, outcome, clock) };
  if (increment) return { set: setResponseOf(increment, outcome, clock) };
  if (touch) return { touch: touchResponseOf(touch, outcome, clock) };
  if (txn) return { txn: txnResponseOf(txn, outcome, clock) };
  return { deleteRange: deleteRangeResponseOf(outcome) };
}

/**
 * The result of a remembered request. It has no key, which is not remembered, and no value: the right to read it
 * cannot be checked without the key.
 */
export function outcomeResultOf(
  outcome: CommandOutcome,
  clock: StoreClock,
): mokv.v1.IOperationResult | undefined {
  switch (outcome.type) {
    case 'set':
    case 'delete': {
      const { previous: _, ...rest } = outcome;
      return resultOfOutcome({ [outcome.type]: {} }, rest, clock);
    }
    case 'deleteRange':
    case 'touch':
      return resultOfOutcome({ [outcome.type]: {} }, outcome, clock);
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
    case 'requestReused':
    case 'requestBeforeRestore':
    case 'requestForgotten':
    case 'leaseExists':
    case 'noRevision': {
      const refusal = refusalOf(outcome);
      invariant(refusal !== undefined, `${outcome.type} is an error`);
      return { failure: failureOf(refusal) };
    }
    case 'done':
    case 'expired':
    case 'forgotten':
    case 'staged':
    case 'restored':
      // No request with an ID has these outcomes.
      return undefined;
  }
}

/** The same error as a call of its own would have. */
export function failureOf(error: MokvError): mokv.v1.IFailure {
  const { code, message, hint = '', metadata } = error;
  return { code, message, hint, metadata: { ...metadata } };
}

export function txnTooLarge(bytes: number, revision: number): MokvError {
  return new MokvError(
    'OUTCOME_UNKNOWN',
    `the transaction was done, but its answer of ${bytes} bytes is too large to send`,
    { hint: 'read fewer keys in one transaction', metadata: { revision: String(revision) } },
  );
}

/** A key that is due exists until the leader has logged its expiry. */
function expiryFields(expiresAtMs: number, clock: StoreClock) {
  return { expiresAtMs, remainingMs: Math.max(expiresAtMs - clock.timeMs, 0) };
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
  if (item.stamp !== undefined) message.author = authorOf(item.stamp);
  return message;
}

/** An item whose key comes from the store, where it may be any bytes. */
export function entryMessage(key: ByteString, item: Item, clock: StoreClock): api.IItem {
  return Object.assign(itemMessage('', item, clock), keyFields(key));
}

export function keyFields(key: ByteString): Pick<api.IItem, 'key' | 'rawKey'> {
  const text = textOf(key);
  return text === key || isText(key) ? { key: text } : { key: text, rawKey: bytesOf(key) };
}

/** An item without its value. */
export function keyMessage(key: ByteString, item: Item, clock: StoreClock): api.IItem {
  const { value: _, ...message } = entryMessage(key, { ...item, value: '' as ByteString }, clock);
  return message;
}

/** What a result takes beside keys and values, about. */
const overheadBytes = 64;

/** The size of a result in a message, about. */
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

/** The size of an item in a message, about. */
export function itemBytesOf({ key, value, author }: api.IItem): number {
  // A character takes up to 3 bytes.
  const authorBytes = 3 * ((author?.user?.length ?? 0) + (author?.note?.length ?? 0));
  return overheadBytes + authorBytes + (key?.length ?? 0) + (value?.length ?? 0);
}
