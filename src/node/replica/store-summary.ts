import { loadingSnapshot } from '../../shared/cluster/leader-errors.ts';
import type { Store } from '../kv/store.ts';

/**
 * What a node knows of its store at all times. While it has dropped the store to load a snapshot, these are the last
 * values of that store, like those of any lagging follower.
 */
export type StoreSummary = Pick<
  Store,
  | 'appliedIndex'
  | 'revision'
  | 'keys'
  | 'leaseCount'
  | 'bytes'
  | 'footprint'
  | 'stagedBytes'
  | 'stagedFootprint'
  | 'historyBytes'
  | 'sessionsBytes'
  | 'timeMs'
  | 'leaseClockMs'
  | 'clusterVersion'
  | 'limits'
  | 'subjects'
  | 'history'
>;

/** A copy that keeps no contents in memory. Reading events from its history throws UNAVAILABLE. */
export function summaryOf(store: Store): StoreSummary {
  const { compactedRevision, compaction } = store.history;
  return {
    appliedIndex: store.appliedIndex,
    revision: store.revision,
    keys: store.keys,
    leaseCount: store.leaseCount,
    bytes: store.bytes,
    footprint: store.footprint,
    stagedBytes: store.stagedBytes,
    stagedFootprint: store.stagedFootprint,
    historyBytes: store.historyBytes,
    sessionsBytes: store.sessionsBytes,
    timeMs: store.timeMs,
    leaseClockMs: store.leaseClockMs,
    clusterVersion: store.clusterVersion,
    limits: store.limits,
    subjects: store.subjects,
    history: { compactedRevision, compaction, since: unavailable, eventsAt: unavailable },
  };
}

function unavailable(): never {
  throw loadingSnapshot();
}
