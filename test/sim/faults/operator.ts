import type { Configuration, Server } from '../../../src/node/raft/membership/configuration.ts';
import { serverOf, votersOf } from '../../../src/node/raft/membership/configuration.ts';
import { recordsOtherDirectory } from '../../../src/node/raft/membership/directory.ts';
import { internal } from '../../../src/node/server/actor.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { invariant } from '../../../src/shared/invariant.ts';
import type { ClusterObserver } from '../checkers/cluster-observer.ts';
import type { Intentions } from '../checkers/membership.ts';
import { directoryIdOf } from '../machine/data-directory.ts';
import type { Machine } from '../machine/machine.ts';
import type { MarkName } from '../marks.ts';
import type { Rng } from '../rng.ts';
import type { RunningProcess, SimMembership, World } from '../world.ts';
import type { MembershipChange } from './fault.ts';

const limits = {
  pollMsMin: 50,
  pollMsMax: 400,
  /** The operator gives up on a command after this time. */
  commandTimeoutMs: 30_000,
  machinesMax: 24,
  /** The average time that a removed server continues to run. */
  shutdownDelayMs: 4000,
  serversMax: 7,
} as const;

/** A command that the operator repeats on the current leader until it succeeds. */
interface Command {
  readonly id: string;
  /** The operator waits while this is false. */
  isSafe?(configuration: Configuration): boolean;
  run(membership: SimMembership): Promise<unknown>;
  /** Called once, when the command has succeeded or the operator has given up. */
  ended?(hasSucceeded: boolean): void;
}

interface Task extends Command {
  readonly deadlineMs: number;
  /** The leader that has not responded yet. */
  sentTo?: RunningProcess | undefined;
}

export interface OperatorOptions {
  readonly world: World;
  readonly watch: ClusterObserver;
  readonly rng: Rng;
  readonly machines: readonly Machine[];
  /** Sets up a machine that joins through gossip once it is started. */
  newMachine(nonVoter: boolean): Machine;
}

/**
 * Does what a person does: starts and stops machines, and runs `mokv member` commands. Everything else is up to the
 * nodes. Always keeps a quorum of voters intact, as real operators must.
 */
export class Operator implements Intentions {
  readonly invited = new Set<string>();
  readonly overruled = new Set<string>();
  readonly #options: OperatorOptions;
  readonly #tasks = new Set<Task>();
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

  get isIdle(): boolean {
    return this.#tasks.size === 0;
  }

  change(change: MembershipChange, place: number): void {
    const { servers } = this.#configuration();
    const voters = votersOf({ servers });
    const leader = this.#options.watch.leaderOf()?.machine.id;
    const onOne = (some: readonly Server[], work: (id: string) => void): void => {
      const server = some[Math.floor(place * some.length)];
      if (server !== undefined) work(server.id);
    };
    const nonvoters = servers.filter((server) => !voters.includes(server));
    const leaders = servers.filter(({ id }) => id === leader);
    const actions: Record<MembershipChange, () => void> = {
      addNonvoter: () => this.#newMachine(true)?.start(),
      addVoter: () => this.#newMachine(false)?.start(),
      addByCommand: () => this.#addByCommand(),
      invite: () => this.#invite(),
      promote: () => onOne(nonvoters, (id) => this.#promote(id)),
      demote: () => onOne(voters, (id) => this.#demote(id, 'demotedVoter')),
      demoteLeader: () => onOne(leaders, (id) => this.#demote(id, 'leaderDemotedItself')),
      remove: () => onOne(servers, (id) => this.#remove(id)),
      removeLeader: () => onOne(leaders, (id) => this.#remove(id)),
      leave: () => onOne(servers, (id) => this.#leave(id)),
      replace: () => onOne(voters, (id) => this.#replace(id)),
    };
    actions[change]();
  }

  /** Whether a quorum survives this machine losing its data, in every configuration that could take effect. */
  mayLoseData(machine: Machine): boolean {
    const { watch, machines } = this.#options;
    const onDisk = machines
      .flatMap((one) => watch.configurationsOf(one))
      .map(({ configuration }) => configuration);
    // A leader uses a configuration as soon as it has appended it, before it is on any disk.
    const inMemory = machines.map(({ process }) => process?.replica.status().configuration);
    const known = [...onDisk, ...inMemory].flatMap((one) => (one?.servers.length ? [one] : []));
    return [...known, this.#configuration()].every((configuration) => {
      const voters = votersOf(configuration).map(({ id }) => id);
      // The leader may promote the machine, or carry out a command, before it has noticed the loss.
      const promoted = [...new Set([...voters, machine.id])];
      const leaving = [...this.#tasks].map(({ id }) => voters.filter((voter) => voter !== id));
      return [voters, promoted, ...leaving].every((ids) =>
        this.#keepsQuorum(ids, configuration, machine.id),
      );
    });
  }

  #poll(): void {
    const { servers } = this.#configuration();
    for (const { id } of servers)
      if (this.#machine(id).condition === 'corrupted') this.#replace(id);
    this.#switchOffRemoved();
    for (const task of this.#tasks) this.#try(task);
  }

  #pollLater(): void {
    const { world, rng } = this.#options;
    world.scheduler.after(rng.between(limits.pollMsMin, limits.pollMsMax), () => {
      if (this.#isStopped) return;
      this.#poll();
      this.#pollLater();
    });
  }

  /** A removed server continues to run for a while, until the operator switches it off. */
  #switchOffRemoved(): void {
    const members = new Set(this.#configuration().servers.map(({ id }) => id));
    for (const machine of this.#options.machines) {
      const { id, condition } = machine;
      if (members.has(id)) this.#knownMembers.add(id);
      else if (this.#knownMembers.has(id)) this.overruled.add(id);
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
      .some(({ configuration }) => serverOf(configuration, id) !== undefined);
  }

  #newMachine(nonVoter: boolean): Machine | undefined {
    const { machines, newMachine } = this.#options;
    const isFull = this.#configuration().servers.length >= limits.serversMax;
    return isFull || machines.length >= limits.machinesMax ? undefined : newMachine(nonVoter);
  }

  #addByCommand(): void {
    const machine = this.#newMachine(false);
    if (machine === undefined) return;
    const { id } = machine;
    machine.start();
    const run = ({ changes }: SimMembership) =>
      changes.add(internal, { id, address: machine.address, nonVoter: false });
    this.#ask({ id, run }, 'addedByCommand');
  }

  #invite(): void {
    const { watch, world } = this.#options;
    const { committedLog } = watch;
    const version = committedLog.versionAt(committedLog.lastIndex);
    if (version < clusterVersions.trust || world.profile.singleCommands) return;
    const machine = this.#newMachine(false);
    if (machine === undefined) return;
    const { id } = machine;
    this.invited.add(id);
    machine.retire();
    const run = (membership: SimMembership) => membership.commitTrust({ pendingVoters: [id] });
    this.#ask({ id, run, ended: (isListed) => isListed && machine.start() }, 'nodeInvited');
  }

  #promote(id: string): void {
    this.overruled.add(id);
    this.#ask({ id, run: ({ changes }) => changes.promote(internal, id) }, 'nonvoterPromoted');
  }

  #demote(id: string, mark: MarkName): void {
    this.overruled.add(id);
    const isSafe = (configuration: Configuration) => this.#canSpare(id, configuration);
    this.#ask({ id, isSafe, run: ({ changes }) => changes.demote(internal, id) }, mark);
  }

  #remove(id: string, mark: MarkName = 'nodeRemoved'): void {
    this.overruled.add(id);
    const isSafe = (configuration: Configuration) => this.#canSpare(id, configuration);
    this.#ask({ id, isSafe, run: ({ changes }) => changes.remove(internal, id, true) }, mark);
  }

  #leave(id: string): void {
    const machine = this.#machine(id);
    if (machine.process === this.#options.watch.leaderOf() || !this.mayLoseData(machine)) return;
    this.overruled.add(id);
    machine.process?.membership?.pool.leave();
  }

  /** Starts a new machine and removes the old one, in whichever order the cluster gets to them. */
  #replace(id: string): void {
    const isCorrupted = this.#machine(id).condition === 'corrupted';
    if ([...this.#tasks].some((task) => task.id === id)) return;
    if (!this.#replacing.has(id)) this.#newMachine(this.#machine(id).setup.nonVoter)?.start();
    this.#replacing.add(id);
    this.#remove(id, isCorrupted ? 'corruptedServerReplaced' : 'nodeRemoved');
  }

  #ask(command: Command, mark: MarkName): void {
    const { scheduler, marks } = this.#options.world;
    const ended = (hasSucceeded: boolean): void => {
      if (hasSucceeded) marks.hit(mark);
      command.ended?.(hasSucceeded);
    };
    this.#tasks.add({ ...command, ended, deadlineMs: scheduler.now + limits.commandTimeoutMs });
  }

  #try(task: Task): void {
    const { world, watch } = this.#options;
    const end = (hasSucceeded: boolean): void => {
      if (this.#tasks.delete(task)) task.ended?.(hasSucceeded);
    };
    if (world.scheduler.now > task.deadlineMs) {
      end(false);
      return;
    }
    const leader = watch.leaderOf();
    if (leader?.membership === undefined || leader.isPaused || task.sentTo === leader) return;
    const { membership } = leader;
    if (task.isSafe?.(leader.raft.configuration) === false) return;
    task.sentTo = leader;
    leader.call(
      () => task.run(membership),
      (error) => {
        if (task.sentTo === leader) task.sentTo = undefined;
        const isFinal =
          error instanceof MokvError && ['NOT_FOUND', 'INVALID_ARGUMENT'].includes(error.code);
        if (error === undefined || isFinal) end(!isFinal);
      },
    );
  }

  #canSpare(id: string, configuration: Configuration): boolean {
    const others = votersOf(configuration).filter((voter) => voter.id !== id);
    const ids = others.map((voter) => voter.id);
    return ids.length === 0 || this.#keepsQuorum(ids, configuration);
  }

  #keepsQuorum(voters: readonly string[], configuration: Configuration, losing?: string): boolean {
    const intact = voters.filter((id) => id !== losing && !this.#isLost(id, configuration));
    return intact.length * 2 > voters.length;
  }

  /** Whether the machine cannot vote because its disk is corrupted, wiped or outdated, or is about to be removed. */
  #isLost(id: string, configuration: Configuration): boolean {
    const { condition, isCorrupted, isBlank, isOnEarlierDisk, root, process } = this.#machine(id);
    return (
      condition === 'corrupted' ||
      // Only a start shows whether the node survives the corruption.
      (isCorrupted && condition !== 'up') ||
      isBlank ||
      isOnEarlierDisk ||
      recordsOtherDirectory(configuration, id, directoryIdOf(root)) ||
      process?.membership?.pool.own.status === 'left'
    );
  }

  #machine(id: string): Machine {
    const machine = this.#options.machines.find((one) => one.id === id);
    invariant(machine !== undefined, `there is no machine ${id}`);
    return machine;
  }

  /** Returns the last committed configuration. */
  #configuration(): Configuration {
    return this.#options.watch.committedLog.latestConfiguration ?? { servers: [] };
  }
}
