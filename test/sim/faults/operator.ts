import { batchableMoves } from '../../../src/node/membership/reconcile-steps.ts';
import type { Configuration, Server } from '../../../src/node/raft/membership/configuration.ts';
import type { ServerChange } from '../../../src/node/raft/membership/membership.ts';
import type { ClusterObserver } from '../checkers/cluster-observer.ts';
import type { Machine } from '../machine/machine.ts';
import type { Rng } from '../rng.ts';
import type { RunningProcess, World } from '../world.ts';
import type { MembershipChange } from './fault.ts';

const limits = {
  pollMsMin: 50,
  pollMsMax: 400,
  /** A change is abandoned if it is not accepted within this time. */
  changeTimeoutMs: 30_000,
  machinesMax: 24,
  /** The average time that a removed server continues to run. */
  shutdownDelayMs: 4000,
  /** Probability, on each poll, of re-adding a wiped voter. Most are re-added within a few seconds. */
  readdChance: 0.05,
  votersMax: 7,
} as const;

/** A configuration change and its preconditions. */
interface Step {
  readonly change: ServerChange;
  /** A non-voter is promoted only when it has nearly caught up. */
  readonly waitsForCatchUp: boolean;
  readonly deadlineMs: number;
}

export interface OperatorOptions {
  readonly world: World;
  readonly watch: ClusterObserver;
  readonly rng: Rng;
  readonly machines: readonly Machine[];
  newMachine(): Machine;
}

/**
 * Simulates an operator or controller that changes membership by sending requests to the current leader, with retries.
 * Always keeps a quorum of voters intact, as real operators must.
 */
export class Operator {
  readonly #options: OperatorOptions;
  /** Tasks run independently. The steps of one task run one after the other. */
  #tasks: Step[][] = [];
  readonly #replacing = new Set<string>();
  readonly #knownMembers = new Set<string>();
  readonly #switchOffAt = new Map<string, number>();
  #isStopped = false;

  constructor(options: OperatorOptions) {
    this.#options = options;
    this.#pollLater();
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Adds a server that was not in a new cluster's bootstrap configuration. */
  admit({ id, address }: Machine, suffrage: Server['suffrage']): void {
    const steps = this.#stepsToAdd(id, address);
    this.#tasks.push(suffrage === 'voter' ? steps : steps.slice(0, 1));
  }

  get isIdle(): boolean {
    return this.#tasks.length === 0;
  }

  change(change: MembershipChange, place: number): void {
    const servers = this.#configuration().servers;
    const voters = servers.filter(({ suffrage }) => suffrage === 'voter');
    const nonvoters = servers.filter(({ suffrage }) => suffrage === 'nonvoter');
    const leader = this.#options.watch.leaderOf()?.machine;
    switch (change) {
      case 'addNonvoter':
      case 'addVoter':
        this.#add(change);
        break;
      case 'promote':
        this.#onServer(nonvoters, place, (id, address) => ({ type: 'addVoter', id, address }));
        break;
      case 'demote':
        this.#onServer(voters, place, (id) => ({ type: 'demoteVoter', id }));
        break;
      case 'remove':
        this.#onServer(servers, place, (id) => ({ type: 'removeServer', id }));
        break;
      case 'removeLeader':
        if (leader !== undefined) this.#ask({ type: 'removeServer', id: leader.id });
        break;
      case 'demoteLeader':
        if (leader !== undefined) this.#ask({ type: 'demoteVoter', id: leader.id });
        break;
      case 'replace': {
        const server = voters[Math.floor(place * voters.length)];
        if (server !== undefined) this.#replace(server);
      }
    }
  }

  /** Whether a quorum survives this machine losing its data, in every configuration that could take effect. */
  mayLoseData(machine: Machine): boolean {
    const { watch, machines } = this.#options;
    const onDisk = machines
      .flatMap((one) => watch.configurationsOf(one))
      .map(({ configuration }) => configuration);
    // A leader uses a configuration as soon as it has appended it, before it is on any disk.
    const inMemory = machines.map(({ process }) => process?.replica.status().configuration);
    const known = [...onDisk, ...inMemory].filter((one) => one !== undefined);
    return [...known, this.#configuration()].every((configuration) => {
      const voters = configuration.servers.filter(({ suffrage }) => suffrage === 'voter');
      const lost = voters.filter(({ id }) => id === machine.id || this.#isLost(id)).length;
      return (voters.length - lost) * 2 > voters.length;
    });
  }

  #poll(): void {
    this.#replaceCorrupted();
    this.#readdBlank();
    this.#followMoves();
    this.#switchOffRemoved();
    for (const task of this.#tasks) {
      const step = task[0];
      if (step !== undefined && this.#try(step)) task.shift();
    }
    this.#tasks = this.#tasks.filter((task) => task.length > 0);
  }

  #pollLater(): void {
    const { world, rng } = this.#options;
    world.scheduler.after(rng.between(limits.pollMsMin, limits.pollMsMax), () => {
      if (this.#isStopped) return;
      this.#poll();
      this.#pollLater();
    });
  }

  #replaceCorrupted(): void {
    for (const server of this.#configuration().servers) {
      if (this.#isCorrupted(server.id) && !this.#replacing.has(server.id)) this.#replace(server);
    }
  }

  /**
   * Mimics how the leader handles a wiped voter that rejoins through gossip: demotes it (or, as in 0.3.0 and earlier,
   * removes it and re-adds it as a non-voter), then promotes it.
   */
  #readdBlank(): void {
    const { machines, world, rng } = this.#options;
    for (const { id, address, suffrage } of this.#configuration().servers) {
      const machine = machines.find((one) => one.id === id);
      if (suffrage !== 'voter' || machine?.isUp !== true || !machine.isBlank) continue;
      if (this.#isBusyWith(id) || !rng.chance(limits.readdChance)) continue;
      const type = rng.chance(0.5) ? 'demoteVoter' : 'removeServer';
      const first = stepTo({ type, id }, world.scheduler.now + limits.changeTimeoutMs);
      this.#tasks.push([first, ...this.#stepsToAdd(id, address)]);
      world.marks.hit('wipedServerReadded');
    }
  }

  /** Updates the addresses of relocated members, as the leader does from gossip. */
  #followMoves(): void {
    const { machines, world } = this.#options;
    const leader = this.#leader();
    if (leader === undefined) return;
    const { configuration } = leader.replica.status();
    const moves = new Map<string, string>();
    for (const { id, address } of configuration.servers) {
      const machine = machines.find((one) => one.id === id);
      const isSeen =
        machine === leader.machine ||
        world.knownAddresses.lastSeen(leader.machine.number, id) === machine?.address;
      if (machine?.isUp && isSeen && machine.address !== address) moves.set(id, machine.address);
    }
    const addresses = batchableMoves(moves, configuration);
    if (addresses.size === 0) return;
    leader.run(() => {
      const answer = leader.replica.changeConfiguration({ type: 'moveServers', addresses });
      if (answer.type === 'proposed') world.marks.hit('serverMoveNoted');
    });
  }

  #isBusyWith(id: string): boolean {
    const hasTask = this.#tasks.some((task) => task.some(({ change }) => change.id === id));
    return hasTask || this.#replacing.has(id);
  }

  /** A removed server continues to run for a while, until the operator switches it off. */
  #switchOffRemoved(): void {
    const members = new Set(this.#configuration().servers.map(({ id }) => id));
    for (const machine of this.#options.machines) {
      const { id, condition } = machine;
      if (members.has(id)) this.#knownMembers.add(id);
      if (members.has(id) || this.#isProposed(id)) {
        this.#switchOffAt.delete(id);
        // Restart the server if its removal was lost in a leader change or it is being re-added. A sole voter may need
        // its vote.
        if (condition === 'retired') machine.start();
      } else if (this.#knownMembers.has(id) && (condition === 'up' || condition === 'down')) {
        this.#switchOffInTime(machine);
      }
    }
  }

  #switchOffInTime(machine: Machine): void {
    const { world, rng } = this.#options;
    const { now } = world.scheduler;
    const time = this.#switchOffAt.get(machine.id) ?? now + rng.exponential(limits.shutdownDelayMs);
    this.#switchOffAt.set(machine.id, time);
    if (now >= time) machine.retire();
  }

  /** Whether a configuration that may still be committed contains the server. */
  #isProposed(id: string): boolean {
    const { watch, machines } = this.#options;
    return machines
      .flatMap((machine) => watch.configurationsOf(machine))
      .filter(({ index }) => index > watch.committedLog.lastIndex)
      .some(({ configuration }) => configuration.servers.some((server) => server.id === id));
  }

  #replace(server: Server): void {
    this.#replacing.add(server.id);
    const task: Step[] = [];
    if (server.suffrage === 'voter' && this.#options.machines.length < limits.machinesMax) {
      const { id, address } = this.#options.newMachine();
      task.push(...this.#stepsToAdd(id, address));
    }
    task.push(stepTo({ type: 'removeServer', id: server.id }, Number.POSITIVE_INFINITY));
    this.#tasks.push(task);
  }

  #stepsToAdd(id: string, address: string): Step[] {
    const deadlineMs = this.#options.world.scheduler.now + limits.changeTimeoutMs;
    const addition = stepTo({ type: 'addNonvoter', id, address }, deadlineMs);
    const promotion = stepTo({ type: 'addVoter', id, address }, deadlineMs);
    return [addition, { ...promotion, waitsForCatchUp: true }];
  }

  #add(type: 'addNonvoter' | 'addVoter'): void {
    const { machines, newMachine } = this.#options;
    if (machines.length >= limits.machinesMax) return;
    if (this.#configuration().servers.length >= limits.votersMax) return;
    const { id, address } = newMachine();
    // Add in two steps if there is only one voter, which would otherwise depend on the new voter immediately.
    const isTwoStep = type === 'addVoter' && this.#voters().length < 2;
    if (isTwoStep) this.#tasks.push(this.#stepsToAdd(id, address));
    else this.#ask({ type, id, address });
  }

  #onServer(
    servers: readonly Server[],
    place: number,
    change: (id: string, address: string) => ServerChange,
  ): void {
    const server = servers[Math.floor(place * servers.length)];
    if (server !== undefined) this.#ask(change(server.id, server.address));
  }

  #ask(change: ServerChange): void {
    const deadlineMs = this.#options.world.scheduler.now + limits.changeTimeoutMs;
    this.#tasks.push([stepTo(change, deadlineMs)]);
  }

  /** Returns whether the step is finished. */
  #try({ change, waitsForCatchUp, deadlineMs }: Step): boolean {
    const { world } = this.#options;
    if (world.scheduler.now > deadlineMs || this.#isCommitted(change)) return true;
    const process = this.#leader();
    if (process === undefined) return false;
    const status = process.replica.status();
    if (!this.#keepsQuorum(change, status.configuration)) return false;
    if (waitsForCatchUp) {
      const peer = status.peers.find(({ id }) => id === change.id);
      if (peer?.acceptsHeartbeats !== true) return false;
      if (peer.matchIndex + 10 < status.commitIndex) return false;
    }
    let isAccepted = false;
    process.run(() => {
      const answer = process.replica.changeConfiguration(change);
      isAccepted = answer.type === 'proposed';
      if (isAccepted) this.#note(change, process);
    });
    return false;
  }

  #note(change: ServerChange, { machine }: RunningProcess): void {
    const { marks } = this.#options.world;
    if (change.type === 'removeServer' && change.id === machine.id)
      marks.hit('leaderRemovedItself');
    if (change.type === 'demoteVoter' && change.id === machine.id) marks.hit('leaderDemotedItself');
    if (change.type === 'demoteVoter') marks.hit('demotedVoter');
    if (change.type === 'addNonvoter') marks.hit('nonvoterAdded');
    if (change.type === 'removeServer' && this.#isCorrupted(change.id))
      marks.hit('corruptedServerReplaced');
    if (change.type === 'removeServer') marks.hit('nodeRemoved');
    const before = this.#configuration().servers.find(({ id }) => id === change.id);
    if (change.type === 'addVoter' && before?.suffrage === 'nonvoter')
      marks.hit('nonvoterPromoted');
  }

  #keepsQuorum(change: ServerChange, { servers }: Configuration): boolean {
    const voters = new Set(
      servers.filter(({ suffrage }) => suffrage === 'voter').map(({ id }) => id),
    );
    if (change.type === 'removeServer' || change.type === 'demoteVoter') voters.delete(change.id);
    if (change.type === 'addVoter') voters.add(change.id);
    const healthy = [...voters].filter((id) => !this.#isLost(id)).length;
    return healthy * 2 > voters.size;
  }

  #isCommitted(change: ServerChange): boolean {
    const server = this.#configuration().servers.find(({ id }) => id === change.id);
    switch (change.type) {
      case 'addNonvoter':
        return server !== undefined;
      case 'addVoter':
        return server?.suffrage === 'voter';
      case 'demoteVoter':
        return server?.suffrage !== 'voter';
      case 'removeServer':
        return server === undefined;
    }
  }

  /** Whether the machine cannot vote because its disk is corrupted, wiped or outdated. */
  #isLost(id: string): boolean {
    const machine = this.#options.machines.find((one) => one.id === id);
    return (
      machine !== undefined &&
      (machine.condition === 'corrupted' || machine.isBlank || machine.isOnEarlierDisk)
    );
  }

  #isCorrupted(id: string): boolean {
    return this.#options.machines.some((one) => one.id === id && one.condition === 'corrupted');
  }

  #voters(): readonly Server[] {
    return this.#configuration().servers.filter(({ suffrage }) => suffrage === 'voter');
  }

  /** Returns the last committed configuration. */
  #configuration(): Configuration {
    return this.#options.watch.committedLog.latestConfiguration ?? { servers: [] };
  }

  #leader(): RunningProcess | undefined {
    const leader = this.#options.watch.leaderOf();
    return leader?.isPaused === false ? leader : undefined;
  }
}

function stepTo(change: ServerChange, deadlineMs: number): Step {
  return { change, waitsForCatchUp: false, deadlineMs };
}
