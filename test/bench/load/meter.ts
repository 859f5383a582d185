import { createHistogram } from 'node:perf_hooks';
import type { LongWait, Measured } from './plan.ts';
import { cpuSecondsOf } from './process-cpu.ts';

/** A busy machine makes anybody wait for less. */
export const longMs = 25;

/** Of a wait that ends now; undefined when it was short. */
export function longWaitOf(waitedMs: number): LongWait | undefined {
  if (waitedMs < longMs) return undefined;
  const toMs = performance.timeOrigin + performance.now();
  return { fromMs: toMs - waitedMs, toMs };
}

type Outcome = 'latencyMs' | 'failures' | 'longWaits';

/** Counts what a load does and how long that takes, from its start or the last `restart`. */
export class Meter {
  readonly #pids: readonly number[];
  readonly #micros = createHistogram({ figures: 3 });
  #operations = 0;
  #failures = 0;
  #longWaits: LongWait[] = [];
  #began = { atMs: 0, serverCpuSeconds: 0, leaderCpuSeconds: 0, clientCpu: process.cpuUsage() };

  /** @param pids the processes of the servers, the leader first */
  constructor(pids: readonly number[]) {
    this.#pids = pids;
    this.restart();
  }

  /** What was counted so far was to warm up. */
  restart(): void {
    this.#micros.reset();
    this.#operations = 0;
    this.#failures = 0;
    this.#longWaits = [];
    this.#began = {
      atMs: performance.now(),
      serverCpuSeconds: cpuSecondsOf(this.#pids),
      leaderCpuSeconds: cpuSecondsOf(this.#pids.slice(0, 1)),
      clientCpu: process.cpuUsage(),
    };
  }

  /** One call has ended. */
  count(waitedMs: number, operations: number, failures: number): void {
    this.#micros.record(Math.max(1, Math.round(waitedMs * 1000)));
    this.#operations += operations;
    this.#failures += failures;
  }

  /** Notes when a call has waited, if that was long. */
  place(waitedMs: number): void {
    const wait = longWaitOf(waitedMs);
    if (wait !== undefined) this.#longWaits.push(wait);
  }

  counts(): Omit<Measured, Outcome> {
    const { user, system } = process.cpuUsage(this.#began.clientCpu);
    return {
      operations: this.#operations,
      seconds: (performance.now() - this.#began.atMs) / 1000,
      serverCpuSeconds: cpuSecondsOf(this.#pids) - this.#began.serverCpuSeconds,
      leaderCpuSeconds: cpuSecondsOf(this.#pids.slice(0, 1)) - this.#began.leaderCpuSeconds,
      clientCpuSeconds: (user + system) / 1e6,
    };
  }

  outcomes(): Pick<Measured, Outcome> {
    const ms = (percentile: number): number => this.#micros.percentile(percentile) / 1000;
    const latencyMs = { p50: ms(50), p99: ms(99), longest: this.#micros.max / 1000 };
    return { latencyMs, failures: this.#failures, longWaits: this.#longWaits };
  }
}
