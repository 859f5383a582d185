import type { Store } from '../../src/node/kv/store.ts';
import type { TrustChange } from '../../src/node/kv/trust.ts';
import type { MemberChanges } from '../../src/node/membership/member-changes.ts';
import type { SnapshotMeta } from '../../src/node/raft/entry.ts';
import type { RaftMessage, RaftRequest, RaftResponse } from '../../src/node/raft/messages.ts';
import type { Output } from '../../src/node/raft/output.ts';
import type { DurableState, Write } from '../../src/node/raft/persistence.ts';
import type { Raft } from '../../src/node/raft/raft.ts';
import type { Done, ReplicaDisk, ReplicaObserver } from '../../src/node/replica/ports.ts';
import type { Replica } from '../../src/node/replica/replica.ts';
import type { LocalNode } from '../../src/node/server/local-node.ts';
import type { StoreReads } from '../../src/node/server/store/store-reads.ts';
import type { Watch, WatchEncoder } from '../../src/node/server/watch/watch.ts';
import type { WatchHub } from '../../src/node/server/watch/watch-hub.ts';
import type { Administration } from '../../src/node/start/administration.ts';
import type { ChangeFeed } from '../../src/node/start/local-node.ts';
import type { LogView } from './checkers/log-view.ts';
import type { CrashPoint, DiskFailure, GossipDistortion } from './faults/fault.ts';
import type { Clock } from './machine/clock.ts';
import type { Marks } from './marks.ts';
import type { KnownAddresses } from './network/known-addresses.ts';
import type { Links } from './network/links.ts';
import type { Pool } from './network/pool.ts';
import type { Profile } from './profile.ts';
import type { Rng } from './rng.ts';
import type { Scheduler } from './scheduler.ts';
import type { Directory } from './system/files.ts';
import type { Trace } from './trace.ts';

/** State shared by all components of a simulation run. */
export interface World {
  readonly profile: Profile;
  readonly scheduler: Scheduler;
  readonly trace: Trace;
  readonly marks: Marks;
  readonly rng: { readonly net: Rng; readonly disk: Rng; readonly process: Rng };
  readonly network: SimNetwork;
  readonly gossip: SimGossip;
  readonly watch: Observer;
  /** All machines, including the removed ones. */
  readonly machines: readonly SimMachine[];
  readonly knownAddresses: KnownAddresses;
  /** Allocates a previously unused address. */
  newAddress(): string;
  machineAt(address: string): SimMachine | undefined;
}

/**
 * ```
 * down --start--> up --crash, disk error--> down        down --start on damaged data--> damaged
 * any --retire--> retired --start--> up (a removed server that comes back)
 * ```
 */
export type Condition = 'down' | 'up' | 'corrupted' | 'retired' | 'displaced';

/** Active disk faults. Times are virtual. */
export interface DiskFaults {
  slowMs: number;
  slowUntil: number;
  stalledUntil: number;
  /** The error to inject into the next log or snapshot write. */
  failure: DiskFailure | undefined;
}

/** The state that a node recovers from disk at startup. */
export interface RecoveredState {
  readonly durable: DurableState;
  readonly store: Store;
}

/** The settings in a machine's configuration file that concern membership. */
export interface Setup {
  readonly bootstrap: boolean;
  readonly founders: readonly string[];
  readonly nonVoter: boolean;
  readonly priority: number;
}

export interface SimMachine {
  readonly id: string;
  readonly setup: Setup;
  readonly address: string;
  /** The machine's zero-based index in the run. */
  readonly number: number;
  readonly clock: Clock;
  readonly faults: DiskFaults;
  /** The root directory of the machine's disk. */
  readonly root: Directory;
  readonly process: RunningProcess | undefined;
  readonly condition: Condition;
  /** Whether a fault has corrupted the disk, in which case the node may refuse to start. */
  readonly isCorrupted: boolean;
  readonly isBlank: boolean;
  readonly clusterVersion: number;
  readonly holdsVersion: boolean;
  lateTimersMs(): number;
  /** Crashes the machine if a crash is armed at this point. Returns whether it crashed. */
  reached(point: CrashPoint): boolean;
  failed(process: RunningProcess, error: unknown): void;
  /** Called when the node has learned that the directory `by` replaced the one that it runs on. */
  replaced(process: RunningProcess, by: string): void;
}

export interface RunningProcess {
  readonly machine: SimMachine;
  /** The highest cluster version that this process supports. */
  readonly clusterVersion: number;
  readonly hasDirectoryId: boolean;
  readonly raft: Raft;
  /** Undefined on an outsider, which is in no gossip pool. */
  readonly membership: SimMembership | undefined;
  readonly isDrained: boolean;
  /** Whether the node got its current term through an operator's leadership transfer. */
  readonly isChosen: boolean;
  readonly replica: Replica;
  readonly disk: SnapshotReceivingDisk;
  readonly node: LocalNode;
  readonly reads: StoreReads;
  readonly watchHub: WatchHub & { watchOf(encoder: WatchEncoder): Watch | undefined };
  /** Whether the node considers itself caught up with all writes acknowledged before it started. */
  readonly hasCaughtUp: boolean;
  /** The store's change feed, for watchers. */
  readonly changes: ChangeFeed;
  /** Response callbacks for inbound requests, keyed by the RPC ID assigned on arrival. */
  readonly inbound: Map<number, (response: RaftResponse) => void>;
  readonly isAlive: boolean;
  readonly isPaused: boolean;
  /** When the process last resumed from a pause, in virtual time. */
  readonly awakeSinceMs: number;
  run(work: () => void): void;
  /** Like `run`, but for production code that settles promises or sets timers. */
  enter(work: () => void): void;
  /** Runs async production code. A MokvError is passed to `done`; any other error fails the run. */
  call<Result>(work: () => Promise<Result | undefined>, done: Done<Result>): void;
  receive(message: RaftRequest | RaftResponse): void;
  nextInboundId(): number;
}

/** What an operator can ask of a node. */
export interface SimMembership {
  readonly changes: MemberChanges;
  readonly administration: Administration;
  readonly pool: Pool;
  /** Commits a change to the list of invited nodes. */
  commitTrust(trust: TrustChange): Promise<void>;
}

export interface SimGossip {
  join(process: RunningProcess, pool: Pool): void;
  distort(machine: SimMachine, how: GossipDistortion, forMs: number): void;
  heal(): void;
}

export interface SnapshotReceivingDisk extends ReplicaDisk {
  /** The duration of the last write or of the write in flight, whichever is longer, by the machine's clock. */
  readonly writeMs: number;
  /** Saves a fully received snapshot from a peer. Calls `done` once the file is durable. */
  receiveSnapshot(meta: SnapshotMeta, payload: Buffer, done: Done<void>): void;
  readSnapshot(meta: SnapshotMeta, done: Done<Buffer>): void;
}

export interface SimNetwork {
  readonly links: Links;
  send(process: RunningProcess, message: RaftMessage): void;
  latencyMs(): number;
  processDied(process: RunningProcess): void;
  opened(connection: Connection): void;
  closed(connection: Connection): void;
  /** Whether the machine still has a connection to the process. */
  connects(dialer: SimMachine, process: RunningProcess): boolean;
  /** Whether a small request from the machine would get a response from the process. */
  canAsk(from: SimMachine, process: RunningProcess): boolean;
  /** Registers a stream that is waiting on a blocked link, to be resumed when a link may have reopened. */
  hold(waiting: { resumeHeld(): void }): void;
}

/** The parts of a stream that the network needs to inject faults. */
export interface Connection {
  readonly dialer: SimMachine;
  readonly acceptor: SimMachine;
  /** The process that serves the connection. Undefined until the first bytes arrive. */
  readonly process: RunningProcess | undefined;
  reset(): void;
  resetIfStalled(): void;
  /** Drops responses from now on. In-flight requests are still delivered. */
  closeDialer(): void;
}

/** Receives every simulation event and throws a Violation if an invariant is broken. */
export interface Observer {
  started(machine: SimMachine, found: RecoveredState): void;
  failedToStart(machine: SimMachine, error: Error): void;
  /** Called when the machine's disk is wiped. Returns a function to call if that disk is put back after another wipe. */
  wiped(machine: SimMachine): () => void;
  /** Called when an image is made of the machine's disk. Returns a function to call when it is restored. */
  imaged(machine: SimMachine): () => void;
  /** Called when a node stops because its data directory was replaced. */
  replaced(machine: SimMachine, directoryId: string | undefined): void;
  /** Whether the committed cluster version records data directories. */
  readonly recordsDirectories: boolean;
  diskOf(machine: SimMachine): LogView;
  died(process: RunningProcess): void;
  crashedAt(machine: SimMachine, point: CrashPoint): void;
  received(process: RunningProcess, message: RaftMessage): void;
  sent(process: RunningProcess, message: RaftMessage): void;
  outputTaken(process: RunningProcess, output: Output): void;
  /** Called before the Raft core handles a message. */
  stepped(process: RunningProcess, message: RaftMessage): void;
  readRequested(process: RunningProcess, id: number): void;
  writeStarted(process: RunningProcess, write: Write): void;
  writeDurable(machine: SimMachine, write: Omit<Write, 'sequence'>): void;
  snapshotWritten(process: RunningProcess, meta: SnapshotMeta, store: Store): void;
  snapshotLoaded(process: RunningProcess, meta: SnapshotMeta, store: Store): void;
  leads(process: RunningProcess): boolean;
  /** Called after the process has handled an event. */
  processRan(process: RunningProcess): void;
  observerOf(process: RunningProcess): ReplicaObserver;
}
