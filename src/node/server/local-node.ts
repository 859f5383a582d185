import type { ByteString } from '../../shared/keys/byte-string.ts';
import type { ClientSession } from '../kv/client-sessions.ts';
import type { Command, CommandOutcome, Query, RequestKey } from '../kv/commands/command.ts';
import type { History, RevisionChange } from '../kv/history/history.ts';
import type { Lease } from '../kv/leases.ts';
import type { Retention } from '../kv/retention/retention.ts';
import type { StoreView } from '../kv/store-state.ts';
import type { Subjects } from '../kv/subjects.ts';
import type { Item } from '../kv/tree/items.ts';
import type { PinnedViews } from '../memory/pinned-views.ts';
import type { MemoryPool } from '../memory/pool.ts';
import type { StoreQuota } from '../memory/store-quota.ts';
import type { Pacer } from '../pacer/pacer.ts';
import type { Leader } from '../raft/output.ts';
import type { OwnCurrency, RaftStatus } from '../raft/status.ts';

/** The clock by which keys expire. */
export interface StoreClock {
  /** Unix milliseconds. It stays ahead of the wall clock once a leader has logged a time that was. */
  readonly timeMs: number;
}

/** What the services need of the node; start/local-node.ts has the real one. */
export interface LocalNode extends StoreClock {
  readonly id: string;
  readonly pacer: Pacer;
  /** Undefined while its cluster has no id, or this node does not know it yet. */
  readonly clusterId: string | undefined;
  /** May be this node. Undefined while none is known. */
  readonly leader: Leader | undefined;
  readonly term: number;
  /** The timeout in force. The time for an election, or for an answer of the leader, grows with it. */
  readonly electionTimeoutMs: number;
  /** The same as in `status()`, which costs more. */
  readonly currency: OwnCurrency;
  /** It follows, and is behind, outvoted, or has a much slower disk than the others. The leader answers its reads. */
  readonly isHeldUp: boolean;
  /** Its contents differ from those of the majority, so nothing may be answered from them. */
  readonly isOutvoted: boolean;
  /**
   * False while it loads a snapshot that did not fit next to its store. Reading keys, leases, sessions, retention or
   * events then throws UNAVAILABLE. Revisions, sizes, clocks and subjects keep their last values.
   */
  readonly hasStore: boolean;
  /** Where clients reach a server of the Raft configuration. */
  clientAddressOf(server: { readonly id: string; readonly address: string }): string;
  /**
   * Resolves when the command is durable on a quorum and applied here.
   * Rejects with NOT_LEADER, NO_LEADER or RESOURCE_EXHAUSTED when it was certainly not proposed, with
   * UNIMPLEMENTED when a member of the cluster is no mokv node and would not understand the command, and
   * with OUTCOME_UNKNOWN when it may still commit.
   */
  propose(command: Command): Promise<CommandOutcome>;
  /**
   * Like `propose`, without a promise. `done` runs in the turn of the replica: it must not throw or take long. Only
   * commands with the same `sequence` are sure to be applied in the order of these calls.
   */
  submit(
    command: Command,
    done: (error: Error | undefined, outcome: CommandOutcome | undefined) => void,
    sequence?: object,
  ): void;
  /** Resolves when this node has applied everything acknowledged before the call; else NO_LEADER. */
  readBarrier(): Promise<void>;
  /** The leader's clock when it confirmed the last barrier. Unlike `timeMs`, it is no estimate that could be ahead. */
  readonly barrierTimeMs: number;
  /** How far `timeMs` is ahead of this node's wall clock. */
  readonly aheadMs: number;
  readonly revision: number;
  /** When the last applied batch was proposed, by the store clock, Unix milliseconds; 0: none was. */
  readonly lastBatchMs: number;
  /** The clock that leases run by, at that batch. */
  readonly leaseClockMs: number;
  /** The time since the last batch that this node proposed; 0 unless it leads. */
  readonly elapsedMs: number;
  /** The rules that the store follows. */
  readonly clusterVersion: number;
  /** Bytes of the keys and values in the store. */
  readonly storeBytes: number;
  readonly quota: StoreQuota;
  readonly memory: MemoryPool;
  /** Whoever keeps a view across a pause registers it here. */
  readonly views: PinnedViews;
  readonly spools: { open(): Spool | undefined };
  get(key: ByteString): Item | undefined;
  /** Whether the store has a key from `start` to before `end` whose time to live is over at `timeMs`. */
  hasOverdue(start: ByteString, end: ByteString | undefined, timeMs: number): boolean;
  /** The store as it stands, unaffected by later writes. O(1). */
  view(): StoreView;
  /**
   * The store as it was at a revision, made with pauses for other calls; undefined when that is before
   * `history.compactedRevision` or still to come.
   */
  viewAt(revision: number): Promise<StoreView | undefined>;
  /** Ask anew each time: a restored snapshot has another one. */
  readonly history: History;
  /** Like the history. A view has one that does not change. */
  readonly retention: Pick<Retention, 'rules' | 'kept' | 'ruleOf' | 'partsOf' | 'sinceOf'>;
  /** Another object after each change. After a snapshot or a restore with users, each subject is another one, too. */
  readonly subjects: Subjects;
  /** Until the returned function is called. The listener must not throw and not take long. */
  followChanges(listener: ChangeListener): () => void;
  /** Asks the store as it stands. */
  query(query: Query): CommandOutcome;
  /** The name is an id or an alias. */
  lease(name: number | string): Lease | undefined;
  leases(): Iterable<Lease>;
  /** What was answered to a request, if it is remembered. */
  outcomeOf(request: Pick<RequestKey, 'client' | 'sequence'>): CommandOutcome | undefined;
  /** As they stand, unaffected by later writes. */
  sessions(): Iterable<ClientSession>;
  status(): NodeStatus;
}

/** A first-in, first-out queue of chunks on disk. */
export interface Spool {
  /** The chunks that are written and not yet read. */
  readonly length: number;
  /** Rejects if the disk has no room. The earlier chunks can still be read then. */
  write(chunk: Uint8Array): Promise<void>;
  read(): Promise<Buffer>;
  close(): void;
}

export interface ChangeListener {
  /** Right after they were applied, in order, without a gap; all in `history` already. */
  changed(changes: readonly RevisionChange[]): void;
  /** A snapshot took the place of the store. Its history may have what changed in between. */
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
