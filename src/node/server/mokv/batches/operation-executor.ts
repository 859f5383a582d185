import { toFailure } from '../../../../api/error-status.ts';
import type { api, mokv } from '../../../../api/gen/messages.js';
import { MokvError } from '../../../../shared/errors.ts';
import type { ByteString } from '../../../../shared/keys/byte-string.ts';
import type { OperationKind, Statistics } from '../../../observability/operation-statistics.ts';
import type { LeaderCalls } from '../../grpc/leader-calls.ts';
import { withClientAddress } from '../../grpc/leader-routing.ts';
import { sizes } from '../../memory/call-memory.ts';
import type { KeyAccess, StoreCall } from '../../store/key-access.ts';
import type { KeyReader, StoreService } from '../../store/store-service.ts';
import { accessesIfValid } from '../key-rpc.ts';
import { isPlainRead, toBatchOperation, toConsistency } from '../requests.ts';
import { resultBytesOf, toGetResponse } from '../responses.ts';
import { Completion, KeyOrder } from './key-order.ts';
import { PendingWrite, type Submission, WriteOrder } from './pending-write.ts';

const limits = {
  /** A group of at least this many gets counts as expensive and is scheduled through `Pacer.heavyStep`. */
  heavyGetsMin: 16,
} as const;

type Result = mokv.v1.IOperationResult;
/** Receives the result of the operation at `position`. Results are ordered only within the same key. */
export type ResultCallback = (position: number, result: Result) => void;

export type Executor = Pick<OperationExecutor, 'submit'>;

/** Creates a call's executor. `onFatalError` receives unexpected errors, which must fail the call. */
export type ExecutorFactory = (onFatalError: (error: unknown) => void) => Executor;

/** Executes operations and resolves with their results in order. Rejects only on an internal error. */
export function executeAll(
  createExecutor: ExecutorFactory,
  operations: readonly mokv.v1.IOperation[],
): Promise<Result[]> {
  return new Promise((resolve, reject) => {
    const results = new Array<Result>(operations.length);
    let open = operations.length;
    if (open === 0) resolve(results);
    createExecutor(reject).submit(operations, (position, result) => {
      results[position] = result;
      open -= 1;
      if (open === 0) resolve(results);
    });
  });
}

export interface BatchContext {
  readonly store: StoreService;
  /** Request statistics, in which each operation counts as a separate call. */
  readonly statistics: Pick<Statistics, 'operationEnded'>;
  /** For an import that is partly applied when the leader changes, which its client cannot safely retry. */
  readonly leaderCalls?: LeaderCalls | undefined;
}

/** Get operations that share a read barrier. All linearizable gets in one message form a group. */
interface GetGroup {
  readonly reader: Promise<KeyReader>;
  readonly gets: Get[];
  readonly finished: Completion;
}

interface Get {
  readonly position: number;
  readonly key: ByteString;
  readonly request: api.IGetRequest;
}

/**
 * Executes one caller's operations, each of which can fail independently. A get sees all earlier writes to its key.
 * Operations submitted together share a log entry and a read index.
 */
export class OperationExecutor {
  readonly #context: BatchContext;
  readonly #call: StoreCall;
  readonly #order = new KeyOrder();
  readonly #writeOrder = new WriteOrder(this.#order);
  readonly #failed: Submission['failed'];

  constructor(context: BatchContext, call: StoreCall, onFatalError: (error: unknown) => void) {
    this.#context = context;
    this.#call = call;
    this.#failed = (error) => {
      if (!(error instanceof MokvError)) onFatalError(error);
      const clientError = withClientAddress(error, context.store.node);
      return {
        failure: toFailure(clientError instanceof MokvError ? clientError : internalError()),
      };
    };
  }

  submit(operations: readonly mokv.v1.IOperation[], onResult: ResultCallback): void {
    const startedMs = performance.now();
    const { store, statistics } = this.#context;
    const respond: Submission['respond'] = (position, result, done = result) => {
      const operation = operations[position] ?? {};
      const durationMs = performance.now() - startedMs;
      const failure = done.failure ?? undefined;
      statistics.operationEnded(kindOf(operation), durationMs, failure);
      const bytes = valueBytesOf(operation) + resultBytesOf(result);
      if (store.activity.wants(durationMs, bytes)) {
        const accessesOf = (): KeyAccess[] =>
          accessesIfValid(() => toBatchOperation(this.#call.caller.user, operation));
        store.activity.requestEnded(this.#call.record, { durationMs, bytes, failure, accessesOf });
      }
      // A pipeline can stay open for days, and must not hold on to its last keys.
      this.#call.record.accesses = undefined;
      onResult(position, result);
    };
    const submission = {
      operations,
      respond,
      failed: this.#failed,
      clock: store.node,
      order: this.#writeOrder,
    };
    let shared: GetGroup | undefined;
    const sharedGets = (): GetGroup => {
      shared ??= { reader: store.reader(this.#call), gets: [], finished: new Completion() };
      return shared;
    };
    for (const [position, message] of operations.entries()) {
      try {
        const operation = toBatchOperation(this.#call.caller.user, message);
        if (operation.type !== 'get') {
          this.#write(new PendingWrite(operation, position, submission));
          continue;
        }
        // Validate first, so that a rejected operation never blocks others.
        store.admit(this.#call, operation);
        const request = message.get ?? {};
        const group = isPlainRead(request) ? sharedGets() : undefined;
        this.#get({ position, key: operation.key, request }, group, respond);
      } catch (error) {
        respond(position, this.#failed(error));
      }
    }
    if (shared !== undefined) void this.#serveGets(shared, respond);
  }

  #write(write: PendingWrite): void {
    const { store } = this.#context;
    // `begin` validates the write too, which is early enough for a set that has nothing to wait for.
    if (write.command.type !== 'set' || !this.#order.isEmpty)
      store.admit(this.#call, write.command);
    const before = this.#writeOrder.add(write);
    if (before === undefined) store.begin(this.#call, write.command, write, this);
    else void before.then(() => store.begin(this.#call, write.command, write, this));
  }

  #get(get: Get, shared: GetGroup | undefined, respond: ResultCallback): void {
    this.#writeOrder.indexAll();
    const before = this.#order.beforeRead(get.key, shared?.finished);
    if (shared !== undefined && before === undefined) {
      shared.gets.push(get);
      this.#order.addRead(get.key, shared.finished);
      return;
    }
    const finished = new Completion();
    const alone: KeyReader = (key) =>
      this.#context.store.get(this.#call, key, toConsistency(get.request));
    const reader = Promise.resolve(before).then(() => shared?.reader ?? alone);
    this.#order.addRead(get.key, finished);
    void this.#serveGets({ reader, gets: [get], finished }, respond);
  }

  async #serveGets({ reader, gets, finished }: GetGroup, respond: ResultCallback): Promise<void> {
    const { node } = this.#context.store;
    const read = await reader;
    const isHeavy = gets.length >= limits.heavyGetsMin;
    if (isHeavy) await node.pacer.heavyStep(this.#call.caller.peer);
    // A single get reserves no memory for a value of up to `freeBytes`, but many such values add up. For a large group
    // of gets, reserve that amount per get up front.
    const capacity = isHeavy
      ? this.#call.memory.reserveForResponse(gets.length * sizes.freeBytes)
      : undefined;
    for (const { position, key, request } of gets) {
      let result: Result;
      try {
        if (capacity !== undefined) await capacity;
        const found = read(key);
        result = {
          get: toGetResponse(request, 'then' in found ? await found : found, node),
        };
      } catch (error) {
        result = this.#failed(error);
      }
      respond(position, result);
    }
    // Unblock later operations on these keys only after all gets are done, because the group may read a key twice.
    for (const { key } of gets) this.#order.ended(key, finished);
    finished.complete();
  }
}

/** The size of the values that an operation writes. */
function valueBytesOf({ set, txn }: Pick<mokv.v1.IOperation, 'set' | 'txn'>): number {
  if (!txn) return set?.value?.length ?? 0;
  const operations = [...(txn.success ?? []), ...(txn.failure ?? [])];
  return operations.reduce((sum, one) => sum + valueBytesOf(one), 0);
}

function kindOf(operation: mokv.v1.IOperation): OperationKind {
  if (operation.get) return 'get';
  if (operation.set || operation.touch || operation.increment) return 'set';
  if (operation.delete || operation.deleteRange) return 'delete';
  return 'txn';
}

function internalError(): MokvError {
  return new MokvError('INTERNAL', 'internal error, see the log');
}
