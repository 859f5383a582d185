import { setTimeout as delay } from 'node:timers/promises';
import type { KvClient } from '../../../src/client/index.ts';

const limits = {
  /** Maximum sets in flight. Provides backpressure when the machine stalls. */
  inFlightMax: 1000,
} as const;

export interface SteadyLoad {
  readonly keys: number;
  readonly valueBytes: number;
  readonly setsPerSecond: number;
}

/**
 * Writes keys at an even rate, so that most sets get their own log entry, which is the worst case for memory. Resolves
 * with the number of sets once `signal` is aborted, and rejects if a set fails.
 */
export async function steadySets(
  client: KvClient,
  { keys, valueBytes, setsPerSecond }: SteadyLoad,
  signal: AbortSignal,
): Promise<number> {
  const value = Buffer.alloc(valueBytes, 'v');
  const inFlight = new Set<Promise<unknown>>();
  const startedMs = performance.now();
  let sets = 0;
  while (!signal.aborted) {
    const due = ((performance.now() - startedMs) * setsPerSecond) / 1000;
    for (; sets < due && inFlight.size < limits.inFlightMax; sets += 1) {
      const set = client.set(`user:${sets % keys}`, value).finally(() => inFlight.delete(set));
      inFlight.add(set);
    }
    await Promise.race([delay(1), ...inFlight]);
  }
  await Promise.all(inFlight);
  return sets;
}
