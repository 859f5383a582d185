import { type api, mokv } from '../../../api/gen/messages.js';
import { decodePipelineRequest } from '../../../api/pipeline-request.ts';
import { keysService, kvService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { boundsOf } from '../access/key-bounds.ts';
import { ofType, withBoundedRequest } from '../grpc/bounded-decoding.ts';
import type { Requirement, UserRequirement } from '../grpc/call-context.ts';
import { bidiStream, clientStream, type Rpc, serverStream, unary } from '../grpc/rpc.ts';
import type { LocalNode } from '../local-node.ts';
import { actsOf } from '../store/key-audit.ts';
import { isPlainRead } from '../store/store-reads.ts';
import type { KeyContext } from '../store/store-service.ts';
import { fittingTxn, runBatch } from './batches/batch.ts';
import { executorFor } from './batches/forwarded-operations.ts';
import { importKeys } from './batches/import-keys.ts';
import { runPipeline } from './batches/pipeline.ts';
import {
  checkSomeOfRange,
  checkTransaction,
  checkWholeRange,
  checkWrite,
  type KeyWrite,
} from './check-rights.ts';
import {
  checkKeySize,
  commandFor,
  deleteRangeWriteOf,
  deleteWriteOf,
  RequestKeys,
  setWriteOf,
  touchWriteOf,
  transactionOf,
} from './command-of-request.ts';
import { leaseRpcs } from './lease-rpcs.ts';
import { listKeys, rangeKeys } from './range-keys.ts';
import {
  deleteRangeResponseOf,
  deleteResponseOf,
  outcomeResultOf,
  setResponseOf,
  touchResponseOf,
  txnResponseOf,
} from './response-of-outcome.ts';
import { sessionsRpc } from './sessions-rpc.ts';
import { watchRpc } from './watch-rpc.ts';

/** The service api.KV, which mökv has, too. */
export function kvRpcs(context: KeyContext): Rpc[] {
  const { node, authorization, reads, writes, lists } = context;
  return [
    unary({
      method: kvService.get,
      onLeader: 'ifNeeded',
      awaitsLog: isPlainRead,
      requires: { type: 'key', action: 'consume', keyOf: (request) => request.key },
      audit: { type: 'operation', operationOf: (get) => ({ get }), resultOf: (get) => ({ get }) },
      handle: (request, _user, call) => reads.get(request, call.peer),
    }),
    unary({
      method: kvService.set,
      onLeader: true,
      requires: mayWrite,
      audit: { type: 'operation', operationOf: (set) => ({ set }), resultOf: (set) => ({ set }) },
      handle: (request, user) => {
        const command = commandFor(user, request.requestId, setWriteOf(request));
        return writes
          .propose(user, command)
          .then((outcome) => setResponseOf(request.key, outcome, node));
      },
    }),
    unary({
      method: kvService.delete,
      onLeader: true,
      requires: mayWrite,
      audit: {
        type: 'operation',
        operationOf: (deletion) => ({ delete: deletion }),
        resultOf: (answer) => ({ delete: answer }),
      },
      handle: async (request, user) => {
        const command = commandFor(user, request.requestId, deleteWriteOf(request));
        return deleteResponseOf(request.key, await writes.propose(user, command), node);
      },
    }),
    serverStream({
      method: kvService.list,
      awaitsLog: isPlainRead,
      requires: { type: 'someKey', actions: ['consume'] },
      audit: { type: 'range', operation: 'list', rangeOf: () => undefined },
      handle: async (request, stream, user) => {
        using _place = lists.take(user);
        const age = await reads.readable(request, [boundsOf({})]);
        const allows = (key: string) => authorization.policy.mayKey(user, 'consume', key);
        await listKeys({ view: node.view(), age, allows, clock: node, pacer: node.pacer }, stream);
      },
    }),
    unary({
      method: kvService.getServers,
      requires: { type: 'anyGrant' },
      handle: () => ({
        servers: serversOf(node),
        clusterId: node.status().raft.cluster?.id ?? '',
      }),
    }),
  ];
}

const mayWrite: Requirement<KeyWrite> = {
  type: 'asked',
  keyOf: (request) => request.key,
  check: (request, user, policy) => {
    checkWrite({ user, policy }, request);
    checkKeySize(request.key ?? '');
  },
};

function serversOf(node: LocalNode): api.IServer[] {
  const { configuration, leader } = node.status().raft;
  return configuration.servers.map((server) => ({
    id: server.id,
    rpcAddr: node.clientAddressOf(server),
    isLeader: server.id === leader?.id,
  }));
}

/** The service mokv.v1.KV: what mokv adds to api.KV. */
export function keysRpcs(context: KeyContext): Rpc[] {
  return [
    rangeRpc(context),
    deleteRangeRpc(context),
    ...writeRpcs(context),
    ...manyKeysRpcs(context),
    watchRpc(context),
    outcomeRpc(context),
    sessionsRpc(context),
    ...leaseRpcs(context),
  ];
}

function rangeRpc({ node, authorization, reads, lists }: KeyContext): Rpc {
  return serverStream({
    method: { ...keysService.range, responseSerialize: (message: Buffer) => message },
    awaitsLog: isPlainRead,
    requires: {
      type: 'asked',
      check: ({ range }, user, policy) => checkSomeOfRange({ user, policy }, 'consume', range),
    },
    audit: { type: 'range', operation: 'list', rangeOf: ({ range }) => range },
    handle: async (request, stream, user) => {
      using _place = lists.take(user);
      const bounds = boundsOf(request.range);
      const { view, age } = await reads.view(request, bounds);
      const allows = (key: string) => authorization.policy.mayKey(user, 'consume', key);
      const allowsAll = authorization.policy.mayRange(user, 'consume', bounds);
      await rangeKeys(
        { request, view, age, allows, allowsAll, clock: node, pacer: node.pacer },
        stream,
      );
    },
  });
}

function deleteRangeRpc({ node, reads, writes, lists }: KeyContext): Rpc {
  return unary({
    method: keysService.deleteRange,
    onLeader: true,
    requires: {
      type: 'asked',
      check: ({ range }, user, policy) => checkWholeRange({ user, policy }, 'produce', range),
    },
    audit: {
      type: 'operation',
      operationOf: (deleteRange) => ({ deleteRange }),
      resultOf: (deleteRange) => ({ deleteRange }),
    },
    handle: async (request, user) => {
      if (!request.dryRun) {
        const command = commandFor(user, request.requestId, deleteRangeWriteOf(request));
        return deleteRangeResponseOf(await writes.propose(user, command));
      }
      using _place = lists.take(user);
      const bounds = boundsOf(request.range);
      await reads.barrierFor([bounds]);
      const view = node.view();
      const deleted = view.count(bounds.lo, bounds.hi);
      return { revision: view.revision, deleted };
    },
  });
}

function writeRpcs({ node, writes }: KeyContext): Rpc[] {
  return [
    unary({
      method: keysService.touch,
      onLeader: true,
      requires: {
        type: 'asked',
        keyOf: ({ key }) => key,
        check: (request, user, policy) => checkWrite({ user, policy }, request),
      },
      audit: {
        type: 'operation',
        operationOf: (touch) => ({ touch }),
        resultOf: (touch) => ({ touch }),
      },
      handle: async (request, user) => {
        const command = commandFor(user, request.requestId, touchWriteOf(request));
        return touchResponseOf(request.key, await writes.propose(user, command), node);
      },
    }),
    unary({
      method: withBoundedRequest(keysService.txn, ofType(mokv.v1.TxnRequest)),
      onLeader: true,
      requires: {
        type: 'asked',
        check: (request, user, policy) => checkTransaction({ user, policy }, request),
      },
      audit: { type: 'operation', operationOf: (txn) => ({ txn }), resultOf: (txn) => ({ txn }) },
      handle: async (request, user) => {
        const command = commandFor(user, request.requestId, transactionOf(request));
        return fittingTxn(txnResponseOf(request, await writes.propose(user, command), node));
      },
    }),
  ];
}

const someKey: UserRequirement = { type: 'someKey', actions: ['produce', 'consume'] };

/** These check the rights to each operation when it arrives. */
function manyKeysRpcs(context: KeyContext): Rpc[] {
  return [
    unary({
      method: withBoundedRequest(keysService.batch, ofType(mokv.v1.BatchRequest)),
      requires: someKey,
      audit: {
        type: 'each',
        refusedOf: (request, outcome) =>
          (request?.operations ?? []).flatMap((one) => actsOf(one, { failure: { code: outcome } })),
      },
      handle: async ({ operations }, _user, call) => ({
        results: await runBatch(executorFor(context, call), operations),
      }),
    }),
    bidiStream({
      method: withBoundedRequest(keysService.pipeline, decodePipelineRequest),
      requires: someKey,
      audit: {
        type: 'each',
        refusedOf: (_, outcome) => [{ operation: 'pipeline', writes: true, reads: true, outcome }],
      },
      handle: (requests, stream, _user, call) =>
        runPipeline(executorFor(context, call), context.node.pacer, requests, stream),
    }),
    clientStream({
      method: withBoundedRequest(keysService.import, ofType(mokv.v1.ImportRequest)),
      requires: { type: 'someKey', actions: ['produce'] },
      audit: {
        type: 'each',
        refusedOf: (_, outcome) => [{ operation: 'import', writes: true, outcome }],
      },
      handle: (requests, _user, call) => importKeys(context, call, requests),
    }),
  ];
}

function outcomeRpc({ node, reads }: KeyContext): Rpc {
  return unary({
    method: keysService.outcome,
    onLeader: 'ifNeeded',
    requires: { type: 'anyGrant' },
    handle: async ({ requestId }, user) => {
      if (!requestId) throw new MokvError('INVALID_ARGUMENT', 'no request id to ask for');
      const key = new RequestKeys(user).of(requestId);
      await reads.barrier();
      const outcome = node.outcomeOf(key);
      if (outcome === undefined) return { known: false };
      const result = outcomeResultOf(outcome, node);
      return result === undefined ? { known: true } : { known: true, result };
    },
  });
}
