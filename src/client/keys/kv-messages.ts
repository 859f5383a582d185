import { api, mokv } from '../../api/gen/messages.js';
import { errorFromFailure } from '../../api/status.ts';
import { MokvError } from '../../shared/errors.ts';
import { typeNameOf, typeNumberOf } from '../../shared/keys/value-type.ts';
import { toValueBytes, toWireNumber } from '../check-arguments.ts';
import type {
  AnyOperation,
  AnyTransaction,
  Author,
  Bytes,
  Compare,
  Condition,
  DeleteOptions,
  DeleteRangeResult,
  DeleteResult,
  Item,
  ItemRead,
  KeyRange,
  LeaseInfo,
  OperationResult,
  Outcome,
  RangeEntry,
  RangeOptions,
  ReadOptions,
  SessionInfo,
  SetOptions,
  SetResult,
  TouchResult,
  TxnResult,
  WatchEvent,
  WatchOptions,
} from '../kv-api.ts';
import { unsupportedServerError } from '../unsupported-server.ts';

const relations = {
  equal: mokv.v1.Compare.Relation.EQUAL,
  notEqual: mokv.v1.Compare.Relation.NOT_EQUAL,
  less: mokv.v1.Compare.Relation.LESS,
  greater: mokv.v1.Compare.Relation.GREATER,
} as const;

/**
 * Builds a request's consistency fields. They are omitted for a linearizable read, because Go mökv's API does not have
 * them.
 */
export function consistencyFields({
  consistency,
  maxLagMs,
}: Pick<ReadOptions, 'consistency' | 'maxLagMs'>): api.IListRequest {
  if (consistency !== 'stale') return {};
  return {
    consistency: api.Consistency.CONSISTENCY_STALE,
    ...(maxLagMs === undefined ? {} : { maxLagMs: toWireNumber(maxLagMs) }),
  };
}

export function getRequest(key: string, options: ReadOptions): api.IGetRequest {
  const { revision, consistency } = options;
  const request: api.IGetRequest = { key };
  if (consistency === 'stale') Object.assign(request, consistencyFields(options));
  if (revision !== undefined) request.revision = toWireNumber(revision);
  if (options.kept) request.kept = true;
  return request;
}

export function setRequest(
  key: string,
  value: Bytes,
  { valueType, condition, ifEmpty, ttlMs, keepTtl, leaseId, returnPrevious }: SetOptions<Bytes>,
): api.ISetRequest {
  const request: api.ISetRequest = { key, value: toValueBytes(value) };
  if (valueType) request.valueType = typeNumberOf(valueType);
  if (condition) request.condition = conditionMessage(condition);
  if (ifEmpty) {
    if (condition) throw new MokvError('USAGE', 'ifEmpty cannot be combined with a condition');
    request.condition = { empty: true };
  }
  if (ttlMs) request.ttlMs = toWireNumber(ttlMs);
  if (keepTtl !== undefined) request.keepTtl = keepTtl;
  if (leaseId !== undefined) request.leaseId = leaseId;
  if (returnPrevious !== undefined) request.returnPrevious = returnPrevious;
  return request;
}

export function deleteRequest(
  key: string,
  { condition, returnPrevious }: DeleteOptions<Bytes>,
): api.IDeleteRequest {
  const request: api.IDeleteRequest = { key };
  if (condition) request.condition = conditionMessage(condition);
  if (returnPrevious !== undefined) request.returnPrevious = returnPrevious;
  return request;
}

export function touchRequest(
  key: string,
  ttlMs: number,
  { condition }: { readonly condition?: Condition<Bytes> | undefined },
): mokv.v1.ITouchRequest {
  return {
    key,
    ttlMs: toWireNumber(ttlMs),
    ...(condition && { condition: conditionMessage(condition) }),
  };
}

export function rangeField({ prefix, start, end }: KeyRange): mokv.v1.IKeyRange {
  return {
    ...(prefix === undefined ? {} : { prefix }),
    ...(start === undefined ? {} : { start }),
    ...(end === undefined ? {} : { end }),
  };
}

export function rangeRequest(
  range: KeyRange,
  options: RangeOptions & { readonly countOnly?: true },
): mokv.v1.IRangeRequest {
  const { limit, reverse, keysOnly, countOnly, delimiter, revision, match, ignoreCase } = options;
  const { softDelimiter, valueContains, valueBytesMax, authors, kept, predecessorOf } = options;
  return {
    range: rangeField(range),
    ...consistencyFields(options),
    ...(limit === undefined ? {} : { limit: toWireNumber(limit) }),
    ...(reverse === undefined ? {} : { reverse }),
    ...(keysOnly === undefined ? {} : { keysOnly }),
    ...(countOnly === undefined ? {} : { countOnly }),
    ...(delimiter === undefined ? {} : { delimiter }),
    ...(revision === undefined ? {} : { revision: toWireNumber(revision) }),
    ...(match === undefined ? {} : { match, ignoreCase: ignoreCase ?? false }),
    ...(valueContains && { valueContains, ignoreCase: ignoreCase ?? false }),
    ...(softDelimiter && { softDelimiter }),
    ...(valueBytesMax && { valueBytesMax }),
    ...(authors && { authors }),
    ...(kept && { kept }),
    ...(predecessorOf && { predecessorOf }),
    ...sizeFields(options),
  };
}

function sizeFields({ sizes, retainedSizes }: RangeOptions): mokv.v1.IRangeRequest {
  return retainedSizes ? { sizes: true, retainedSizes } : { ...(sizes && { sizes }) };
}

export function txnRequest({
  compares = [],
  success = [],
  failure = [],
}: Partial<AnyTransaction<Bytes>>): mokv.v1.ITxnRequest {
  return {
    compares: compares.map(compareMessage),
    success: success.map(operationMessage),
    failure: failure.map(operationMessage),
  };
}

export function operationMessage(operation: AnyOperation<Bytes>): mokv.v1.IOperation {
  switch (operation.type) {
    case 'get':
      return { get: getRequest(operation.key, {}) };
    case 'set':
      return operation.rawKey
        ? { set: setRequest('', operation.value, operation), rawKey: operation.rawKey }
        : { set: setRequest(operation.key, operation.value, operation) };
    case 'delete':
      return operation.rawKey
        ? { delete: deleteRequest('', operation), rawKey: operation.rawKey }
        : { delete: deleteRequest(operation.key, operation) };
    case 'deleteRange':
      return { deleteRange: { range: rangeField(operation.range) } };
    case 'touch':
      return { touch: touchRequest(operation.key, operation.ttlMs, {}) };
    case 'increment':
      return { increment: { key: operation.key, by: `${operation.by ?? 1}` } };
  }
}

export function watchRequest(
  range: KeyRange,
  { keysOnly, previous, progressIntervalMs }: WatchOptions,
  from: { readonly fromRevision: number } | { readonly initial: true } | undefined,
): mokv.v1.IWatchRequest {
  return {
    range: rangeField(range),
    ...from,
    ...(keysOnly === undefined ? {} : { keysOnly }),
    ...(previous === undefined ? {} : { previous }),
    ...(progressIntervalMs === undefined
      ? {}
      : { progressIntervalMs: toWireNumber(progressIntervalMs) }),
  };
}

function compareMessage({ key, rawKey, relation, target }: Compare<Bytes>): mokv.v1.ICompare {
  const compare: mokv.v1.ICompare = { key, relation: relations[relation] };
  if (rawKey) compare.rawKey = rawKey;
  if (target.type === 'value') compare.value = toValueBytes(target.value);
  else compare[target.type] = target.number;
  return compare;
}

function conditionMessage(condition: Condition<Bytes>): api.ICondition {
  switch (condition.type) {
    case 'absent':
      return { absent: true };
    case 'exists':
      return { exists: true };
    case 'revision':
      return { revision: condition.revision };
    case 'value':
      return { value: toValueBytes(condition.value) };
  }
}

const noBytes = new Uint8Array(0);

export function toItem(item: api.IItem): Item {
  const valueType = typeNameOf(item.valueType);
  return {
    key: item.key ?? '',
    value: item.value ?? noBytes,
    createRevision: item.createRevision ?? 0,
    modRevision: item.modRevision ?? 0,
    version: item.version ?? 0,
    expiresAtMs: item.expiresAtMs ?? undefined,
    remainingMs: remainingTtl(item),
    leaseId: item.leaseId ?? 0,
    ...(valueType && { valueType }),
    ...(item.rawKey && { rawKey: item.rawKey }),
    ...(item.valueBytes && { valueBytes: item.valueBytes }),
    ...(item.author && { author: toAuthor(item.author) }),
  };
}

function toAuthor({ user, timeMs, note, changeset }: api.IAuthor): Author {
  return {
    user: user ?? '',
    timeMs: timeMs ?? 0,
    note: note ?? '',
    ...(changeset && { changeset }),
  };
}

function remainingTtl({ expiresAtMs, remainingMs }: mokv.v1.ITouchResponse): number | undefined {
  if (!expiresAtMs) return undefined;
  if (remainingMs == null) throw unsupportedServerError();
  return remainingMs;
}

export function toItemRead(response: api.IGetResponse): ItemRead {
  return {
    ...toItem(response),
    revision: response.revision ?? 0,
    ageMs: response.ageMs ?? undefined,
  };
}

export function toSetResult({ revision, created, previous, counter }: api.ISetResponse): SetResult {
  return {
    revision: revision ?? 0,
    created: created ?? false,
    previous: toPreviousItem(previous),
    ...(counter && { counter: BigInt(counter) }),
  };
}

export function toDeleteResult({ revision, deleted, previous }: api.IDeleteResponse): DeleteResult {
  return { revision: revision ?? 0, deleted: deleted ?? false, previous: toPreviousItem(previous) };
}

export function toDeleteRangeResult(response: mokv.v1.IDeleteRangeResponse): DeleteRangeResult {
  return { revision: response.revision ?? 0, deleted: response.deleted ?? 0 };
}

export function toTouchResult(response: mokv.v1.ITouchResponse): TouchResult {
  const { revision, expiresAtMs } = response;
  return {
    revision: revision ?? 0,
    expiresAtMs: expiresAtMs ?? undefined,
    remainingMs: remainingTtl(response),
  };
}

export function toTxnResult({ succeeded, revision, results }: mokv.v1.ITxnResponse): TxnResult {
  return {
    succeeded: succeeded ?? false,
    revision: revision ?? 0,
    results: (results ?? []).map(toOperationResult),
  };
}

export function toOutcome({ known, result, lease }: mokv.v1.IOutcomeResponse): Outcome {
  if (!known) return { known: false };
  if (!result) throw unsupportedServerError();
  const { txn, ...operation } = result;
  if (!txn) {
    const granted = lease && { lease: { id: lease.leaseId ?? 0, ttlMs: lease.ttlMs ?? 0 } };
    return { known, result: toOperationResult(operation), ...granted };
  }
  const { succeeded, revision } = toTxnResult(txn);
  const failure = {
    code: 'CONDITION_FAILED',
    message: `a comparison failed at revision ${revision}`,
    hint: 'the transaction ran its "else" operations, if any',
  };
  return {
    known,
    result: toOperationResult(succeeded ? { set: { revision } } : { failure }),
    txn: { succeeded, revision },
  };
}

export function toOperationResult(result: mokv.v1.IOperationResult): OperationResult {
  if (result.get) return { type: 'get', ...toItemRead(result.get) };
  if (result.set) return { type: 'set', ...toSetResult(result.set) };
  if (result.delete) return { type: 'delete', ...toDeleteResult(result.delete) };
  if (result.deleteRange) {
    return { type: 'deleteRange', ...toDeleteRangeResult(result.deleteRange) };
  }
  if (result.touch) return { type: 'touch', ...toTouchResult(result.touch) };
  return { type: 'failure', error: errorFromFailure(result.failure ?? {}) };
}

/** Merges a response's items and groups in key order, or in reverse key order. */
export function toRangeEntries(
  { items, groups }: mokv.v1.IRangeResponse,
  reverse: boolean,
): RangeEntry[] {
  const entries: RangeEntry[] = (items ?? []).map((item) => ({ type: 'item', ...toItem(item) }));
  if (!groups?.length) return entries;
  for (const { prefix, keys, bytes, retainedBytes } of groups) {
    const sizes = {
      ...(bytes != null && { bytes }),
      ...(retainedBytes != null && { retainedBytes }),
    };
    entries.push({ type: 'group', prefix: prefix ?? '', keys: keys ?? 0, ...sizes });
  }
  const order = entries.map((entry) => ({
    entry,
    bytes: (entry.type === 'item' && entry.rawKey) || Buffer.from(nameOf(entry)),
  }));
  order.sort((a, b) =>
    reverse ? Buffer.compare(b.bytes, a.bytes) : Buffer.compare(a.bytes, b.bytes),
  );
  return order.map(({ entry }) => entry);
}

export function nameOf(entry: RangeEntry): string {
  return entry.type === 'item' ? entry.key : entry.prefix;
}

export function toLeaseInfo(lease: mokv.v1.ILease): LeaseInfo {
  return {
    id: lease.id ?? 0,
    owner: lease.owner ?? '',
    ttlMs: lease.ttlMs ?? 0,
    expiresAtMs: lease.expiresAtMs ?? 0,
    remainingMs: Math.min(remainingTtl(lease) ?? 0, lease.ttlMs ?? 0),
    keysCount: lease.keysCount ?? 0,
    keys: lease.keys ?? [],
    ...(lease.holderAddress && {
      holder: { address: lease.holderAddress, program: lease.holderProgram ?? '' },
    }),
  };
}

export function toSessionInfo(session: mokv.v1.ISession): SessionInfo {
  const { user, client, lastSequence, answers, idleMs } = new mokv.v1.Session(session);
  return { user, client, lastSequence, answers, idleMs };
}

function toPreviousItem(previous: api.IItem | null | undefined): Item | undefined {
  return previous ? toItem(previous) : undefined;
}

/** Attaches the request ID, if any, to the operation. */
export function toWatchEvent({ type, item, previous, expired }: mokv.v1.IWatchEvent): WatchEvent {
  const before = toPreviousItem(previous);
  const { key, modRevision } = item ?? {};
  if (type === mokv.v1.WatchEvent.Type.DELETE) {
    return {
      type: 'delete',
      key: key ?? '',
      ...(item?.rawKey && { rawKey: item.rawKey }),
      revision: modRevision ?? 0,
      previous: before,
      expired: expired ?? false,
      ...(item?.author && { author: toAuthor(item.author) }),
    };
  }
  return { type: 'set', item: toItem(item ?? {}), previous: before };
}
