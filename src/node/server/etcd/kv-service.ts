import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { invariant } from '../../../shared/invariant.ts';
import type {
  CommandOutcome,
  Query,
  Transaction,
  TransactionOperation,
} from '../../kv/commands/command.ts';
import { operationsOf } from '../../kv/transaction.ts';
import { pacing } from '../../runtime/pacer/pacer.ts';
import { usesKeys } from '../grpc/call-audit.ts';
import type { MessageParts } from '../grpc/message-frames.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import { type Rpc, serverStream, unary } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import { throwResponseLost } from '../memory/call-memory.ts';
import { commandFor } from '../store/sessions.ts';
import { onlyKeyOf } from '../store/store-reads.ts';
import { expectEtcdOutcome } from './errors.ts';
import { toKeyValue } from './key-values.ts';
import type { EtcdContext } from './member.ts';
import { etcdMethod } from './method.ts';
import {
  clampToSafeInteger,
  toDeleteWrite,
  toRangeRead,
  toSetWrite,
  toTransaction,
} from './operations.ts';
import { hasFilter, type Selection, select } from './range.ts';
import { ResponseMemory } from './response-memory.ts';
import { encodeStreamPart, partAt, ResponseEncoder, type Result } from './responses.ts';

const limits = {
  /** A streamed range with more keys than this counts toward the user's limit on concurrent lists. */
  smallRangeKeysMax: 50_000,
} as const;

export const kvMethods = {
  range: etcdMethod('/etcdserverpb.KV/Range', pb.RangeRequest, pb.RangeResponse),
  rangeStream: {
    ...etcdMethod('/etcdserverpb.KV/RangeStream', pb.RangeRequest, pb.RangeStreamResponse),
    responseStream: true,
  },
  put: {
    ...etcdMethod('/etcdserverpb.KV/Put', pb.PutRequest, pb.PutResponse),
    // A Put has no repeated fields, so only a large value makes it expensive.
    isHeavy: (request: Buffer): boolean => request.length > pacing.smallBytesMax,
  },
  deleteRange: etcdMethod(
    '/etcdserverpb.KV/DeleteRange',
    pb.DeleteRangeRequest,
    pb.DeleteRangeResponse,
  ),
  txn: etcdMethod('/etcdserverpb.KV/Txn', pb.TxnRequest, pb.TxnResponse),
  compact: etcdMethod('/etcdserverpb.KV/Compact', pb.CompactionRequest, pb.CompactionResponse),
};

type Operation = Extract<TransactionOperation, { type: Result['type'] }>;

/** Implements etcdserverpb.KV. */
export function kvRpcs(context: EtcdContext): Rpc[] {
  const { member, store } = context;
  const { relay } = member;
  return [
    unary({
      method: kvMethods.range,
      onLeader: 'ifNeeded',
      relay,
      ...usesKeys('list'),
      awaitsLog: (requestRange) => !isSerializable(requestRange) || member.isBehindRelayed,
      handle: (requestRange, call) => {
        const range = toRangeRead(requestRange);
        if (!(isGet(requestRange) && member.isReady))
          return respond(context, call, { requestRange }, range);
        return store.lookUp(call, range.start).then(({ item, revision }) => {
          const kvs = item ? [toKeyValue(requestRange.key, item)] : [];
          return { header: member.header(revision), kvs, more: false, count: kvs.length };
        });
      },
    }),
    serverStream({
      method: kvMethods.rangeStream,
      ...usesKeys('list'),
      awaitsLog: (request) => !isSerializable(request),
      handle: (request, stream, call) => streamRange(context, call, request, stream),
    }),
    unary({
      method: kvMethods.put,
      onLeader: true,
      relay,
      ...usesKeys('set'),
      handle: (requestPut, call) => {
        const set = toSetWrite(requestPut);
        if (set.returnPrevious || !member.isReady)
          return respond(context, call, { requestPut }, set);
        // The response is only a header, so it needs neither a memory reservation nor time slices.
        return store.write(call, commandFor(call.caller.user, undefined, set)).then((outcome) => ({
          header: member.header(expectEtcdOutcome(outcome, 'set').revision),
        }));
      },
    }),
    unary({
      method: kvMethods.deleteRange,
      onLeader: true,
      relay,
      ...usesKeys('deleteRange'),
      handle: (request, call) =>
        respond(context, call, { requestDeleteRange: request }, toDeleteWrite(request)),
    }),
    unary({
      method: kvMethods.txn,
      onLeader: (requestTxn) => !readsOnly({ requestTxn }, () => true),
      awaitsLog: (requestTxn) =>
        readsOnly({ requestTxn }, () => true) &&
        (!readsOnly({ requestTxn }, isSerializable) || member.isBehindRelayed),
      relay,
      ...usesKeys('txn'),
      handle: (requestTxn, call) =>
        respond(context, call, { requestTxn }, toTransaction(requestTxn)),
    }),
    unary({
      method: kvMethods.compact,
      onLeader: true,
      relay,
      requires: { type: 'cluster', actions: ['admin'] },
      audit: { type: 'admin', objectOf: ({ revision }) => ({ compact_revision: revision }) },
      handle: async ({ revision }, call) => {
        await member.ready(call);
        const outcome: CommandOutcome =
          revision < 0
            ? { type: 'noRevision', why: 'compacted' }
            : await store.compact(call.caller, clampToSafeInteger(revision));
        return { header: member.header(expectEtcdOutcome(outcome, 'done').revision) };
      },
    }),
  ];
}

async function respond(
  context: EtcdContext,
  call: ServedCall,
  request: pb.IRequestOp,
  operation: Operation,
): Promise<MessageParts> {
  const result = await execute(context, call, request, operation);
  const query = toQuery(operation);
  using memory =
    query && onlyKeyOf(query) ? undefined : new ResponseMemory(call, { views: context.node.views });
  try {
    return await new ResponseEncoder(memory, context.node.pacer).encode(
      request,
      result,
      context.member.header(result.revision),
    );
  } catch (error) {
    if (query !== undefined) throw error;
    return throwResponseLost(error);
  }
}

async function streamRange(
  context: EtcdContext,
  call: ServedCall,
  request: pb.RangeRequest,
  stream: ResponseStream<Buffer>,
): Promise<void> {
  const range = toRangeRead(request);
  const result = await execute(context, call, { requestRange: request }, range);
  invariant(result.type === 'range', 'expected a range result');
  const found = result.entries();
  using _view = context.node.views.read([found], stream.reader);
  const slices = context.node.pacer.slices('bulk');
  let slot: Disposable | undefined;
  using _slot = { [Symbol.dispose]: () => slot?.[Symbol.dispose]() };
  const selected = async (): Promise<Selection> => {
    using sorting = new ResponseMemory(call);
    return await select(request, found, slices, (held, bytes) => {
      if (held > limits.smallRangeKeysMax) slot ??= context.store.lists.take(call.caller.user);
      return sorting.expect(bytes);
    });
  };
  const { entries, more, count } = await selected();
  const summary = { header: context.member.header(result.revision), more, count };
  let sent = 0;
  do {
    const next = partAt(entries, sent, request);
    await stream.waitForCapacity(next.bytes);
    context.store.admit(call, range);
    sent += next.part.length;
    // Send the header, `more` and `count` in the same message as the last keys. Kubernetes stops reading once it has
    // the requested number of keys, so it would miss a separate final message.
    stream.write(
      encodeStreamPart(next, request, sent === entries.length ? summary : {}),
      next.bytes,
    );
    await stream.drained();
    await slices.next();
  } while (sent < entries.length && !stream.cancelled);
}

async function execute(
  { store, member }: EtcdContext,
  call: ServedCall,
  request: pb.IRequestOp,
  operation: Operation,
): Promise<Result> {
  const query = toQuery(operation);
  const revisions = (query ? operationsOf(query) : []).flatMap((each) =>
    each.type === 'range' ? each.revision : [],
  );
  // Only range operations carry the serializable flag, so a transaction with only comparisons is always linearizable.
  const mayBeStale = revisions.length > 0 && readsOnly(request, isSerializable);
  if (!(mayBeStale || member.isReady))
    await store.prepare(call, operation, () => member.ready(call));
  if (query === undefined) {
    invariant(operation.type !== 'range', 'a range must be executed as a query');
    const outcome = await store.write(call, commandFor(call.caller.user, undefined, operation));
    return expectEtcdOutcome(outcome, operation.type);
  }
  const consistency = mayBeStale
    ? await store.prepare(call, query, () => member.serializable(Math.max(...revisions), call))
    : {};
  const outcome = expectEtcdOutcome(await store.query(call, query, consistency), 'txn');
  const [first] = outcome.results;
  return operation.type === 'range' && first?.type === 'range' ? first : outcome;
}

/**
 * Whether the request is a plain read of one key at the current revision. This common case has a fast path, because
 * running it as a transaction would cost 50% more.
 */
function isGet(request: pb.RangeRequest): boolean {
  const { rangeEnd, revision, serializable, keysOnly, countOnly } = request;
  return !(
    rangeEnd.length > 0 ||
    revision ||
    serializable ||
    keysOnly ||
    countOnly ||
    hasFilter(request)
  );
}

function isSerializable({ serializable }: pb.IRangeRequest): boolean {
  return serializable === true;
}

/** Converts the operation to a read-only query. Returns undefined if it may write. */
function toQuery(operation: Operation): Query | undefined {
  if (operation.type === 'range')
    return { type: 'txn', compares: [], success: [operation], failure: [] };
  return operation.type === 'txn' && isQuery(operation) ? operation : undefined;
}

function isQuery(transaction: Transaction): transaction is Query {
  return operationsOf(transaction).every(({ type }) => type === 'range' || type === 'txn');
}

/** Whether the request contains only ranges, all of which satisfy `test`. */
function readsOnly(
  { requestRange, requestTxn }: pb.IRequestOp,
  test: (range: pb.IRangeRequest) => boolean,
): boolean {
  if (requestRange) return test(requestRange);
  if (!requestTxn) return false;
  return [requestTxn.success, requestTxn.failure].every((list) =>
    (list ?? []).every((each) => readsOnly(each, test)),
  );
}
