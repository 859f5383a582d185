import type { Metric, Registry } from 'prom-client';

export interface Sample {
  readonly value: number;
  readonly labels?: Readonly<Record<string, string | number>>;
  /** Series name for a histogram component, such as `..._bucket`. */
  readonly metricName?: string;
}

/** Undefined if the metric currently has no value. */
type Reading = number | readonly Sample[] | undefined;

/** A metric whose value is computed on demand at scrape time. */
export interface MetricFamily {
  readonly name: string;
  readonly help: string;
  /** Defaults to a gauge. */
  readonly type?: 'counter' | 'histogram';
  read(): Reading | Promise<Reading>;
}

export function registerFamilies(registry: Registry, families: readonly MetricFamily[]): void {
  for (const { name, help, type = 'gauge', read } of families) {
    const get = async () => {
      const reading = (await read()) ?? [];
      const values = typeof reading === 'number' ? [{ value: reading }] : reading;
      return { name, help, type, values };
    };
    // The registry only needs `name` and `get`. prom-client's own histogram cannot accept precomputed counts.
    registry.registerMetric({ name, get } as unknown as Metric);
  }
}
