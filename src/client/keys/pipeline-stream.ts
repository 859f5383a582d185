import type { mokv } from '../../api/gen/messages.js';
import { keysService } from '../../api/services.ts';
import { errorFromFailure } from '../../api/status.ts';
import { ChurningMap } from '../../shared/churning-map.ts';
import { MokvError } from '../../shared/errors.ts';
import type { AttemptControl } from '../connection/call-limits.ts';
import { FailedCall } from '../connection/call-status.ts';
import { isClusterIdRejection } from '../connection/cluster-pin.ts';
import type { Connection } from '../connection/connection.ts';
import type { OpenCall } from '../connection/open-call.ts';
import {
  canResume,
  toCallError,
  toReadError,
  toWriteFailure,
  unknownOutcome,
} from '../routing/call-errors.ts';
import type { KeyQueue } from './key-queue.ts';
import type { PipelinedJob } from './pipelined-job.ts';
import type { Writes } from './writes.ts';

const limits = {
  /** Maximum number of operations awaiting a response. */
  inFlightMax: 1024,
  messageOperationsMax: 512,
  /** Operations larger than this are sent in their own message. */
  messageBytesMax: 1024 * 1024,
  /**
   * Age at which a stream is replaced between two messages. A server checks credentials when a call starts, and aborts
   * it 2 s after they become invalid, which would leave a write's outcome unknown.
   */
  ageMsMax: 250,
} as const;

/** Idle time after which a stream is closed. An open stream keeps the process alive, and a new one costs one call. */
export const idleMs = 50;

interface StreamOptions {
  readonly control: AttemptControl;
  readonly queue: KeyQueue<PipelinedJob>;
  readonly writes: Writes;
  /**
   * Called for each response. `hasLeader` is true if the stream is producing results, which proves that there is a leader.
   */
  onResponse(hasLeader: boolean): void;
  onSettled(job: PipelinedJob): void;
}

/** Sends queued jobs to one server over a single stream. */
export class PipelineStream {
  /**
   * Resolves when the stream closes while idle, or rejects with the error that broke it. Unfinished jobs are requeued
   * first.
   */
  readonly end: Promise<void>;
  /** Whether any operation has succeeded on this stream. */
  hasResults = false;
  readonly #call: OpenCall<mokv.v1.IPipelineRequest, mokv.v1.PipelineResponse>;
  readonly #options: StreamOptions;
  /**
   * The HTTP/2 session that carries this stream. Set only if the server is a follower that forwards the operations to
   * the leader.
   */
  readonly #forwarding: Connection['session'];
  readonly #inFlight = new ChurningMap<number, PipelinedJob>();
  readonly #resolve: () => void;
  readonly #reject: (error: unknown) => void;
  /**
   * The first retryable error from the server. Once it is set, nothing more is sent, but in-flight operations still get
   * responses.
   */
  #rejection: MokvError | undefined;
  /** Jobs to retry on the next server. */
  #retries: PipelinedJob[] = [];
  #hasResponses = false;
  #isClosed = false;
  #isFull = false;
  #nextId = 1;
  readonly #openedAt = performance.now();
  #lastResponseAt = this.#openedAt;

  constructor(connection: Connection, options: StreamOptions) {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.end = promise;
    this.#resolve = resolve;
    this.#reject = reject;
    this.#options = options;
    this.#forwarding = connection.session?.forwards ? connection.session : undefined;
    this.#call = connection.duplex(
      keysService.pipeline,
      {
        message: ({ results }) => this.#handleResults(results),
        ended: (failure) =>
          this.#close(
            failure === undefined
              ? new MokvError('UNAVAILABLE', 'the server closed the pipeline')
              : toCallError(failure, toReadError),
          ),
      },
      options.control,
    );
  }

  /** Sends queued jobs up to the in-flight limit. */
  send(): void {
    if (this.#inFlight.size === 0 && this.#needsReplacing()) this.#close(this.#rejection);
    while (!this.#isClosed && !this.#isFull && this.#rejection === undefined) {
      const jobs = this.#nextJobs();
      if (jobs.length === 0) return;
      this.#isFull = !this.#call.send({
        operations: jobs.map((job) => this.#prepareOperation(job)),
      });
    }
    if (this.#isFull) void this.#sendAfterDrain();
  }

  #needsReplacing(): boolean {
    // This stream goes through a follower, but the leader has become reachable.
    if (this.#forwarding?.forwards === false) return true;
    return this.#options.queue.size > 0 && this.#lastResponseAt - this.#openedAt > limits.ageMsMax;
  }

  /** Dequeues the jobs for the next message. */
  #nextJobs(): readonly PipelinedJob[] {
    // Keep only one message in flight while a follower is forwarding to the leader. The follower could lose one message
    // and deliver the next, which would reorder writes.
    if (this.#forwarding !== undefined && this.#inFlight.size > 0) return [];
    const { queue } = this.#options;
    const capacity = limits.inFlightMax - this.#inFlight.size;
    const jobs = queue.take(
      Math.min(capacity, limits.messageOperationsMax),
      limits.messageBytesMax,
    );
    // Send a large job by itself, because together with others it could exceed the server's message size limit.
    const isLarge = (jobs.at(-1)?.bytes ?? 0) >= limits.messageBytesMax;
    if (isLarge && jobs.length > 1) queue.requeue(jobs.splice(-1));
    return jobs;
  }

  async #sendAfterDrain(): Promise<void> {
    await this.#call.waitForDrain();
    this.#isFull = false;
    this.send();
  }

  /** Closes the stream when there is nothing to do; called periodically. */
  sweep(): void {
    if (this.#inFlight.size > 0) return;
    // Reset stall detection, because no responses are expected.
    this.#options.control.idleMs = 0;
    if (performance.now() - this.#lastResponseAt > idleMs) this.#close(undefined);
  }

  #prepareOperation(job: PipelinedJob): mokv.v1.IPipelinedOperation {
    const id = this.#nextId;
    this.#nextId += 1;
    this.#inFlight.set(id, job);
    return { id, operation: job.message() };
  }

  #handleResults(results: readonly mokv.v1.IPipelinedResult[]): void {
    this.#lastResponseAt = performance.now();
    this.#hasResponses = true;
    for (const { id, result } of results) {
      const job = this.#inFlight.get(id ?? 0);
      if (job === undefined) continue;
      this.#inFlight.delete(id ?? 0);
      this.#handleResult(job, result ?? {});
    }
    this.#options.onResponse(this.hasResults && this.#rejection === undefined);
    if (this.#rejection !== undefined && this.#inFlight.size === 0) this.#close(this.#rejection);
    else this.send();
  }

  #handleResult(job: PipelinedJob, result: mokv.v1.IOperationResult): void {
    if (job.isRead && !job.isSettled && this.#retryAfterWrite(job)) return;
    if (!result.failure) {
      this.hasResults = true;
      job.succeed(result);
      this.#finishJob(job);
      return;
    }
    if (job.isSettled) {
      this.#finishJob(job);
      return;
    }
    const failure = errorFromFailure(result.failure);
    const { queue, writes } = this.#options;
    const next = writes.handleFailure(job, job.operation.get ? failure : toWriteFailure(failure));
    if (next === 'without id') queue.requeue([job]);
    else if (canResume(next)) {
      this.#retries.push(job);
      this.#rejection ??= next;
    } else {
      job.fail(next);
      this.#finishJob(job);
    }
  }

  /**
   * Retries a read if an earlier write to its key is being retried, and returns whether it did. A follower rejects the
   * write but still serves the read, which then misses it.
   */
  #retryAfterWrite(read: PipelinedJob): boolean {
    const { queue } = this.#options;
    if (this.#retries.some(({ key }) => key === read.key)) this.#retries.push(read);
    else if (queue.hasOvertaken(read)) queue.requeue([read]);
    else return false;
    return true;
  }

  /**
   * Whether the server rejected the stream before reading any operation, e.g. because the user has no write permission
   * at all.
   */
  #wasRejected(failure: MokvError): boolean {
    const { code, cause } = failure;
    if (cause instanceof FailedCall && cause.source === 'refusal') return true;
    if (code === 'UNIMPLEMENTED' || isClusterIdRejection(failure)) return true;
    return !this.#hasResponses && (code === 'PERMISSION_DENIED' || code === 'UNAUTHENTICATED');
  }

  #finishJob(job: PipelinedJob): void {
    this.#options.onSettled(job);
    this.#options.queue.done(job);
  }

  #close(failure: MokvError | undefined): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#call.cancel();
    const lost = [...this.#inFlight.values()];
    if (failure === undefined || !this.#wasRejected(failure)) {
      for (const job of lost) markUnknown(job, failure);
    }
    const retryable = [...this.#retries, ...lost].filter((job) => {
      const isLost = job.unknown !== undefined && !job.hasId;
      if (!job.isSettled && !isLost) return true;
      job.failUnknown('the connection was lost');
      this.#finishJob(job);
      return false;
    });
    this.#options.queue.requeue(retryable);
    if (failure === undefined) this.#resolve();
    else this.#reject(failure);
  }
}

function markUnknown(job: PipelinedJob, failure: MokvError | undefined): void {
  if (job.id !== undefined) job.unknown = unknownOutcome(failure?.message ?? 'interrupted');
}
