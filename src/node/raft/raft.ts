import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { invariant } from '../../shared/invariant.ts';
import { appendAsLeader } from './append.ts';
import { advanceClock, tickClock } from './clock.ts';
import { takeCommitted, takeRestore } from './commit.ts';
import {
  advanceErasure,
  type LogCapacity,
  limitLog,
  logCapacityOf,
  reclaimLogSpace,
} from './compaction.ts';
import { leaderDisconnected, onWritten, tickElection } from './election.ts';
import { type Entry, entryTypes, type SnapshotMeta } from './entry.ts';
import { isTooSlowForReads } from './freshness.ts';
import { heartbeatSpares } from './heartbeat.ts';
import { initialState, type RaftOptions } from './initial-state.ts';
import { advanceLeader, tickLeader } from './leader.ts';
import { bootstrap } from './membership/bootstrap.ts';
import { changeConfiguration, checkChange } from './membership/change-configuration.ts';
import type { Configuration, ServerId } from './membership/configuration.ts';
import { checkReplaced } from './membership/directory.ts';
import type { ConfigurationChange, IndexedConfiguration } from './membership/membership.ts';
import { changeAddress, onAddressProbed, type ProbeResult } from './membership/relocation.ts';
import { removedMembersAt } from './membership/removed-members.ts';
import type { InstallSnapshot, RaftMessage } from './messages.ts';
import type {
  ChangeRejection,
  Leader,
  Output,
  Proposed,
  RaftRejection,
  TransferResult,
} from './output.ts';
import type { Write } from './persistence.ts';
import {
  expireForwardedReads,
  failReadRequest,
  forwardReads,
  requestReadIndex,
} from './read-index.ts';
import { isSnapshotAwaited, onRequestLost } from './replication.ts';
import { stepDown } from './role.ts';
import { saveHeardCommit } from './rollback.ts';
import type { RaftSettings } from './settings.ts';
import { onSnapshotTaken } from './snapshot.ts';
import {
  type CatchUpLimits,
  knownCluster,
  knownLeader,
  type Leadership,
  type NodeConditions,
  type RaftState,
} from './state.ts';
import {
  buildRaftStatus,
  computeFreshness,
  type LocalFreshness,
  type RaftStatus,
} from './status.ts';
import { step, willReject } from './step.ts';
import { beginTransfer, retire, transferLost } from './transfer.ts';
import { recordWriteLatency } from './yield-leadership.ts';

/**
 * The Raft state machine for one node, with no clock, network or disk access. The driver calls the input methods as
 * events occur, then `takeOutput`, then `takeWrite`:
 *
 *     tick, step, propose, ... ─> takeOutput ─> send, apply and respond immediately
 *                                 takeWrite  ─> persist, then call `written`
 *
 * Inputs may arrive while a write is in flight; their changes go into the next write. A message, entry or read appears
 * in the output only once the writes it depends on are durable. Every peer request gets one response, which may be a
 * rejection. Times are monotonic milliseconds. The core throws on a peer's message only if it proves that the protocol
 * itself is broken.
 */
export class Raft {
  readonly #state: RaftState;
  #announced: { readonly leader: Leader | undefined; readonly term: number };

  constructor(options: RaftOptions) {
    this.#state = initialState(options);
    this.#announced = { leader: undefined, term: options.durable.hardState.term };
  }

  /** Checks the timers. Must be called several times in each heartbeat interval. */
  tick(now: number): void {
    const state = this.#state;
    tickClock(state, now);
    advanceErasure(state);
    if (state.role.type === 'leader') {
      tickLeader(state, state.role);
    } else {
      checkReplaced(state);
      expireForwardedReads(state);
      tickElection(state);
    }
  }

  /** The time from the last input to the election deadline, on a follower that waits only for heartbeats. Otherwise 0. */
  get idleForMs(): number {
    const { role, now } = this.#state;
    const isIdle = role.type === 'follower' && role.leader && !role.reads.request;
    return isIdle ? role.electionAt - now : 0;
  }

  /** Handles a request or response from a peer. */
  step(message: RaftMessage, now: number): void {
    advanceClock(this.#state, now);
    step(this.#state, message);
  }

  /** Whether to skip receiving a snapshot because it is from another cluster or requires a newer version. */
  willReject(request: InstallSnapshot): boolean {
    return willReject(this.#state, request);
  }

  /**
   * Bootstraps a cluster with this configuration. Returns false if this node has data or has been contacted by a
   * leader.
   */
  bootstrap(configuration: Configuration, now: number): boolean {
    advanceClock(this.#state, now);
    return bootstrap(this.#state, configuration);
  }

  /**
   * Reports the result of a duplicate-node check: whether another process is running under this node's name at
   * `address` (see `RaftStatus.addressToProbe`).
   */
  addressProbed(address: string, answer: ProbeResult, now: number): void {
    advanceClock(this.#state, now);
    onAddressProbed(this.#state, address, answer);
  }

  /** Reports that this node now advertises another RPC address. */
  addressChanged(address: string): void {
    changeAddress(this.#state, address);
  }

  /** Reports that this request will get no response. */
  rpcFailed(to: ServerId, rpcId: number, now: number): void {
    const state = this.#state;
    advanceClock(state, now);
    const { role } = state;
    if (role.type === 'leader') {
      const peer = role.peers.get(to);
      if (peer !== undefined) onRequestLost(state, peer, rpcId);
      transferLost(role, rpcId);
    } else if (role.type === 'follower' && role.reads.request?.rpcId === rpcId) {
      failReadRequest(state, role);
    }
  }

  /** Reports that the last connection from this peer has closed, as happens when its process exits. */
  peerDisconnected(id: ServerId, now: number): void {
    advanceClock(this.#state, now);
    leaderDisconnected(this.#state, id);
  }

  /** Appends one entry for each command. No command may be empty. */
  propose(commands: readonly Uint8Array[], now: number): Proposed | RaftRejection {
    const state = this.#state;
    advanceClock(state, now);
    invariant(commands.length > 0, 'a proposal must contain at least one command');
    invariant(
      !commands.some((data) => data.length === 0),
      'an empty command would crash a Go mökv peer',
    );
    const leadership = writable(state);
    if (leadership.type !== 'leader') return leadership;
    const bytes = commands.reduce((sum, data) => sum + data.length, 0);
    const { uncommittedBytes } = leadership;
    if (uncommittedBytes > 0 && uncommittedBytes + bytes > state.settings.uncommittedBytesMax) {
      return { type: 'overloaded' };
    }
    leadership.hasCommands = true;
    const entries = commands.map((data) => ({ type: entryTypes.command, data }));
    const index = appendAsLeader(state, leadership, entries);
    return { type: 'proposed', term: state.persistence.term, index };
  }

  /**
   * Requests the index that this node must apply before serving a linearizable read; see `Output.reads`. Works on any
   * node.
   */
  readIndex(id: number, now: number): void {
    advanceClock(this.#state, now);
    requestReadIndex(this.#state, id);
  }

  /**
   * The ID of the pending batch of linearizable reads if its heartbeats were sent only to a minimal quorum, otherwise
   * undefined. If the batch is still pending after a short delay, `hedgeRead` contacts the remaining voters.
   */
  get unhedgedRead(): number | undefined {
    const { role } = this.#state;
    const round = role.type === 'leader' ? role.reads.round : undefined;
    return round !== undefined && round.spares.length > 0 ? round.afterRpcId : undefined;
  }

  /**
   * Queues heartbeats to the voters not yet asked to confirm this batch of linearizable reads. Returns false if the
   * batch has already completed.
   */
  hedgeRead(id: number, now: number): boolean {
    const state = this.#state;
    advanceClock(state, now);
    const { role } = state;
    if (role.type !== 'leader' || role.reads.round?.afterRpcId !== id) return false;
    heartbeatSpares(state, role, role.reads.round);
    return true;
  }

  /**
   * The leader's commit index if some peer has not been sent it yet, otherwise undefined. It is piggybacked on the next
   * entries, or sent alone after `sendCommit`. A commit-only message costs as much as one with entries, and under write
   * load more entries follow soon.
   */
  get unsentCommit(): number | undefined {
    const { role, commitIndex } = this.#state;
    const isUnsent =
      role.type === 'leader' && role.commitToSend < commitIndex && role.peers.size > 0;
    return isUnsent ? commitIndex : undefined;
  }

  /**
   * Sends this commit index in the next output to peers that do not have it, without waiting for entries. Returns false
   * if every peer has it.
   */
  sendCommit(index: number): boolean {
    const { role } = this.#state;
    if (role.type !== 'leader') return false;
    role.commitToSend = Math.max(role.commitToSend, index);
    for (const peer of role.peers.values()) if (peer.sentCommit < index) return true;
    return false;
  }

  /**
   * Returns undefined once the change is known to be able to commit. Until then, repeat the call (membership/gate.ts).
   */
  checkChange(change: ConfigurationChange, now: number): ChangeRejection | undefined {
    advanceClock(this.#state, now);
    const leadership = writable(this.#state);
    return leadership.type === 'leader' ? checkChange(this.#state, leadership, change) : leadership;
  }

  /** Proposes a single-server change. Rejected while another change is uncommitted (Raft thesis §4.1). */
  changeConfiguration(change: ConfigurationChange, now: number): Proposed | RaftRejection {
    advanceClock(this.#state, now);
    const leadership = writable(this.#state);
    if (leadership.type !== 'leader') return leadership;
    return changeConfiguration(this.#state, leadership, change);
  }

  /** Transfers leadership to a voter, by default the best one (ranking.ts). */
  transferLeadership(target: ServerId | undefined, now: number, isManual = false): TransferResult {
    const state = this.#state;
    advanceClock(state, now);
    const leadership = writable(state);
    return leadership.type === 'leader'
      ? beginTransfer(state, leadership, target, isManual)
      : leadership;
  }

  setConditions(changed: Partial<NodeConditions>): void {
    this.#state.conditions = { ...this.#state.conditions, ...changed };
  }

  /**
   * Prepares for shutdown: this node stays leader only until another voter takes over. Returns whether a leadership
   * transfer is in progress.
   */
  retire(now: number): boolean {
    advanceClock(this.#state, now);
    return retire(this.#state);
  }

  /** Steps down if this node is the leader. `cause` is logged. */
  stepDown(cause: string, now: number): void {
    const state = this.#state;
    advanceClock(state, now);
    if (state.role.type === 'leader') stepDown(state, cause);
  }

  /**
   * Reports that a snapshot of the applied state is durable. Its configuration must come from
   * `configurationAt(meta.index)`.
   */
  snapshotTaken(meta: SnapshotMeta, limits?: CatchUpLimits): void {
    onSnapshotTaken(this.#state, meta, limits);
  }

  /**
   * The log's remaining capacity. The driver limits proposals accordingly, and takes a snapshot when the log is full.
   */
  get logCapacity(): LogCapacity {
    return logCapacityOf(this.#state);
  }

  /** Updates the `logBytesMax` setting. */
  limitLog(bytes: number): void {
    limitLog(this.#state, bytes);
  }

  get logMemoryBytes(): number {
    return this.#state.log.memoryBytes;
  }

  /**
   * Whether a peer or an erasure is waiting for a newer snapshot, and one taken at `appliedIndex` would suffice. If so,
   * a snapshot is due even if the log is short.
   */
  awaitsSnapshot(appliedIndex: number): boolean {
    const { sealedIndex } = this.#state.persistence;
    if (this.snapshotIndex < sealedIndex && sealedIndex <= appliedIndex) return true;
    return isSnapshotAwaited(this.#state, appliedIndex);
  }

  /** Reports a purge: the entries applied so far must leave the disk, and so must the snapshots before them. */
  eraseLog(): void {
    this.#state.erasure.isDue = true;
  }

  /** The field with which a snapshot at `index` lets an unfinished erasure resume after a restart. */
  erasureAt(index: number): Pick<SnapshotMeta, 'eraseThrough'> {
    const { erasure, persistence } = this.#state;
    const eraseThrough = erasure.isDue ? index : Math.min(persistence.sealedIndex, index);
    return eraseThrough > 0 ? { eraseThrough } : {};
  }

  get isLeader(): boolean {
    return this.#state.role.type === 'leader';
  }

  /** A cheaper alternative to reading this from `status()`. */
  get leader(): Leader | undefined {
    return knownLeader(this.#state);
  }

  /** Whether a linearizable read would wait much longer here than on the leader. */
  get isTooSlowForReads(): boolean {
    return isTooSlowForReads(this.#state);
  }

  /** The effective settings, with timeouts adjusted to the longest election timeout of any member (timeouts.ts). */
  get settings(): RaftSettings {
    return this.#state.settings;
  }

  get term(): number {
    return this.#state.persistence.term;
  }

  /** The newest configuration, committed or not. */
  get configuration(): Configuration {
    return this.#state.membership.configuration;
  }

  /** The index of the newest configuration, committed or not. */
  get configurationIndex(): number {
    return this.#state.membership.latest.configurationIndex;
  }

  /** Returns the newest entries, oldest first, and the first index that the log holds. */
  lastEntries(count: number): { readonly entries: readonly Entry[]; readonly firstIndex: number } {
    const { log } = this.#state;
    const from = Math.max(log.firstIndex, log.lastIndex - count + 1);
    return { entries: log.slice(from, log.lastIndex), firstIndex: log.firstIndex };
  }

  /** The last index of the current snapshot, or 0. */
  get snapshotIndex(): number {
    return this.#state.snapshot?.index ?? 0;
  }

  /** The highest index known to be durable on a quorum. */
  get commitIndex(): number {
    return this.#state.commitIndex;
  }

  /** Whether any retained log entry matches the predicate. Any of these entries may be replicated to a new server. */
  someEntry(test: (entry: Entry) => boolean): boolean {
    return this.#state.log.some(test);
  }

  /** Returns undefined if the index is outside the log. */
  termAt(index: number): number | undefined {
    return this.#state.log.termAt(index);
  }

  /** Returns the committed configuration that belongs in a snapshot of the state at `index`. */
  configurationAt(
    index: number,
  ): IndexedConfiguration & Pick<SnapshotMeta, 'removed' | 'expelled'> {
    invariant(index <= this.#state.commitIndex, `entry ${index} is not committed`);
    return { ...this.#state.membership.at(index), ...removedMembersAt(this.#state, index) };
  }

  /** Returns and clears the pending output. */
  takeOutput(): Output {
    const state = this.#state;
    if (state.role.type === 'leader') advanceLeader(state, state.role);
    if (state.role.type === 'follower') forwardReads(state, state.role);
    saveHeardCommit(state);
    reclaimLogSpace(state);
    this.#announceLeader();
    const restore = takeRestore(state);
    const { messages, events, reads } = state.outbox.take();
    return { messages, events, reads, restore, committed: takeCommitted(state) };
  }

  /** Returns the changes to persist, or undefined if there are none or a write is in flight. */
  takeWrite(): Write | undefined {
    return this.#state.persistence.takeWrite(this.#state.now);
  }

  /** Reports that the write with this number is durable. */
  written(sequence: number, now: number): void {
    const state = this.#state;
    advanceClock(state, now);
    state.persistence.onWritten(sequence, state.now);
    state.outbox.release();
    recordWriteLatency(state);
    onWritten(state, sequence);
  }

  /** Reports the state machine's applied index. */
  applied(index: number): void {
    this.#state.appliedIndex = index;
    this.#state.lag.recordProgress(index);
  }

  /** A cheaper alternative to reading this from `status()`. */
  get clusterId(): string | undefined {
    return knownCluster(this.#state)?.id;
  }

  /** The latest committed cluster version. */
  get clusterVersion(): number {
    return knownCluster(this.#state)?.version ?? clusterVersions.first;
  }

  /**
   * Whether this is a single-node cluster with a pending cluster version upgrade, which its first write will trigger.
   */
  get raisesVersionAlone(): boolean {
    const { clusterVersion, holdsVersion } = this.#state;
    const isAlone = this.configuration.servers.length === 1;
    return isAlone && !holdsVersion && this.clusterVersion < clusterVersion;
  }

  /** A cheaper alternative to reading this from `status()`. */
  freshness(now: number): LocalFreshness {
    return computeFreshness(this.#state, now);
  }

  status(now: number): RaftStatus {
    return buildRaftStatus(this.#state, now);
  }

  #announceLeader(): void {
    const leader = knownLeader(this.#state);
    const { term } = this.#state.persistence;
    const { leader: announced } = this.#announced;
    if (leader?.id === announced?.id && leader?.address === announced?.address) {
      if (leader === undefined || term === this.#announced.term) return;
    }
    this.#announced = { leader, term };
    const { outbox, now, leaderContactAt = now } = this.#state;
    const silence = leader === undefined ? { silentMs: now - leaderContactAt } : {};
    outbox.report({ type: 'leaderChanged', leader, term, ...silence });
  }
}

/** Returns the leader state if this node can accept new entries, or a rejection otherwise. */
function writable(state: RaftState): Leadership | RaftRejection {
  if (state.role.type !== 'leader') return { type: 'notLeader', leader: knownLeader(state) };
  return state.role.transfer === undefined ? state.role : { type: 'transferring' };
}
