import type { mokv } from '../../api/gen/messages.js';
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

/** One operation of a caller until its result is known, on however many connections. */
export class PipelinedJob implements SentWrite, QueuedJob {
  readonly key: string;
  readonly bytes: number;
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
  turn = 0;
  readonly #writes: Writes;
  /** The caller's deadline, in Unix milliseconds. Without one, it is `timeoutMs` after the operation was first sent. */
  readonly #deadline: number | undefined;
  readonly #timeoutMs: number;
  readonly #begunAt = Date.now();
  #sentAt: number | undefined;
  readonly #resolve: (result: mokv.v1.IOperationResult | Promise<mokv.v1.IOperationResult>) => void;
  readonly #reject: (error: unknown) => void;
  #stopWaiting: (() => void) | undefined;

  /** `timeoutMs` counts when the caller gives no limit of its own. */
  constructor({ key, operation, options }: KeyOperation, writes: Writes, timeoutMs: number) {
    const { promise, resolve, reject } = Promise.withResolvers<mokv.v1.IOperationResult>();
    this.result = promise;
    this.#resolve = resolve;
    this.#reject = reject;
    this.#writes = writes;
    this.operation = operation;
    this.key = key;
    this.bytes = key.length + (operation.set?.value?.byteLength ?? 0);
    this.options = options;
    this.chosenId = options.requestId;
    this.needsId = Boolean(operation.increment);
    this.#deadline = deadlineOf(options);
    this.#timeoutMs = options.patienceMs ?? timeoutMs;
  }

  /**
   * An operation that is queued after thousands of others may wait as long as those are being answered. `silentMs` is
   * the time since the last answer.
   */
  isLate(now: number, silentMs: number): boolean {
    if (this.#deadline !== undefined) return this.#deadline <= now;
    if (this.#sentAt === undefined && silentMs < this.#timeoutMs) return false;
    return (this.#sentAt ?? this.#begunAt) + this.#timeoutMs <= now;
  }

  /** Notes that the operation is sent now. @returns when to stop waiting, in Unix milliseconds. */
  begin(): number {
    this.#sentAt ??= Date.now();
    return this.#deadline ?? this.#sentAt + this.#timeoutMs;
  }

  /** The operation as it is sent in the next attempt. */
  message(): mokv.v1.IOperation {
    this.begin();
    if (this.operation.get) return this.operation;
    return withRequestId(this.operation, this.#writes.nextId(this));
  }

  /** Calls `aborted` when the signal aborts before the result. */
  endsWith(signal: AbortSignal, aborted: () => void): void {
    this.#stopWaiting = onAbort(signal, aborted);
  }

  succeed(result: mokv.v1.IOperationResult): void {
    if (this.hasId) this.#writes.idWasAccepted();
    if (!this.#settle()) return;
    this.#writes.close(this);
    this.#resolve(result);
  }

  fail(failure: MokvError): void {
    if (this.#settle()) this.#reject(this.#writes.outcomeOf(this, failure));
  }

  /** Ends the job with OUTCOME_UNKNOWN: a server may have applied it, and no answer can come. */
  failUnknown(reason: string): void {
    this.unknown ??= unknownOutcome(reason);
    this.fail(this.unknown);
  }

  /** Leaves the operation and its id to a call of its own, which gives `result`. */
  handOver(result: Promise<mokv.v1.IOperationResult>): void {
    if (this.#settle()) this.#resolve(result);
  }

  #settle(): boolean {
    if (this.isSettled) return false;
    this.isSettled = true;
    this.#stopWaiting?.();
    return true;
  }
}

/** A set of jobs. Unlike a Set, it makes no garbage when one is added and deleted. */
export class JobSet<Job extends { index: number | undefined }> {
  readonly #jobs: Job[] = [];

  get size(): number {
    return this.#jobs.length;
  }

  add(job: Job): void {
    job.index = this.#jobs.length;
    this.#jobs.push(job);
  }

  /** Does nothing for a job that is not in it. */
  delete(job: Job): void {
    const { index } = job;
    if (index === undefined) return;
    job.index = undefined;
    const last = this.#jobs.pop();
    if (last === undefined || last === job) return;
    last.index = index;
    this.#jobs[index] = last;
  }

  /** A copy, so that jobs may be added and deleted while it is read. */
  all(): Job[] {
    return this.#jobs.slice();
  }
}

const waiting = new WeakMap<AbortSignal, Set<() => void>>();

/**
 * Calls `aborted` when the signal aborts. A signal looks through all its listeners for each that is added, and thousands
 * of calls may share one: it has a single listener of ours.
 * @returns a function that removes `aborted` again.
 */
function onAbort(signal: AbortSignal, aborted: () => void): () => void {
  const known = waiting.get(signal);
  const all = known ?? new Set();
  if (known === undefined) {
    waiting.set(signal, all);
    const callAll = (): void => {
      for (const one of all) one();
    };
    signal.addEventListener('abort', callAll, { once: true });
  }
  all.add(aborted);
  return () => all.delete(aborted);
}
