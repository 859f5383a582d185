import type { mokv } from '../../api/gen/messages.js';
import { onAbort } from '../../shared/async/abort.ts';
import type { MokvError } from '../../shared/errors.ts';
import { deadlineOf } from '../connection/call-limits.ts';
import type { RequestId, RequestOptions } from '../kv-api.ts';
import { unknownOutcome } from '../routing/call-errors.ts';
import type { QueuedJob } from './key-queue.ts';
import { withRequestId } from './kv-messages.ts';
import type { SentWrite, Writes } from './writes.ts';

export interface KeyOperation {
  readonly key: string;
  readonly operation: mokv.v1.IOperation;
  readonly options: RequestOptions;
}

/** Tracks one operation across retries and connections until its result is known. */
export class PipelinedJob implements SentWrite, QueuedJob {
  readonly key: string;
  readonly bytes: number;
  readonly isRead: boolean;
  readonly operation: mokv.v1.IOperation;
  readonly options: RequestOptions;
  readonly chosenId: RequestId | undefined;
  id: RequestId | undefined;
  readonly needsId: boolean;
  hasId = false;
  unknown: MokvError | undefined;
  readonly result: Promise<mokv.v1.IOperationResult>;
  isSettled = false;
  index: number | undefined;
  queued: QueuedJob['queued'];
  order = 0;
  readonly #writes: Writes;
  /** The caller's deadline. If unset, the job times out `timeoutMs` after it is first sent. */
  readonly #deadline: number | undefined;
  readonly #timeoutMs: number;
  readonly #createdAt = performance.now();
  #sentAt: number | undefined;
  readonly #resolve: (result: mokv.v1.IOperationResult | Promise<mokv.v1.IOperationResult>) => void;
  readonly #reject: (error: unknown) => void;
  #interruption: Disposable | undefined;

  /** `timeoutMs` is the default, used if the caller sets no timeout. */
  constructor({ key, operation, options }: KeyOperation, writes: Writes, timeoutMs: number) {
    const { promise, resolve, reject } = Promise.withResolvers<mokv.v1.IOperationResult>();
    this.result = promise;
    this.#resolve = resolve;
    this.#reject = reject;
    this.#writes = writes;
    this.operation = operation;
    this.key = key;
    this.bytes = key.length + (operation.set?.value?.byteLength ?? 0);
    this.isRead = Boolean(operation.get);
    this.options = options;
    this.chosenId = options.requestId;
    this.needsId = Boolean(operation.increment);
    this.#deadline = deadlineOf(options);
    this.#timeoutMs = options.patienceMs ?? timeoutMs;
  }

  /**
   * Whether the job has timed out. Without a deadline, a queued job keeps waiting as long as earlier jobs get
   * responses. `silentMs` is the time since the last response.
   */
  isOverdue(now: number, silentMs: number): boolean {
    if (this.#deadline !== undefined) return this.#deadline <= now;
    if (this.#sentAt === undefined && silentMs < this.#timeoutMs) return false;
    return (this.#sentAt ?? this.#createdAt) + this.#timeoutMs <= now;
  }

  /**
   * Marks the operation as sent.
   * @returns its deadline, as a `performance.now()` time.
   */
  begin(): number {
    this.#sentAt ??= performance.now();
    return this.#deadline ?? this.#sentAt + this.#timeoutMs;
  }

  /** Builds the message for the next attempt. */
  message(): mokv.v1.IOperation {
    this.begin();
    if (this.operation.get) return this.operation;
    return withRequestId(this.operation, this.#writes.nextId(this));
  }

  /** Calls `aborted` if the signal aborts before the job settles. */
  listenForAbort(signal: AbortSignal, aborted: () => void): void {
    this.#interruption = onAbort(signal, aborted);
  }

  succeed(result: mokv.v1.IOperationResult): void {
    if (this.hasId) this.#writes.markIdAccepted();
    if (!this.#settle()) return;
    this.#writes.close(this);
    this.#resolve(result);
  }

  fail(failure: MokvError): void {
    if (this.#settle()) this.#reject(this.#writes.finalError(this, failure));
  }

  /** Fails the job with OUTCOME_UNKNOWN: a server may have applied it, but no response will arrive. */
  failUnknown(reason: string): void {
    this.unknown ??= unknownOutcome(reason);
    this.fail(this.unknown);
  }

  /** Settles the job with the `result` of a unary call that has taken over the operation and its request ID. */
  delegateTo(result: Promise<mokv.v1.IOperationResult>): void {
    if (this.#settle()) this.#resolve(result);
  }

  #settle(): boolean {
    if (this.isSettled) return false;
    this.isSettled = true;
    this.#interruption?.[Symbol.dispose]();
    return true;
  }
}

/** An array-backed set of jobs. Unlike a Set, it creates no garbage on add and delete. */
export class JobSet<Job extends { index: number | undefined }> {
  readonly #jobs: Job[] = [];

  get size(): number {
    return this.#jobs.length;
  }

  /** The job, if there is exactly one. */
  get only(): Job | undefined {
    return this.#jobs.length === 1 ? this.#jobs[0] : undefined;
  }

  add(job: Job): void {
    job.index = this.#jobs.length;
    this.#jobs.push(job);
  }

  /** No-op if the job is not in the set. */
  delete(job: Job): void {
    const { index } = job;
    if (index === undefined) return;
    job.index = undefined;
    const last = this.#jobs.pop();
    if (last === undefined || last === job) return;
    last.index = index;
    this.#jobs[index] = last;
  }

  /** Returns a copy, so that jobs can be added and deleted during iteration. */
  all(): Job[] {
    return this.#jobs.slice();
  }
}
