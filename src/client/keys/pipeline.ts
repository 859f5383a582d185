import type { mokv } from '../../api/gen/messages.js';
import { keysService, kvService } from '../../api/services.ts';
import { isDefinitiveFailure } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import { limits as sizes } from '../../shared/keys/size-limits.ts';
import type { AttemptControl } from '../connection/call-limits.ts';
import type { Connection } from '../connection/connection.ts';
import type { RequestOptions } from '../kv-api.ts';
import {
  canResume,
  expiredDeadlineError,
  idleTimeoutError,
  timeoutHint,
} from '../routing/call-errors.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import { KeyQueue } from './key-queue.ts';
import { idleMs, PipelineStream } from './pipeline-stream.ts';
import { JobSet, type KeyOperation, PipelinedJob } from './pipelined-job.ts';
import type { SentWrite, Writes } from './writes.ts';

const limits = {
  /** Maximum combined key and value size for one operation. No server accepts more than this. */
  operationBytesMax: 4 * 1024 * 1024,
  /** Maximum number of operations in flight as unary calls. */
  unaryMax: 1024,
  /** Interval between deadline checks. The interval grows when more than `sweptMax` operations are pending. */
  sweepMs: 20,
  sweptMax: 10_000,
  /** If the deadline check timer has not fired for this long, assume that the event loop was blocked. */
  busyMs: 200,
  /** How long to fall back to unary calls after reaching a server that does not support pipelining. */
  unsupportedMs: 30_000,
  /** Commands and short scripts make fewer writes than this, and would not earn back the cost of a stream. */
  streakWritesMin: 4,
} as const;

/**
 * Runs single-key operations (get, set, delete, touch and increment). Concurrent operations are batched on one stream
 * to the leader, preserving per-key order. After a leader change they are resent with the same request IDs. A streak of
 * sequential writes uses the stream too, because an HTTP/2 stream per call doubles the client's CPU time. Other lone
 * operations are unary calls, as are all operations on servers that do not support pipelining. A lone read stays unary
 * because the stream goes to the leader, whereas reads are spread over the followers.
 */
export class Pipeline {
  readonly #calls: RoutedCalls;
  readonly #writes: Writes;
  readonly #queue = new KeyQueue<PipelinedJob>();
  /** All unfinished jobs that are queued or in flight on a stream. */
  readonly #jobs = new JobSet<PipelinedJob>();
  readonly #streak = new WriteStreak();
  #isFlushDue = false;
  #stream: PipelineStream | undefined;
  /** Aborts the search for a server when there is nothing left to send. */
  #serving: AbortController | undefined;
  /** The number of operations in flight as unary calls. */
  #unaryInFlight = 0;
  #unsupportedUntil = 0;
  #sweeper: NodeJS.Timeout | undefined;
  #sweptAt = 0;
  #isBusy = false;
  #nextDeadlineCheckAt = 0;
  /** How long operations have been pending without any response, excluding time when the event loop was blocked. */
  #silentMs = 0;

  constructor(calls: RoutedCalls, writes: Writes) {
    this.#calls = calls;
    this.#writes = writes;
  }

  run(operation: KeyOperation): Promise<mokv.v1.IOperationResult> {
    const job = new PipelinedJob(operation, this.#writes, this.#calls.timeoutMs);
    if (job.options.signal?.aborted) job.fail(interruptedError());
    else if (job.isOverdue(performance.now(), 0)) job.fail(expiredDeadlineError());
    else if (job.bytes > limits.operationBytesMax) job.fail(tooLargeError(job));
    else this.#add(job);
    return job.result;
  }

  /**
   * Runs one operation as a unary call. If the operation may already have been sent, pass its state as `write` to reuse
   * its request ID.
   */
  async runUnary(
    { get, set, delete: deletion, touch, increment }: mokv.v1.IOperation,
    options: RequestOptions,
    write?: SentWrite,
  ): Promise<mokv.v1.IOperationResult> {
    const writes = this.#writes;
    if (get) return { get: await this.#calls.unary(kvService.get, get, callKinds.read, options) };
    if (set) return { set: await writes.unary(kvService.set, set, options, write) };
    if (deletion) {
      return { delete: await writes.unary(kvService.delete, deletion, options, write) };
    }
    if (increment) {
      const call = { ...options, needsId: true };
      return { set: await writes.unary(keysService.increment, increment, call, write) };
    }
    return { touch: await writes.unary(keysService.touch, touch ?? {}, options, write) };
  }

  #add(job: PipelinedJob): void {
    this.#jobs.add(job);
    if (this.#sweeper === undefined) this.#startSweeping();
    const { signal } = job.options;
    if (signal) job.listenForAbort(signal, () => this.#abandonJob(job, 'interrupted'));
    this.#queue.push(job);
    this.#flushSoon();
  }

  /** Defers the flush so that all operations issued in this tick are batched together. */
  #flushSoon(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    process.nextTick(() => {
      this.#isFlushDue = false;
      this.#flush();
    });
  }

  #flush(): void {
    if (this.#queue.size === 0) return;
    if (this.#shouldRunUnary()) this.#runAllUnary();
    else if (this.#stream !== undefined) this.#stream.send();
    else void this.#serve();
  }

  #shouldRunUnary(): boolean {
    const lone = this.#unaryInFlight === 0 ? this.#jobs.only : undefined;
    // The stream goes to the leader, whereas a unary read is routed to a follower.
    if (lone?.isRead) return true;
    if (this.#stream !== undefined) return false;
    if (performance.now() < this.#unsupportedUntil) return true;
    if (lone === undefined || this.#serving !== undefined) return false;
    // A trace reports each call. A cluster without an ID may have mökv members, which cannot retry a lost write.
    return !this.#streak.isLong || this.#calls.isTraced || this.#calls.clusterId === undefined;
  }

  #runAllUnary(): void {
    const capacity = limits.unaryMax - this.#unaryInFlight;
    for (const job of this.#queue.take(capacity, Number.POSITIVE_INFINITY, 'separately')) {
      this.#unaryInFlight += 1;
      const done = (outcome?: unknown): void => {
        const isResponse = !(outcome instanceof MokvError) || isDefinitiveFailure(outcome.code);
        if (isResponse) this.#silentMs = 0;
        if (isResponse && !job.isRead) this.#streak.extend();
        this.#unaryInFlight -= 1;
        this.#queue.done(job);
        this.#flushSoon();
      };
      this.#jobs.delete(job);
      if (job.isSettled) {
        done();
        continue;
      }
      const { patienceMs, signal } = job.options;
      const result = this.runUnary(
        job.operation,
        { perfDeadline: job.begin(), patienceMs, signal },
        job,
      );
      result.then(done, done);
      job.delegateTo(result);
    }
  }

  /** Keeps a stream open to the current leader for as long as there are pending jobs. */
  async #serve(): Promise<void> {
    if (this.#serving !== undefined) return;
    this.#serving = new AbortController();
    const { signal } = this.#serving;
    const call = { perfDeadline: Number.POSITIVE_INFINITY, signal };
    try {
      while (this.#jobs.size > 0) {
        await this.#calls.run(
          keysService.pipeline,
          callKinds.write,
          call,
          (connection, { control }) => this.#serveAt(connection, control),
        );
      }
    } catch (error) {
      if (!signal.aborted) this.#fallBack(error);
    } finally {
      this.#serving = undefined;
      this.#flushSoon();
    }
  }

  /** Resolves when the stream goes idle. Rejects with this server's error so that routing tries the next server. */
  async #serveAt(connection: Connection, control: AttemptControl): Promise<void> {
    const stream = new PipelineStream(connection, {
      control,
      queue: this.#queue,
      writes: this.#writes,
      onResponse: (isLed) => {
        this.#silentMs = 0;
        if (isLed) this.#calls.state.change('ready');
      },
      onSettled: (job) => this.#jobs.delete(job),
    });
    this.#stream = stream;
    try {
      stream.send();
      await stream.end;
    } finally {
      this.#stream = undefined;
    }
  }

  /**
   * Handles a stream failure. Unless the client is closed or the cluster is unavailable, falls back to unary calls so
   * that each operation gets its own result.
   */
  #fallBack(error: unknown): void {
    if (!(error instanceof MokvError)) throw error;
    if (error.code === 'CANCELLED' || error.code === 'UNAVAILABLE') {
      for (const job of this.#jobs.all()) {
        this.#queue.remove(job);
        this.#jobs.delete(job);
        job.fail(error);
      }
      return;
    }
    this.#unsupportedUntil = performance.now() + limits.unsupportedMs;
  }

  #startSweeping(): void {
    this.#sweptAt = performance.now();
    this.#silentMs = 0;
    this.#sweeper = setInterval(() => this.#sweep(), limits.sweepMs);
  }

  /** Fails overdue jobs. All jobs share one timer, because a timer per job would cost more than the job itself. */
  #sweep(): void {
    const now = performance.now();
    const passedMs = now - this.#sweptAt;
    this.#sweptAt = now;
    const wasBusy = this.#isBusy;
    this.#isBusy = passedMs > limits.busyMs;
    // The event loop was blocked, so skip one deadline check to let pending responses be read first.
    if (this.#isBusy && !wasBusy) return;
    this.#silentMs += Math.min(passedMs, limits.busyMs);
    this.#stream?.sweep();
    if (now < this.#nextDeadlineCheckAt) return;
    this.#nextDeadlineCheckAt = now + (limits.sweepMs * this.#jobs.size) / limits.sweptMax;
    for (const job of this.#jobs.all()) {
      if (job.isOverdue(now, this.#silentMs))
        this.#abandonJob(job, 'no response before the deadline');
    }
    if (this.#jobs.size > 0 || this.#stream !== undefined) return;
    this.#serving?.abort();
    clearInterval(this.#sweeper);
    this.#sweeper = undefined;
  }

  #abandonJob(job: PipelinedJob, reason: string): void {
    this.#jobs.delete(job);
    const wasWaiting = this.#queue.remove(job);
    const mayBeApplied = !wasWaiting && job.id !== undefined;
    if (mayBeApplied || job.unknown !== undefined) job.failUnknown(reason);
    else job.fail(reason === 'interrupted' ? interruptedError() : this.#timeoutError(job, reason));
  }

  /** Creates the timeout error for a read, or for a write that was never sent. */
  #timeoutError({ options }: PipelinedJob, reason: string): MokvError {
    const failure = this.#stream?.hasResults ? undefined : this.#calls.lastFailure;
    // Ignore an earlier NOT_LEADER error if a stream is now open, because the leader has since been found and is merely
    // slow.
    const isOutdated = failure?.code === 'NOT_LEADER' && this.#stream !== undefined;
    return failure !== undefined && canResume(failure) && !isOutdated
      ? idleTimeoutError(failure, options)
      : new MokvError('DEADLINE_EXCEEDED', reason, { hint: timeoutHint() });
  }
}

/** Counts writes that follow each other so closely that a stream would have stayed open between them. */
class WriteStreak {
  #writes = 0;
  #lastMs = Number.NEGATIVE_INFINITY;

  get isLong(): boolean {
    return this.#writes >= limits.streakWritesMin && this.#isUnbroken;
  }

  get #isUnbroken(): boolean {
    return performance.now() - this.#lastMs < idleMs;
  }

  /** Call when a write has been answered. */
  extend(): void {
    this.#writes = this.#isUnbroken ? this.#writes + 1 : 1;
    this.#lastMs = performance.now();
  }
}

/**
 * Oversized operations are rejected locally, because they would break the stream and leave the other operations'
 * outcomes unknown.
 */
function tooLargeError({ bytes }: PipelinedJob): MokvError {
  const message = `an operation of ${bytes} bytes exceeds the maximum request size`;
  return new MokvError('RESOURCE_EXHAUSTED', message, {
    hint: `the maximum value size is ${sizes.valueBytesMax} bytes`,
  });
}

function interruptedError(): MokvError {
  return new MokvError('CANCELLED', 'interrupted');
}
