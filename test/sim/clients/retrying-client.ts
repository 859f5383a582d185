import type { Command, CommandOutcome, RequestKey } from '../../../src/node/kv/commands/command.ts';
import { byteStringOfText } from '../../../src/shared/keys/byte-string.ts';
import { stringOf } from '../../../src/shared/keys/stored-bytes.ts';
import { setUser } from '../../support/kv/subjects.ts';
import { ExpiryClock } from '../checkers/expiry-clock.ts';
import { Violation } from '../checkers/violation.ts';
import { type Answer, type Operation, unrecordedPrefix } from '../history.ts';
import type { Event } from '../scheduler.ts';
import type { RunningProcess, SimMachine } from '../world.ts';
import { answerOfError, createResponseGuard, leaderOf } from './answers.ts';
import type { ClientOptions } from './client.ts';
import { RetriedWrites } from './retried-writes.ts';
import { retentionCommand } from './unrecorded-command.ts';

const limits = {
  /** Mean one-way latency between client and server. */
  latencyMeanMs: 0.3,
  /** Probability that a call is delayed so long that its retries overtake it. */
  delayedChance: 0.03,
  delayedMsMax: 8000,
  /** Probability that a response is lost even though the write took effect. */
  lostResponseChance: 0.15,
  pauseMsMax: 2000,
  attemptsMax: 6,
  /** Maximum number of requests deferred for a later retry while the client moves on. */
  deferredMax: 3,
  deferredMsMax: 15_000,
} as const;

/** Outlives the run, so that every step of a leader's wall clock finds a TTL to shorten. */
const longLivedWrite: Command = {
  type: 'set',
  key: byteStringOfText(`${unrecordedPrefix}ttl`),
  value: Buffer.alloc(0),
  ttlMs: 30 * 86_400_000,
};

/** The state of one request across all its attempts. */
interface Request {
  /** Undefined if the operation is not recorded in the history. */
  readonly operation: Operation | undefined;
  readonly command: Command;
  readonly key: RequestKey;
  attempts: number;
  mayBeApplied: boolean;
  isDeferred: boolean;
  isSettled: boolean;
}

/**
 * Retries rejected or timed-out requests on random servers with the same request ID. Requests that keep failing are
 * abandoned or deferred, and the client moves on.
 */
export class RetryingClient {
  readonly #options: ClientOptions;
  readonly #name: string;
  readonly #writes: RetriedWrites;
  readonly #open = new Set<Request>();
  readonly #expiryClock = new ExpiryClock();
  #sequence = 0;
  #leaderHint: string | undefined;
  #isStopped = false;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#name = `r${options.number}`;
    this.#writes = new RetriedWrites(options.rng, options.world.profile);
    this.#thinkThenCall();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #thinkThenCall(): void {
    const { thinkMeanMs } = this.#options.world.profile.workload;
    this.#after(this.#options.rng.exponential(thinkMeanMs), () => this.#begin());
  }

  #begin(): void {
    const { history, number, rng, world } = this.#options;
    if (world.profile.sessions.expiring && rng.chance(0.05)) this.#grantLease();
    if (!world.profile.sessions.expiring && this.#sequence % 16 === 1)
      this.#sendOnce(longLivedWrite);
    if (rng.chance(0.05)) this.#sendOnce(retentionCommand(rng));
    // Several clients race to update each version of the user list, and only one wins.
    if (this.#sequence % 16 === 15) this.#sendOnce(setUser(this.#sequence >> 5, this.#name));
    this.#sequence += 1;
    const sequence = this.#sequence;
    const { command, call } = this.#writes.next(`${this.#name}:${sequence}:`);
    const firstOpen = Math.min(sequence, ...[...this.#open].map(({ key }) => key.sequence));
    const machine = this.#chooseServer();
    const request: Request = {
      operation: call && history.invoke(number, machine.id, call),
      command,
      key: { client: byteStringOfText(this.#name), sequence, firstOpen },
      attempts: 0,
      mayBeApplied: false,
      isDeferred: false,
      isSettled: false,
    };
    this.#open.add(request);
    this.#attempt(request, machine);
  }

  #attempt(request: Request, machine: SimMachine): void {
    const { rng, world } = this.#options;
    request.attempts += 1;
    let isOpen = true;
    const settle = (answer: Answer): void => {
      if (!isOpen) return;
      isOpen = false;
      world.scheduler.cancel(deadline);
      this.#answered(request, answer);
    };
    const deadline = this.#after(world.profile.workload.timeoutMs, () => {
      world.marks.hit('deadlineOfClient');
      settle({ type: 'unknown' });
    });
    const isStray = rng.chance(limits.delayedChance);
    const latencyMs = isStray
      ? rng.between(0, limits.delayedMsMax)
      : rng.exponential(limits.latencyMeanMs);
    this.#after(latencyMs, () => {
      const answer = (given: Answer): void => {
        const isLost = rng.chance(limits.lostResponseChance);
        this.#after(rng.exponential(limits.latencyMeanMs), () => {
          settle(isLost ? { type: 'unknown' } : given);
        });
      };
      const { process } = machine;
      if (process === undefined) answer({ type: 'notApplied' });
      else process.run(() => this.#serve(process, request, answer));
    });
  }

  #serve(process: RunningProcess, request: Request, answer: (answer: Answer) => void): void {
    const once = createResponseGuard(process);
    const { command, key } = request;
    // The request may have been in flight, or queued in a paused process, when the run ended.
    if (this.#isStopped) return;
    this.#expiryClock.sample(process);
    const note = key.sequence % 7 === 0 ? byteStringOfText(`note ${key.sequence}`) : undefined;
    process.replica.propose(
      { ...command, request: key, user: key.client, note },
      (error, outcome) => {
        once();
        if (error !== undefined) {
          this.#leaderHint = leaderOf(error) ?? this.#leaderHint;
          answer(answerOfError(error, this.#options.world.marks));
          return;
        }
        if (outcome === undefined) throw new Violation('I5', 'got neither an error nor an outcome');
        const { watch } = this.#options;
        this.#leaderHint = process.machine.id;
        watch.acknowledgedIndex = Math.max(
          watch.acknowledgedIndex,
          process.replica.summary.appliedIndex,
        );
        watch.committedLog.requests.answered(process.machine.id, key, outcome);
        answer(this.#answerOf(request, outcome));
      },
    );
  }

  #answerOf(request: Request, outcome: CommandOutcome): Answer {
    const { marks } = this.#options.world;
    switch (outcome.type) {
      case 'set':
      case 'delete':
        return outcome;
      case 'conditionFailed': {
        marks.hit('conditionFailed');
        const { current } = outcome;
        return { ...outcome, current: current && { ...current, value: stringOf(current.value) } };
      }
      case 'notFound':
        // The key's lease has expired.
        return { type: 'notApplied' };
      case 'deleteRange':
      case 'touch':
      case 'txn':
        // The effect was already compared with the log.
        return { type: 'set', revision: outcome.revision, created: false };
      case 'requestForgotten':
        marks.hit('requestForgotten');
        if (request.isSettled) return { type: 'unknown' };
        throw new Violation(
          'I22',
          `the store discarded a request that ${this.#name} still has open`,
        );
      default:
        throw new Violation('I5', `expected a write outcome, got ${outcome.type}`);
    }
  }

  #answered(request: Request, answer: Answer): void {
    if (request.isSettled) return;
    if (answer.type === 'unknown') request.mayBeApplied = true;
    if (answer.type === 'unknown' || answer.type === 'notApplied') this.#retry(request);
    else this.#settle(request, answer);
  }

  #retry(request: Request): void {
    const { rng } = this.#options;
    if (request.attempts < limits.attemptsMax) {
      this.#attemptLater(request, rng.magnitude(1, limits.pauseMsMax));
    } else if (!request.isDeferred && this.#deferredCount < limits.deferredMax && rng.chance(0.5)) {
      request.isDeferred = true;
      request.attempts = 0;
      this.#attemptLater(request, rng.magnitude(500, limits.deferredMsMax));
      this.#thinkThenCall();
    } else {
      this.#settle(request, { type: request.mayBeApplied ? 'unknown' : 'notApplied' });
    }
  }

  #settle(request: Request, answer: Answer): void {
    const { history, onAnswer } = this.#options;
    request.isSettled = true;
    this.#open.delete(request);
    const { operation } = request;
    if (operation !== undefined) {
      history.settle(operation, answer);
      onAnswer(operation, answer);
      this.#writes.learn(operation.call, answer);
    }
    if (!request.isDeferred) this.#thinkThenCall();
  }

  #grantLease(): void {
    const ttlMs = this.#writes.nextLeaseMs();
    this.#sendOnce({ type: 'grantLease', ttlMs, owner: byteStringOfText(this.#name) });
  }

  /** Sends a command once, without a request ID. If it grants a lease, later writes use that lease. */
  #sendOnce(command: Command): void {
    const { process } = this.#chooseServer();
    process?.run(() => {
      if (this.#isStopped) return;
      process.replica.propose(command, (_, outcome) => {
        if (outcome?.type === 'lease') this.#writes.granted(outcome.leaseId);
      });
    });
  }

  get #deferredCount(): number {
    return [...this.#open].filter(({ isDeferred }) => isDeferred).length;
  }

  #attemptLater(request: Request, delayMs: number): void {
    this.#after(delayMs, () => this.#attempt(request, this.#chooseServer()));
  }

  #chooseServer(): SimMachine {
    const { rng, servers } = this.#options;
    const known = servers();
    const hinted = known.find(({ id }) => id === this.#leaderHint);
    return hinted !== undefined && rng.chance(0.7) ? hinted : rng.pick(known);
  }

  #after(delayMs: number, work: () => void): Event {
    return this.#options.world.scheduler.after(delayMs, () => {
      if (!this.#isStopped) work();
    });
  }
}
