import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import type { ByteString } from '../../shared/keys/byte-string.ts';
import type { ClientSession } from '../kv/client-sessions.ts';
import type { Command, CommandOutcome, Query, RequestKey } from '../kv/commands/command.ts';
import type { History, RevisionChange } from '../kv/history/history.ts';
import type { Lease } from '../kv/leases.ts';
import type { Retention } from '../kv/retention/retention.ts';
import type { StoreView } from '../kv/store-state.ts';
import type { Subjects } from '../kv/subjects.ts';
import type { Item } from '../kv/tree/items.ts';
import type { Leader } from '../raft/output.ts';
import type { LocalFreshness, RaftStatus } from '../raft/status.ts';
import type { PinnedViews } from '../runtime/memory/pinned-views.ts';
import type { MemoryPool } from '../runtime/memory/pool.ts';
import type { StoreQuota } from '../runtime/memory/store-quota.ts';
import type { Pacer } from '../runtime/pacer/pacer.ts';

/** The clock used for key expiry. */
export interface StoreClock {
  /**
   * Current time in Unix milliseconds. Stays ahead of the wall clock if a leader has written a future timestamp to the
   * log.
   */
  readonly timeMs: number;
}

/** The services' interface to the node, implemented in start/local-node.ts. */
export interface LocalNode extends StoreClock {
  readonly id: string;
  readonly pacer: Pacer;
  /** Undefined until the cluster has an ID and this node has learned it. */
  readonly clusterId: string | undefined;
  /** The current leader, possibly this node. Undefined if unknown. */
  readonly leader: Leader | undefined;
  readonly term: number;
  /** The effective election timeout. Waits for elections and for leader responses scale with it. */
  readonly electionTimeoutMs: number;
  /** How up to date this node is. Cheaper than reading it from `status()`. */
  readonly freshness: LocalFreshness;
  /**
   * True on a follower that is behind, has diverged, or has a much slower disk than its peers. Its reads go to the
   * leader.
   */
  readonly isTooSlowForReads: boolean;
  /** True if this node's data has diverged from the majority and must not be served. */
  readonly isDiverged: boolean;
  /**
   * False while the store has been dropped to free memory for loading a snapshot. Reading keys, leases, sessions,
   * retention or events then throws UNAVAILABLE. Revisions, sizes, clocks and subjects keep their last values.
   */
  readonly hasStore: boolean;
  /** Returns a Raft server's client address. */
  clientAddressOf(server: { readonly id: string; readonly address: string }): string;
  /**
   * Resolves when the command is durable on a quorum and applied locally.
   * Rejects with NOT_LEADER, NO_LEADER or RESOURCE_EXHAUSTED if it was definitely not proposed, UNIMPLEMENTED if a
   * non-mokv member would not understand it, and OUTCOME_UNKNOWN if it may still commit.
   */
  propose(command: Command): Promise<CommandOutcome>;
  /**
   * Callback version of `propose`. `done` runs inside the replica's loop, so it must be fast and must not throw.
   * Commands submitted with the same `sequence` object are applied in submission order. Others may be reordered.
   */
  submit(
    command: Command,
    done: (error: Error | undefined, outcome: CommandOutcome | undefined) => void,
    sequence?: object,
  ): void;
  /** Resolves once this node has applied all writes acknowledged before the call. Rejects with NO_LEADER. */
  readBarrier(): Promise<void>;
  /**
   * The leader's store clock when it confirmed the last read barrier. Unlike `timeMs`, this is not an estimate and
   * cannot run ahead of the leader.
   */
  readonly barrierTimeMs: number;
  /** How far `timeMs` is ahead of this node's wall clock. */
  readonly aheadMs: number;
  readonly revision: number;
  /** Store clock time at which the last applied batch was proposed, in Unix milliseconds; 0 if there is none. */
  readonly lastBatchMs: number;
  /** The clock used for lease expiry, as of the last applied batch. It advances only while the cluster has a leader. */
  readonly leaseClockMs: number;
  /** Time since this node last proposed a batch; 0 unless it is the leader. */
  readonly elapsedMs: number;
  /** The cluster version, which determines the store's enabled features. */
  readonly clusterVersion: number;
  /** Total size of the keys and values in the store. */
  readonly storeBytes: number;
  readonly quota: StoreQuota;
  readonly memory: MemoryPool;
  /** Tracks the memory pinned by point-in-time store views. Any view held across an await must be registered here. */
  readonly views: PinnedViews;
  readonly spools: { open(): Spool | undefined };
  get(key: ByteString): Item | undefined;
  /** Whether any key in [`start`, `end`) has expired by `timeMs` but is not deleted yet. */
  hasOverdue(start: ByteString, end: ByteString | undefined, timeMs: number): boolean;
  /** Returns a view of the current store, unaffected by later writes. O(1). */
  view(): StoreView;
  /**
   * Builds a view at a past revision, yielding to other calls. Undefined if the revision is in the future or before
   * `history.compactedRevision`.
   */
  viewAt(revision: number): Promise<StoreView | undefined>;
  /** The store's recent changes. Do not cache this object: restoring a snapshot replaces it. */
  readonly history: History;
  /**
   * Retention rules and retained versions. Do not cache this object: restoring a snapshot replaces it. Use `view()` for
   * a stable copy.
   */
  readonly retention: Pick<Retention, 'rules' | 'kept' | 'ruleOf' | 'partsOf' | 'sinceOf'>;
  /**
   * The cluster's users and roles. This object is replaced on every change. Loading a snapshot, or restoring a backup
   * with users, also replaces every user and role object in it.
   */
  readonly subjects: Subjects;
  /** Subscribes to store changes and returns an unsubscribe function. The listener must be fast and must not throw. */
  followChanges(listener: ChangeListener): () => void;
  /** Runs a read-only query against the current local store. */
  query(query: Query): CommandOutcome;
  /** Looks up a lease by ID or alias. */
  lease(name: number | string): Lease | undefined;
  leases(): Iterable<Lease>;
  /** Returns a request's recorded outcome, if it is still retained. */
  outcomeOf(request: Pick<RequestKey, 'client' | 'sequence'>): CommandOutcome | undefined;
  /** Returns the current client sessions, unaffected by later writes. */
  sessions(): Iterable<ClientSession>;
  status(): NodeStatus;
}

/** A first-in, first-out queue of chunks on disk. */
export interface Spool {
  /** Number of chunks written but not yet read. */
  readonly length: number;
  /** Rejects if the disk is full. Earlier chunks remain readable. */
  write(chunk: Uint8Array): Promise<void>;
  read(): Promise<Buffer>;
  close(): void;
}

export interface ChangeListener {
  /** Called right after changes are applied and added to `history`, in order and without gaps. */
  changed(changes: readonly RevisionChange[]): void;
  /**
   * Called when a snapshot has replaced the store. `changed` is not called for the revisions that the snapshot covers,
   * but they may be available in the new `history`.
   */
  restored(): void;
}

export interface NodeStatus {
  readonly raft: RaftStatus;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly keys: number;
  readonly leases: number;
  readonly storeBytes: number;
}

/** Whether this is a single-node cluster without hold-version, which raises its version on demand. */
export function raisesVersionAlone(node: Pick<LocalNode, 'status'>): boolean {
  const { configuration, versionHolders } = node.status().raft;
  return configuration.servers.length === 1 && versionHolders.length === 0;
}

/** The cluster version that a new command can rely on. */
export function usableClusterVersion(node: Pick<LocalNode, 'status' | 'clusterVersion'>): number {
  return raisesVersionAlone(node) ? clusterVersions.current : node.clusterVersion;
}
