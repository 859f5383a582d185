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
 * Runs a command. If the store then exceeds its memory ceiling, evicts retained versions of deleted keys. Only enough
 * are evicted to offset the growth caused by this command, so setting the ceiling too low (e.g. on a misconfigured
 * member) does not by itself erase any data.
 *
 * Eviction runs inside the state machine. If the leader proposed separate purge commands instead, they would fall
 * behind a client that pipelines deletes, each of which leaves a retained version.
 */
export function enforceCeiling<Outcome>(store: BoundedStore, command: () => Outcome): Outcome {
  const { retention } = store;
  const { ceiling } = store.limits;
  if (ceiling === undefined || retention.rules.length === 0) return command();
  const before = { bytes: store.bytes, footprint: store.footprint };
  const outcome = command();
  // Drop nothing if the command finished a restore (which replaces `store.retention`): the restored data has already
  // passed the quota check as a whole.
  while (retention === store.retention && retention.hasDeleted) {
    const { bytes, footprint } = store;
    const isAbove = isLarger(footprint, ceiling) && bytes >= ceiling.storeBytes;
    const hasGrown = isLarger(footprint, before.footprint) || bytes > before.bytes;
    if (!isAbove || !hasGrown) break;
    retention.dropFirstDeleted(store.timeMs);
  }
  return outcome;
}
