import { createHistogram } from 'node:perf_hooks';
import type { Measured } from './plan.ts';
import { cpuSecondsOf } from './process-cpu.ts';

/** Counts what a load does and how long that takes, from its start or the last `restart`. */
export class Meter {
  readonly #pids: readonly number[];
  readonly #micros = createHistogram({ figures: 3 });
  #operations = 0;
  #failures = 0;
  #began = { atMs: 0, serverCpuSeconds: 0, clientCpu: process.cpuUsage() };

  /** @param pids the processes of the servers */
  constructor(pids: readonly number[]) {
    this.#pids = pids;
    this.restart();
  }

  /** What was counted so far was to warm up. */
  restart(): void {
    this.#micros.reset();
    this.#operations = 0;
    this.#failures = 0;
    const serverCpuSeconds = cpuSecondsOf(this.#pids);
    this.#began = { atMs: performance.now(), serverCpuSeconds, clientCpu: process.cpuUsage() };
  }

  /** One call has ended. */
  count(waitedMs: number, operations: number, failures: number): void {
    this.#micros.record(Math.max(1, Math.round(waitedMs * 1000)));
    this.#operations += operations;
    this.#failures += failures;
  }

  counts(): Omit<Measured, 'latencyMs' | 'failures'> {
    const { user, system } = process.cpuUsage(this.#began.clientCpu);
    return {
      operations: this.#operations,
      seconds: (performance.now() - this.#began.atMs) / 1000,
      serverCpuSeconds: cpuSecondsOf(this.#pids) - this.#began.serverCpuSeconds,
      clientCpuSeconds: (user + system) / 1e6,
    };
  }

  outcomes(): Pick<Measured, 'latencyMs' | 'failures'> {
    const ms = (percentile: number): number => this.#micros.percentile(percentile) / 1000;
    const latencyMs = { p50: ms(50), p99: ms(99), longest: this.#micros.max / 1000 };
    return { latencyMs, failures: this.#failures };
  }
}
