import { setTimeout as delay } from 'node:timers/promises';
import { toFailure } from '../../../../api/error-status.ts';
import { mokv } from '../../../../api/gen/messages.js';
import { keysService } from '../../../../api/services.ts';
import {
  isDefinitiveFailure,
  isNotLeaderError,
  isNotLeaderFailure,
  leaderChange,
} from '../../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../../shared/errors.ts';
import {
  callLeader,
  isLeader,
  type LeaderCalls,
  leaderWait,
  leaderWaitDeadline,
  type RetrySafety,
  withRetry,
} from '../../grpc/leader-calls.ts';
import { limits as frameLimits } from '../../grpc/message-frames.ts';
import { type Rpc, unary } from '../../grpc/rpc.ts';
import type { ServedCall } from '../../grpc/served-call.ts';
import type { LocalNode } from '../../local-node.ts';
import { batchResponse, limitResults } from './batch.ts';
import {
  type BatchContext,
  type Executor,
  type ExecutorFactory,
  executeAll,
  OperationExecutor,
  type ResultCallback,
} from './operation-executor.ts';

const limits = {
  /**
   * Maximum operations forwarded to the leader in one request (a "round"). Must not exceed the per-user limit on
   * in-flight writes.
   */
  operationsMax: 1024,
  /**
   * Maximum size of one request forwarded to the leader. It equals the client message size limit, so that a client's
   * message does not have to be split into several requests, which could reorder its operations.
   */
  requestBytesMax: frameLimits.messageBytesMax,
  /** Maximum size of the leader's response to one forwarded request. A low-memory leader applies a lower limit. */
  responseBytesMax: 64 * 1024 * 1024,
} as const;

type Operation = mokv.v1.IOperation;
type Result = mokv.v1.IOperationResult;

/** Returns the executor factory for a Batch, Pipeline or Import call. */
export function executorFor(
  context: BatchContext,
  call: ServedCall,
  leaderCalls = call.leaderCalls,
): ExecutorFactory {
  const local: ExecutorFactory = (onFatalError) =>
    new OperationExecutor(context, call, onFatalError);
  if (leaderCalls === undefined) return local;
  const route = { node: context.store.node, call, leaderCalls, local };
  return (onFatalError) => new ForwardingExecutor(route, onFatalError);
}

/**
 * The leader's handlers for forwarded Batch, Pipeline and Import operations. All three use Batch messages, but keep
 * their own paths so that logs and audit records show the method that the client called.
 */
export function roundRpcs(context: BatchContext): Rpc[] {
  return [keysService.batch, keysService.pipeline, keysService.import].map(({ path }) =>
    unary({
      method: { ...keysService.batch, path },
      // The store service checks permissions for each operation.
      requires: { type: 'authenticated' },
      handle: async ({ operations }, call) => {
        const results = await executeAll(executorFor(context, call), operations);
        const bytesMax = Math.min(
          limits.responseBytesMax,
          call.memory.node.queues.responses.ceilingBytes,
        );
        return batchResponse(call, limitResults(results, bytesMax));
      },
    }),
  );
}

interface Route {
  readonly node: LocalNode;
  readonly call: ServedCall;
  readonly leaderCalls: LeaderCalls;
  readonly local: ExecutorFactory;
}

interface Queued {
  readonly operation: Operation;
  readonly position: number;
  readonly onResult: ResultCallback;
  /** Whether the operation was sent to a leader that was lost before responding. */
  mayBeApplied?: true;
}

/**
 * Executes operations for clients that do not route to the leader themselves. Operations are sent in rounds, each
 * containing those that arrived during the previous one. Only one round is in flight, which preserves order when
 * retrying on a new leader.
 */
class ForwardingExecutor implements Executor {
  readonly #route: Route;
  readonly #onFatalError: (error: unknown) => void;
  /** Operations awaiting a result, in order, starting with those in flight to the leader. */
  readonly #queue: Queued[] = [];

  constructor(route: Route, onFatalError: (error: unknown) => void) {
    this.#route = route;
    this.#onFatalError = onFatalError;
  }

  submit(operations: readonly Operation[], onResult: ResultCallback): void {
    const isIdle = this.#queue.length === 0;
    this.#queue.push(
      ...operations.map((operation, position) => ({ operation, position, onResult })),
    );
    if (isIdle) this.#run().catch(this.#onFatalError);
  }

  async #run(): Promise<void> {
    let deadlineMs: number | undefined;
    while (this.#queue.length > 0) {
      deadlineMs ??= leaderWaitDeadline(this.#route.call, this.#route.node);
      const operations = this.#queue
        .slice(0, limits.operationsMax)
        .map(({ operation }) => operation);
      const { results, isFinal } = await this.#round(operations);
      const count =
        isFinal || performance.now() >= deadlineMs
          ? results.length
          : settledCount(operations, results);
      for (const [index, { position, onResult, mayBeApplied }] of this.#queue
        .splice(0, count)
        .entries()) {
        const result = results[index] ?? {};
        onResult(position, mayBeApplied ? afterResend(result) : result);
      }
      if (count < results.length) await delay(leaderWait.pauseMs);
      else deadlineMs = undefined;
    }
  }

  /**
   * Executes as many operations from the front of the list as fit in one request to the leader. `isFinal` means that
   * retrying would not help.
   */
  async #round(
    operations: readonly Operation[],
  ): Promise<{ readonly results: readonly Result[]; readonly isFinal?: true }> {
    const { node, call, leaderCalls, local } = this.#route;
    if (call.cancelled)
      return { results: operations.map(() => ({ failure: { code: 'CANCELLED' } })) };
    if (isLeader(node) || operations.every(({ get }) => get))
      return { results: await executeAll(local, operations) };
    const sent = takeOneRequest(operations);
    try {
      return await callLeader(
        leaderCalls,
        { ...keysService.batch, path: call.record.method },
        { operations: sent },
        withRetry(call, {
          retrySafety: () => retrySafetyOf(sent, call),
          onResend: () => {
            for (const queued of this.#queue.slice(0, sent.length)) queued.mayBeApplied = true;
          },
        }),
      );
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      // No leader accepted the operations. Run them locally: writes fail with the proper error, and gets may still
      // succeed.
      if (isNotLeaderError(error)) return { results: await executeAll(local, sent), isFinal: true };
      return { results: sent.map((operation) => toFailedResult(error, operation)) };
    }
  }
}

function takeOneRequest(operations: readonly Operation[]): Operation[] {
  let bytes = 0;
  return operations.filter((operation, index) => {
    bytes += mokv.v1.Operation.encode(operation).len;
    return index === 0 || bytes <= limits.requestBytesMax;
  });
}

/**
 * Decides whether a forwarded batch may be resent after the leader is lost. Batches with gets are never resent, because
 * a repeated get could see writes that follow it in the batch. A client that retries on its own gets OUTCOME_UNKNOWN
 * immediately and decides per operation.
 */
function retrySafetyOf(
  operations: readonly Operation[],
  { clientRetries }: ServedCall,
): RetrySafety {
  const isSafe = operations.every((one) => (one.get ? clientRetries : requestIdOf(one)));
  return isSafe ? 'by id' : 'never';
}

function requestIdOf(operation: Operation): unknown {
  const { set, deleteRange, touch, txn, increment } = operation;
  return (set ?? operation.delete ?? deleteRange ?? touch ?? txn ?? increment)?.requestId;
}

/**
 * Converts a resent write's failure to OUTCOME_UNKNOWN, unless the failure is definitive. Even if the retry never
 * reached the Raft log, the first attempt may have been applied.
 */
function afterResend(result: Result): Result {
  const { failure } = result;
  if (!failure || isDefinitiveFailure(failure.code) || failure.code === 'OUTCOME_UNKNOWN')
    return result;
  const message = `${failure.message}; an earlier attempt may have been applied`;
  return { failure: { code: 'OUTCOME_UNKNOWN', message, hint: 'retry with the same request ID' } };
}

/** A get has no side effects, so a lost response is reported as retryable rather than as an unknown outcome. */
function toFailedResult(error: MokvError, { get }: Operation): Result {
  if (!get || error.code !== 'OUTCOME_UNKNOWN') return { failure: toFailure(error) };
  const message = 'the connection to the leader was lost';
  return {
    failure: { code: 'UNAVAILABLE', message, hint: 'retry', metadata: { reason: leaderChange } },
  };
}

/**
 * Returns how many leading results are final. The rest are retried, starting at the first operation rejected by a
 * leader change, because later gets would have missed that write. Retries start only after the last write that may have
 * reached the log, to avoid duplicating or reordering it.
 */
function settledCount(operations: readonly Operation[], results: readonly Result[]): number {
  const lastWrite = results.findLastIndex(
    (result, index) =>
      !operations[index]?.get && !isLeaderFailure(result) && !isInadmissible(result),
  );
  const first = results.findIndex((result, index) => index > lastWrite && isLeaderFailure(result));
  return first < 0 ? results.length : first;
}

function isLeaderFailure({ failure }: Result): boolean {
  return isNotLeaderFailure(failure ?? {});
}

function isInadmissible({ failure }: Result): boolean {
  return failure?.code === 'PERMISSION_DENIED' || failure?.code === 'INVALID_ARGUMENT';
}
