import { backoffMs, withJitter } from '../../shared/async/backoff.ts';
import { MokvError } from '../../shared/errors.ts';
import type { Random } from '../../shared/random.ts';
import { isOfOtherCluster } from '../connection/cluster-pin.ts';
import { isIncompatible } from '../connection/connection-failure.ts';
import { optionNames } from '../option-names.ts';
import { isAnswerOfLeader } from './call-errors.ts';

const limits = {
  failuresMax: 16,
  betweenPasses: { initialMs: 20, maxMs: 500 },
} as const;

/** What the call does next. */
export type Step =
  | { readonly type: 'try'; readonly address: string }
  /** All servers were tried; after this time, the next pass begins. */
  | { readonly type: 'wait'; readonly ms: number };

export interface RouteOptions {
  /** The servers in the order in which to try them, as it is at this moment. */
  order(): readonly string[];
  /** Whether a server was ever reached: then it may come back. */
  wasReached(): boolean;
  readonly failFast: boolean;
  readonly random: Random;
}

/**
 * Decides which server one call tries next, and with which error it ends. The call passes through all servers again
 * and again. When the leader that a follower names fails, that follower gets the call once more, to forward it. A Route
 * has no clock: its caller waits.
 */
export class Route {
  readonly #options: RouteOptions;
  /** The last failure of each message: every pass brings the same ones. */
  readonly #failures = new Map<string, MokvError>();
  /** The last failure of the leader that a follower has named. */
  #leaderFailure: MokvError | undefined;
  /** The servers of this pass, in order. */
  #tried: string[] = [];
  /** The server that is tried again if the leader that it has named fails. */
  #follower: string | undefined;
  #passes = 0;
  /** Whether a server failed in this pass that may belong to our cluster. */
  #hasOwnServer = false;

  constructor(options: RouteOptions) {
    this.#options = options;
  }

  /**
   * The next step. `failure` is the error with which the last server refused the call without effect. Throws the error
   * that the call ends with when no other server can help.
   */
  next(failure?: MokvError): Step {
    if (failure !== undefined) {
      if (!isWorthAnotherServer(failure)) throw failure;
      this.#keep(failure);
      this.#hasOwnServer ||= !isOfOtherCluster(failure);
    }
    const next =
      this.#towardLeader(failure) ??
      this.#options.order().find((address) => !this.#tried.includes(address));
    if (next !== undefined) {
      this.#tried.push(next);
      return { type: 'try', address: next };
    }
    if (failure !== undefined && !this.#hasOwnServer) throw failure;
    // The refusal of a server that is behind must not hide that the revision is compacted.
    const compacted = [...this.#failures.values()].findLast(({ code }) => code === 'COMPACTED');
    if (compacted !== undefined) throw compacted;
    if (this.#isHopeless()) throw this.summary();
    this.#tried = [];
    this.#hasOwnServer = false;
    const delayMs = backoffMs(limits.betweenPasses, this.#passes);
    this.#passes += 1;
    return { type: 'wait', ms: withJitter(delayMs, this.#options.random) };
  }

  /** Whether every server has failed already. */
  get isRepeating(): boolean {
    return this.#passes > 0;
  }

  /** Whether a server has refused the call, so that there is a way to the cluster. */
  get hasAnswer(): boolean {
    return this.#answer !== undefined;
  }

  /** The error that the call ends with when its time is over. An answer says more than a server that gave none. */
  summary(): MokvError {
    const failures = [...this.#failures.values()];
    const answer = this.#answer;
    const [first, ...others] = failures;
    if (answer?.code === 'NOT_LEADER' && this.#leaderFailure?.code === 'UNAVAILABLE') {
      return new MokvError(answer.code, `${answer.message}; ${this.#leaderFailure.message}`, {
        hint: `the call was not forwarded; if the leader is up, name an address of it with ${optionNames.endpoint}, or have another node lead with 'mokv leader transfer'`,
        metadata: answer.metadata,
        cause: this.#leaderFailure,
      });
    }
    if (answer !== undefined) return answer;
    if (first === undefined) return new MokvError('USAGE', 'there is no endpoint to connect to');
    if (others.length === 0) return first;
    const reasons = failures.map((failure) => failure.message).join('; ');
    const refused = failures.flatMap(({ metadata }) => metadata.refused ?? []).join();
    const metadata = refused ? { refused } : undefined;
    return new MokvError('UNAVAILABLE', reasons, { hint: first.hint, cause: first, metadata });
  }

  get #answer(): MokvError | undefined {
    return [...this.#failures.values()].findLast(({ code }) => code !== 'UNAVAILABLE');
  }

  /** The leader that the last server has named, or else the follower that can forward the call to it. */
  #towardLeader(failure: MokvError | undefined): string | undefined {
    const follower = this.#follower;
    this.#follower = undefined;
    if (follower !== undefined) this.#leaderFailure = failure;
    const leader = leaderNamedBy(failure);
    if (leader === undefined) return follower;
    const last = this.#tried.at(-1);
    const again = this.#tried.filter((address) => address === last).length === 1 ? last : undefined;
    if (this.#tried.includes(leader)) return again;
    this.#follower = again;
    return leader;
  }

  /** Whether a further pass would only bring the same failures. */
  #isHopeless(): boolean {
    if (this.#options.wasReached()) return false;
    return this.#options.failFast || [...this.#failures.values()].every(isIncompatible);
  }

  #keep(failure: MokvError): void {
    this.#failures.delete(failure.message);
    this.#failures.set(failure.message, failure);
    const [oldest] = this.#failures.keys();
    if (oldest !== undefined && this.#failures.size > limits.failuresMax) {
      this.#failures.delete(oldest);
    }
  }
}

/** The address of the leader, if this is the refusal of a follower. */
export function leaderNamedBy(failure: MokvError | undefined): string | undefined {
  return failure?.code === 'NOT_LEADER' ? failure.metadata.leader_addr : undefined;
}

function isWorthAnotherServer(failure: MokvError): boolean {
  if (isAnswerOfLeader(failure)) return false;
  const { code } = failure;
  return (
    code === 'UNAVAILABLE' ||
    code === 'NO_LEADER' ||
    code === 'NOT_LEADER' ||
    code === 'COMPACTED' ||
    code === 'RESOURCE_EXHAUSTED'
  );
}
