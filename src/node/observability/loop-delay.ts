import { createHistogram, performance } from 'node:perf_hooks';
import { Interval } from '../runtime/interval.ts';
import type { MetricFamily } from './metric-families.ts';

const limits = {
  busyMs: 10,
  idleMs: 100,
  /** Event loop utilization between two samples above which the loop counts as busy. */
  workShare: 0.3,
} as const;

/**
 * Measures how late the event loop runs a timer. Node's `monitorEventLoopDelay` would wake an idle node as often as a
 * busy one, and with `samplePerIteration` it misses the time that is spent on sockets and files.
 */
export class LoopDelay {
  /**
   * Event loop delays since the last scrape, in microseconds. As in prom-client, each sample includes the sampling
   * interval (`busyMs`).
   */
  readonly #sinceScrape = createHistogram();
  #longestMs = 0;
  #busySamples = 0;
  /** Client calls since the last sample. */
  #calls = 0;
  #activeMs = performance.eventLoopUtilization().active;
  readonly #timer = new Interval((lateMs) => this.#sample(lateMs), limits.idleMs).unref();

  /**
   * Records a client call. Delays matter most while clients are active, but a sample costs about as much as a call, so
   * sampling speeds up only if calls are at least as frequent as the samples would be.
   */
  noteCall(): void {
    this.#calls += 1;
  }

  /** Returns the longest event loop delay in microseconds since this method was last called. */
  takeLongestUs(): number {
    const longestUs = Math.round(this.#longestMs * 1000);
    this.#longestMs = 0;
    return longestUs;
  }

  /** The standard Node.js event loop lag metrics. A scrape reads them in order, and the last resets the histogram. */
  metrics(): MetricFamily[] {
    const samples = this.#sinceScrape;
    return loopStats.map((figure) => ({
      name: loopMetricName(figure),
      help: `Event loop delay since the last scrape, including the ${limits.busyMs} ms sampling interval.`,
      read: () => {
        if (samples.count === 0) samples.record(limits.busyMs * 1000);
        const us = typeof figure === 'number' ? samples.percentile(figure) : samples[figure];
        if (figure === loopStats.at(-1)) samples.reset();
        return us / 1e6;
      },
    }));
  }

  close(): void {
    this.#timer.close();
  }

  get #intervalMs(): number {
    return this.#busySamples > 0 ? limits.busyMs : limits.idleMs;
  }

  #sample(lateMs: number): void {
    this.#longestMs = Math.max(this.#longestMs, lateMs);
    this.#sinceScrape.record(Math.round((limits.busyMs + lateMs) * 1000));
    const { active } = performance.eventLoopUtilization();
    const hasWorked = active - this.#activeMs > limits.workShare * this.#intervalMs;
    const isBusy = hasWorked || this.#calls >= this.#intervalMs / limits.busyMs;
    this.#activeMs = active;
    this.#calls = 0;
    this.#busySamples = isBusy ? limits.idleMs / limits.busyMs : Math.max(this.#busySamples - 1, 0);
    this.#timer.setPeriod(this.#intervalMs);
  }
}

export const loopStats = ['min', 'max', 'mean', 'stddev', 50, 90, 99] as const;

export function loopMetricName(figure: (typeof loopStats)[number]): string {
  return `nodejs_eventloop_lag_${typeof figure === 'number' ? 'p' : ''}${figure}_seconds`;
}
