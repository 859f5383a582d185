import type { api, mokv } from '../../../../api/gen/messages.js';
import type { ByteString } from '../../../../shared/byte-string.ts';
import { MokvError } from '../../../../shared/errors.ts';
import type { Command } from '../../../kv/command.ts';
import type { OperationKind } from '../../../observability/operation-statistics.ts';
import { withClientAddress } from '../../grpc/call-context.ts';
import { actsOf, type KeyCaller } from '../../store/key-audit.ts';
import { isPlainRead } from '../../store/store-reads.ts';
import type { KeyContext } from '../../store/store-service.ts';
import { checkOperation } from '../check-rights.ts';
import { commandFor, keyOf, RequestKeys, transactionOf, writeOf } from '../command-of-request.ts';
import { failureOf } from '../response-of-outcome.ts';
import { Completion } from './completion.ts';
import { KeyOrder } from './key-order.ts';
import { PendingWrite, type Submission, WriteOrder } from './pending-write.ts';

const limits = {
  /** To answer so many gets is a heavy step. */
  heavyGetsMin: 16,
} as const;

type Result = mokv.v1.IOperationResult;
/**
 * Receives the result of the operation at this position. Results come in any order, except for those of the same key.
 */
export type Answer = (position: number, result: Result) => void;

export type Executor = Pick<OperationExecutor, 'submit'>;

/** Makes the executor of a call. `broken` receives unexpected errors, with which the call must end. */
export type ExecutorOf = (broken: (error: unknown) => void) => Executor;

/** Executes operations, and resolves with their results in their order. Rejects only because of a bug. */
export function executeAll(
  executorOf: ExecutorOf,
  operations: readonly mokv.v1.IOperation[],
): Promise<Result[]> {
  return new Promise((resolve, reject) => {
    const results = new Array<Result>(operations.length);
    let open = operations.length;
    if (open === 0) resolve(results);
    executorOf(reject).submit(operations, (position, result) => {
      results[position] = result;
      open -= 1;
      if (open === 0) resolve(results);
    });
  });
}

/** Makes the result of an operation that ended with this error. */
type Failed = (error: unknown) => Result;

/**
 * Executes the operations of one caller, of which each may fail on its own. A get sees all writes of its key that
 * were submitted before it. Operations that are submitted together share an entry of the log and a read index.
 */
export class OperationExecutor {
  readonly #context: KeyContext;
  readonly #user: string;
  readonly #peer: string;
  readonly #audit: KeyCaller['audit'];
  readonly #order = new KeyOrder();
  readonly #writeOrder = new WriteOrder(this.#order);
  readonly #failed: Failed;
  readonly #requests: RequestKeys;

  constructor(
    context: KeyContext,
    { user, peer, audit }: KeyCaller & { readonly peer: string },
    broken: (error: unknown) => void,
  ) {
    this.#context = context;
    this.#user = user;
    this.#peer = peer;
    this.#audit = audit;
    this.#requests = new RequestKeys(user);
    this.#failed = (error) => {
      if (!(error instanceof MokvError)) broken(error);
      const told = withClientAddress(error, context.node);
      return { failure: failureOf(told instanceof MokvError ? told : internal()) };
    };
  }

  submit(operations: readonly mokv.v1.IOperation[], take: Answer): void {
    const startedMs = performance.now();
    const { statistics } = this.#context;
    const answer: Submission['answer'] = (position, result, done = result) => {
      const kind = kindOf(operations[position]);
      statistics.operationEnded(kind, performance.now() - startedMs, done.failure ?? undefined);
      this.#audit?.(actsOf(operations[position] ?? {}, done));
      take(position, result);
    };
    const reads = new SharedReads({
      context: this.#context,
      peer: this.#peer,
      order: this.#order,
      failed: this.#failed,
      answer,
    });
    const rights = { user: this.#user, policy: this.#context.authorization.policy };
    const submission: Submission = {
      operations,
      answer,
      failed: this.#failed,
      clock: this.#context.node,
      order: this.#writeOrder,
    };
    operations.forEach((operation, position) => {
      try {
        checkOperation(rights, operation);
        if (operation.get) this.#get(operation.get, { position, answer, reads });
        else this.#write(commandOf(this.#requests, operation), position, submission);
      } catch (error) {
        answer(position, this.#failed(error));
      }
    });
  }

  #get(
    request: api.IGetRequest,
    { position, answer, reads }: { position: number; answer: Answer; reads: SharedReads },
  ): void {
    const key = keyOf(request.key);
    this.#writeOrder.indexAll();
    const isPlain = isPlainRead(request);
    const before = this.#order.beforeRead(key, isPlain ? reads.answered : undefined);
    if (isPlain && before === undefined) {
      reads.add({ position, key, text: request.key ?? '' });
      return;
    }
    const answered = new Completion();
    const read = async (): Promise<void> => {
      let result: Result;
      try {
        await Promise.all([before, isPlain ? reads.barrier() : undefined]);
        result = {
          get: isPlain
            ? await this.#context.reads.getPresent(request.key ?? '', this.#peer)
            : await this.#context.reads.get(request, this.#peer),
        };
      } catch (error) {
        result = this.#failed(error);
      }
      answer(position, result);
      this.#order.ended(key, answered);
      answered.complete();
    };
    this.#order.addRead(key, answered);
    void read();
  }

  #write(command: Command, position: number, submission: Submission): void {
    const { writes } = this.#context;
    const write = new PendingWrite(command, position, submission);
    const before = this.#writeOrder.add(write);
    if (before === undefined) writes.begin(this.#user, command, write, this);
    else void before.then(() => writes.begin(this.#user, command, write, this));
  }
}

function kindOf(operation: mokv.v1.IOperation | undefined): OperationKind {
  if (operation?.get) return 'get';
  if (operation?.set || operation?.touch) return 'set';
  if (operation?.delete || operation?.deleteRange) return 'delete';
  return 'txn';
}

interface PlainGet {
  readonly position: number;
  readonly key: ByteString;
  readonly text: string;
}

interface SharedReadsOptions {
  readonly context: KeyContext;
  readonly peer: string;
  readonly order: KeyOrder;
  readonly failed: Failed;
  readonly answer: Answer;
}

/** The gets of one message that only wait for their common read index. */
class SharedReads {
  readonly #options: SharedReadsOptions;
  readonly #gets: PlainGet[] = [];
  readonly answered = new Completion();
  #barrier: Promise<void> | undefined;

  constructor(options: SharedReadsOptions) {
    this.#options = options;
  }

  barrier(): Promise<void> {
    this.#barrier ??= this.#options.context.reads.barrier();
    return this.#barrier;
  }

  add(get: PlainGet): void {
    if (this.#gets.length === 0) void this.#answerAll();
    this.#gets.push(get);
    this.#options.order.addRead(get.key, this.answered);
  }

  async #answerAll(): Promise<void> {
    let failure: Result | undefined;
    try {
      await this.barrier();
    } catch (error) {
      failure = this.#options.failed(error);
    }
    const { peer, order, answer } = this.#options;
    if (this.#gets.length >= limits.heavyGetsMin)
      await this.#options.context.node.pacer.heavyStep(peer);
    for (const { position, text } of this.#gets) {
      const result = failure ?? this.#read(text);
      answer(position, result instanceof Promise ? await result : result);
    }
    // Not before the last one: a key may come again after a pause.
    for (const { key } of this.#gets) order.ended(key, this.answered);
    this.answered.complete();
  }

  #read(key: string): Result | Promise<Result> {
    const { context, peer, failed } = this.#options;
    try {
      const get = context.reads.getPresent(key, peer);
      return get instanceof Promise ? get.then((later) => ({ get: later }), failed) : { get };
    } catch (error) {
      return failed(error);
    }
  }
}

/** @throws INVALID_ARGUMENT, and RESOURCE_EXHAUSTED for what is too large */
function commandOf(requests: RequestKeys, operation: mokv.v1.IOperation): Command {
  const { set, delete: deletion, touch, deleteRange, txn } = operation;
  if (deleteRange?.dryRun) {
    throw new MokvError('INVALID_ARGUMENT', 'dry_run goes with DeleteRange alone');
  }
  const change = writeOf(operation) ?? (txn && transactionOf(txn));
  if (!change) throw new MokvError('INVALID_ARGUMENT', 'an operation of no known kind');
  const requestId = (set ?? deletion ?? touch ?? deleteRange ?? txn)?.requestId;
  return commandFor(requests, requestId, change);
}

function internal(): MokvError {
  return new MokvError('INTERNAL', 'internal error, see the log');
}
