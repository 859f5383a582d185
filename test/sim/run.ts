import type { Configuration } from '../../src/node/raft/membership/configuration.ts';
import { InvariantViolation } from '../../src/shared/invariant.ts';
import { ClusterObserver } from './checkers/cluster-observer.ts';
import { checkKeys } from './checkers/keys.ts';
import { diskAllowanceMs } from './checkers/liveness.ts';
import { findBetterLeader, findWrongMember } from './checkers/membership.ts';
import { checkHistory } from './checkers/replayed-history.ts';
import { Violation } from './checkers/violation.ts';
import { BulkClient } from './clients/bulk-client.ts';
import { ChainClient } from './clients/chain-client.ts';
import { ChangeWatcher } from './clients/change-watcher.ts';
import { Client, type ClientOptions } from './clients/client.ts';
import { GuardedClient } from './clients/guarded-client.ts';
import { HistoryClient } from './clients/history-client.ts';
import { RetryingClient } from './clients/retrying-client.ts';
import { StaleReader } from './clients/stale-reader.ts';
import { runDrills } from './drills.ts';
import type { ScheduledFault } from './faults/fault.ts';
import { loseFounders } from './faults/lost-founders.ts';
import { Nemesis } from './faults/nemesis.ts';
import { Operator } from './faults/operator.ts';
import { Outsiders } from './faults/outsiders.ts';
import { History } from './history.ts';
import { findFileBefore } from './machine/data-directory.ts';
import { Machine } from './machine/machine.ts';
import { startCluster } from './machine/start-cluster.ts';
import { type MarkName, Marks } from './marks.ts';
import { Gossip } from './network/gossip.ts';
import { KnownAddresses } from './network/known-addresses.ts';
import { Network } from './network/network.ts';
import { foundingProfileOf, type Profile, scheduleOf } from './profile.ts';
import { createRng } from './rng.ts';
import { Scheduler } from './scheduler.ts';
import { interceptBuiltins } from './system/intercept-builtins.ts';
import { Trace } from './trace.ts';
import { runTrial, settle } from './trial.ts';
import type { World } from './world.ts';

export interface RunResult {
  readonly seed: number;
  readonly violation: Failure | undefined;
  readonly hash: string;
  readonly events: number;
  readonly virtualMs: number;
  readonly operations: number;
  readonly acknowledged: number;
  readonly marks: ReadonlyMap<MarkName, number>;
  readonly undecidedKeys: number;
}

export interface Failure {
  /** An invariant number such as I1, 'code' for a failed internal assertion, or 'exception' for any other error. */
  readonly invariant: string;
  readonly message: string;
  readonly stack: string;
  readonly atMs: number;
  readonly recent: readonly string[];
}

const limits = {
  /** Election timeouts allowed for electing a leader and committing once faults have stopped. */
  electionTimeoutsToCommit: 10,
  electionTimeoutsToConverge: 20,
  electionTimeoutsUndisturbed: 10,
  /** The time allowed for the operator's commands, and for the leader's longest backoff after a failed change. */
  repairMs: 75_000,
  /** The leadership has settled once it has not changed for this many election timeouts. */
  electionTimeoutsSettled: 12,
  electionTimeoutsToSettle: 200,
  /** The time allowed for two snapshots after a purge, with the longest pause between them. */
  erasureMs: 30_000,
} as const;

/** The members of the newest committed configuration. */
interface KnownServers {
  readonly configuration: Configuration | undefined;
  readonly members: readonly Machine[];
}

/** Runs one simulation from bootstrap to the final checks. The result depends only on the profile and the faults. */
export async function run(
  profile: Profile,
  faults: readonly ScheduledFault[] = scheduleOf(profile),
): Promise<RunResult> {
  await interceptBuiltins();
  const founding = await runFounding(profile);
  if (founding?.violation !== undefined) return founding;
  const simulation = new Simulation(profile);
  let violation: Failure | undefined;
  try {
    await simulation.runSafetyPhase(faults);
    await simulation.healAndRecover();
    await simulation.awaitMembership();
    await simulation.awaitLeadership();
    await simulation.runTrials(faults);
    await simulation.quiesce();
    await simulation.awaitErasure();
    simulation.checkEnd();
  } catch (error) {
    violation = simulation.failureOf(error);
  }
  return simulation.result(violation);
}

/** The founding phase has a cluster of its own, because the other phases never lose a quorum's disks. */
async function runFounding(main: Profile): Promise<RunResult | undefined> {
  const profile = foundingProfileOf(main);
  if (profile === undefined) return undefined;
  const simulation = new Simulation(profile);
  try {
    await simulation.loseFounders();
    await simulation.healAndRecover();
    await simulation.awaitMembership();
    return simulation.result(undefined);
  } catch (error) {
    return simulation.result(simulation.failureOf(error));
  }
}

class Simulation {
  readonly #profile: Profile;
  readonly #scheduler = new Scheduler();
  readonly #trace = new Trace();
  readonly #marks = new Marks();
  readonly #history = new History();
  readonly #machines: Machine[] = [];
  readonly #watch: ClusterObserver;
  readonly #world: World;
  readonly #network: Network;
  readonly #operator: Operator;
  readonly #clients: readonly Client[];
  readonly #sessions: readonly { stop(): void }[];
  readonly #nemesis: Nemesis;
  #known: KnownServers = { configuration: undefined, members: [] };
  #acknowledged = 0;
  #addresses = 0;
  #undecided = 0;

  constructor(profile: Profile) {
    this.#profile = profile;
    const { seed } = profile;
    const watch = new ClusterObserver(() => this.#world);
    const machines = this.#machines;
    const rng = {
      net: createRng(seed, 'net'),
      disk: createRng(seed, 'disk'),
      process: createRng(seed, 'process'),
    };
    const network = new Network(() => this.#world);
    const outsiders = new Outsiders(() => this.#world);
    this.#watch = watch;
    this.#network = network;
    this.#world = {
      profile,
      scheduler: this.#scheduler,
      trace: this.#trace,
      marks: this.#marks,
      rng,
      network,
      gossip: new Gossip(() => this.#world, createRng(seed, 'gossip')),
      watch,
      machines,
      knownAddresses: new KnownAddresses(createRng(seed, 'places'), () => this.#scheduler.now),
      newAddress: () => {
        this.#addresses += 1;
        return `10.2.${this.#addresses >> 8}.${this.#addresses & 255}:8400`;
      },
      machineAt: (address) =>
        outsiders.at(address) ?? machines.find((machine) => machine.address === address),
    };
    for (let number = 0; number < profile.voters + profile.nonvoters; number += 1)
      this.#newMachine(number >= profile.voters);
    startCluster(machines, profile);
    const world = this.#world;
    this.#operator = new Operator({
      world,
      watch,
      rng: createRng(seed, 'operator'),
      machines,
      newMachine: (nonVoter) => this.#newServer(nonVoter),
    });
    this.#clients = this.#clientsOf('client', profile.workload.clients).map(
      (options) => new Client(options),
    );
    const { retrying, staleReaders, watchers, bulk, history, guarded } = profile.sessions;
    this.#sessions = [
      ...this.#clientsOf('retrying client', retrying).map((options) => new RetryingClient(options)),
      ...this.#clientsOf('stale reader', staleReaders).map((options) => new StaleReader(options)),
      ...this.#clientsOf('bulk client', bulk).map((options) => new BulkClient(options)),
      ...this.#clientsOf('history client', history).map((options) => new HistoryClient(options)),
      ...this.#clientsOf('chain client', history).map((options) => new ChainClient(options)),
      ...this.#clientsOf('guarded client', guarded).map((options) => new GuardedClient(options)),
    ];
    for (const options of this.#clientsOf('watcher', watchers)) new ChangeWatcher(options).start();
    if (watchers > 0) watch.lags.start();
    const parts = { world, network, watch, machines, outsiders };
    this.#nemesis = new Nemesis({ ...parts, operator: this.#operator, clients: this.#clients });
  }

  loseFounders(): Promise<void> {
    return loseFounders(this.#world, this.#machines);
  }

  /** The safety phase: no invariant may be violated, whatever happens. */
  async runSafetyPhase(faults: readonly ScheduledFault[]): Promise<void> {
    this.#schedule(faults.filter(({ trial }) => trial === undefined));
    await this.#scheduler.runUntil(this.#profile.safetyMs);
  }

  /** I19: heals all faults and checks that the cluster makes progress again. */
  async healAndRecover(): Promise<void> {
    this.#nemesis.stop();
    this.#heal();
    const { electionTimeoutMs } = this.#profile.settings;
    const before = this.#acknowledged;
    await this.#runFor(electionTimeoutMs * limits.electionTimeoutsToCommit + this.#writingMs());
    // Healing may upgrade the nodes, and writes then wait while each cluster version is committed and synced.
    const hasWritten = (): boolean => this.#acknowledged > before;
    await this.#waitFor(hasWritten, diskAllowanceMs(this.#profile.syncMeanMs));
    const problem = 'no write was acknowledged within ten election timeouts after faults stopped';
    if (!hasWritten()) throw new Violation('I19', `${problem}; ${this.leader}`);
    for (const client of [...this.#clients, ...this.#sessions]) client.stop();
  }

  /** I33: every running machine becomes the member that it is meant to be. */
  async awaitMembership(): Promise<void> {
    const { committedLog } = this.#watch;
    const findWrong = () =>
      findWrongMember(
        this.#machines,
        committedLog.latestConfiguration ?? { servers: [] },
        this.#operator,
      );
    await this.#waitFor(() => this.#operator.isIdle && !findWrong(), limits.repairMs);
    const wrong = findWrong();
    if (wrong !== undefined) throw new Violation('I33', `${wrong}, long after faults stopped`);
  }

  /** I34: the leadership settles on one of the best voters. Then clears the priorities, which trials don't expect. */
  async awaitLeadership(): Promise<void> {
    const { electionTimeoutMs } = this.#profile.settings;
    let term = 0;
    let since = 0;
    const findProblem = (): string | undefined => {
      const { now } = this.#scheduler;
      const leader = this.#watch.leaderOf();
      if (leader?.raft.term !== term) [term, since] = [leader?.raft.term ?? 0, now];
      if (leader === undefined || now - since < limits.electionTimeoutsSettled * electionTimeoutMs)
        return `the leadership has not settled in term ${term}`;
      const better = findBetterLeader(this.#machines, leader);
      return better && `${this.leader} instead of ${better}`;
    };
    await this.#waitFor(() => !findProblem(), limits.electionTimeoutsToSettle * electionTimeoutMs);
    const problem = findProblem();
    if (problem !== undefined) throw new Violation('I34', `${problem}, long after faults stopped`);
    this.#operator.stop();
    if (!this.#profile.hasPriorities) return;
    // The leader goes last, once it has learned the others' new priorities.
    const leader = this.#watch.leaderOf()?.machine;
    for (const machine of this.#machines) if (machine !== leader) machine.clearPriority();
    await this.#runFor(electionTimeoutMs);
    for (const machine of this.#machines) machine.clearPriority();
  }

  /** The liveness phase: each trial starts with a healthy cluster and injects faults that persist until it ends. */
  async runTrials(faults: readonly ScheduledFault[]): Promise<void> {
    const rng = createRng(this.#profile.seed, 'trials');
    const parts = { world: this.#world, watch: this.#watch, machines: this.#machines, rng };
    for (const [trial, trialFaults] of Map.groupBy(faults, (fault) => fault.trial)) {
      if (trial === undefined) continue;
      const leader = await settle(parts);
      this.#schedule(trialFaults);
      await this.#runFor(Math.max(...trialFaults.map(({ timeMs }) => timeMs)) + 1);
      await runTrial(parts, leader);
      this.#heal();
    }
    if (this.#profile.trials > 0) await runDrills(parts, () => this.#heal());
  }

  async quiesce(): Promise<void> {
    const { electionTimeoutMs } = this.#profile.settings;
    await this.#runFor(electionTimeoutMs * limits.electionTimeoutsToConverge);
    await this.#checkStableLeader(electionTimeoutMs * limits.electionTimeoutsUndisturbed);
  }

  /** I35: no member keeps a file from before the last purge. */
  async awaitErasure(): Promise<void> {
    const { purgedIndex } = this.#watch.committedLog;
    if (purgedIndex === 0) return;
    const findLeftover = () => findFileBefore(this.#knownServers(), purgedIndex);
    await this.#waitFor(() => !findLeftover(), limits.erasureMs);
    const leftover = findLeftover();
    if (leftover !== undefined)
      throw new Violation('I35', `${leftover}, long after the purge at index ${purgedIndex}`);
    this.#marks.hit('purgeErased');
  }

  /** I11: a leader that all nodes can reach is never disrupted, in particular not by a removed server. */
  async #checkStableLeader(durationMs: number): Promise<void> {
    const before = this.#watch.leaderOf();
    await this.#runFor(durationMs);
    const after = this.#watch.leaderOf();
    if (before === undefined || after !== before) {
      throw new Violation(
        'I11',
        `the leader changed unexpectedly after faults stopped; ${this.leader}`,
      );
    }
  }

  checkEnd(): void {
    this.#checkConvergence();
    const operations = this.#history.operations;
    checkHistory(operations, this.#watch.committedLog.mutations);
    this.#undecided = checkKeys(operations);
  }

  get leader(): string {
    const leader = this.#watch.leaderOf();
    return leader === undefined ? 'there is no leader' : `${leader.machine.id} is the leader`;
  }

  failureOf(error: unknown): Failure {
    if (!(error instanceof Error))
      throw new Error('a non-Error value was thrown', { cause: error });
    const { message, stack } = error;
    const invariant =
      error instanceof Violation
        ? error.invariant
        : error instanceof InvariantViolation
          ? 'code'
          : 'exception';
    return {
      invariant,
      message,
      stack: stack ?? '',
      atMs: this.#scheduler.now,
      recent: this.#trace.recent(),
    };
  }

  result(violation: Failure | undefined): RunResult {
    return {
      seed: this.#profile.seed,
      violation,
      hash: this.#trace.hash,
      events: this.#scheduler.executed,
      virtualMs: this.#scheduler.now,
      operations: this.#history.operations.length,
      acknowledged: this.#acknowledged,
      marks: this.#marks.counts,
      undecidedKeys: this.#undecided,
    };
  }

  #schedule(faults: readonly ScheduledFault[]): void {
    for (const { timeMs, fault, id, trial } of faults) {
      this.#scheduler.after(timeMs, () => {
        this.#trace.record(this.#scheduler.now, `fault ${fault.type}`, '', [id, 0]);
        this.#watch.lags.faultInjected(trial !== undefined);
        this.#nemesis.inject(fault);
      });
    }
  }

  #heal(): void {
    this.#watch.lags.healed();
    this.#network.heal();
    this.#world.knownAddresses.heal();
    this.#world.gossip.heal();
    for (const machine of this.#machines) machine.heal();
  }

  #newMachine(nonVoter: boolean): Machine {
    const machine = new Machine(this.#machines.length, this.#world);
    const { seed, hasPriorities } = this.#profile;
    const priority = hasPriorities ? createRng(seed, machine.id).pick([0, 50, 100]) : 0;
    machine.setup = { ...machine.setup, nonVoter, priority };
    this.#machines.push(machine);
    return machine;
  }

  /** Sets up a new server with the newest version in use, since an older one may not support the cluster version. */
  #newServer(nonVoter: boolean): Machine {
    const machine = this.#newMachine(nonVoter);
    machine.install(Math.max(...this.#machines.map(({ clusterVersion }) => clusterVersion)));
    return machine;
  }

  #clientsOf(kind: string, count: number): readonly ClientOptions[] {
    return Array.from({ length: count }, (_, number) => ({
      number,
      rng: createRng(this.#profile.seed, `${kind} ${number}`),
      history: this.#history,
      world: this.#world,
      watch: this.#watch,
      servers: () => this.#knownServers(),
      onAnswer: (_, answer) => {
        if (answer.type === 'set' || answer.type === 'delete') {
          this.#acknowledged += 1;
          this.#marks.hit(answer.type === 'set' ? 'ackedWrite' : 'ackedDelete');
        } else if (answer.type === 'get') this.#marks.hit('answeredRead');
      },
    }));
  }

  /** Returns the current members. Cached because it runs on every client call. */
  #knownServers(): readonly Machine[] {
    const { latestConfiguration } = this.#watch.committedLog;
    if (latestConfiguration === undefined) return this.#machines;
    if (this.#known.configuration !== latestConfiguration) {
      const ids = new Set(latestConfiguration.servers.map(({ id }) => id));
      const members = this.#machines.filter(({ id }) => ids.has(id));
      this.#known = { configuration: latestConfiguration, members };
    }
    return this.#known.members.length > 0 ? this.#known.members : this.#machines;
  }

  /** I18: every member's state matches the committed log. */
  #checkConvergence(): void {
    const { committedLog } = this.#watch;
    for (const { id } of committedLog.latestConfiguration?.servers ?? []) {
      const machine = this.#machines.find((one) => one.id === id);
      if (machine === undefined || machine.condition === 'corrupted') continue;
      const store = machine.process?.replica.store;
      if (store?.appliedIndex !== committedLog.lastIndex) {
        throw new Violation(
          'I19',
          `${id} has applied only ${store?.appliedIndex} of ${committedLog.lastIndex} entries long after faults stopped; ${this.leader}`,
        );
      }
      committedLog.compare(id, store.view());
    }
  }

  /** A period long enough that a write is almost certain: 20 writes are expected in it. */
  #writingMs(): number {
    const { timeoutMs, thinkMeanMs, clients, reads } = this.#profile.workload;
    return timeoutMs + (20 * thinkMeanMs) / (clients * (1 - reads));
  }

  async #waitFor(condition: () => boolean, atMostMs: number): Promise<void> {
    const end = this.#scheduler.now + atMostMs;
    while (!condition() && this.#scheduler.now < end) await this.#runFor(100);
  }

  async #runFor(durationMs: number): Promise<void> {
    await this.#scheduler.runUntil(this.#scheduler.now + durationMs);
  }
}
