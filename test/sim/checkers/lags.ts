import { serverOf, votersOf } from '../../../src/node/raft/membership/configuration.ts';
import { isRequest, type RaftMessage } from '../../../src/node/raft/messages.ts';
import { majorityOf } from '../../../src/shared/cluster/majority.ts';
import type { RunningProcess, World } from '../world.ts';
import type { CommittedLog } from './committed-log.ts';
import type { ProcessView } from './process-view.ts';
import { check } from './violation.ts';

const limits = {
  pollsPerTimeout: 4,
  /** Allowed lag in election timeouts: one for a deposed leader to notice, three for lag, and one for margin. */
  lagTimeouts: 5,
  /** The interval at which a node checks its watches. */
  watchCheckMs: 500,
  /** A slow disk extends the bound by this many writes, capped at `writesTimeoutsMax` election timeouts. */
  writes: 3,
  writesTimeoutsMax: 15,
  /** The lowest clock rate that a fault can set. */
  clockRateMin: 0.5,
  /** Election timeouts until a healed cluster is considered stable. `healthyTimeouts` is the same for a node. */
  stableTimeouts: 10,
  healthyTimeouts: 5,
} as const;

/** The observer's view of the cluster. */
interface Cluster {
  readonly committedLog: CommittedLog;
  leaderOf(): RunningProcess | undefined;
  viewOf(process: RunningProcess): ProcessView;
}

/** Per-process observations, in virtual time. */
interface Seen {
  /** When the node last received an outdated commit index, which it has no way to detect. */
  staleCommitAtMs: number;
  healthySinceMs: number;
}

/**
 * Measures node lag externally, without relying on the nodes' own reports. I29: a node that is missing an old change
 * never appears up to date. I30: in a stable cluster, a node that keeps up never reports being behind.
 */
export class Lags {
  readonly #cluster: Cluster;
  readonly #world: () => World;
  /** When each index and each revision was first seen to be committed. */
  readonly #indexTimes: number[] = [];
  readonly #revisionTimes: number[] = [];
  readonly #seen = new WeakMap<RunningProcess, Seen>();
  /** The slowest relevant disk write at each poll. */
  readonly #paces: { readonly atMs: number; readonly writeMs: number }[] = [];
  #leader: RunningProcess | undefined;
  #calmFromMs = 0;
  #hasPersistentFaults = false;

  constructor(cluster: Cluster, world: () => World) {
    this.#cluster = cluster;
    this.#world = world;
  }

  start(): void {
    this.#world().scheduler.after(this.#timeouts(1 / limits.pollsPerTimeout), () => {
      this.#poll();
      this.start();
    });
  }

  faultInjected(isPersistent: boolean): void {
    this.#calmFromMs = Number.POSITIVE_INFINITY;
    this.#hasPersistentFaults = isPersistent;
  }

  healed(): void {
    this.#calmFromMs = this.#now + this.#timeouts(limits.stableTimeouts);
    this.#hasPersistentFaults = false;
  }

  /** Records when a delayed message misleads a node. Only transient faults deliver such messages. */
  stepped(process: RunningProcess, message: RaftMessage): void {
    if (this.#hasPersistentFaults) return;
    const isConfirmed = !isRequest(message) && this.#cluster.viewOf(process).leaderTerm > 0;
    const told = message.type === 'appendEntries' ? message.commitBound : undefined;
    const index = isConfirmed ? process.raft.commitIndex : told;
    if (index !== undefined && this.#isOld(index + 1))
      this.#seenOf(process).staleCommitAtMs = this.#now;
  }

  /** Checks I29 for a client that has been missing `revision` since `sinceMs`. `what` describes the symptom. */
  checkMissingRevision(
    process: RunningProcess,
    revision: number,
    sinceMs: number,
    what: () => string,
  ): void {
    const committedMs = this.#revisionTimes[revision];
    if (committedMs === undefined) return;
    const { staleCommitAtMs } = this.#seenOf(process);
    const startMs = Math.max(committedMs, sinceMs, staleCommitAtMs, process.awakeSinceMs);
    const overMs =
      this.#now -
      startMs -
      this.#onSlowClock(this.#timeouts(limits.lagTimeouts) + limits.watchCheckMs);
    check(
      overMs <= 0 || overMs <= this.#diskMsFrom(startMs),
      'I29',
      () => `${what()} ${Math.round(this.#now - committedMs)} ms after revision ${revision}`,
    );
  }

  /** Checks I30 when the process closes or rejects a watch, or reports that it is behind. */
  checkWatchDisruption(process: RunningProcess, what: () => string): void {
    const healthyFromMs =
      this.#seenOf(process).healthySinceMs + this.#timeouts(limits.healthyTimeouts);
    check(
      this.#now < Math.max(this.#calmFromMs, healthyFromMs) || !this.#isHealthy(process),
      'I30',
      () => `${what()}, although the cluster is stable and the node is up to date`,
    );
  }

  #poll(): void {
    const now = this.#now;
    const { lastIndex, history } = this.#cluster.committedLog;
    while (this.#indexTimes.length <= lastIndex) this.#indexTimes.push(now);
    while (this.#revisionTimes.length <= history.revision) this.#revisionTimes.push(now);
    const processes = this.#world().machines.flatMap(({ process }) => process ?? []);
    for (const process of processes) {
      if (!this.#isHealthy(process)) this.#seenOf(process).healthySinceMs = now;
    }
    const disks = (this.#hasPersistentFaults && this.#fastestMajority(processes)) || processes;
    this.#paces.push({ atMs: now, writeMs: Math.max(0, ...disks.map(({ disk }) => disk.writeMs)) });
    this.#leader = this.#cluster.leaderOf();
  }

  /**
   * Returns the reachable majority with the fastest disks. Reachability is known only during persistent faults; at
   * other times the leader may depend on any disk.
   */
  #fastestMajority(processes: readonly RunningProcess[]): readonly RunningProcess[] | undefined {
    const leader = this.#cluster.leaderOf();
    if (leader === undefined || leader !== this.#leader) return undefined;
    const { links } = this.#world().network;
    const voters = votersOf(leader.raft.configuration);
    const from = leader.machine.number;
    const reached = processes.filter(
      ({ machine: { id, number, isBlank } }) =>
        voters.some((voter) => voter.id === id) &&
        !isBlank &&
        links.passes(from, number, 0) &&
        links.passes(number, from, 0),
    );
    const count = majorityOf(voters.length);
    if (reached.length < count) return undefined;
    return reached.sort((a, b) => a.disk.writeMs - b.disk.writeMs).slice(0, count);
  }

  /** Extra lag allowed for slow disks. A partitioned node keeps using the last disk latency it received. */
  #diskMsFrom(startMs: number): number {
    const addedMsMax = this.#timeouts(limits.writesTimeoutsMax);
    return this.#paces.reduce((mostMs, { atMs, writeMs }) => {
      const addedMs = this.#onSlowClock(Math.min(limits.writes * writeMs, addedMsMax));
      return Math.max(mostMs, addedMs - Math.max(startMs - atMs, 0));
    }, 0);
  }

  /** Whether the node is a member less than an election timeout behind, with no leader change since the last poll. */
  #isHealthy(process: RunningProcess): boolean {
    const { machine, replica } = process;
    const leader = this.#cluster.leaderOf();
    if (leader === undefined || leader !== this.#leader) return false;
    const silenceMs = machine.clock.now() - this.#cluster.viewOf(process).leaderContactMs;
    return (
      serverOf(leader.raft.configuration, machine.id) !== undefined &&
      (process === leader || silenceMs < this.#timeouts(1)) &&
      !this.#isOld(replica.summary.appliedIndex + 1)
    );
  }

  /** Whether the entry was committed more than an election timeout ago. */
  #isOld(index: number): boolean {
    return this.#now - (this.#indexTimes[index] ?? this.#now) > this.#timeouts(1);
  }

  #seenOf(process: RunningProcess): Seen {
    const seen = this.#seen.get(process) ?? { staleCommitAtMs: 0, healthySinceMs: this.#now };
    this.#seen.set(process, seen);
    return seen;
  }

  #onSlowClock(ms: number): number {
    const mayBeSlow =
      !this.#hasPersistentFaults && this.#world().profile.intensity.has('clockRate');
    return mayBeSlow ? ms / limits.clockRateMin : ms;
  }

  #timeouts(count: number): number {
    return count * this.#world().profile.settings.electionTimeoutMs;
  }

  get #now(): number {
    return this.#world().scheduler.now;
  }
}
