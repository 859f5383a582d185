import { type Growth, measureGrowth, type Probe } from './growth.ts';
import type { Lab } from './lab.ts';

/** One kind of ordinary event, which must leave nothing behind. */
export interface Activity {
  readonly name: string;
  /** Events per batch in the short test. The long test multiplies it. */
  readonly count: number;
  /** Events per year in typical use. */
  readonly perYear: number;
  /** Whether it fills the nodes' log and history, which are then compacted after each batch. */
  readonly writes?: boolean;
  readonly capped?: CappedBuffer;
  /** Opens whatever stays open between batches, and registers its cleanup with `stack`. */
  start(lab: Lab, stack: AsyncDisposableStack): Promise<Started>;
}

/** A buffer that events add to, up to a fixed cap. */
interface CappedBuffer {
  readonly name: string;
  readonly bytesPerEvent: number;
  /** The number of events that fill it. After that, no growth is allowed. */
  readonly events: number;
}

export interface Started {
  /** Resolves when `count` events have finished. */
  repeat(count: number): Promise<unknown>;
  /** The processes to measure. By default, all nodes. */
  readonly probes?: readonly Probe[];
}

export const perYear = {
  everySecond: 365 * 24 * 3600,
  everyMinute: 365 * 24 * 60,
  hourly: 365 * 24,
  daily: 365,
  weekly: 52,
} as const;

export interface Plan {
  /** Events per batch. */
  readonly count: number;
  /** Events that ran before the first batch. */
  readonly earlier?: number;
  readonly window: number;
  readonly max: number;
}

export function measureActivity(
  lab: Lab,
  { writes, capped, repeat, probes = lab.nodes }: Activity & Started,
  { count, earlier = 0, window, max }: Plan,
): Promise<Growth[]> {
  const run = async (): Promise<void> => {
    await repeat(count);
    if (writes) await lab.compact();
  };
  const cappedBytes = capped && earlier + count < capped.events ? count * capped.bytesPerEvent : 0;
  return measureGrowth({ probes, run, window, max, cappedBytes });
}

let lastId = 0;

/** Calls `event` `count` times, a few at a time. Its argument never repeats, so it can be used for unique names. */
export async function times(
  count: number,
  event: (id: number) => Promise<unknown>,
  concurrency = 8,
): Promise<void> {
  let left = count;
  const work = async (): Promise<void> => {
    while (left > 0) {
      left -= 1;
      lastId += 1;
      await event(lastId);
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
}
