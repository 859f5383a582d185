import type { api, mokv } from '../../../api/gen/messages.js';
import { type ByteString, bytesOf, isText, textOf } from '../../../shared/byte-string.ts';
import { MokvError } from '../../../shared/errors.ts';
import { InvariantViolation, invariant } from '../../../shared/invariant.ts';
import { quoted } from '../../../shared/quoted.ts';
import { resultBytes } from '../../kv/client-sessions.ts';
import type { CommandOutcome, Refused, TransactionResult } from '../../kv/command.ts';
import type { Item } from '../../kv/items.ts';
import type { StoreClock } from '../local-node.ts';
import { withoutStack } from '../without-stack.ts';

const limits = {
  /** No message has room for the answer to a transaction that has read more, so its values are not copied. */
  txnReadBytesMax: 5 * 1024 * 1024,
} as const;

type Outcome<Type extends CommandOutcome['type']> = Extract<CommandOutcome, { type: Type }>;

/** Returns the outcome with the type of the command, and throws any refusal. `key` is named when it does not exist. */
export function expectOutcome<Type extends CommandOutcome['type']>(
  outcome: CommandOutcome,
  type: Type,
  key?: string,
): Outcome<Type> {
  const refusal = refusalOf(outcome, key);
  if (refusal !== undefined) throw refusal;
  invariant(outcome.type === type, `a ${type} was answered with ${outcome.type}`);
  return outcome as Outcome<Type>;
}

/** @throws as expectOutcome */
export function setResponseOf(
  key: string,
  outcome: CommandOutcome,
  clock: StoreClock,
): api.ISetResponse {
  return setResponse(key, expectOutcome(outcome, 'set'), clock);
}

/** @throws as expectOutcome */
export function deleteResponseOf(
  key: string,
  outcome: CommandOutcome,
  clock: StoreClock,
): api.IDeleteResponse {
  return deleteResponse(key, expectOutcome(outcome, 'delete'), clock);
}

/** @throws as expectOutcome */
export function touchResponseOf(
  key: string,
  outcome: CommandOutcome,
  clock: StoreClock,
): mokv.v1.ITouchResponse {
  return touchResponse(expectOutcome(outcome, 'touch', key), clock);
}

/** @throws as expectOutcome */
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
      invariant(operation !== undefined, 'a transaction answers each of its operations');
      const { get, set, delete: deletion, touch } = operation;
      return resultMessage((get ?? set ?? deletion ?? touch)?.key ?? '', result, revision, clock);
    }),
  };
}

/** The result of a write that was part of a batch or a pipeline. @throws as expectOutcome */
export function resultOfOutcome(
  { set, delete: deletion, touch, txn }: mokv.v1.IOperation,
  outcome: CommandOutcome,
  clock: StoreClock,
): mokv.v1.IOperationResult {
  if (set) return { set: setResponseOf(set.key ?? '', outcome, clock) };
  if (deletion) return { delete: deleteResponseOf(deletion.key ?? '', outcome, clock) };
  if (touch) return { touch: touchResponseOf(touch.key ?? '', outcome, clock) };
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
  const refusal = refusalOf(outcome);
  if (refusal !== undefined) return { failure: failureOf(refusal) };
  switch (outcome.type) {
    case 'set':
    case 'delete': {
      const { previous: _, ...rest } = outcome;
      return resultMessage('', rest, outcome.revision, clock);
    }
    case 'deleteRange':
    case 'touch':
      return resultMessage('', outcome, outcome.revision, clock);
    case 'txn':
      return { txn: { succeeded: outcome.succeeded, revision: outcome.revision } };
    default:
      return undefined;
  }
}

/** The same error as a call of its own would have. */
export function failureOf(error: MokvError): mokv.v1.IFailure {
  const { code, message, hint = '', metadata } = error;
  return { code, message, hint, metadata: { ...metadata } };
}

export function keyNotFound(key: string): MokvError {
  return withoutStack('NOT_FOUND', `key ${quoted(key)} not found`);
}

export function txnTooLarge(bytes: number, revision: number): MokvError {
  return new MokvError(
    'OUTCOME_UNKNOWN',
    `the transaction was done, but its answer of ${bytes} bytes is too large to send`,
    { hint: 'read fewer keys in one transaction', metadata: { revision: String(revision) } },
  );
}

export function leaseNotFound(): MokvError {
  return new MokvError('NOT_FOUND', 'the lease does not exist, or has ended', {
    metadata: { reason: 'no-lease' },
  });
}

function refusalOf(outcome: CommandOutcome, key?: string): MokvError | undefined {
  switch (outcome.type) {
    case 'rejected':
    case 'conditionFailed':
    case 'notFound':
    case 'requestReused':
    case 'requestForgotten':
      return errorOfRefusal(outcome, key);
    default:
      return undefined;
  }
}

function errorOfRefusal(
  refused: Exclude<Refused, { type: 'leaseExists' | 'noRevision' }>,
  key: string | undefined,
): MokvError {
  switch (refused.type) {
    case 'rejected':
      return new MokvError('INVALID_ARGUMENT', refused.reason);
    case 'conditionFailed':
      return withoutStack('CONDITION_FAILED', whyConditionFailed(refused.current), {
        hint: 'nothing was written; read the key, decide again',
        metadata: {
          revision: String(refused.revision),
          current_revision: String(refused.current?.modRevision ?? 0),
        },
      });
    case 'notFound':
      if (refused.what === 'lease') return leaseNotFound();
      return key === undefined
        ? new MokvError('NOT_FOUND', 'the key was not found')
        : keyNotFound(key);
    case 'requestReused':
      return new MokvError('ALREADY_EXISTS', 'the request id was used for another write', {
        hint: 'nothing was written; give each write an id of its own',
      });
    case 'requestForgotten':
      return new MokvError('OUTCOME_UNKNOWN', 'what became of this request is no longer known', {
        hint: 'read the key to find out',
      });
  }
}

function whyConditionFailed(current: Item | undefined): string {
  return current === undefined
    ? 'the condition does not hold: the key does not exist'
    : `the condition does not hold: the key was last changed at revision ${current.modRevision}`;
}

function resultMessage(
  key: string,
  result: TransactionResult,
  revision: number,
  clock: StoreClock,
): mokv.v1.IOperationResult {
  switch (result.type) {
    case 'set':
      return { set: setResponse(key, result, clock) };
    case 'delete':
      return { delete: deleteResponse(key, result, clock) };
    case 'deleteRange':
      return { deleteRange: { revision: result.revision, deleted: result.deleted } };
    case 'touch':
      return { touch: touchResponse(result, clock) };
    case 'get':
      return result.item === undefined
        ? { failure: failureOf(keyNotFound(key)) }
        : { get: { ...itemMessage(key, result.item, clock), revision } };
    case 'notFound':
      return { failure: failureOf(errorOfRefusal(result, key)) };
    case 'range':
    case 'txn':
      throw new InvariantViolation("only etcd's API has such operations");
  }
}

function setResponse(key: string, outcome: Outcome<'set'>, clock: StoreClock): api.ISetResponse {
  const response: api.ISetResponse = { ok: true, revision: outcome.revision };
  if (outcome.created) response.created = true;
  if (outcome.previous !== undefined) response.previous = itemMessage(key, outcome.previous, clock);
  return response;
}

function deleteResponse(
  key: string,
  outcome: Outcome<'delete'>,
  clock: StoreClock,
): api.IDeleteResponse {
  const response: api.IDeleteResponse = { ok: true, revision: outcome.revision };
  if (outcome.existed) response.deleted = true;
  if (outcome.previous !== undefined) response.previous = itemMessage(key, outcome.previous, clock);
  return response;
}

function touchResponse(
  { revision, expiresAtMs }: Outcome<'touch'>,
  clock: StoreClock,
): mokv.v1.ITouchResponse {
  return expiresAtMs === 0 ? { revision } : { revision, ...expiryFields(expiresAtMs, clock) };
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

interface MessageItem {
  readonly key?: string | null;
  readonly value?: Uint8Array | null;
}

/** The size of an item in a message, about. */
export function itemBytesOf({ key, value }: MessageItem): number {
  return overheadBytes + (key?.length ?? 0) + (value?.length ?? 0);
}
