import type { Store } from '../../src/node/kv/store.ts';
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
import type { ChangeFeed } from '../../src/node/start/local-node.ts';
import type { LogView } from './checkers/log-view.ts';
import type { Dice } from './dice.ts';
import type { CrashPoint, DiskFailure } from './faults/fault.ts';
import type { Clock } from './machine/clock.ts';
import type { Marks } from './marks.ts';
import type { KnownAddresses } from './network/known-addresses.ts';
import type { Links } from './network/links.ts';
import type { Profile } from './profile.ts';
import type { Scheduler } from './scheduler.ts';
import type { Directory } from './system/files.ts';
import type { Trace } from './trace.ts';

/** What the parts of one run share. */
export interface World {
  readonly profile: Profile;
  readonly scheduler: Scheduler;
  readonly trace: Trace;
  readonly marks: Marks;
  readonly dice: { readonly net: Dice; readonly disk: Dice; readonly process: Dice };
  readonly network: SimNetwork;
  readonly watch: Observer;
  /** All machines, including the removed ones. */
  readonly machines: readonly SimMachine[];
  readonly knownAddresses: KnownAddresses;
  /** Returns an address that no machine has had. */
  newAddress(): string;
  machineAt(address: string): SimMachine | undefined;
}

/**
 * ```
 * down --start--> up --crash, disk error--> down        down --start on damaged data--> damaged
 * any --retire--> retired --start--> up (a removed server that comes back)
 * ```
 */
export type Condition = 'down' | 'up' | 'damaged' | 'retired' | 'displaced';

/** Faults of the disk. Times are virtual. */
export interface DiskFaults {
  slowMs: number;
  slowUntil: number;
  stalledUntil: number;
  /** The error that the next write to the log, or to a snapshot, meets. */
  failure: DiskFailure | undefined;
}

/** What a node finds when it starts. */
export interface Found {
  readonly durable: DurableState;
  readonly store: Store;
}

export interface SimMachine {
  readonly id: string;
  readonly address: string;
  /** The machines of a run are numbered from 0. */
  readonly number: number;
  readonly clock: Clock;
  readonly faults: DiskFaults;
  /** The content of its disk. */
  readonly root: Directory;
  readonly process: RunningProcess | undefined;
  readonly condition: Condition;
  /** Its data was damaged, so it may refuse to start. */
  readonly isRotten: boolean;
  readonly isBlank: boolean;
  readonly clusterVersion: number;
  lateTimersMs(): number;
  /** Returns whether the machine has just crashed at this point. */
  reached(point: CrashPoint): boolean;
  failed(process: RunningProcess, error: unknown): void;
}

export interface RunningProcess {
  readonly machine: SimMachine;
  /** The newest cluster version that its program can follow. */
  readonly clusterVersion: number;
  readonly raft: Raft;
  readonly replica: Replica;
  readonly disk: SnapshotReceivingDisk;
  readonly node: LocalNode;
  readonly reads: StoreReads;
  readonly watchHub: WatchHub & { watchOf(encoder: WatchEncoder): Watch | undefined };
  /** Whether it has applied everything that was acknowledged before it started, as far as it knows. */
  readonly hasCaughtUp: boolean;
  /** The changes of this process's store, for watchers. */
  readonly changes: ChangeFeed;
  /** Responses to the received requests, by the ids that these got when they arrived. */
  readonly inbound: Map<number, (response: RaftResponse) => void>;
  readonly isAlive: boolean;
  readonly isPaused: boolean;
  /** When its last pause ended, in virtual time. */
  readonly awakeSinceMs: number;
  run(work: () => void): void;
  /** The same for production code that settles promises or sets timers. */
  enter(work: () => void): void;
  /** Runs production code that has promises. Only a MokvError reaches `done`: any other ends the run. */
  call<Result>(work: () => Promise<Result | undefined>, done: Done<Result>): void;
  receive(message: RaftRequest | RaftResponse): void;
  nextInboundId(): number;
}

export interface SnapshotReceivingDisk extends ReplicaDisk {
  /** How long the last write took by the clock of the machine, or the one under way if that is longer. */
  readonly writeMs: number;
  /**
   * A peer sends a snapshot, which is complete in memory. `done` is called when the file is
   * durable.
   */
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
  /** Something waits for a blocked link. It is called whenever a link may have opened. */
  hold(waiting: { resumeHeld(): void }): void;
}

/** What the network must know of a stream to break it. */
export interface Connection {
  readonly dialer: SimMachine;
  readonly acceptor: SimMachine;
  /** The process that serves the connection. Undefined until something has arrived. */
  readonly process: RunningProcess | undefined;
  reset(): void;
  endSilence(): void;
  /** Responses are dropped after this call. Requests under way still arrive. */
  dialerGone(): void;
}

/** Sees everything that happens, and throws a Violation when an invariant is violated. */
export interface Observer {
  started(machine: SimMachine, found: Found): void;
  refusedToStart(machine: SimMachine, error: Error): void;
  /** The disk has lost everything. */
  wiped(machine: SimMachine): void;
  diskOf(machine: SimMachine): LogView;
  died(process: RunningProcess): void;
  crashedAt(machine: SimMachine, point: CrashPoint): void;
  received(process: RunningProcess, message: RaftMessage): void;
  sent(process: RunningProcess, message: RaftMessage): void;
  outputTaken(process: RunningProcess, output: Output): void;
  /** The core handles a message. */
  stepped(process: RunningProcess, message: RaftMessage): void;
  readAsked(process: RunningProcess, id: number): void;
  writeStarted(process: RunningProcess, write: Write): void;
  writeDurable(machine: SimMachine, write: Omit<Write, 'sequence'>): void;
  snapshotWritten(process: RunningProcess, meta: SnapshotMeta, store: Store): void;
  snapshotLoaded(process: RunningProcess, meta: SnapshotMeta, store: Store): void;
  leads(process: RunningProcess): boolean;
  /** The process has handled an event. */
  processRan(process: RunningProcess): void;
  observerOf(process: RunningProcess): ReplicaObserver;
}
