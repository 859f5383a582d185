import type { mokv } from '../../api/gen/messages.js';
import { keysService, kvService } from '../../api/services.ts';
import { isVerdict } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import { limits as sizes } from '../../shared/keys/size-limits.ts';
import type { AttemptControl } from '../connection/call-limits.ts';
import type { Connection } from '../connection/connection.ts';
import type { RequestOptions } from '../kv-api.ts';
import { afterPatience, canResume, lateBefore, lateHint } from '../routing/call-errors.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import { KeyQueue } from './key-queue.ts';
import { PipelineStream } from './pipeline-stream.ts';
import { JobSet, type KeyOperation, PipelinedJob } from './pipelined-job.ts';
import type { SentWrite, Writes } from './writes.ts';

const limits = {
  /** No server takes an operation whose keys and values are larger. */
  operationBytesMax: 4 * 1024 * 1024,
  /** How many operations may be under way in calls of their own. */
  aloneMax: 1024,
  /** How often deadlines are checked. With more than `sweptMax` operations it happens less often. */
  sweepMs: 20,
  sweptMax: 10_000,
  /** A sweep that comes later than this shows that the process was busy. */
  busyMs: 200,
  /** How long operations go in calls of their own after a server that has no pipelines. */
  unsupportedMs: 30_000,
} as const;

/**
 * Does single operations: get, set, delete, touch and increment. Those that are issued at the same time travel
 * together, on one stream to the leader, in order for each key. When the leader changes they go to the next one, under
 * the same request ids. An operation that is alone goes in a call of its own, and so do all where servers have no
 * pipelines.
 */
export class Pipeline {
  readonly #calls: RoutedCalls;
  readonly #writes: Writes;
  readonly #queue = new KeyQueue<PipelinedJob>();
  /** Every job without a result that goes on a stream, in the queue or in flight. */
  readonly #jobs = new JobSet<PipelinedJob>();
  #isFlushDue = false;
  #stream: PipelineStream | undefined;
  /** Aborts the search for a server when there is nothing left to send. */
  #serving: AbortController | undefined;
  /** How many operations are under way in calls of their own. */
  #alone = 0;
  #unsupportedUntil = 0;
  #sweeper: NodeJS.Timeout | undefined;
  #sweptAt = 0;
  #isBusy = false;
  #nextDeadlineCheckAt = 0;
  /** For how long operations have waited and none was answered, while this process could take answers. */
  #silentMs = 0;

  constructor(calls: RoutedCalls, writes: Writes) {
    this.#calls = calls;
    this.#writes = writes;
  }

  run(operation: KeyOperation): Promise<mokv.v1.IOperationResult> {
    const job = new PipelinedJob(operation, this.#writes, this.#calls.timeoutMs);
    if (job.options.signal?.aborted) job.fail(interrupted());
    else if (job.isLate(Date.now(), 0)) job.fail(lateBefore());
    else if (job.bytes > limits.operationBytesMax) job.fail(tooLarge(job));
    else this.#add(job);
    return job.result;
  }

  /** Does one operation in a call of its own. `write` is given when it may have been sent before. */
  async runAlone(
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
    if (signal) job.endsWith(signal, () => this.#giveUp(job, 'interrupted'));
    this.#queue.push(job);
    this.#flushSoon();
  }

  /** Waits for everything else that runs in this tick, so that its operations travel together. */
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
    if (this.#stream !== undefined) {
      this.#stream.send();
      return;
    }
    const isLone = this.#queue.size === 1 && this.#alone === 0 && this.#serving === undefined;
    if (isLone || Date.now() < this.#unsupportedUntil) this.#runAllAlone();
    else void this.#serve();
  }

  #runAllAlone(): void {
    const room = limits.aloneMax - this.#alone;
    for (const job of this.#queue.take(room, Number.POSITIVE_INFINITY)) {
      this.#alone += 1;
      const done = (outcome?: unknown): void => {
        const isAnswer = !(outcome instanceof MokvError) || isVerdict(outcome.code);
        if (isAnswer) this.#silentMs = 0;
        this.#alone -= 1;
        this.#queue.done(job);
        this.#flushSoon();
      };
      this.#jobs.delete(job);
      if (job.isSettled) {
        done();
        continue;
      }
      const { patienceMs, signal } = job.options;
      const result = this.runAlone(
        job.operation,
        { deadline: job.begin(), patienceMs, signal },
        job,
      );
      result.then(done, done);
      job.handOver(result);
    }
  }

  /** Holds a stream to one leader after the other while there is something to do. */
  async #serve(): Promise<void> {
    if (this.#serving !== undefined) return;
    this.#serving = new AbortController();
    const { signal } = this.#serving;
    const call = { deadline: Number.POSITIVE_INFINITY, signal };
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

  /**
   * Resolves when the stream has become idle. Rejects with the failure of this server, so that the next one is tried.
   */
  async #serveAt(connection: Connection, control: AttemptControl): Promise<void> {
    const stream = new PipelineStream(connection, {
      control,
      queue: this.#queue,
      writes: this.#writes,
      answered: (isLed) => {
        this.#silentMs = 0;
        if (isLed) this.#calls.state.change('ready');
      },
      settled: (job) => this.#jobs.delete(job),
    });
    this.#stream = stream;
    try {
      stream.send();
      await stream.end;
    } finally {
      this.#stream = undefined;
    }
  }

  /** Without a stream, each operation goes in a call of its own, which finds out what it ends with. */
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
    this.#unsupportedUntil = Date.now() + limits.unsupportedMs;
  }

  #startSweeping(): void {
    this.#sweptAt = Date.now();
    this.#silentMs = 0;
    this.#sweeper = setInterval(() => this.#sweep(), limits.sweepMs);
  }

  /** Ends what is late. One timer serves all jobs: one for each would cost more than the rest of a job. */
  #sweep(): void {
    const now = Date.now();
    const passedMs = now - this.#sweptAt;
    this.#sweptAt = now;
    const wasBusy = this.#isBusy;
    this.#isBusy = passedMs > limits.busyMs;
    // Answers may have come while this process did something else: they are read first.
    if (this.#isBusy && !wasBusy) return;
    this.#silentMs += Math.min(passedMs, limits.busyMs);
    this.#stream?.sweep();
    if (now < this.#nextDeadlineCheckAt) return;
    this.#nextDeadlineCheckAt = now + (limits.sweepMs * this.#jobs.size) / limits.sweptMax;
    for (const job of this.#jobs.all()) {
      if (job.isLate(now, this.#silentMs)) this.#giveUp(job, 'no answer before the deadline');
    }
    if (this.#jobs.size > 0 || this.#stream !== undefined) return;
    this.#serving?.abort();
    clearInterval(this.#sweeper);
    this.#sweeper = undefined;
  }

  #giveUp(job: PipelinedJob, reason: string): void {
    this.#jobs.delete(job);
    const wasWaiting = this.#queue.remove(job);
    const mayBeApplied = !wasWaiting && job.id !== undefined;
    if (mayBeApplied || job.unknown !== undefined) job.failUnknown(reason);
    else job.fail(reason === 'interrupted' ? interrupted() : this.#tooLate(job, reason));
  }

  /** The error of an operation that was never sent, or that changes nothing. */
  #tooLate({ options }: PipelinedJob, reason: string): MokvError {
    const failure = this.#stream?.hasResults ? undefined : this.#calls.lastFailure;
    // A stream after NOT_LEADER is one to the leader, which is only slow.
    const isPast = failure?.code === 'NOT_LEADER' && this.#stream !== undefined;
    return failure !== undefined && canResume(failure) && !isPast
      ? afterPatience(failure, options)
      : new MokvError('DEADLINE_EXCEEDED', reason, { hint: lateHint() });
  }
}

/** Such an operation is not sent: it would end the stream, and the outcome of the others would be unknown. */
function tooLarge({ bytes }: PipelinedJob): MokvError {
  const message = `an operation of ${bytes} bytes is larger than any server takes`;
  return new MokvError('RESOURCE_EXHAUSTED', message, {
    hint: `a value has at most ${sizes.valueBytesMax} bytes`,
  });
}

function interrupted(): MokvError {
  return new MokvError('CANCELLED', 'interrupted');
}
