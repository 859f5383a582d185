import { mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { invalid } from '../errors.ts';
import { withBoundedRequest } from '../grpc/bounded-decoding.ts';
import { usesKeys } from '../grpc/call-audit.ts';
import { bidiStream, clientStream, type Rpc, serverStream, unary } from '../grpc/rpc.ts';
import { keyAccessesOf, namedRange } from '../store/key-access.ts';
import { batchResponse, checkTxnResponseSize, runBatch } from './batches/batch.ts';
import { executorFor } from './batches/forwarded-operations.ts';
import { importKeys } from './batches/import-keys.ts';
import type { BatchContext } from './batches/operation-executor.ts';
import { runPipeline } from './batches/pipeline.ts';
import { accessesIfValid, rangeRules, writeRpc } from './key-rpc.ts';
import { leaseRpcs } from './lease-rpcs.ts';
import { rangeKeys } from './range-keys.ts';
import {
  isPlainRead,
  toBatchOperation,
  toCommand,
  toConsistency,
  toDeleteRangeWrite,
  toIncrementWrite,
  toTouchWrite,
  toTransaction,
} from './requests.ts';
import {
  toDeleteRangeResponse,
  toRecordedResult,
  toSetResponse,
  toTouchResponse,
  toTxnResponse,
} from './responses.ts';
import { retentionRpcs } from './retention-rpcs.ts';
import { watchRpc } from './watch-rpc.ts';

/** Implements mokv.v1.KV, mokv's extensions to api.KV. */
export function keysRpcs(context: BatchContext): Rpc[] {
  const { store } = context;
  const { node } = store;
  return [
    serverStream({
      method: { ...keysService.range, responseSerialize: (frame: Buffer) => frame, isFramed: true },
      awaitsLog: isPlainRead,
      ...rangeRules('list'),
      handle: (request, stream, call) =>
        store.list(
          call,
          {
            range: namedRange(request.range),
            consistency: toConsistency(request),
            reader: stream.reader,
          },
          (listing) => rangeKeys(listing, request, node, stream),
        ),
    }),
    unary({
      method: keysService.deleteRange,
      onLeader: true,
      requires: { type: 'checkedByStore' },
      audit: {
        type: 'keys',
        usesOf: (request) =>
          request && !request.dryRun ? keyAccessesOf(toDeleteRangeWrite(request)) : [],
      },
      handle: (request, call) => {
        const write = toDeleteRangeWrite(request);
        const outcome = request.dryRun
          ? store.dryRunDeleteRange(call, write)
          : store.write(call, toCommand(call.caller.user, request, write));
        return outcome.then(toDeleteRangeResponse);
      },
    }),
    writeRpc(store, keysService.touch, toTouchWrite, toTouchResponse),
    writeRpc(store, keysService.increment, toIncrementWrite, toSetResponse),
    writeRpc(
      store,
      withBoundedRequest(keysService.txn, mokv.v1.TxnRequest),
      toTransaction,
      (request, outcome) => checkTxnResponseSize(toTxnResponse(request, outcome, node)),
    ),
    ...batchRpcs(context),
    watchRpc(store),
    unary({
      method: keysService.outcome,
      onLeader: 'ifNeeded',
      requires: { type: 'anyGrant' },
      handle: async ({ requestId }, call) => {
        if (!requestId) throw invalid('a request ID is required');
        const outcome = await store.outcomeOf(call.caller, requestId);
        if (outcome === undefined) return { known: false };
        const lease = outcome.type === 'lease' ? outcome : null;
        return { known: true, result: toRecordedResult(outcome, node) ?? null, lease };
      },
    }),
    unary({
      method: keysService.sessions,
      onLeader: 'ifNeeded',
      requires: { type: 'anyGrant' },
      handle: ({ limit }, call) => store.sessions(call.caller, limit),
    }),
    ...leaseRpcs(store),
    ...retentionRpcs(store),
  ];
}

function batchRpcs(context: BatchContext): Rpc[] {
  const { pacer } = context.store.node;
  return [
    unary({
      method: withBoundedRequest(keysService.batch, mokv.v1.BatchRequest),
      requires: { type: 'someKey', actions: ['produce', 'consume'] },
      audit: {
        type: 'keys',
        usesOf: (request, user) =>
          request?.operations.flatMap((one) =>
            accessesIfValid(() => toBatchOperation(user, one)),
          ) ?? [],
      },
      handle: async ({ operations }, call) =>
        batchResponse(call, await runBatch(executorFor(context, call), pacer, operations)),
    }),
    bidiStream({
      method: withBoundedRequest(keysService.pipeline, mokv.v1.PipelineRequest),
      ...usesKeys('pipeline'),
      handle: (requests, stream, call) =>
        runPipeline(executorFor(context, call), context.store.node, { requests, stream, call }),
    }),
    clientStream({
      method: withBoundedRequest(keysService.import, mokv.v1.ImportRequest),
      requires: { type: 'someKey', actions: ['produce'] },
      audit: { type: 'keys', usesOf: () => [{ operation: 'import', writes: true, reads: false }] },
      handle: (requests, call) => importKeys(context, call, requests),
    }),
  ];
}
