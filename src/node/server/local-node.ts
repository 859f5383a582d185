import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import type { Command, CommandOutcome } from '../kv/commands/command.ts';
import type { History, RevisionChange } from '../kv/history/history.ts';
import type { Retention } from '../kv/retention/retention.ts';
import type { Store } from '../kv/store.ts';
import type { StoreView } from '../kv/store-state.ts';
import type { StoreSummary } from '../kv/store-summary.ts';
import type { WriteCheck } from '../kv/write-check.ts';
import type { Leader } from '../raft/output.ts';
import type { LocalFreshness, RaftStatus } from '../raft/status.ts';
import type { PinnedViews } from '../runtime/memory/pinned-views.ts';
import type { MemoryPool } from '../runtime/memory/pool.ts';
import type { StoreQuota } from '../runtime/memory/store-quota.ts';
import type { Pacer } from '../runtime/pacer/pacer.ts';
import { poll } from '../runtime/poll.ts';
import type { Actor } from './actor.ts';

/** How long a call waits for a new cluster to raise its version. */
const versionWaitMs = 2000;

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
  /** False while the store has been dropped to free memory for loading a snapshot. */
  readonly hasStore: boolean;
  /** Returns a Raft server's client address. */
  clientAddressOf(server: { readonly id: string; readonly address: string }): string;
  /**
   * Reauthorizes the actor and proposes a command. `done` is called when the command is durable on a quorum and applied
   * locally. It runs inside the replica's loop, so it must be fast and must not throw. The error is OUTCOME_UNKNOWN if
   * the command may still commit, and UNIMPLEMENTED if a non-mokv member would not understand it.
   *
   * Commands submitted with the same `sequence` object are applied in submission order. Others may be reordered.
   * A `Chain` also stops at its first failure.
   */
  submit(
    actor: Actor,
    command: Command,
    done: (error: Error | undefined, outcome: CommandOutcome | undefined) => void,
    sequence?: object,
  ): void;
  /** Makes every later command pass `check` before this node proposes it. */
  checkWritesWith(check: WriteCheck): void;
  /** Resolves once this node has applied all writes acknowledged before the call. Rejects with NO_LEADER. */
  readBarrier(): Promise<void>;
  /**
   * The leader's store clock when it confirmed the last read barrier. Unlike `timeMs`, this is not an estimate and
   * cannot run ahead of the leader.
   */
  readonly barrierTimeMs: number;
  /** How far `timeMs` is ahead of this node's wall clock. */
  readonly aheadMs: number;
  /** Time since this node last proposed a batch; 0 unless it is the leader. */
  readonly elapsedMs: number;
  readonly quota: StoreQuota;
  readonly memory: MemoryPool;
  /** Tracks the memory pinned by point-in-time store views. Any view held across an await must be registered here. */
  readonly views: PinnedViews;
  readonly spools: { open(): Spool | undefined };
  /**
   * The store's revision, sizes, clocks, users and roles, but none of its contents. It keeps its last values while
   * `hasStore` is false. Do not cache this object: restoring a snapshot replaces it.
   */
  readonly summary: Omit<StoreSummary, 'history'> & {
    readonly history: Pick<History, 'compactedRevision' | 'compaction'>;
  };
  /**
   * Reauthorizes the actor and returns the current store. Do not keep it across an await; take a `view()` instead.
   * @throws like `reauthorize`, or UNAVAILABLE unless `hasStore`
   */
  read(actor: Actor): ReadableStore;
  /** Subscribes to store changes and returns an unsubscribe function. The listener must be fast and must not throw. */
  followChanges(listener: ChangeListener): () => void;
  status(): NodeStatus;
}

type ReadableStore = Pick<
  Store,
  | 'bytesIn'
  | 'get'
  | 'hasOverdue'
  | 'history'
  | 'lease'
  | 'leases'
  | 'outcomeOf'
  | 'query'
  | 'revision'
  | 'sessions'
  | 'stepsToViewAt'
  | 'view'
> & { readonly retention: Pick<Retention, 'rules' | 'kept' | 'ruleOf' | 'partsOf' | 'sinceOf'> };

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

/** Promise version of `LocalNode.submit`. */
export function propose(
  node: Pick<LocalNode, 'submit'>,
  actor: Actor,
  command: Command,
): Promise<CommandOutcome> {
  return new Promise((resolve, reject) =>
    node.submit(actor, command, (error, outcome) => (outcome ? resolve(outcome) : reject(error))),
  );
}

/**
 * Builds a view at a past revision, yielding to other calls. Undefined if the revision is in the future or before
 * `history.compactedRevision`.
 */
export function viewAt(
  node: LocalNode,
  actor: Actor,
  revision: number,
): Promise<StoreView | undefined> {
  return node.pacer.run(
    node.views.guard((track) => node.read(actor).stepsToViewAt(revision, track)),
  );
}

/** Whether this is a single-node cluster without hold-version, which raises its version on demand. */
function raisesVersionAlone(node: Pick<LocalNode, 'status'>): boolean {
  const { configuration, versionHolders } = node.status().raft;
  return configuration.servers.length === 1 && versionHolders.length === 0;
}

/** The cluster version that a new command can rely on. */
export function usableClusterVersion(node: Pick<LocalNode, 'status' | 'summary'>): number {
  return raisesVersionAlone(node) ? clusterVersions.current : node.summary.clusterVersion;
}

/** Whether the cluster has this version. Waits briefly, unless a member is known to prevent the upgrade. */
export async function reachesVersion(node: LocalNode, version: number): Promise<boolean> {
  const verdict = await poll(scaleTimeout(versionWaitMs, node), () => {
    if (usableClusterVersion(node) >= version) return true;
    const { versionHolders, peers } = node.status().raft;
    const hasOlderPeer = peers.some(({ clusterVersion = version }) => clusterVersion < version);
    return hasOlderPeer || versionHolders.length > 0 ? false : undefined;
  });
  return verdict ?? false;
}
