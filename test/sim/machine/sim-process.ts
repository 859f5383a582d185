import type { Round, RoundCheck } from '../../../src/node/kv/write-check.ts';
import type { Admission } from '../../../src/node/membership/admission.ts';
import { Readiness } from '../../../src/node/observability/readiness.ts';
import { recordsOtherDirectory } from '../../../src/node/raft/membership/directory.ts';
import {
  isRequest,
  type RaftMessage,
  type RaftRequest,
  type RaftResponse,
} from '../../../src/node/raft/messages.ts';
import type { Output, Proposed } from '../../../src/node/raft/output.ts';
import { Raft } from '../../../src/node/raft/raft.ts';
import type { Done, ReplicaPorts } from '../../../src/node/replica/ports.ts';
import { Replica, type ReplicaOptions } from '../../../src/node/replica/replica.ts';
import { snapshotLimitsOf } from '../../../src/node/replica/snapshots.ts';
import { Pacer } from '../../../src/node/runtime/pacer/pacer.ts';
import type { LocalNode } from '../../../src/node/server/local-node.ts';
import { WriteGate } from '../../../src/node/server/store/gate/write-gate.ts';
import { StoreReads } from '../../../src/node/server/store/store-reads.ts';
import type { Watch, WatchEncoder, Watcher } from '../../../src/node/server/watch/watch.ts';
import { WatchHub } from '../../../src/node/server/watch/watch-hub.ts';
import { ChangeFeed, createLocalNode } from '../../../src/node/start/local-node.ts';
import type { Storage } from '../../../src/node/storage/storage.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { poolWithLimits } from '../../support/server/memory-pool.ts';
import { fixedQuota } from '../../support/server/quota.ts';
import { noSpools } from '../../support/server/spools.ts';
import { check } from '../checkers/violation.ts';
import type { RecoveredState, RunningProcess, SimMachine, World } from '../world.ts';
import { NodeMembership } from './node-membership.ts';
import { ProcessDisk } from './process-disk.ts';
import type { ProcessSystem } from './process-system.ts';

export interface Opened extends RecoveredState {
  readonly system: ProcessSystem;
  readonly storage: Storage;
  readonly directoryId: string | undefined;
  readonly admission: Admission;
}

/**
 * One node process, from start to crash. Runs the production replica loop, Raft core, store, storage, read path,
 * watch engine and membership code on simulated ports. Callbacks that arrive after the crash are ignored.
 */
export class SimProcess implements RunningProcess {
  readonly machine: SimMachine;
  readonly clusterVersion: number;
  readonly hasDirectoryId: boolean;
  readonly raft: ObservedRaft;
  readonly membership: NodeMembership | undefined;
  readonly replica: Replica;
  readonly disk: ProcessDisk;
  readonly node: LocalNode;
  readonly reads: StoreReads;
  readonly watchHub: ObservedHub;
  readonly changes = new ChangeFeed();
  /** Response callbacks for inbound requests, keyed by the RPC ID assigned on arrival. */
  readonly inbound = new Map<number, (response: RaftResponse) => void>();
  awakeSinceMs = 0;
  #lastInboundId = 0;
  #state: 'running' | 'paused' | 'dead' = 'running';
  #held: (() => void)[] = [];
  #tickDue = false;
  readonly #pacer = new Pacer(() => this.machine.clock.now());
  readonly #world: World;
  readonly #system: ProcessSystem;
  readonly #readiness: Readiness;

  /** Must be called inside `opened.system.enter`. */
  constructor(machine: SimMachine, opened: Opened, world: World) {
    this.machine = machine;
    this.clusterVersion = machine.clusterVersion;
    this.hasDirectoryId = opened.directoryId !== undefined;
    this.#system = opened.system;
    this.#system.process = this;
    this.#world = world;
    const { profile, rng } = world;
    this.disk = new ProcessDisk(this, opened.storage, this.#pacer, world);
    this.raft = new ObservedRaft(this, world, {
      id: machine.id,
      address: machine.address,
      directoryId: opened.directoryId,
      conditions: { isAdmitted: !opened.admission.isPending, priority: machine.setup.priority },
      settings: profile.settings,
      random: seededRandom(Math.floor(rng.process.random() * 2 ** 32)),
      clusterVersion: this.clusterVersion,
      holdsVersion: machine.holdsVersion,
      durable: opened.durable,
      now: machine.clock.now(),
    });
    const pinned = profile.pinnedBytesMax;
    const memory = poolWithLimits({ pinned }, { log: profile.settings.logBytesMax, pinned });
    this.replica = new AwaitedReplica(world, {
      id: machine.id,
      raft: this.raft,
      store: opened.store,
      ports: this.#ports(),
      memory,
      snapshotLimits: {
        logBytesMin: 64 * 1024,
        get logBytesMax() {
          return Math.min(256 * 1024, snapshotLimitsOf(memory).logBytesMax);
        },
        logEntriesMax: profile.snapshotEntriesMax,
      },
    });
    const node = createLocalNode(machine.id, this.replica, this.changes, {
      quota: fixedQuota(() => this.replica.summary),
      clientAddressOf: ({ address }) => address,
      spools: noSpools,
      isDiverged: () => false,
    });
    node.readBarrier = () => this.#readBarrier();
    // The replica loop runs outside the simulated system's context, but the watch engine must run inside it.
    node.followChanges = (listener) =>
      this.changes.follow({
        changed: (changes) => this.#system.enter(() => listener.changed(changes)),
        restored: () => this.#system.enter(() => listener.restored()),
      });
    node.checkWritesWith(new ObservedGate(world));
    this.node = node;
    this.watchHub = new ObservedHub(node, 2 ** 29);
    this.#readiness = new Readiness(node);
    this.reads = new StoreReads(
      node,
      () => this.hasCaughtUp,
      (ms) => this.#delay(ms),
    );
    if (world.machines.includes(machine))
      this.membership = new NodeMembership(this, this.#readiness, opened.admission, world);
    this.#scheduleTick();
    this.#probeOldAddress();
  }

  get hasCaughtUp(): boolean {
    return this.#readiness.hasCaughtUp;
  }

  get isDrained(): boolean {
    return this.#readiness.isDrained;
  }

  get isChosen(): boolean {
    return this.raft.chosenTerm === this.raft.term;
  }

  get isAlive(): boolean {
    return this.#state !== 'dead';
  }

  get isPaused(): boolean {
    return this.#state === 'paused';
  }

  /** Handles an event from a socket or the disk. A paused process handles it when it resumes. */
  run(work: () => void): void {
    if (this.#state === 'paused') this.#held.push(work);
    else if (this.#state === 'running') {
      work();
      this.#world.watch.processRan(this);
    }
  }

  enter(work: () => void): void {
    this.run(() => this.#system.enter(work));
  }

  call<Result>(work: () => Promise<Result | undefined>, done: Done<Result>): void {
    const answered = this.#system.enter(work).then(
      (result) => this.run(() => done(undefined, result)),
      (error: unknown) => {
        if (!(error instanceof MokvError)) throw error;
        this.run(() => done(error, undefined));
      },
    );
    this.#world.scheduler.follow(answered);
  }

  pause(): void {
    if (this.#state === 'running') this.#state = 'paused';
  }

  /**
   * Resumes a paused process. Node.js runs due timers before reading sockets, but the production ticker works around
   * that, so both orders are simulated.
   */
  resume(): void {
    if (this.#state !== 'paused') return;
    this.#state = 'running';
    const held = this.#held;
    this.#held = [];
    const { scheduler, rng } = this.#world;
    this.awakeSinceMs = scheduler.now;
    const tickComesFirst = rng.process.chance(0.5);
    if (this.#tickDue && tickComesFirst) this.run(() => this.#tick());
    for (const work of held) scheduler.after(0, () => this.run(work));
    if (this.#tickDue && !tickComesFirst) scheduler.after(0, () => this.run(() => this.#tick()));
  }

  die(): void {
    this.#state = 'dead';
    this.#held = [];
    this.inbound.clear();
  }

  receive(message: RaftRequest | RaftResponse): void {
    this.#world.watch.received(this, message);
    this.membership?.seenCluster.hear(message);
    this.replica.receive(message);
  }

  nextInboundId(): number {
    this.#lastInboundId += 1;
    return this.#lastInboundId;
  }

  /** Wraps the replica's read barrier so that the scheduler knows when its promise settles. */
  #readBarrier(): Promise<void> {
    // Record the call as the interceptor does, so that large writes also yield in the simulation.
    this.#pacer.noteCall(0);
    return new Promise((resolve, reject) => {
      this.replica.readBarrier((error) => {
        this.#system.enter(() => (error === undefined ? resolve() : reject(error)));
      });
    });
  }

  #delay(ms: number): Promise<void> {
    return new Promise((resolve) => this.#ports().later(ms, () => this.#system.enter(resolve)));
  }

  #ports(): ReplicaPorts {
    const { scheduler, watch, network } = this.#world;
    const { clock } = this.machine;
    return {
      now: () => clock.now(),
      wallClock: () => clock.wall(),
      defer: (work) => scheduler.soon(() => this.run(work)),
      later: (delayMs, work) => {
        const delay = delayMs / clock.rate + this.machine.lateTimersMs();
        scheduler.after(delay, () => this.run(work));
      },
      pacer: this.#pacer,
      disk: this.disk,
      send: (message) => {
        if (!this.isAlive) return;
        watch.sent(this, message);
        network.send(this, message);
        this.machine.reached('afterSend');
      },
      readsBatches: () => !this.#world.profile.singleCommands,
      observer: watch.observerOf(this),
      fail: (error) => this.machine.failed(this, error),
    };
  }

  /**
   * Probes a relocated member's old address, as src/node/membership does. A disk copy always finds its original here,
   * since it is up to operators to stop a copy from replacing an unreachable original.
   */
  #probeOldAddress(): void {
    const { scheduler, profile, machineAt, machines, marks } = this.#world;
    if (!machines.includes(this.machine)) return;
    scheduler.after(profile.settings.electionTimeoutMs / 2, () => {
      if (!this.isAlive) return;
      this.run(() => {
        const { addressToProbe } = this.replica.status();
        if (addressToProbe === undefined) return;
        if (machineAt(addressToProbe)?.id === this.machine.id) return;
        this.replica.addressProbed(addressToProbe, 'nobody');
        if (this.replica.status().addressToProbe === undefined) marks.hit('serverTookItsPlace');
      });
      this.#probeOldAddress();
    });
  }

  #scheduleTick(): void {
    const { scheduler, profile } = this.#world;
    const { machine } = this;
    const delay = profile.tickMs / machine.clock.rate + machine.lateTimersMs();
    scheduler.after(delay, () => {
      if (this.#state === 'dead') return;
      if (this.#state === 'paused') this.#tickDue = true;
      else this.run(() => this.#tick());
    });
  }

  #tick(): void {
    this.#tickDue = false;
    // Clients fill the memory pool 70% of the time. In between, the log borrows memory that it must then return.
    const { memory } = this.replica;
    memory.used.clients = this.machine.clock.now() % 10_000 < 7000 ? memory.bytes : 0;
    this.replica.tick();
    this.#scheduleTick();
  }
}

/** Tells the scheduler when a callback settles a promise of the membership code. */
class AwaitedReplica extends Replica {
  readonly #world: World;

  constructor(world: World, options: ReplicaOptions) {
    super(options);
    this.#world = world;
  }

  override awaitApplied(proposed: Proposed, done: Done<void>): void {
    super.awaitApplied(proposed, this.#settling(done));
  }

  override readBarrier(done: Done<void>): void {
    super.readBarrier(this.#settling(done));
  }

  #settling(done: Done<void>): Done<void> {
    return (...result) => {
      this.#world.scheduler.expectMicrotasks();
      done(...result);
    };
  }
}

/** The production write gate, with a coverage mark. The simulated store is never full. */
class ObservedGate extends WriteGate {
  readonly #world: World;

  constructor(world: World) {
    super(() => undefined);
    this.#world = world;
  }

  override begin(round: Round): RoundCheck {
    const check = super.begin(round);
    if (check.mustWait !== undefined) this.#world.marks.hit('guardedWriteAwaitedValidation');
    return check;
  }
}

/** The production watch engine, with its watches exposed for coverage marks. */
class ObservedHub extends WatchHub {
  readonly #watches = new WeakMap<WatchEncoder, Watch>();

  override open(watcher: Watcher, firstRevision: number, encoder: WatchEncoder): Watch {
    const watch = super.open(watcher, firstRevision, encoder);
    this.#watches.set(encoder, watch);
    return watch;
  }

  watchOf(encoder: WatchEncoder): Watch | undefined {
    return this.#watches.get(encoder);
  }
}

/** The production Raft core, instrumented so that the observer sees its output before the replica acts on it. */
class ObservedRaft extends Raft {
  /** The last term that this node entered because of an operator's leadership transfer. */
  chosenTerm = 0;
  readonly #process: RunningProcess;
  readonly #world: World;

  constructor(
    process: RunningProcess,
    world: World,
    options: ConstructorParameters<typeof Raft>[0],
  ) {
    super(options);
    this.#process = process;
    this.#world = world;
  }

  override takeOutput(): Output {
    const output = super.takeOutput();
    this.#world.watch.outputTaken(this.#process, output);
    for (const event of output.events)
      if (event.type === 'replaced')
        this.#process.machine.replaced(this.#process, event.by.directoryId);
    return output;
  }

  override step(message: RaftMessage, now: number): void {
    this.#world.watch.stepped(this.#process, message);
    const { term } = this;
    super.step(message, now);
    if (message.type === 'timeoutNow' && message.isManual && this.term > term)
      this.chosenTerm = this.term;
    // Skip pre-vote responses, which may carry a term that no node has reached.
    if (isRequest(message) || message.type === 'preVoteResponse') return;
    if (recordsOtherDirectory(this.configuration, message.from, message.directoryId)) return;
    check(
      message.clusterId !== this.clusterId || message.term <= this.status(now).term,
      'I6',
      () => `${message.to} did not adopt term ${message.term} from ${message.from}`,
    );
  }

  override readIndex(id: number, now: number): void {
    this.#world.watch.readRequested(this.#process, id);
    super.readIndex(id, now);
  }
}
