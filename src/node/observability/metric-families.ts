import type { Metric, Registry } from 'prom-client';

export interface Sample {
  readonly value: number;
  readonly labels?: Readonly<Record<string, string | number>>;
  /** The name of a part of a histogram, such as `..._bucket`. */
  readonly metricName?: string;
}

/** Undefined if the node has no such value at present. */
type Reading = number | readonly Sample[] | undefined;

/** A metric that is read at each scrape, and costs nothing in between. */
export interface MetricFamily {
  readonly name: string;
  readonly help: string;
  /** A gauge, unless it says otherwise. */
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
    // A registry needs no more of a metric. prom-client's own histogram cannot take counts that were made elsewhere.
    registry.registerMetric({ name, get } as unknown as Metric);
  }
}
