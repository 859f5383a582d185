import type { Sample } from './metric-families.ts';

/** Upper bucket bounds for the call and operation latency histograms. */
const callBoundsSeconds: readonly number[] = [
  0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30,
];

/**
 * A lightweight Prometheus histogram. Avoids prom-client's overhead of validating and joining labels on every
 * observation.
 */
export class DurationHistogram {
  readonly #boundsSeconds: readonly number[];
  /** Observations per bucket. The last element is the overflow bucket. */
  readonly #counts: Float64Array;
  #seconds = 0;

  constructor(boundsSeconds = callBoundsSeconds) {
    this.#boundsSeconds = boundsSeconds;
    this.#counts = new Float64Array(boundsSeconds.length + 1);
  }

  observe(durationMs: number): void {
    const seconds = durationMs / 1000;
    this.#seconds += seconds;
    let bucket = 0;
    while (seconds > (this.#boundsSeconds[bucket] ?? seconds)) bucket += 1;
    this.#counts[bucket] = (this.#counts[bucket] ?? 0) + 1;
  }

  samples(name: string, labels: Readonly<Record<string, string>> = {}): Sample[] {
    let count = 0;
    const buckets = Array.from(this.#counts, (inBucket, position) => {
      count += inBucket;
      const le = this.#boundsSeconds[position] ?? '+Inf';
      return { metricName: `${name}_bucket`, labels: { le, ...labels }, value: count };
    });
    return [
      ...buckets,
      { metricName: `${name}_sum`, labels, value: this.#seconds },
      { metricName: `${name}_count`, labels, value: count },
    ];
  }
}
