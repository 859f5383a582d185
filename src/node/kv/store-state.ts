import type { ClusterIdentity } from '../../shared/cluster/cluster-identity.ts';
import { ClientSessions, type SessionsView } from './client-sessions.ts';
import type { CommandOutcome } from './commands/command.ts';
import { type HistoryState, noHistory, type RevisionChange } from './history/history.ts';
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
  /** The cluster of this store, and the version that its log follows; undefined until the log names them. */
  readonly cluster: ClusterIdentity | undefined;
  /** The clock of the state machine: the highest time of a batch so far, Unix milliseconds. */
  readonly timeMs: number;
  /** The clock that leases run by (keyspace.ts). */
  readonly leaseClockMs: number;
  readonly timeline: Timeline;
  readonly limits: StateLimits;
  readonly history: HistoryState;
  readonly retention: Retention;
  readonly subjects: Subjects;
  /** The last id that the store chose for a lease. */
  readonly lastLeaseId: number;
  readonly leases: LeaseTerms;
  readonly sessions: ClientSessions;
  readonly staged: StagedRestore;
}

/** The whole state at one moment, as a snapshot holds it. */
export interface StateView extends Omit<StoreState, 'sessions'> {
  readonly sessions: SessionsView;
}

/** What one entry of the log did. */
export interface AppliedEntry {
  /** One for each command. */
  readonly outcomes: readonly CommandOutcome[];
  /** One for each revision. An entry with a restore has only the changes after it. */
  readonly changes: readonly RevisionChange[];
  /** A restore replaced all keys, and is not among the changes. */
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

/** The store at one moment. Its readers see no later write, and delay none. */
export interface StoreView extends KeyReads {
  readonly appliedIndex: number;
  readonly revision: number;
  readonly timeline: Timeline;
  readonly retention: Retention;
  readonly subjects: Subjects;
  /** The hash of every command applied so far (running-hash.ts), equal on all nodes at the same index. */
  readonly appliedHash: bigint;
  /** When a lease ends unless it is kept alive, Unix milliseconds; undefined when there is none with this id. */
  leaseEndMs(id: number): number | undefined;
  /** Undefined until the log names the cluster. */
  readonly cluster: ClusterIdentity | undefined;
}

/** A view that can be drained without a change of the original. O(1). */
export function cloneView(view: StoreView): StoreView {
  return { ...view, ...readsOf(view.items.clone()), retention: view.retention.clone() };
}

/** The trees that a view or a state keeps in memory. */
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
