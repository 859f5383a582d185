import { setTimeout as delay } from 'node:timers/promises';
import { mokv } from '../../../../api/gen/messages.js';
import { keysService } from '../../../../api/services.ts';
import {
  isForLeader,
  isLeaderRefusal,
  isVerdict,
  leaderChange,
} from '../../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../../shared/errors.ts';
import {
  callLeader,
  endOfLeaderWait,
  isLeader,
  type LeaderCalls,
  leaderWait,
  type RetrySafety,
  withRetry,
} from '../../grpc/leader-calls.ts';
import { limits as frameLimits } from '../../grpc/message-frames.ts';
import { type Rpc, type ServedCall, unary } from '../../grpc/rpc.ts';
import type { LocalNode } from '../../local-node.ts';
import type { Caller } from '../../store/key-uses.ts';
import { failureOf } from '../response-of-outcome.ts';
import { batchAnswer, fitting } from './batch.ts';
import {
  type Answer,
  type BatchContext,
  type Executor,
  type ExecutorOf,
  executeAll,
  OperationExecutor,
} from './operation-executor.ts';

const limits = {
  /** The operations of one round. They are no more than the writes that a user may have under way. */
  operationsMax: 1024,
  /** Their size, if they are sent to the leader. A message is never split: its second half could overtake the first. */
  requestBytesMax: frameLimits.messageBytesMax,
  /** The size of their results, which the leader sends in one message. A leader with little memory allows less. */
  answerBytesMax: 64 * 1024 * 1024,
} as const;

type Call = Caller & Pick<ServedCall, 'leaderCalls' | 'repeatsItself' | 'deadline' | 'cancelled'>;
type Operation = mokv.v1.IOperation;
type Result = mokv.v1.IOperationResult;

/** The executor for a call of Batch, Pipeline or Import. */
export function executorFor(context: BatchContext, call: Call): ExecutorOf {
  const { leaderCalls } = call;
  const local: ExecutorOf = (broken) => new OperationExecutor(context, call, broken);
  if (leaderCalls === undefined) return local;
  const route = { node: context.store.node, call, leaderCalls, local };
  return (broken) => new ForwardingExecutor(route, broken);
}

/**
 * What the leader serves to other nodes in place of these three methods: a round of their operations, in the messages
 * of Batch. Under the path of its method, it is logged and audited as what the client has called.
 */
export function roundRpcs(context: BatchContext): Rpc[] {
  return [keysService.batch, keysService.pipeline, keysService.import].map(({ path }) =>
    unary({
      method: { ...keysService.batch, path },
      // The store service checks the rights to each operation.
      requires: { type: 'authenticated' },
      handle: async ({ operations }, call) => {
        const results = await executeAll(executorFor(context, call), operations);
        const bytesMax = Math.min(
          limits.answerBytesMax,
          call.memory.node.queues.responses.ceilingBytes,
        );
        return batchAnswer(call, fitting(results, bytesMax));
      },
    }),
  );
}

interface Route {
  readonly node: LocalNode;
  readonly call: Call;
  readonly leaderCalls: LeaderCalls;
  readonly local: ExecutorOf;
}

interface Queued {
  readonly operation: Operation;
  readonly position: number;
  readonly answer: Answer;
  /** Whether it was sent to a leader that was lost before it answered. */
  mayBeApplied?: true;
}

/**
 * Executes the operations of a client that does not look for the leader itself, in rounds. A round has all that arrived
 * during the one before. Only one is under way, so that nothing overtakes what has to be repeated at the next leader.
 */
class ForwardingExecutor implements Executor {
  readonly #route: Route;
  readonly #broken: (error: unknown) => void;
  /** The operations without an answer, beginning with those of the round. */
  readonly #queue: Queued[] = [];

  constructor(route: Route, broken: (error: unknown) => void) {
    this.#route = route;
    this.#broken = broken;
  }

  submit(operations: readonly Operation[], answer: Answer): void {
    const isIdle = this.#queue.length === 0;
    this.#queue.push(...operations.map((operation, position) => ({ operation, position, answer })));
    if (isIdle) this.#run().catch(this.#broken);
  }

  async #run(): Promise<void> {
    let giveUpMs: number | undefined;
    while (this.#queue.length > 0) {
      giveUpMs ??= endOfLeaderWait(this.#route.call, this.#route.node);
      const operations = this.#queue
        .slice(0, limits.operationsMax)
        .map(({ operation }) => operation);
      const { results, isFinal } = await this.#round(operations);
      const count =
        isFinal || Date.now() >= giveUpMs ? results.length : settledCount(operations, results);
      for (const [index, { position, answer, mayBeApplied }] of this.#queue
        .splice(0, count)
        .entries()) {
        const result = results[index] ?? {};
        answer(position, mayBeApplied ? afterResend(result) : result);
      }
      if (count < results.length) await delay(leaderWait.pauseMs);
      else giveUpMs = undefined;
    }
  }

  /** Executes the operations, or the first ones. `isFinal` says that it is no use to repeat any of them. */
  async #round(
    operations: readonly Operation[],
  ): Promise<{ readonly results: readonly Result[]; readonly isFinal?: true }> {
    const { node, call, leaderCalls, local } = this.#route;
    if (call.cancelled)
      return { results: operations.map(() => ({ failure: { code: 'CANCELLED' } })) };
    if (isLeader(node) || operations.every(({ get }) => get))
      return { results: await executeAll(local, operations) };
    const sent = inOneRequest(operations);
    try {
      return await callLeader(
        leaderCalls,
        { ...keysService.batch, path: call.method },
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
      // No leader took them. This node refuses the writes with the reason, and may be able to answer the gets.
      if (isForLeader(error)) return { results: await executeAll(local, sent), isFinal: true };
      return { results: sent.map((operation) => failedWith(error, operation)) };
    }
  }
}

function inOneRequest(operations: readonly Operation[]): Operation[] {
  let bytes = 0;
  return operations.filter((operation, index) => {
    bytes += mokv.v1.Operation.encode(operation).len;
    return index === 0 || bytes <= limits.requestBytesMax;
  });
}

/**
 * A get that is executed again would see the later writes of its round, so only rounds of writes are resent. A client
 * that retries by itself gets the unknown outcome immediately, and decides for each operation.
 */
function retrySafetyOf(operations: readonly Operation[], { repeatsItself }: Call): RetrySafety {
  const isSafe = operations.every((one) => (one.get ? repeatsItself : requestIdOf(one)));
  return isSafe ? 'by id' : 'never';
}

function requestIdOf(operation: Operation): unknown {
  const { set, deleteRange, touch, txn, increment } = operation;
  return (set ?? operation.delete ?? deleteRange ?? touch ?? txn ?? increment)?.requestId;
}

/** A rejection before the log does not show that the first attempt had no effect. */
function afterResend(result: Result): Result {
  const { failure } = result;
  if (!failure || isVerdict(failure.code) || failure.code === 'OUTCOME_UNKNOWN') return result;
  const message = `${failure.message}; an earlier attempt may have been applied`;
  return { failure: { code: 'OUTCOME_UNKNOWN', message, hint: 'retry with the same request id' } };
}

/** A get whose answer was lost has done nothing. */
function failedWith(error: MokvError, { get }: Operation): Result {
  if (!get || error.code !== 'OUTCOME_UNKNOWN') return { failure: failureOf(error) };
  const message = 'the connection to the leader was lost';
  return {
    failure: { code: 'UNAVAILABLE', message, hint: 'retry', metadata: { reason: leaderChange } },
  };
}

/**
 * How many results at the beginning of a round stand. The other operations are repeated: one that was refused because
 * leadership moves, and all after it, since a get among them has missed that write. Nothing is repeated up to the last
 * write that may have reached the log, which would be applied twice, or before an earlier operation.
 */
function settledCount(operations: readonly Operation[], results: readonly Result[]): number {
  const lastWrite = results.findLastIndex(
    (result, index) => !operations[index]?.get && !isRefused(result) && !isInadmissible(result),
  );
  const first = results.findIndex((result, index) => index > lastWrite && isRefused(result));
  return first < 0 ? results.length : first;
}

function isRefused({ failure }: Result): boolean {
  return isLeaderRefusal(failure ?? {});
}

function isInadmissible({ failure }: Result): boolean {
  return failure?.code === 'PERMISSION_DENIED' || failure?.code === 'INVALID_ARGUMENT';
}
