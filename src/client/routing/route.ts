import { backoffMs, withJitter } from '../../shared/async/backoff.ts';
import { isStaleNodeError } from '../../shared/cluster/leader-errors.ts';
import { hintOf, MokvError } from '../../shared/errors.ts';
import type { Random } from '../../shared/random.ts';
import { isWrongCluster } from '../connection/cluster-pin.ts';
import { ConnectError, isIncompatible, isUnresolved } from '../connection/connection-failure.ts';
import { optionNames } from '../option-names.ts';
import { isDefinitiveResponse } from './call-errors.ts';

const limits = {
  failuresMax: 16,
  betweenPasses: { initialMs: 20, maxMs: 500 },
} as const;

/** The next action for a call. */
export type Step =
  | { readonly type: 'try'; readonly address: string }
  /** All servers have been tried. Wait this long before the next pass. */
  | { readonly type: 'wait'; readonly ms: number };

export interface RouteOptions {
  /** Returns the servers in their current order of preference. */
  order(): readonly string[];
  /** Whether the client has ever reached a server, in which case failures may be temporary. */
  wasReached(): boolean;
  readonly failFast: boolean;
  readonly random: Random;
}

/**
 * Chooses the next server for a call and the error to report if the call fails. A call cycles through all servers in
 * passes. If a follower redirects to a leader that then fails, the follower is tried again so that it can forward the
 * call. A Route has no timers: its caller does the waiting.
 */
export class Route {
  readonly #options: RouteOptions;
  /** Recent failures, deduplicated by message because each pass over the servers tends to repeat them. */
  readonly #failures = new Map<string, MokvError>();
  /** The most recent error from a leader that was tried after a follower's redirect. */
  #leaderFailure: MokvError | undefined;
  /** The servers tried in this pass, in order. */
  #tried: string[] = [];
  /** The follower to retry if the leader that it redirected to fails. */
  #follower: string | undefined;
  #passes = 0;
  /**
   * Whether any server in this pass failed for a reason other than belonging to the wrong cluster. If all of them
   * belong to the wrong cluster, the call fails without another pass.
   */
  #hasOwnServer = false;
  /** The servers on which an attempt of this call has failed. */
  #failed: Set<string> | undefined;

  /** `previous` is the route that this one replaces, if the call starts over. */
  constructor(options: RouteOptions, previous?: Route) {
    this.#options = options;
    if (previous) this.#failed = previous.#failed;
  }

  markFailed(address: string): void {
    this.#failed = (this.#failed ?? new Set<string>()).add(address);
  }

  /** Replaces NO_LEADER's hint, which suggests `data recover`, if a server that was not contacted may have a quorum. */
  withSafeHint(failure: MokvError): MokvError {
    const { code, message, metadata, cause } = failure;
    if (code !== 'NO_LEADER') return failure;
    const hasTriedAll = this.#options.order().every((address) => this.#failed?.has(address));
    if (hasTriedAll && ![...this.#failures.values()].some(isUnresolved)) return failure;
    const hint =
      "not every server could be tried, and this one may only be cut off; run 'mokv doctor'";
    return new MokvError(code, message, { hint, metadata, cause });
  }

  /**
   * Returns the call's next step: try a server or wait. `failure` is the error from the previous attempt, which must be
   * safe to retry. Throws the call's final error if trying another server cannot help.
   */
  next(failure?: MokvError): Step {
    if (failure !== undefined) {
      if (!shouldFailOver(failure)) throw failure;
      this.#recordFailure(failure);
      this.#hasOwnServer ||= !isWrongCluster(failure);
    }
    const next =
      this.#nextLeaderHop(failure) ??
      this.#options.order().find((address) => !this.#tried.includes(address));
    if (next !== undefined) {
      this.#tried.push(next);
      return { type: 'try', address: next };
    }
    if (failure !== undefined && !this.#hasOwnServer) throw failure;
    // All servers have failed. If one of them returned COMPACTED, report that error rather than a less useful rejection
    // from a lagging server.
    const compacted = [...this.#failures.values()].findLast(({ code }) => code === 'COMPACTED');
    if (compacted !== undefined) throw compacted;
    if (this.#shouldFailFast()) throw this.summary();
    this.#tried = [];
    this.#hasOwnServer = false;
    const delayMs = backoffMs(limits.betweenPasses, this.#passes);
    this.#passes += 1;
    return { type: 'wait', ms: withJitter(delayMs, this.#options.random) };
  }

  /** Adds to the error of a final connection attempt why the other servers were unavailable. */
  withEarlierFailures(failure: MokvError): MokvError {
    if (failure.code !== 'UNAVAILABLE' || this.hasResponse) return failure;
    this.#recordFailure(failure);
    return this.summary();
  }

  /** Whether every server has already failed at least once. */
  get isRetrying(): boolean {
    return this.#passes > 0;
  }

  /** Whether this pass has tried every server. */
  get hasTriedAll(): boolean {
    return this.#options.order().every((address) => this.#tried.includes(address));
  }

  /** Whether any server has responded with a rejection, which shows that the cluster is reachable. */
  get hasResponse(): boolean {
    return this.#lastResponse !== undefined;
  }

  /** Returns the error to report when the call times out. Prefers a server's response over connection errors. */
  summary(): MokvError {
    const failures = [...this.#failures.values()];
    const response = this.#lastResponse;
    const [first, ...others] = failures;
    if (response?.code === 'NOT_LEADER' && this.#leaderFailure?.code === 'UNAVAILABLE') {
      return new MokvError(response.code, `${response.message}; ${this.#leaderFailure.message}`, {
        hint:
          `the call was not forwarded; if the leader is up, specify its address with ${optionNames.endpoint}, ` +
          "or move leadership with 'mokv leader transfer'",
        metadata: response.metadata,
        cause: this.#leaderFailure,
      });
    }
    if (response !== undefined) return this.withSafeHint(response);
    if (first === undefined) return new MokvError('USAGE', 'no endpoints to connect to');
    if (others.length === 0) return first;
    const reasons = joinMessages(failures);
    const refused = failures.flatMap(({ metadata }) => metadata.refused ?? []).join();
    const shared = failures.every(isIncompatible) ? first.metadata : undefined;
    const metadata = refused ? { refused } : shared;
    const telling =
      failures.find(isWrongCluster) ??
      failures.find(isIncompatible) ??
      failures.find(isStaleNodeError) ??
      first;
    return new MokvError('UNAVAILABLE', reasons, { hint: hintOf(telling), cause: first, metadata });
  }

  get #lastResponse(): MokvError | undefined {
    return [...this.#failures.values()].findLast(({ code }) => code !== 'UNAVAILABLE');
  }

  /**
   * Handles leader redirects. Returns the leader's address if a follower has just redirected the call. If that leader
   * has now failed, returns the follower again, so that it can forward the call instead.
   */
  #nextLeaderHop(failure: MokvError | undefined): string | undefined {
    const follower = this.#follower;
    this.#follower = undefined;
    if (follower !== undefined) this.#leaderFailure = failure;
    const leader = redirectTarget(failure);
    if (leader === undefined) return follower;
    const last = this.#tried.at(-1);
    const forwarder =
      this.#tried.filter((address) => address === last).length === 1 ? last : undefined;
    if (this.#tried.includes(leader)) return forwarder;
    this.#follower = forwarder;
    return leader;
  }

  /** Whether to give up, because trying all servers again would only repeat the same failures. */
  #shouldFailFast(): boolean {
    if (this.#options.wasReached()) return false;
    return this.#options.failFast || [...this.#failures.values()].every(isIncompatible);
  }

  #recordFailure(failure: MokvError): void {
    this.#failures.delete(failure.message);
    this.#failures.set(failure.message, failure);
    const [oldest] = this.#failures.keys();
    if (oldest !== undefined && this.#failures.size > limits.failuresMax) {
      this.#failures.delete(oldest);
    }
  }
}

/** Joins the failures' messages, listing together the servers that were unreachable for the same reason. */
function joinMessages(failures: readonly MokvError[]): string {
  const groups = Map.groupBy(failures, (one) => (isConnectError(one) ? one.problem : one.message));
  return Array.from(groups, ([text, group]) => {
    const addresses = group.filter(isConnectError).map(({ address }) => address);
    return addresses.length > 0 ? new ConnectError(addresses.join(', '), text).message : text;
  }).join('; ');
}

function isConnectError(error: MokvError): error is ConnectError {
  return error instanceof ConnectError;
}

/** Returns the leader's address if the failure is a redirect from a follower. */
export function redirectTarget(failure: MokvError | undefined): string | undefined {
  return failure?.code === 'NOT_LEADER' ? failure.metadata.leader_addr : undefined;
}

function shouldFailOver(failure: MokvError): boolean {
  if (isDefinitiveResponse(failure)) return false;
  const { code } = failure;
  return (
    code === 'UNAVAILABLE' ||
    code === 'NO_LEADER' ||
    code === 'NOT_LEADER' ||
    code === 'COMPACTED' ||
    code === 'RESOURCE_EXHAUSTED'
  );
}
