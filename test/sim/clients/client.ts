import type { CommandOutcome } from '../../../src/node/kv/commands/command.ts';
import type { ClusterObserver } from '../checkers/cluster-observer.ts';
import { Violation } from '../checkers/violation.ts';
import type { Answer, Call, History, Operation } from '../history.ts';
import type { Rng } from '../rng.ts';
import type { RunningProcess, SimMachine, World } from '../world.ts';
import { answerOfError, createResponseGuard, get, itemOf, keyOf, leaderOf } from './answers.ts';

export interface ClientOptions {
  readonly number: number;
  readonly rng: Rng;
  readonly history: History;
  readonly world: World;
  readonly watch: ClusterObserver;
  /** The servers that a client may use. */
  servers(): readonly SimMachine[];
  onAnswer(operation: Operation, answer: Answer): void;
}

const limits = {
  /** Mean one-way latency between client and server. */
  latencyMeanMs: 0.3,
} as const;

type PlainCall = Exclude<Call, { readonly type: 'compareAndSet' }>;

/**
 * Runs one operation at a time against random nodes until stopped. Rejected or timed-out operations are not retried;
 * the next operation uses a new value.
 */
export class Client {
  readonly #options: ClientOptions;
  #values = 0;
  #leaderHint: string | undefined;
  #isStopped = false;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#thinkThenCall();
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Issues many concurrent writes on top of the normal workload, to a key that is never deleted. */
  burst(writes: number): void {
    for (let count = 0; count < writes; count += 1) {
      this.#invoke(this.#set('k0'), () => {});
    }
  }

  #thinkThenCall(): void {
    const { world, rng } = this.#options;
    const { thinkMeanMs } = world.profile.workload;
    world.scheduler.after(rng.exponential(thinkMeanMs), () => {
      if (!this.#isStopped) this.#invoke(this.#nextCall(), () => this.#thinkThenCall());
    });
  }

  #nextCall(): PlainCall {
    const { rng, world } = this.#options;
    const { keys, reads, deletes } = world.profile.workload;
    // Half of the operations use the same key.
    const number = rng.chance(0.5) ? 0 : rng.integer(0, keys - 1);
    const key = `k${number}`;
    if (rng.chance(reads)) return { type: 'get', key };
    // Even keys are never deleted, so that their histories can be checked in O(n log n).
    if (number % 2 === 1 && rng.chance(deletes * 3)) return { type: 'delete', key };
    return this.#set(key);
  }

  #set(key: string): PlainCall {
    const { rng, world, number } = this.#options;
    this.#values += 1;
    const length = rng.chance(0.1) ? rng.integer(0, world.profile.workload.valueBytesMax) : 0;
    return { type: 'set', key, value: `${number}:${this.#values}:`.padEnd(length, 'x') };
  }

  #invoke(call: PlainCall, then: () => void): void {
    const { history, world, rng, number } = this.#options;
    const machine = this.#chooseServer();
    const operation = history.invoke(number, machine.id, call);
    const { scheduler } = world;
    let isOpen = true;
    const settle = (answer: Answer): void => {
      if (!isOpen) return;
      isOpen = false;
      scheduler.cancel(deadline);
      history.settle(operation, answer);
      this.#options.onAnswer(operation, answer);
      then();
    };
    const answerLater = (answer: Answer): void => {
      scheduler.after(rng.exponential(limits.latencyMeanMs), () => settle(answer));
    };
    const deadline = scheduler.after(world.profile.workload.timeoutMs, () => {
      world.marks.hit('deadlineOfClient');
      settle({ type: 'unknown' });
    });
    scheduler.after(rng.exponential(limits.latencyMeanMs), () => {
      const { process } = machine;
      if (process === undefined) answerLater({ type: 'notApplied' });
      else process.run(() => this.#serve(process, call, answerLater));
    });
  }

  #chooseServer(): SimMachine {
    const { rng, servers } = this.#options;
    const known = servers();
    const hinted = known.find(({ id }) => id === this.#leaderHint);
    return hinted !== undefined && rng.chance(0.7) ? hinted : rng.pick(known);
  }

  /** Executes the call on the node, as the gRPC services do. */
  #serve(process: RunningProcess, call: PlainCall, answer: (answer: Answer) => void): void {
    const once = createResponseGuard(process);
    const key = keyOf(call.key);
    switch (call.type) {
      case 'get':
        get(process, { key }, (error, found) => {
          if (error !== undefined) {
            if (error.message.startsWith('the leader could')) {
              this.#options.world.marks.hit('readFailedWithoutQuorum');
            }
            answer(this.#failure(error));
            return;
          }
          const { marks, watch } = this.#options.world;
          if (!watch.leads(process)) marks.hit('readOnFollower');
          this.#answered(process.replica.summary.appliedIndex);
          answer({ type: 'get', item: itemOf(found) });
        });
        break;
      case 'set': {
        const value = Buffer.from(call.value, 'latin1');
        process.replica.propose({ type: 'set', key, value }, (error, outcome) => {
          once();
          answer(this.#outcome(process, error, outcome));
        });
        break;
      }
      case 'delete':
        process.replica.propose({ type: 'delete', key }, (error, outcome) => {
          once();
          answer(this.#outcome(process, error, outcome));
        });
    }
  }

  #outcome(
    process: RunningProcess,
    error: Error | undefined,
    outcome: CommandOutcome | undefined,
  ): Answer {
    if (error !== undefined) return this.#failure(error);
    if (outcome?.type !== 'set' && outcome?.type !== 'delete') {
      throw new Violation('I5', 'expected a command outcome, got neither an error nor an outcome');
    }
    this.#leaderHint = process.machine.id;
    this.#answered(process.replica.summary.appliedIndex);
    return outcome;
  }

  #answered(index: number): void {
    const { watch } = this.#options;
    watch.acknowledgedIndex = Math.max(watch.acknowledgedIndex, index);
  }

  #failure(error: Error): Answer {
    const { marks } = this.#options.world;
    const leader = leaderOf(error);
    if (leader !== undefined) {
      this.#leaderHint = leader;
      marks.hit('notLeaderHint');
    }
    return answerOfError(error, marks);
  }
}
