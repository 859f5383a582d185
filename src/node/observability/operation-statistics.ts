import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import type { mokv } from '../../api/gen/messages.js';
import { keysService, kvService } from '../../api/services.ts';
import { statusCodes } from '../../api/status.ts';
import { MokvError } from '../../shared/errors.ts';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import { DurationHistogram } from './duration-histogram.ts';
import { LoopDelay } from './loop-delay.ts';
import type { EndedCall } from './metrics.ts';
import { classifyOutcome, type Failure, type Outcome } from './operation-outcome.ts';

const limits = {
  /** 15 minutes of one-second buckets. */
  bucketsMax: 900,
  tickMs: 1000,
  /** A tick that is this late means that the process was paused or blocked. */
  stallMs: 2000,
} as const;

export const operationKinds = ['get', 'set', 'delete', 'range', 'txn', 'watch', 'other'] as const;
export type OperationKind = (typeof operationKinds)[number];

/** Totals for one kind of operation since startup. */
export interface OperationTotals {
  readonly kind: OperationKind;
  readonly outcomes: Readonly<Record<Outcome, number>>;
  readonly durations: DurationHistogram;
}

/** A node's statistics for one second. */
export interface StatisticsBucket extends NodeGauges {
  /** The start of the second in Unix time. */
  readonly second: number;
  /** Only contains the kinds of operations that occurred. */
  readonly operations: mokv.v1.OperationStats[];
  readonly keysWritten: number;
  /** Maximum event loop delay. */
  readonly loopDelayUs: number;
  readonly rssBytes: number;
  readonly heapBytes: number;
  readonly cpuPermille: number;
}

interface CompletedCall extends EndedCall {
  readonly error: unknown;
  readonly isMonitoring?: boolean | undefined;
}

const readKinds: ReadonlySet<OperationKind> = new Set(['get', 'range', 'watch']);

const kindOfMethod = new Map(
  Object.entries<OperationKind>({
    [kvService.get.path]: 'get',
    [kvService.set.path]: 'set',
    [kvService.delete.path]: 'delete',
    [kvService.list.path]: 'range',
    [keysService.range.path]: 'range',
    [keysService.deleteRange.path]: 'delete',
    [keysService.touch.path]: 'set',
    [keysService.increment.path]: 'set',
    [keysService.versions.path]: 'range',
    [keysService.txn.path]: 'txn',
    [keysService.watch.path]: 'watch',
    [keysService.grantLease.path]: 'other',
    [keysService.keepLease.path]: 'other',
    [keysService.revokeLease.path]: 'other',
    '/etcdserverpb.KV/Range': 'get',
    '/etcdserverpb.KV/RangeStream': 'range',
    '/etcdserverpb.KV/Put': 'set',
    '/etcdserverpb.KV/DeleteRange': 'delete',
    '/etcdserverpb.KV/Txn': 'txn',
    '/etcdserverpb.Watch/Watch': 'watch',
    '/etcdserverpb.Lease/LeaseGrant': 'other',
    '/etcdserverpb.Lease/LeaseRevoke': 'other',
  }),
);

/** Gauges sampled once per second. */
export interface NodeGauges {
  readonly keys: number;
  readonly revision: number;
  readonly appliedIndex: number;
}

/** Counts operations per second and retains 15 minutes, so that a chart has history as soon as it opens. */
export class Statistics {
  readonly loopDelay = new LoopDelay();
  readonly #gauges: () => NodeGauges;
  readonly #onStall: ((durationMs: number) => void) | undefined;
  readonly #counters = new Map(operationKinds.map((kind) => [kind, new OperationCounter(kind)]));
  readonly #buckets: StatisticsBucket[] = [];
  readonly #listeners = new Set<(bucket: StatisticsBucket) => void>();
  readonly #timer: NodeJS.Timeout;
  #keysWritten = 0;
  #cpu = process.cpuUsage();
  #cpuReadMs = performance.now();

  constructor(gauges: () => NodeGauges, onStall?: (durationMs: number) => void) {
    this.#gauges = gauges;
    this.#onStall = onStall;
    this.#timer = setInterval(() => this.#closeBucket(), limits.tickMs);
  }

  /** Counts a single-operation call. Batches, pipelines and imports report their operations individually. */
  callEnded(call: CompletedCall): void {
    const kind = kindOfMethod.get(call.method);
    if (kind !== undefined)
      this.operationEnded(kind, call.durationMs, failureOf(call, kind), call.isMonitoring);
  }

  /**
   * Records a completed operation. Reads by monitoring tools are added to the totals but not to the per-second
   * statistics, so that the dashboard does not chart its own requests.
   */
  operationEnded(
    kind: OperationKind,
    durationMs: number,
    failure: Failure | undefined,
    isMonitoring = false,
  ): void {
    this.loopDelay.noteCall();
    const outcome = classifyOutcome(failure);
    if (outcome === undefined) return;
    const counter = this.#counters.get(kind);
    counter?.addToTotals(durationMs, outcome);
    if (!isMonitoring || !readKinds.has(kind)) counter?.addToSecond(durationMs, outcome);
  }

  countWrittenKeys(keys: number): void {
    this.#keysWritten += keys;
  }

  totals(): readonly OperationTotals[] {
    return [...this.#counters.values()];
  }

  /** Returns the most recent completed one-second buckets, oldest first. */
  last(seconds: number): readonly StatisticsBucket[] {
    return seconds === 0 ? [] : this.#buckets.slice(-seconds);
  }

  /** Subscribes to completed one-second buckets and returns an unsubscribe function. */
  follow(listener: (bucket: StatisticsBucket) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  close(): void {
    clearInterval(this.#timer);
    this.loopDelay.close();
  }

  #closeBucket(): void {
    const lateMs = Math.round(performance.now() - this.#cpuReadMs - limits.tickMs);
    if (lateMs >= limits.stallMs) this.#onStall?.(lateMs);
    const { rss, heapUsed } = process.memoryUsage();
    const bucket: StatisticsBucket = {
      ...this.#gauges(),
      second: Math.floor(unixTimeMs() / 1000) - 1,
      operations: [...this.#counters.values()].flatMap((counter) => counter.take()),
      keysWritten: this.#keysWritten,
      loopDelayUs: this.loopDelay.takeLongestUs(),
      rssBytes: rss,
      heapBytes: heapUsed,
      cpuPermille: this.#takeCpu(),
    };
    this.#keysWritten = 0;
    this.#buckets.push(bucket);
    if (this.#buckets.length > limits.bucketsMax) this.#buckets.shift();
    for (const listener of this.#listeners) listener(bucket);
  }

  #takeCpu(): number {
    const now = performance.now();
    const used = process.cpuUsage(this.#cpu);
    const permille = (used.user + used.system) / (now - this.#cpuReadMs);
    this.#cpu = process.cpuUsage();
    this.#cpuReadMs = now;
    return Math.round(permille);
  }
}

function failureOf({ code, error }: CompletedCall, kind: OperationKind): Failure | undefined {
  // A watch normally ends by cancellation or deadline. For any other call, these are failures, because the client got
  // no response.
  const isCancelled = code === statusCodes.CANCELLED;
  const isTimedOut = code === statusCodes.DEADLINE_EXCEEDED;
  if (kind === 'watch' && (isCancelled || isTimedOut)) return undefined;
  if (isCancelled || isTimedOut) return { code: isTimedOut ? 'DEADLINE_EXCEEDED' : 'CANCELLED' };
  if (error === undefined || error instanceof MokvError) return error;
  return { code: 'INTERNAL' };
}

class OperationCounter implements OperationTotals {
  readonly kind: OperationKind;
  readonly outcomes = { ok: 0, refused: 0, failed: 0 };
  readonly durations = new DurationHistogram();
  readonly #currentSecond: RecordableHistogram = createHistogram();
  /** Operations that failed with a cluster error. */
  #errors = 0;
  #refused = 0;

  constructor(kind: OperationKind) {
    this.kind = kind;
  }

  addToSecond(durationMs: number, outcome: Outcome): void {
    this.#currentSecond.record(Math.max(1, Math.round(durationMs * 1000)));
    if (outcome === 'failed') this.#errors += 1;
    if (outcome === 'refused') this.#refused += 1;
  }

  addToTotals(durationMs: number, outcome: Outcome): void {
    this.outcomes[outcome] += 1;
    this.durations.observe(durationMs);
  }

  /** Returns and resets the current second's statistics. */
  take(): mokv.v1.OperationStats[] {
    const { count, max } = this.#currentSecond;
    if (count === 0) return [];
    const bucket = {
      kind: this.kind,
      count,
      errors: this.#errors,
      refused: this.#refused,
      p50Us: this.#currentSecond.percentile(50),
      p99Us: this.#currentSecond.percentile(99),
      maxUs: max,
    };
    this.#currentSecond.reset();
    this.#errors = 0;
    this.#refused = 0;
    return [bucket];
  }
}
