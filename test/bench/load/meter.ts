import { createHistogram } from 'node:perf_hooks';
import type { LongWait, Measured } from './plan.ts';
import { cpuSecondsOf } from './process-cpu.ts';

/** Threshold for a long wait. Shorter waits are normal on a busy machine. */
export const longMs = 25;

/** Returns the time span of a wait that just finished, or undefined if it was below the threshold. */
export function longWaitOf(waitedMs: number): LongWait | undefined {
  if (waitedMs < longMs) return undefined;
  const toMs = performance.timeOrigin + performance.now();
  return { fromMs: toMs - waitedMs, toMs };
}

type Outcome = 'latencyMs' | 'failures' | 'longWaits';

/** Records a load's throughput and latency since construction or the last `restart`. */
export class Meter {
  readonly #pids: readonly number[];
  readonly #micros = createHistogram({ figures: 3 });
  #operations = 0;
  #failures = 0;
  #longWaits: LongWait[] = [];
  #began = { atMs: 0, serverCpuSeconds: 0, leaderCpuSeconds: 0, clientCpu: process.cpuUsage() };

  /** @param pids the server PIDs, leader first */
  constructor(pids: readonly number[]) {
    this.#pids = pids;
    this.restart();
  }

  /** Discards the measurements taken during warm-up. */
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

  /** Records a completed call. */
  count(waitedMs: number, operations: number, failures: number): void {
    this.#micros.record(Math.max(1, Math.round(waitedMs * 1000)));
    this.#operations += operations;
    this.#failures += failures;
  }

  /** Records the time span of a call if it was slow. */
  recordLongWait(waitedMs: number): void {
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
