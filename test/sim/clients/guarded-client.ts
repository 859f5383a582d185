import type { CommandOutcome } from '../../../src/node/kv/commands/command.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { byteStringOfText } from '../../../src/shared/keys/byte-string.ts';
import type { GuardedWrite } from '../checkers/guards.ts';
import type { RunningProcess } from '../world.ts';
import { createResponseGuard } from './answers.ts';
import type { ClientOptions } from './client.ts';
import { guardChange, guardedCommands } from './guarded-commands.ts';

const limits = {
  thinkMeanMs: 250,
  /** The mean time between the sends of a burst, which is about that of a commit. */
  burstMeanMs: 0.7,
  guardChangeChance: 0.15,
  lostResponseChance: 0.2,
  /** Probability that an attempt is delayed so long that its retries overtake it. */
  delayedChance: 0.05,
  delayedMsMax: 3000,
  attemptsMax: 5,
} as const;

/** Writes that are sent in order, as on a stream. */
interface Group {
  /** The writes without a response. */
  readonly open: Set<GuardedWrite>;
  /** The number of the first write. */
  readonly first: number;
  attemptsLeft: number;
}

/**
 * Changes guards and writes to guarded keys, in bursts and without waiting for responses. Writes with request IDs are
 * resent until they get a response. Every new leader gets a burst immediately.
 */
export class GuardedClient {
  readonly #options: ClientOptions;
  readonly #name: string;
  /** The groups that may be resent, oldest first. */
  readonly #groups = new Set<Group>();
  /** The processes on which this client's change of guards is in flight. */
  readonly #changing = new Set<RunningProcess>();
  #writes = 0;
  #isStopped = false;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#name = `g${options.number}`;
    options.watch.electionListeners.push(() => this.#after(0, () => this.#burst(3)));
    this.#thinkThenBurst();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #thinkThenBurst(): void {
    const { rng } = this.#options;
    this.#after(rng.exponential(limits.thinkMeanMs), () => {
      this.#burst(rng.integer(1, 3));
      this.#thinkThenBurst();
    });
  }

  #burst(sends: number): void {
    const { rng, watch } = this.#options;
    const { committedLog } = watch;
    if (committedLog.versionAt(committedLog.lastIndex) >= clusterVersions.guards) {
      if (rng.chance(limits.guardChangeChance)) this.#changeGuard();
      this.#begin();
    }
    if (sends > 1) this.#after(rng.exponential(limits.burstMeanMs), () => this.#burst(sends - 1));
  }

  #changeGuard(): void {
    const { rng, watch } = this.#options;
    const trust = guardChange(rng, (prefix) => watch.committedLog.guards.usageOf(prefix));
    this.#onServer(0, (process) => {
      const { version } = process.replica.summary.subjects;
      this.#changing.add(process);
      process.replica.propose(
        { type: 'setSubject', version, name: '', subject: undefined, loginKey: '', trust },
        () => this.#changing.delete(process),
      );
    });
  }

  #begin(): void {
    const { rng } = this.#options;
    const hasIds = rng.chance(0.7);
    const first = this.#writes + 1;
    const group: Group = { open: new Set(), first, attemptsLeft: hasIds ? limits.attemptsMax : 1 };
    this.#groups.add(group);
    const [oldest = group] = this.#groups;
    const client = byteStringOfText(this.#name);
    for (const [position, command] of guardedCommands(rng).entries()) {
      this.#writes += 1;
      const request = { client, sequence: this.#writes, firstOpen: oldest.first };
      const note = byteStringOfText(`${this.#name}:${this.#writes}`);
      group.open.add({
        command: { ...command, note, ...(hasIds && { request }) },
        group,
        position,
      });
    }
    this.#attempt(group);
  }

  #attempt(group: Group): void {
    const { rng, world } = this.#options;
    if (group.attemptsLeft === 0 || group.open.size === 0) {
      this.#groups.delete(group);
      return;
    }
    group.attemptsLeft -= 1;
    const writes = [...group.open];
    const delayMs = rng.chance(limits.delayedChance) ? rng.between(0, limits.delayedMsMax) : 0;
    const isLost = rng.chance(limits.lostResponseChance);
    this.#onServer(delayMs, (process) => {
      const sequence = {};
      let hasFailed = false;
      for (const write of writes) {
        // A stream closes when a write is rejected on arrival.
        if (hasFailed) return;
        this.#serve(process, write, sequence, (isFinal) => {
          hasFailed = !isFinal;
          if (isFinal && !isLost) group.open.delete(write);
        });
      }
    });
    this.#after(rng.magnitude(5, world.profile.workload.timeoutMs), () => this.#attempt(group));
  }

  #serve(
    process: RunningProcess,
    write: GuardedWrite,
    sequence: object,
    respond: (isFinal: boolean) => void,
  ): void {
    const { watch, world } = this.#options;
    const { replica, raft } = process;
    if (raft.isLeader && !replica.isCaughtUpLeader) world.marks.hit('guardedWriteAwaitedLeader');
    if (raft.isLeader && this.#changing.has(process)) world.marks.hit('guardedWriteAwaitedGuards');
    watch.committedLog.guards.arrived(write, replica.summary.appliedIndex);
    const once = createResponseGuard(process);
    const done = (error: Error | undefined, outcome: CommandOutcome | undefined): void => {
      once();
      const { requests, guards } = watch.committedLog;
      const { request } = write.command;
      if (request && outcome) requests.answered(process.machine.id, request, outcome);
      const isRefused = error ? this.#isRefusal(error) : outcome?.type === 'refused';
      if (isRefused) guards.refused(process.machine.id, write);
      respond(isRefused || error === undefined);
    };
    replica.propose(write.command, done, sequence);
  }

  #isRefusal(error: Error): boolean {
    if (!(error instanceof MokvError)) throw error;
    const { marks } = this.#options.world;
    const { reason } = error.metadata;
    if (reason === 'schema') marks.hit('guardRefusedForSchema');
    if (reason === 'quota')
      marks.hit(
        /in flight/.test(error.message) ? 'guardRefusedForInFlight' : 'guardRefusedForQuota',
      );
    return reason === 'schema' || reason === 'quota';
  }

  /** Chooses a server now, usually the leader, and runs `work` on it after the delay. */
  #onServer(delayMs: number, work: (process: RunningProcess) => void): void {
    const { rng, watch, servers } = this.#options;
    const machine = (rng.chance(0.9) && watch.leaderOf()?.machine) || rng.pick(servers());
    this.#after(delayMs, () => {
      const { process } = machine;
      process?.run(() => {
        if (!this.#isStopped) work(process);
      });
    });
  }

  #after(delayMs: number, work: () => void): void {
    this.#options.world.scheduler.after(delayMs, () => {
      if (!this.#isStopped) work();
    });
  }
}
