/** Each series of a page of metrics, as the page writes it, with its value. */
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

/** Prometheus's clock begins at 0 in a test. This many minutes in front keep the times of the recent past above 0. */
const firstMinute = 10;

/**
 * What Prometheus would have stored of a cluster, on a stretched time axis: one scrape of all nodes is one minute,
 * however long it took. No value is changed, except that a point in time keeps its distance from the scrape.
 */
export class Recording {
  readonly namespace: string;
  /** The minute of the last scrape. */
  minute = firstMinute - 1;
  readonly #values = new Map<string, (number | undefined)[]>();

  constructor(namespace: string) {
    this.namespace = namespace;
  }

  /** Takes the samples of each node; undefined for one that gave no answer. */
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

  /** The series of these metrics, as `promtool test rules` takes them. */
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
