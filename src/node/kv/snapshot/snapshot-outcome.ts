import type { mokv } from '../../../api/gen/messages.js';
import { invariant } from '../../../shared/invariant.ts';
import { bufferOf, byteStringOf, bytesOf } from '../../../shared/keys/byte-string.ts';
import { copySlice } from '../../../shared/keys/stored-bytes.ts';
import type { CommandOutcome, TransactionOutcome, TransactionResult } from '../commands/command.ts';
import { isGiven } from '../commands/condition.ts';
import { readStamp, stampField } from '../stamp.ts';
import type { Item } from '../tree/items.ts';

type Message = mokv.v1.IRememberedOutcome;

/** Converts an outcome to its snapshot message. */
export function toOutcomeMessage(outcome: CommandOutcome): Message {
  switch (outcome.type) {
    case 'set':
      return {
        revision: outcome.revision,
        set: outcome.created,
        counter: outcome.counter ?? null,
        ...previousOf(outcome),
      };
    case 'delete': {
      const { revision, existed } = outcome;
      return { revision, delete: existed, ...previousOf(outcome) };
    }
    case 'deleteRange':
      return { revision: outcome.revision, deleteRange: outcome.deleted };
    case 'touch':
      return { revision: outcome.revision, touch: outcome.expiresAtMs };
    case 'txn':
      return { revision: outcome.revision, txn: toTransactionMessage(outcome) };
    case 'lease': {
      const { revision, leaseId, ttlMs } = outcome;
      return { revision, lease: { id: leaseId, ttlMs } };
    }
    case 'revoked':
      return { revision: outcome.revision, revoked: outcome.deleted };
    case 'expired':
      return { revision: outcome.revision, expired: outcome.deleted };
    case 'staged':
      return { staged: outcome.keys };
    case 'restored':
      return { revision: outcome.revision, restored: outcome.keys };
    case 'rejected':
      return { rejected: outcome.reason };
    case 'conditionFailed': {
      const { revision, current } = outcome;
      const message = { revision, conditionFailed: true };
      return current === undefined ? message : { ...message, previous: toItemMessage(current) };
    }
    case 'notFound':
      return { notFound: outcome.what };
    case 'noCounter':
      return { noCounter: bytesOf(outcome.key), overflows: outcome.overflows };
    case 'refused':
      return { refused: true };
    case 'done':
    case 'forgotten':
    case 'leaseExists':
    case 'noRevision':
    case 'requestReused':
    case 'requestBeforeRestore':
    case 'requestForgotten':
      // Sessions never cache these outcomes: they come from the etcd API, maintenance commands or failed deduplication.
      return {};
  }
}

/** Returns undefined for an unknown outcome type. */
export function parseOutcomeMessage(message: Message): CommandOutcome | undefined {
  const revision = message.revision ?? 0;
  const { txn, lease, rejected, conditionFailed, noCounter, overflows } = message;
  if (noCounter)
    return { type: 'noCounter', key: byteStringOf(noCounter), overflows: overflows ?? false };
  if (message.refused) return { type: 'refused' };
  if (txn) return parseTransaction(revision, txn);
  if (lease) {
    return { type: 'lease', revision, leaseId: lease.id ?? 0, ttlMs: lease.ttlMs ?? 0 };
  }
  if (isGiven(rejected)) return { type: 'rejected', reason: rejected };
  if (conditionFailed) {
    const { previous } = message;
    return {
      type: 'conditionFailed',
      revision,
      current: previous ? parseItem(previous) : undefined,
    };
  }
  return parseWrite(message) ?? parseCount(message) ?? parseNotFound(message);
}

function previousOf({ previous }: { readonly previous?: Item }): Pick<Message, 'previous'> {
  return previous === undefined ? {} : { previous: toItemMessage(previous) };
}

function toTransactionMessage(outcome: TransactionOutcome): mokv.v1.IRememberedTxn {
  return { succeeded: outcome.succeeded, results: outcome.results.map(toResultMessage) };
}

function toResultMessage(result: TransactionResult): mokv.v1.IRememberedResult {
  invariant(result.type !== 'range', 'sessions must not cache etcd API outcomes');
  if (result.type !== 'get') return { write: toOutcomeMessage(result) };
  return result.item === undefined ? { absent: true } : { get: toItemMessage(result.item) };
}

function parseTransaction(revision: number, message: mokv.v1.IRememberedTxn): CommandOutcome {
  const results = (message.results ?? []).flatMap((result) => parseResult(result) ?? []);
  return { type: 'txn', revision, succeeded: message.succeeded ?? false, results };
}

function parseResult({
  get,
  absent,
  write,
}: mokv.v1.IRememberedResult): TransactionResult | undefined {
  if (get) return { type: 'get', item: parseItem(get) };
  if (absent) return { type: 'get', item: undefined };
  return write ? (parseWrite(write) ?? parseNotFound(write)) : undefined;
}

function parseWrite(
  message: Message,
): Exclude<TransactionResult, { readonly type: 'get' | 'range' }> | undefined {
  const revision = message.revision ?? 0;
  const previous = message.previous ? { previous: parseItem(message.previous) } : {};
  const counter = message.counter ? { counter: message.counter } : {};
  if (isGiven(message.set))
    return { type: 'set', revision, created: message.set, ...previous, ...counter };
  if (isGiven(message.delete)) {
    return { type: 'delete', revision, existed: message.delete, ...previous };
  }
  if (isGiven(message.deleteRange)) {
    return { type: 'deleteRange', revision, deleted: message.deleteRange };
  }
  if (isGiven(message.touch)) return { type: 'touch', revision, expiresAtMs: message.touch };
  return undefined;
}

function parseCount(message: Message): CommandOutcome | undefined {
  const revision = message.revision ?? 0;
  if (isGiven(message.revoked)) return { type: 'revoked', revision, deleted: message.revoked };
  if (isGiven(message.expired)) return { type: 'expired', revision, deleted: message.expired };
  if (isGiven(message.staged)) return { type: 'staged', keys: message.staged };
  if (isGiven(message.restored)) return { type: 'restored', revision, keys: message.restored };
  return undefined;
}

function parseNotFound({
  notFound,
}: Message): Extract<TransactionResult, { readonly type: 'notFound' }> | undefined {
  if (!notFound) return undefined;
  return { type: 'notFound', what: notFound === 'lease' ? 'lease' : 'key' };
}

function toItemMessage({ value, stamp, ...numbers }: Item): mokv.v1.IRememberedItem {
  return { value: bytesOf(value), stamp: stampField(stamp), ...numbers };
}

function parseItem(message: mokv.v1.IRememberedItem): Item {
  const { value, createRevision, modRevision, version, expiresAtMs, leaseId } = message;
  const bytes = bufferOf(value ?? Buffer.alloc(0));
  return {
    value: copySlice(bytes, 0, bytes.length),
    stamp: readStamp(message.stamp),
    createRevision: createRevision ?? 0,
    modRevision: modRevision ?? 0,
    version: version ?? 0,
    expiresAtMs: expiresAtMs ?? 0,
    leaseId: leaseId ?? 0,
  };
}
