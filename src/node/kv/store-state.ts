import type { ClusterIdentity } from '../../shared/cluster/cluster-identity.ts';
import { ClientSessions, type SessionsView } from './client-sessions.ts';
import type { CommandOutcome } from './commands/command.ts';
import {
  type HistoryState,
  type HistoryView,
  noHistory,
  type RevisionChange,
} from './history/history.ts';
import { type LeaseTerms, noLeases } from './leases.ts';
import { Retention } from './retention/retention.ts';
import { emptyHash } from './running-hash.ts';
import { StagedRestore } from './staged-restore.ts';
import { defaultStateLimits, type StateLimits } from './state-limits.ts';
import { noSubjects, type Subjects } from './subjects.ts';
import { steadyTimeline, type Timeline } from './time/timeline.ts';
import { Items, type ItemsView } from './tree/items.ts';
import type { Tree } from './tree/unshared-bytes.ts';

/** The whole replicated state. */
export interface StoreState {
  readonly items: Items;
  readonly revision: number;
  readonly appliedIndex: number;
  readonly appliedHash: number;
  /** The cluster ID and cluster version. Undefined until a log entry sets them. */
  readonly cluster: ClusterIdentity | undefined;
  /** State machine time: the highest batch timestamp so far, in Unix milliseconds. */
  readonly timeMs: number;
  /** The clock used for lease expiry. It advances only while the cluster has a leader (keyspace.ts). */
  readonly leaseClockMs: number;
  readonly timeline: Timeline;
  readonly limits: StateLimits;
  readonly history: HistoryState;
  readonly retention: Retention;
  readonly subjects: Subjects;
  /** The last lease ID assigned by the store. */
  readonly lastLeaseId: number;
  readonly leases: LeaseTerms;
  readonly sessions: ClientSessions;
  readonly staged: StagedRestore;
}

/** A point-in-time view of everything a snapshot contains. */
export interface StateView extends Omit<StoreState, 'sessions'> {
  readonly history: HistoryView;
  readonly sessions: SessionsView;
}

/** The result of applying one log entry. */
export interface AppliedEntry {
  /** One outcome per command. */
  readonly outcomes: readonly CommandOutcome[];
  /** One change per revision. If the entry finishes a restore, only the changes after the restore are included. */
  readonly changes: readonly RevisionChange[];
  /** Whether a restore replaced all keys. The restore is not listed in `changes`. */
  readonly restored: boolean;
}

interface KeyReads extends Omit<ItemsView, 'size'> {
  readonly keys: number;
  readonly items: Pick<Items, 'clone' | 'drain' | 'root'>;
}

export function readsOf(items: Items): KeyReads {
  return {
    keys: items.size,
    items,
    get: (key) => items.get(key),
    count: (start, end) => items.count(start, end),
    entries: (start, end) => items.entries(start, end),
  };
}

/** A point-in-time view of the store. Readers neither see nor block later writes. */
export interface StoreView extends KeyReads {
  readonly appliedIndex: number;
  readonly revision: number;
  readonly timeline: Timeline;
  readonly retention: Retention;
  readonly subjects: Subjects;
  /** The hash of every command applied so far (running-hash.ts), equal on all nodes at the same index. */
  readonly appliedHash: bigint;
  /** When the lease expires unless renewed, in Unix milliseconds. Undefined if the lease does not exist. */
  leaseExpiresAtMs(id: number): number | undefined;
  /** Undefined until a log entry sets the cluster identity. */
  readonly cluster: ClusterIdentity | undefined;
}

/** Returns an O(1) copy that can be drained without affecting the original. */
export function cloneView(view: StoreView): StoreView {
  return { ...view, ...readsOf(view.items.clone()), retention: view.retention.clone() };
}

/** Returns the B-trees that a `StoreView` or `StateView` keeps in memory. */
export function treesOf({ items, retention }: { items: Tree; retention: Retention }): Tree[] {
  return [items, retention.kept];
}

export function emptyState(): StoreState {
  return {
    items: new Items(),
    revision: 0,
    appliedIndex: 0,
    appliedHash: emptyHash,
    cluster: undefined,
    timeMs: 0,
    leaseClockMs: 0,
    timeline: steadyTimeline(0),
    limits: defaultStateLimits,
    history: noHistory(0),
    retention: new Retention(),
    subjects: noSubjects,
    lastLeaseId: 0,
    leases: noLeases(),
    sessions: new ClientSessions(),
    staged: new StagedRestore(),
  };
}
