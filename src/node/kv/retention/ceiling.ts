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
 * Runs a command. If the store is then above its ceiling, drops just enough retained versions of deleted keys to offset
 * the command's growth. A ceiling that is too low, e.g. from a misconfigured member, therefore erases nothing by
 * itself. This runs in the state machine because a purge proposed by the leader would lag behind pipelined deletes.
 */
export function withinCeiling<Outcome>(store: BoundedStore, command: () => Outcome): Outcome {
  const { retention } = store;
  const { ceiling } = store.limits;
  if (ceiling === undefined || retention.rules.length === 0) return command();
  const before = { bytes: store.bytes, footprint: store.footprint };
  const outcome = command();
  // Skipped after a restore, which replaces `store.retention` and is admitted as a whole.
  while (retention === store.retention && retention.hasDeleted) {
    const { bytes, footprint } = store;
    const isAbove = isLarger(footprint, ceiling) && bytes >= ceiling.storeBytes;
    const hasGrown = isLarger(footprint, before.footprint) || bytes > before.bytes;
    if (!isAbove || !hasGrown) break;
    retention.dropFirstDeleted(store.timeMs);
  }
  return outcome;
}
