/** Maps each series, as written in the /metrics output, to its value. */
export type Samples = ReadonlyMap<string, number>;

export function samplesOf(page: string): Samples {
  const lines = page.matchAll(/^(\w+(?:\{.*\})?) (\S+)$/gm);
  return new Map(
    [...lines].map(([, series = '', value = '']) => [
      series,
      Number(value.replace('Inf', 'Infinity')),
    ]),
  );
}

/** Prometheus's test clock starts at 0. This offset keeps recent timestamps positive. */
const firstMinute = 10;

/**
 * A cluster's scraped series on a simulated time axis, where each scrape of all nodes counts as one minute. Values are
 * unchanged, except that timestamps are shifted to keep their offset from the scrape.
 */
export class Recording {
  readonly namespace: string;
  /** The minute of the last scrape. */
  minute = firstMinute - 1;
  readonly #values = new Map<string, (number | undefined)[]>();

  constructor(namespace: string) {
    this.namespace = namespace;
  }

  /** Adds one scrape per node, with undefined for a node that did not respond. */
  add(scrapes: ReadonlyMap<string, Samples | undefined>): void {
    this.minute += 1;
    const shiftSeconds = this.minute * 60 - Date.now() / 1000;
    for (const [instance, samples] of scrapes) {
      this.#put('up', instance, Number(samples !== undefined));
      for (const [series, value] of samples ?? []) {
        const isTime = series.includes('_timestamp_seconds') && value !== 0;
        this.#put(series, instance, isTime ? value + shiftSeconds : value);
      }
    }
  }

  /** Returns the series for these metrics in the input format of `promtool test rules`. */
  inputSeries(names: ReadonlySet<string>): { series: string; values: string }[] {
    return [...this.#values]
      .filter(([series]) => names.has(series.slice(0, series.indexOf('{'))))
      .map(([series, values]) => ({
        series,
        values: Array.from({ length: this.minute + 2 }, (_, minute) => {
          const value = values[minute];
          if (value !== undefined) return `${value}`.replace('Infinity', 'Inf');
          return values[minute - 1] === undefined ? '_' : 'stale';
        }).join(' '),
      }));
  }

  #put(series: string, instance: string, value: number): void {
    const target = `job="mokv",namespace="${this.namespace}",instance="${instance}"`;
    const key = series.includes('{') ? series.replace('{', `{${target},`) : `${series}{${target}}`;
    const values = this.#values.get(key) ?? [];
    values[this.minute] = value;
    this.#values.set(key, values);
  }
}
