import type { NodeConfig } from '../../../src/node/config/node-config.ts';
import { Admission } from '../../../src/node/membership/admission.ts';
import type { DurableState, Write } from '../../../src/node/raft/persistence.ts';
import { loadStore } from '../../../src/node/start/replica-disk.ts';
import { type OpenedStorage, openStorage } from '../../../src/node/storage/open-storage.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import type { CrashPoint } from '../faults/fault.ts';
import { createRng, type Rng } from '../rng.ts';
import { Directory } from '../system/files.ts';
import type { Condition, DiskFaults, RunningProcess, Setup, SimMachine, World } from '../world.ts';
import { Clock } from './clock.ts';
import { dataDir, directoryIdOf, formatOf, partOf } from './data-directory.ts';
import { ProcessSystem } from './process-system.ts';
import { SimProcess } from './sim-process.ts';

const limits = {
  startMs: 5,
  downAfterDiskErrorMs: 500,
  /** The fraction of crashes that are power failures. The rest kill only the process, so the page cache survives. */
  powerFailureChance: 0.6,
} as const;

export interface MachineOptions {
  readonly id: string;
  readonly address: string;
  /** The initial disk contents. */
  readonly root?: Directory;
}

/** A disk that was taken out of its machine. */
interface ShelvedDisk {
  readonly root: Directory;
  readonly isCorrupted: boolean;
  /** Tells the observer that the disk is back. */
  readonly restore: () => void;
}

/** A simulated machine: its name, address, disk, clock and running process, if any. */
export class Machine implements SimMachine {
  readonly id: string;
  readonly number: number;
  readonly clock: Clock;
  readonly faults: DiskFaults = {
    slowMs: 0,
    slowUntil: 0,
    stalledUntil: 0,
    failure: undefined,
  };
  root: Directory;
  setup: Setup = { bootstrap: false, founders: [], nonVoter: false, priority: 0 };
  #address: string;
  #process: SimProcess | undefined;
  /** The simulated OS of the running or starting process. */
  #system: ProcessSystem | undefined;
  #condition: Condition = 'down';
  isCorrupted = false;
  /** The disks from before each wipe, if the cluster recorded directories by then. Older ones may not return. */
  readonly #shelf: ShelvedDisk[] = [];
  /** The machine's real disk, while it runs on an earlier one. */
  #realDisk: ShelvedDisk | undefined;
  /** A copy of the disk from the latest start at which the node had not caught up. */
  #image: ShelvedDisk | undefined;
  #armed: { readonly point: CrashPoint; readonly downMs: number } | undefined;
  #late = { untilMs: 0, byMs: 0 };
  /** Incremented to cancel pending starts, so that only the latest one runs. */
  #startToken = 0;
  readonly #world: World;
  /** The highest cluster version that the installed binary supports. */
  #clusterVersion: number;
  #holdsVersion = false;
  readonly #holdRng: Rng;

  constructor(
    number: number,
    world: World,
    place: MachineOptions = {
      id: `n${number + 1}`,
      address: `10.0.0.${number + 1}:8400`,
    },
  ) {
    this.number = number;
    this.id = place.id;
    this.#address = place.address;
    this.#clusterVersion = world.profile.clusterVersion;
    this.#world = world;
    this.#holdRng = createRng(world.profile.seed, `hold ${place.id}`);
    this.#drawHold();
    this.clock = new Clock(world.scheduler, Math.floor(world.rng.process.random() * 1e9));
    this.root = place.root ?? new Directory();
  }

  get address(): string {
    return this.#address;
  }

  get clusterVersion(): number {
    return this.#clusterVersion;
  }

  get holdsVersion(): boolean {
    return this.#holdsVersion;
  }

  get process(): SimProcess | undefined {
    return this.#process;
  }

  get condition(): Condition {
    return this.#condition;
  }

  /** Whether the disk is empty, or the node started with an empty disk and cannot vote yet. */
  get isBlank(): boolean {
    const { blank, term } = this.#world.watch.diskOf(this).hardState;
    return blank === true || term === 0;
  }

  get hasEarlierDisk(): boolean {
    return this.#shelf.length > 0;
  }

  get isOnEarlierDisk(): boolean {
    return this.#realDisk !== undefined;
  }

  get isUp(): boolean {
    return this.#condition === 'up';
  }

  /** Starts the node. It is up before the next event, unless it rejects its data directory. */
  start(): void {
    if (this.#condition === 'up') return;
    this.#cancelStart();
    if (formatOf(this.root) > this.#clusterVersion) {
      this.#world.marks.hit('outdatedVersionRejected');
      return;
    }
    this.#open(async ({ storage, durable }, system) => {
      const store = await loadStore(storage, durable.snapshot);
      const hasId = this.#clusterVersion >= clusterVersions.directories;
      const directoryId = hasId ? await storage.directoryId(durable.hardState) : undefined;
      await storage.watchFiles();
      const admission = this.#newAdmission(durable);
      const { watch } = this.#world;
      this.#condition = 'up';
      watch.started(this, { durable, store });
      if (this.isBlank && !this.isCorrupted)
        this.#image = { root: this.root.copy(), isCorrupted: false, restore: watch.imaged(this) };
      this.#process = new SimProcess(
        this,
        { system, storage, directoryId, durable, store, admission },
        this.#world,
      );
    });
  }

  /** The store always fits, so admission only waits for the log and for gossip. */
  #newAdmission(durable: DurableState): Admission {
    const members = () => this.#process?.membership?.pool.members() ?? [];
    const memory = { bytes: 2 ** 40, heapBytes: 2 ** 40 } as NodeConfig['memory'];
    const startJoinAddresses = [{ host: 'seed', port: 8401 }];
    const config = { nodeName: this.id, memory, startJoinAddresses };
    const gossip = {
      withdraw: async () => {},
      get knownMembers() {
        return members();
      },
    };
    const onFailure = (error: unknown) => this.#world.scheduler.follow(Promise.reject(error));
    return new Admission({ config, gossip, onFailure }, durable);
  }

  /** Opens the stopped node's storage, runs `work` and closes it again, as `mokv data` does. */
  openStopped(work: (opened: OpenedStorage) => Promise<void>, afterwards: () => void): void {
    this.#cancelStart();
    this.#armed = undefined;
    this.#open(async (opened) => {
      await work(opened);
      await opened.storage.close();
      afterwards();
    });
  }

  /** Writes a new cluster's first entry to the empty disk, then starts the node. */
  bootstrap(write: Write): void {
    this.#world.watch.writeDurable(this, write);
    this.openStopped(
      ({ storage }) => storage.write(write),
      () => this.start(),
    );
  }

  startAfter(delayMs: number): void {
    this.#cancelStart();
    const token = this.#startToken;
    this.#world.scheduler.after(delayMs, () => {
      if (this.#startToken === token) this.start();
    });
  }

  /** Crashes the node immediately and restarts it after `downMs`. */
  crash(downMs: number): void {
    if (!this.#stopProcess()) return;
    this.#condition = 'down';
    this.startAfter(downMs + limits.startMs);
  }

  /** Restarts the node at a new address, keeping its disk. */
  move(address: string, downMs: number): void {
    if (!this.#stopProcess()) return;
    this.#condition = 'down';
    this.#address = address;
    this.#world.knownAddresses.seen(this.id, address);
    this.#world.marks.hit('serverMoved');
    this.startAfter(downMs + limits.startMs);
  }

  /** Decommissions the machine, with no automatic restart. */
  retire(): void {
    this.#stopProcess();
    this.#cancelStart();
    this.#condition = 'retired';
  }

  /** Handles a fatal error in the node. Anything other than an injected disk fault fails the run. */
  failed(process: RunningProcess, error: unknown): void {
    if (process !== this.#process) return;
    const isDisk = error instanceof MokvError && error.code === 'DISK';
    if (!isDisk || !this.#system?.hasFailed) throw error;
    this.#world.marks.hit('diskErrorStoppedNode');
    this.crash(limits.downAfterDiskErrorMs);
  }

  /** Destroys the disk. The machine stays down for as long as it is a member. */
  loseDisk(): void {
    this.#stopProcess();
    this.#cancelStart();
    this.#condition = 'corrupted';
    this.root = new Directory();
  }

  /** Restarts the node with the same identity and an empty disk. */
  wipe(): void {
    if (this.vacate()) this.startEmpty();
  }

  /** Restarts the node on a copy of its image. Returns whether it has one, and was running. */
  reimage(): boolean {
    const image = this.#image;
    if (image === undefined || !this.vacate()) return false;
    this.root = image.root.copy();
    image.restore();
    this.#world.marks.hit('machineReimaged');
    this.startEmpty();
    return true;
  }

  /** Restarts the node with an empty disk, and after `forMs` with its own, unless it has caught up by then. */
  startWithoutVolume(forMs: number, downMs: number): void {
    const volume = this.isOnEarlierDisk ? undefined : this.vacate();
    if (volume === undefined) return;
    const { scheduler, marks } = this.#world;
    const empty = this.root;
    this.startEmpty();
    scheduler.after(forMs, () => {
      if (this.root !== empty || !this.isBlank || !this.isUp) return;
      // Another fault may have used the volume in the meantime.
      this.#swapDisk(this.#shelf.find(({ root }) => root === volume.root) ?? volume, downMs);
      marks.hit('volumeReturned');
    });
  }

  /** Restarts the node, and returns a function that later restarts it on a copy of the disk as it is now. */
  copyDisk(): () => void {
    this.crash(0);
    const { root, isCorrupted } = this;
    const copy = { root: root.copy(), isCorrupted, restore: this.#world.watch.imaged(this) };
    return () => this.#swapDisk(copy);
  }

  /** Wipes the disk and stays down while another node runs in its place. Returns the disk if the node was running. */
  vacate(): ShelvedDisk | undefined {
    if (!this.#stopProcess()) return undefined;
    // A node that bootstraps again is a fault of its own.
    this.setup = { ...this.setup, bootstrap: false };
    this.#condition = 'displaced';
    this.#cancelStart();
    const disk = this.#takeDisk();
    if (this.#world.watch.recordsDirectories) this.#shelf.push(disk);
    this.#realDisk = undefined;
    return disk;
  }

  /** Restarts the node on the disk that it had before its last wipe, for at most `forMs`. */
  bootEarlierDisk(forMs: number): void {
    const earlier = this.#shelf.at(-1);
    if (earlier === undefined || this.isOnEarlierDisk) return;
    const real = this.#swapDisk(earlier);
    // A disk that never caught up replaces the real one, like any empty disk.
    if (this.isBlank) return;
    this.#realDisk = real;
    this.#world.marks.hit('earlierDiskReturned');
    this.#world.scheduler.after(forMs, () => this.#realDisk === real && this.#bootRealDisk());
  }

  /** The node stops, and the operator starts it on the directory that replaced this one, or else empty. */
  replaced(process: RunningProcess, by: string): void {
    const { watch, scheduler } = this.#world;
    watch.replaced(this, directoryIdOf(this.root));
    scheduler.after(0, () => {
      if (process !== this.#process) return;
      const replacement = this.#shelf.find(({ root }) => directoryIdOf(root) === by);
      this.#realDisk = undefined;
      if (replacement === undefined) this.wipe();
      else this.#swapDisk(replacement);
    });
  }

  #bootRealDisk(): void {
    const real = this.#realDisk;
    this.#realDisk = undefined;
    if (real !== undefined && (this.isUp || this.#condition === 'down')) this.#swapDisk(real);
  }

  /** Restarts the node on a shelved disk, and returns the disk that takes its place on the shelf. */
  #swapDisk(disk: ShelvedDisk, downMs = 0): ShelvedDisk {
    this.#stopProcess();
    const removed = this.#takeDisk();
    if (this.#shelf.includes(disk)) this.#shelf[this.#shelf.indexOf(disk)] = removed;
    this.root = disk.root;
    this.isCorrupted = disk.isCorrupted;
    disk.restore();
    this.#condition = 'down';
    this.startAfter(downMs + limits.startMs);
    return removed;
  }

  #takeDisk(): ShelvedDisk {
    const { root, isCorrupted } = this;
    this.root = new Directory();
    this.isCorrupted = false;
    return { root, isCorrupted, restore: this.#world.watch.wiped(this) };
  }

  startEmpty(): void {
    if (this.#condition !== 'displaced') return;
    this.#condition = 'down';
    this.startAfter(limits.startMs);
  }

  /** Restarts the node with a binary that supports `clusterVersion`. */
  install(clusterVersion: number): void {
    this.#clusterVersion = clusterVersion;
    this.#drawHold();
    if (this.isUp) this.crash(limits.startMs);
    else if (this.#condition === 'down') this.startAfter(limits.startMs);
  }

  #drawHold(): void {
    const isKnown = this.#clusterVersion === clusterVersions.current;
    this.#holdsVersion = isKnown && this.#world.profile.hasHolds && this.#holdRng.chance(0.5);
  }

  clearPriority(): void {
    this.setup = { ...this.setup, priority: 0 };
    this.#process?.replica.setConditions({ priority: 0 });
  }

  armCrash(point: CrashPoint, downMs: number): void {
    this.#armed = { point, downMs };
  }

  reached(point: CrashPoint): boolean {
    const armed = this.#armed;
    if (armed?.point !== point || this.#system === undefined) return false;
    this.#armed = undefined;
    this.#world.watch.crashedAt(this, point);
    this.crash(armed.downMs);
    return true;
  }

  delayTimers(byMs: number, forMs: number): void {
    this.#late = { byMs, untilMs: this.#world.scheduler.now + forMs };
  }

  lateTimersMs(): number {
    if (this.#late.untilMs <= this.#world.scheduler.now) return 0;
    return this.#world.rng.process.between(0, this.#late.byMs);
  }

  /** Clears all faults on this machine. */
  heal(): void {
    this.#armed = undefined;
    this.#late = { untilMs: 0, byMs: 0 };
    this.clock.setRate(1);
    Object.assign(this.faults, { slowUntil: 0, stalledUntil: 0, failure: undefined });
    this.#process?.resume();
    this.#system?.finishSlowSyncs();
    const wasHolding = this.#holdsVersion;
    this.#clusterVersion = clusterVersions.current;
    this.#holdsVersion = false;
    this.#bootRealDisk();
    if (this.#condition === 'down') this.start();
    else if (this.isUp && (wasHolding || this.#process?.clusterVersion !== this.#clusterVersion))
      this.crash(0);
  }

  #open(work: (opened: OpenedStorage, system: ProcessSystem) => Promise<void>): void {
    const { scheduler, profile } = this.#world;
    const system = new ProcessSystem(this, this.#world);
    this.#system = system;
    const options = {
      dir: dataDir,
      nodeId: this.id,
      segmentBytes: profile.segmentBytes,
      // Ignore injected failures here: the replica sees the failed write and must stop on its own.
      onFailure: (error: Error) => {
        if (!system.hasFailed) scheduler.follow(Promise.reject(error));
      },
    };
    const open = () =>
      openStorage(options).then(
        (opened) => work(opened, system),
        (error: unknown) => this.#refuse(error),
      );
    scheduler.follow(system.enter(open));
  }

  #refuse(error: unknown): void {
    if (!(error instanceof MokvError && error.code === 'CORRUPT')) throw error;
    this.#cancelStart();
    this.#condition = 'corrupted';
    this.#world.watch.failedToStart(this, error);
  }

  #cancelStart(): void {
    this.#startToken += 1;
    this.#system?.die();
    this.#system = undefined;
  }

  /** Kills the process. Returns whether one was running or starting. */
  #stopProcess(): boolean {
    const { rng, marks, network, watch } = this.#world;
    const process = this.#process;
    if (this.#system === undefined) return false;
    this.#cancelStart();
    if (rng.disk.chance(limits.powerFailureChance)) {
      this.root.losePower(rng.disk, (path, outcome) => {
        if (partOf(path) === 'log' && outcome !== 'whole') marks.hit(`${outcome}Write`);
      });
    }
    if (process === undefined) return true;
    this.#process = undefined;
    process.die();
    network.processDied(process);
    watch.died(process);
    return true;
  }
}
