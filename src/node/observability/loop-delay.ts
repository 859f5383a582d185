import { createHistogram, performance } from 'node:perf_hooks';
import { alignedMs } from '../runtime/interval.ts';
import type { MetricFamily } from './metric-families.ts';

const limits = {
  busyMs: 10,
  idleMs: 100,
  /** Event loop utilization between two samples above which the loop counts as busy. */
  workShare: 0.3,
  /** How long to keep the faster sampling rate after a client call. */
  lingerMs: 1000,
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
  /** The real timer functions, captured up front because tests that embed a node may install fake timers later. */
  readonly #clock = { setTimeout, clearTimeout };
  #longestMs = 0;
  #busySamples = 0;
  #activeMs = performance.eventLoopUtilization().active;
  #dueAt = 0;
  #timer = this.#sampleIn(limits.idleMs);

  /**
   * Records a client call and shortens the sampling interval, because event loop delays matter most while clients are
   * active.
   */
  noteCall(): void {
    const wasIdle = this.#busySamples === 0;
    this.#busySamples = limits.lingerMs / limits.busyMs;
    if (!wasIdle || this.#dueAt - performance.now() <= limits.busyMs) return;
    this.#clock.clearTimeout(this.#timer);
    this.#timer = this.#sampleIn(limits.busyMs);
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
    this.#clock.clearTimeout(this.#timer);
    // Prevents a late `noteCall` from restarting the timer.
    this.#dueAt = 0;
  }

  get #intervalMs(): number {
    return this.#busySamples > 0 ? limits.busyMs : limits.idleMs;
  }

  #sampleIn(ms: number): NodeJS.Timeout {
    const delayMs = alignedMs(ms);
    this.#dueAt = performance.now() + delayMs;
    return this.#clock.setTimeout(() => this.#sample(), delayMs).unref();
  }

  #sample(): void {
    const lateMs = Math.max(0, performance.now() - this.#dueAt);
    this.#longestMs = Math.max(this.#longestMs, lateMs);
    this.#sinceScrape.record(Math.round((limits.busyMs + lateMs) * 1000));
    const { active } = performance.eventLoopUtilization();
    const hasWorked = active - this.#activeMs > limits.workShare * this.#intervalMs;
    this.#activeMs = active;
    this.#busySamples = Math.max(
      this.#busySamples - 1,
      hasWorked ? limits.idleMs / limits.busyMs : 0,
    );
    this.#timer = this.#sampleIn(this.#intervalMs);
  }
}

export const loopStats = ['min', 'max', 'mean', 'stddev', 50, 90, 99] as const;

export function loopMetricName(figure: (typeof loopStats)[number]): string {
  return `nodejs_eventloop_lag_${typeof figure === 'number' ? 'p' : ''}${figure}_seconds`;
}
