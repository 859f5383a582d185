import { type Footprint, isLarger } from '../footprint.ts';
import type { StateLimits } from '../state-limits.ts';
import type { Retention } from './retention.ts';

interface BoundedStore {
  readonly bytes: number;
  readonly footprint: Footprint;
  readonly limits: StateLimits;
  readonly retention: Retention;
  readonly timeMs: number;
}

/**
 * Runs a command. If that leaves the store above its ceiling, retained versions of deleted keys make up for what it has
 * added. No more are dropped, so a ceiling that is too low, such as that of a misconfigured member, erases nothing by itself.
 */
export function withinCeiling<Outcome>(store: BoundedStore, command: () => Outcome): Outcome {
  const { retention } = store;
  const { ceiling } = store.limits;
  if (ceiling === undefined || retention.rules.length === 0) return command();
  const before = { bytes: store.bytes, footprint: store.footprint };
  const outcome = command();
  // A restore replaces the retention, and is admitted as a whole.
  while (retention === store.retention && retention.hasDeleted) {
    const { bytes, footprint } = store;
    const isAbove = isLarger(footprint, ceiling) && bytes >= ceiling.storeBytes;
    const hasGrown = isLarger(footprint, before.footprint) || bytes > before.bytes;
    if (!isAbove || !hasGrown) break;
    retention.dropFirstDeleted(store.timeMs);
  }
  return outcome;
}
