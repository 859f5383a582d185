import { MokvError } from '../../shared/errors.ts';
import type { Random } from '../../shared/random.ts';
import { isOfOtherCluster } from '../connection/cluster-pin.ts';
import { isIncompatible } from '../connection/connection-failure.ts';

const limits = {
  failuresMax: 16,
  /** The wait before the second pass, doubled for each further one. */
  firstBackoffMs: 20,
  maxBackoffMs: 500,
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
 * and again. A Route has no clock: its caller waits.
 */
export class Route {
  readonly #options: RouteOptions;
  /** The last failure of each message: every pass brings the same ones. */
  readonly #failures = new Map<string, MokvError>();
  #tried = new Set<string>();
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
    const leader = failure?.code === 'NOT_LEADER' ? failure.metadata.leader_addr : undefined;
    const next =
      leader !== undefined && !this.#tried.has(leader)
        ? leader
        : this.#options.order().find((address) => !this.#tried.has(address));
    if (next !== undefined) {
      this.#tried.add(next);
      return { type: 'try', address: next };
    }
    if (failure !== undefined && !this.#hasOwnServer) throw failure;
    if (this.#isHopeless()) throw this.summary();
    this.#tried = new Set();
    this.#hasOwnServer = false;
    this.#passes += 1;
    return { type: 'wait', ms: backoffMs(this.#passes, this.#options.random) };
  }

  /** Whether every server has failed already. */
  get isRepeating(): boolean {
    return this.#passes > 0;
  }

  /** The error that the call ends with when its time is over. An answer says more than a server that gave none. */
  summary(): MokvError {
    const failures = [...this.#failures.values()];
    const answer = failures.findLast((failure) => failure.code !== 'UNAVAILABLE');
    const [first, ...others] = failures;
    if (answer !== undefined) return answer;
    if (first === undefined) return new MokvError('USAGE', 'there is no endpoint to connect to');
    if (others.length === 0) return first;
    const reasons = failures.map((failure) => failure.message).join('; ');
    return new MokvError('UNAVAILABLE', reasons, { hint: first.hint, cause: first });
  }

  /** Whether a further pass would only bring the same failures. */
  #isHopeless(): boolean {
    const failures = [...this.#failures.values()];
    if (failures.some(({ code }) => code === 'COMPACTED')) return true;
    if (this.#options.wasReached()) return false;
    return this.#options.failFast || failures.every(isIncompatible);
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

function isWorthAnotherServer({ code }: MokvError): boolean {
  return (
    code === 'UNAVAILABLE' ||
    code === 'NO_LEADER' ||
    code === 'NOT_LEADER' ||
    code === 'COMPACTED' ||
    code === 'RESOURCE_EXHAUSTED'
  );
}

/**
 * The wait after this pass, the first being 1. It is random, so that clients that failed together do not return
 * together.
 */
function backoffMs(pass: number, random: Random): number {
  const ceiling = Math.min(limits.firstBackoffMs * 2 ** (pass - 1), limits.maxBackoffMs);
  return ceiling / 2 + (ceiling / 2) * random();
}
