import { loadingSnapshotError } from '../../shared/cluster/leader-errors.ts';
import type { Store } from './store.ts';

/**
 * Store metadata that stays available while a follower installs a snapshot, for which it first discards its store.
 * Until the snapshot is loaded, the summary reports the old store's last values, so the node looks like any lagging
 * follower.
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

/** Returns a copy that does not retain the store's contents. Reading events from its history throws UNAVAILABLE. */
export function summarizeStore(store: Store): StoreSummary {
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
  throw loadingSnapshotError();
}
