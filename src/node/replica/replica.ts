import type { Command, CommandOutcome } from '../kv/commands/command.ts';
import { dropStaged } from '../kv/staged-restore.ts';
import { Store } from '../kv/store.ts';
import type { StoreSummary } from '../kv/store-summary.ts';
import type { WriteCheck } from '../kv/write-check.ts';
import { type Entry, entryTypes, type SnapshotMeta } from '../raft/entry.ts';
import {
  type Configuration,
  decodeConfiguration,
  type ServerId,
  serverOf,
} from '../raft/membership/configuration.ts';
import type { ConfigurationChange, IndexedConfiguration } from '../raft/membership/membership.ts';
import type { ProbeResult } from '../raft/membership/relocation.ts';
import type { InstallSnapshot, RaftMessage } from '../raft/messages.ts';
import type { ChangeRejection, Leader, Output, Proposed, TransferResult } from '../raft/output.ts';
import type { Raft } from '../raft/raft.ts';
import type { NodeConditions } from '../raft/state.ts';
import type { LocalFreshness, RaftStatus } from '../raft/status.ts';
import { PinnedViews } from '../runtime/memory/pinned-views.ts';
import type { MemoryPool } from '../runtime/memory/pool.ts';
import type { Pacer } from '../runtime/pacer/pacer.ts';
import { Applier } from './applier.ts';
import { Batcher } from './batcher.ts';
import { hasBatch } from './command-formats.ts';
import { DelayedSends } from './delayed-sends.ts';
import { ElapsedTime, Expiry } from './expiry.ts';
import type { Done, ReplicaPorts } from './ports.ts';
import { nodeStoppingError, Proposals } from './proposals.ts';
import { Reads } from './reads.ts';
import { ReplicaClock } from './replica-clock.ts';
import { type SnapshotLimits, Snapshots } from './snapshots.ts';
import { reportStore, syncMemory } from './sync-memory.ts';

const limits = {
  /**
   * Maximum pause between the commands that delete expired keys. With longer pauses, clients could create expiring keys
   * faster than the leader deletes them.
   */
  expiryPauseMsMax: 10,
} as const;

export interface ReplicaOptions {
  readonly id: ServerId;
  readonly raft: Raft;
  /** The store loaded from the latest snapshot, or an empty store. */
  readonly store: Store;
  readonly ports: ReplicaPorts;
  readonly snapshotLimits: SnapshotLimits;
  readonly memory: MemoryPool;
}

/**
 * Drives the Raft core in a loop. Each iteration feeds in pending input, sends the core's messages, starts the next
 * disk write, applies committed entries and responds to clients. Commands that arrive during a disk write are batched
 * into the next entry (group commit).
 */
export class Replica {
  readonly memory: MemoryPool;
  readonly views: PinnedViews;
  /** Called when the log, the store, the role or the leader changes. */
  onActivity: (() => void) | undefined;
  writeCheck: WriteCheck | undefined;
  readonly #raft: Raft;
  readonly #ports: ReplicaPorts;
  readonly #proposals: Proposals;
  readonly #batcher: Batcher;
  readonly #reads = new Reads();
  readonly #expiry = new Expiry();
  readonly #clock: ReplicaClock;
  readonly #elapsed = new ElapsedTime();
  readonly #snapshots: Snapshots;
  readonly #applier: Applier;
  readonly #delayedSends: DelayedSends;
  #inbox: RaftMessage[] = [];
  /** The term of the last applied entry. */
  #appliedTerm = 0;
  /** The last applied configuration, until it is reported. */
  #unreported: IndexedConfiguration | undefined;
  #isWriting = false;
  #isIterationScheduled = false;
  #stopped = false;

  constructor({ id, raft, store, ports, snapshotLimits, memory }: ReplicaOptions) {
    this.memory = memory;
    this.#raft = raft;
    this.#ports = ports;
    this.#proposals = new Proposals(memory.floors.calls);
    this.#delayedSends = new DelayedSends(raft, ports, this.#iterate);
    this.#batcher = new Batcher({
      id,
      raft,
      ports,
      replica: this,
      proposals: this.#proposals,
      elapsed: this.#elapsed,
      wake: () => this.#wake(),
    });
    this.views = new PinnedViews({
      pool: memory,
      // `PinnedViews` measures the data that readers still reference but this store no longer contains. While the store
      // is unloaded to make room for a snapshot, return an empty store so that all of the readers' data is counted.
      store: () => (this.hasStore ? this.store : new Store()),
      ports,
      wake: () => this.#wake(),
    });
    this.#snapshots = new Snapshots(ports, snapshotLimits, this.views, () => this.#wake());
    this.#applier = new Applier(store, ports, this, {
      applied: (entry, outcomes, timeMs) => this.#onApplied(entry, outcomes, timeMs),
      dropped: () => syncMemory(memory, undefined, raft),
      restored: (meta) => this.#onRestored(meta),
      isSuperseded: ({ index }) => raft.snapshotIndex > index,
      resume: (work) =>
        this.#guard(() => {
          work();
          this.#runIteration();
        }),
    });
    this.#clock = new ReplicaClock(raft, ports, this.#applier);
  }

  /** @throws UNAVAILABLE if `hasStore` is false. Timers, status and metrics use `summary`, which never throws. */
  get store(): Store {
    return this.#applier.store;
  }

  /** False while loading a snapshot that did not fit in memory alongside the old store. */
  get hasStore(): boolean {
    return this.#applier.hasStore;
  }

  get summary(): StoreSummary {
    return this.#applier.summary;
  }

  get pacer(): Pacer {
    return this.#ports.pacer;
  }

  get clusterId(): string | undefined {
    return this.#raft.clusterId;
  }

  /** The current leader (possibly this node), or undefined if unknown. */
  get leader(): Leader | undefined {
    return this.#raft.leader;
  }

  /** Whether this node is the leader and has applied the entries of all earlier leaders. */
  get isCaughtUpLeader(): boolean {
    return this.#raft.isLeader && this.#appliedTerm === this.term;
  }

  get freshness(): LocalFreshness {
    return this.#raft.freshness(this.#ports.now());
  }

  get isTooSlowForReads(): boolean {
    return this.#raft.isTooSlowForReads || !(this.hasStore || this.#raft.isLeader);
  }

  get settings(): Raft['settings'] {
    return this.#raft.settings;
  }

  get term(): number {
    return this.#raft.term;
  }

  /**
   * The clock used for key expiry: this node's estimate of the timestamp that the leader would assign to the next
   * batch.
   */
  get timeMs(): number {
    return this.#clock.timeAt(this.#ports.wallClock());
  }

  /** How far `timeMs` is ahead of this node's wall clock. 0 if it is behind, which a batch cannot record. */
  get aheadMs(): number {
    const wallMs = this.#ports.wallClock();
    return Math.max(this.#clock.timeAt(wallMs) - wallMs, 0);
  }

  /**
   * The time that linearizable reads use to decide whether a key has expired. It is the later of two leader timestamps:
   * the one in the last read index response, and the one in the last applied batch.
   */
  get barrierTimeMs(): number {
    return Math.max(this.#clock.leader.readTimeMs, this.summary.timeMs);
  }

  /** The time since this node last proposed a batch, or 0 if it is not the leader. */
  get elapsedMs(): number {
    return this.#raft.isLeader ? this.#elapsed.at(this.#ports.now(), this.term) : 0;
  }

  isMember(id: ServerId): boolean {
    return serverOf(this.#raft.configuration, id) !== undefined;
  }

  status(): RaftStatus {
    return this.#raft.status(this.#ports.now());
  }

  /**
   * Calls `done` once the command is committed and applied locally, or fails. Commands with the same `sequence` stay in
   * order; otherwise small commands may overtake large ones.
   */
  propose(command: Command, done: Done<CommandOutcome>, sequence?: object): void {
    if (this.#stopped) done(nodeStoppingError(), undefined);
    else this.#proposals.add(command, done, sequence);
    this.#wake();
  }

  /** Calls `done` once this node has applied every write that was acknowledged before the call. */
  readBarrier(done: Done<void>): void {
    if (this.#stopped) done(nodeStoppingError(), undefined);
    else this.#reads.add(done);
    this.#wake();
  }

  receive(message: RaftMessage): void {
    this.#inbox.push(message);
    // A follower's response does not depend on other input, so another turn of the event loop would only cost CPU.
    if (message.type === 'appendEntries') this.#iterate();
    else this.#wake();
  }

  /**
   * Whether the snapshot would be rejected after transfer because it is from another cluster or requires a newer
   * version.
   */
  willReject(request: InstallSnapshot): boolean {
    return this.#raft.willReject(request);
  }

  /** The transport received no response to this request. */
  rpcFailed(to: string, rpcId: number): void {
    if (this.#stopped) return;
    this.#raft.rpcFailed(to, rpcId, this.#ports.now());
    this.#wake();
  }

  /** Reports that the last connection from this peer has closed, as happens when its process exits. */
  peerDisconnected(id: ServerId): void {
    if (this.#stopped) return;
    this.#raft.peerDisconnected(id, this.#ports.now());
    this.#wake();
  }

  /** Bootstraps a cluster with this configuration, unless this node already has data or a leader. */
  bootstrap(configuration: Configuration): boolean {
    this.#wake();
    return this.#raft.bootstrap(configuration, this.#ports.now());
  }

  /**
   * Reports the result of checking whether another node with this node's name is running at the address listed in the
   * Raft configuration.
   */
  addressProbed(address: string, result: ProbeResult): void {
    this.#raft.addressProbed(address, result, this.#ports.now());
  }

  checkChange(change: ConfigurationChange): ChangeRejection | undefined {
    this.#wake();
    return this.#raft.checkChange(change, this.#ports.now());
  }

  /** Proposes the change if it passes `checkChange`, which takes more than one attempt. */
  changeConfiguration(change: ConfigurationChange): Proposed | ChangeRejection {
    return this.checkChange(change) ?? this.#raft.changeConfiguration(change, this.#ports.now());
  }

  /** Whether the log has entries that a joining Go mökv node could not read. */
  logHoldsBatches(): boolean {
    return this.#raft.someEntry(hasBatch);
  }

  /**
   * Returns the state machine's running hash as of this log index, or undefined if the index is no longer retained or
   * not yet applied.
   */
  hashAt(index: number): number | undefined {
    return this.#applier.hashAt(index);
  }

  /** The last entries of the log, oldest first, committed or not. */
  lastEntries(count: number): { readonly entries: readonly Entry[]; readonly firstIndex: number } {
    return this.#raft.lastEntries(count);
  }

  /**
   * Takes a snapshot and calls `done` with its index once it is durable.
   * @throws UNAVAILABLE unless `hasStore`
   */
  takeSnapshot(done: Done<number>, { isRenewal } = { isRenewal: false }): void {
    this.#snapshots.take(this.#raft, this.store, done, isRenewal);
  }

  /** Calls `done` once a non-command entry proposed by this node has been applied locally. */
  awaitApplied(proposed: Proposed, done: Done<void>): void {
    this.#proposals.onChangeProposed(proposed, done);
  }

  /** Starts a leadership transfer. Check `status()` for the result. */
  transferLeadership(target: ServerId | undefined, isManual = false): TransferResult {
    this.#wake();
    return this.#raft.transferLeadership(target, this.#ports.now(), isManual);
  }

  setConditions(changed: Partial<NodeConditions>): void {
    this.#raft.setConditions(changed);
  }

  /**
   * Prepares for shutdown by transferring leadership and no longer campaigning. Returns whether a transfer is in
   * progress; check `status()` for the result.
   */
  retire(): boolean {
    if (this.#stopped) return false;
    this.#wake();
    return this.#raft.retire(this.#ports.now());
  }

  /** Whether any client is still waiting for a command's result. */
  get hasOpenProposals(): boolean {
    return this.#proposals.hasOutstanding;
  }

  stepDown(cause: string): void {
    this.#raft.stepDown(cause, this.#ports.now());
    this.#wake();
  }

  /**
   * Runs the timers. Must be called every few tens of milliseconds; the Raft core treats a long delay as a process
   * pause. Returns for how many milliseconds no timer will be due, unless `onActivity` is called.
   */
  tick(): number {
    this.#guard(() => {
      this.#runIteration();
      const now = this.#ports.now();
      this.#raft.tick(now);
      if (!this.#raft.isLeader) this.#abandonStuckProposals(now);
      if (!this.#raft.isLeader) this.#clock.follow();
      this.#expire();
      this.#pump();
      syncMemory(this.memory, this.hasStore ? this.store : undefined, this.#raft);
      this.views.tick();
    });
    return this.#raft.idleForMs;
  }

  stop(): void {
    this.#stopped = true;
    this.#delayedSends.stop();
    this.#applier.stop();
    this.#proposals.abandon();
    this.#reads.abandon();
  }

  #wake(): void {
    if (this.#isIterationScheduled || this.#stopped) return;
    this.#isIterationScheduled = true;
    this.#ports.defer(() => {
      this.#isIterationScheduled = false;
      this.#iterate();
    });
  }

  readonly #iterate = (): void => this.#guard(() => this.#runIteration());

  /** Stops the replica if `work` throws: after an invariant violation, the node must not send or write anything. */
  #guard(work: () => void): void {
    if (this.#stopped) return;
    try {
      work();
    } catch (error) {
      this.stop();
      this.#ports.fail(error);
    }
  }

  #runIteration(): void {
    const now = this.#ports.now();
    const inbox = this.#inbox;
    this.#inbox = [];
    for (const message of inbox) {
      this.#clock.leader.onReceived(message, this.term, now);
      this.#raft.step(message, now);
    }
    this.#propose(now);
    const readId = this.#reads.submitWaiting();
    if (readId !== undefined) {
      if (this.#raft.isLeader) this.#clock.leader.readTimeMs = this.timeMs;
      this.#raft.readIndex(readId, now);
    }
    this.#pump();
    this.#batcher.checkCommit(now);
  }

  /**
   * Holds proposals while a disk write is in flight, and small batches a little longer, so that commands arriving in
   * the meantime share one entry and one write on each peer.
   */
  #propose(now: number): void {
    if (this.#raft.isLeader && (this.#raft.logCapacity === 'none' || this.#applier.isRestoring)) {
      // Proposals are blocked, including lease renewals, so do not count this time against lease TTLs.
      this.#elapsed.onLogged(this.elapsedMs);
      return;
    }
    // Also pause the lease clock while applying entries is blocked because snapshots or backups pin too much memory.
    // Leases cannot be renewed then either, since a client waits for each renewal to complete before sending the next.
    if (this.views.isBlocking) this.#elapsed.onLogged(this.elapsedMs);
    if (!this.#proposals.hasWaiting) return;
    if (this.#raft.isLeader && (this.#isWriting || this.#batcher.isHolding(now))) return;
    const wallMs = this.#ports.wallClock();
    const timeMs = this.#clock.timeAt(wallMs);
    this.#batcher.propose(timeMs, Math.max(timeMs - wallMs, 0), now);
  }

  /**
   * A former leader with a hung disk cannot learn the outcome of its entries. Fail them with OUTCOME_UNKNOWN so that
   * callers can ask the new leader.
   */
  #abandonStuckProposals(now: number): void {
    if (!this.#isWriting || !this.#proposals.hasOutstanding || this.leader === undefined) return;
    if (!this.#raft.freshness(now).isCurrent) this.#proposals.onRestored(Number.POSITIVE_INFINITY);
  }

  #expire(): void {
    if (!this.#raft.isLeader || this.#applier.isRestoring) return;
    const { term } = this;
    const command = this.#expiry.nextCommand(this.store, this);
    if (command === undefined) return;
    const started = this.#ports.now();
    this.propose(command, (error) => {
      this.#expiry.onSettled(term);
      if (error !== undefined) return;
      const workMs = this.#ports.now() - started;
      const pauseMs = Math.min(this.pacer.pauseMs('background', workMs), limits.expiryPauseMsMax);
      this.#ports.later(pauseMs, () => this.#guard(() => this.#expire()));
    });
  }

  /**
   * Discards keys staged by an interrupted restore. Only the leader that started a restore can finish it, so after a
   * leader change they would stay in every node's memory.
   */
  #dropOrphanedStagedKeys(): void {
    if (this.#raft.isLeader && this.summary.stagedBytes > 0) this.propose(dropStaged, () => {});
  }

  /**
   * Processes the Raft core's output. Sends messages and starts the disk write before applying entries, so that network
   * and disk I/O overlap with applying.
   */
  #pump(): void {
    const output = this.#raft.takeOutput();
    this.#ports.disk.keepSnapshot(this.#raft.snapshotIndex);
    for (const message of output.messages) {
      const includesTime = message.type === 'readIndexResponse';
      this.#ports.send(includesTime ? { ...message, timeMs: this.timeMs } : message);
    }
    if (!this.#isWriting) this.#write();
    if (this.#isWriting || output.events.length + output.committed.length > 0) this.onActivity?.();
    this.#release(output);
    if (!this.#applier.isRestoring) this.#snapshots.saveIfDue(this.#raft, this.store);
    this.#delayedSends.schedule();
  }

  #release(output: Output): void {
    for (const event of output.events) this.#ports.observer.raftEvent(event);
    if (output.restore !== undefined) this.#applier.restore(output.restore);
    this.#applier.add(output.committed);
    if (this.#applier.isDue && this.views.mayApply()) {
      this.#applier.applySome();
      this.#raft.applied(this.store.appliedIndex);
      this.#reads.onApplied(this.store.appliedIndex);
      reportStore(this.memory, this.store);
      if (this.#applier.isDue) this.#wake();
    }
    for (const outcome of output.reads) this.#reads.settle(outcome, this.#applier.readableIndex);
    this.#reportConfiguration();
  }

  /**
   * Waits until the node has caught up once, so that the changes that it replays at startup are not reported as new.
   */
  #reportConfiguration(): void {
    if (this.#unreported === undefined || this.freshness.lagMs === undefined) return;
    this.#ports.observer.raftEvent({ type: 'configurationCommitted', ...this.#unreported });
    this.#unreported = undefined;
  }

  #write(): void {
    const taken = this.#raft.takeWrite();
    if (taken === undefined) return;
    const write = { ...taken, commitIndex: this.#raft.commitIndex };
    const started = this.#ports.now();
    this.#isWriting = true;
    this.#ports.disk.write(write, (error) => {
      if (this.#stopped) return;
      this.#guard(() => {
        if (error !== undefined) throw error;
        const now = this.#ports.now();
        this.#isWriting = false;
        this.#ports.observer.writeDurable(now - started, write.entries.length);
        this.#raft.written(write.sequence, now);
        this.#batcher.onWritten(now);
        this.#runIteration();
      });
    });
  }

  #onApplied(entry: Entry, outcomes: readonly CommandOutcome[], timeMs: number | undefined): void {
    const startsTerm = entry.term !== this.#appliedTerm;
    this.#appliedTerm = entry.term;
    this.#batcher.onApplied(entry);
    this.#proposals.onApplied(entry.index, entry.term, outcomes);
    if (startsTerm) this.#dropOrphanedStagedKeys();
    if (entry.type === entryTypes.configuration) {
      const configuration = decodeConfiguration(entry.data);
      this.#unreported = { configuration, configurationIndex: entry.index };
    }
    this.#clock.leader.onApplied(entry, timeMs);
    this.#snapshots.onApplied(entry);
    if (this.store.purgedIndex === entry.index) this.#raft.eraseLog();
    this.views.applied(entry.data.length);
  }

  #onRestored(meta: SnapshotMeta): void {
    const { configuration, configurationIndex } = meta;
    this.#unreported = { configuration, configurationIndex };
    this.#snapshots.onRestored(meta);
    this.#proposals.onRestored(meta.index);
    this.#raft.applied(meta.index);
    // Release reads waiting for an index covered by the snapshot, since the next entry may not arrive for a long time.
    this.#reads.onApplied(this.store.appliedIndex);
  }
}
