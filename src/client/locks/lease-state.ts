import type { Instant } from '../../shared/time/steady-clock.ts';

/** Shares of the TTL. */
const shares = {
  renewAfter: 1 / 3,
  /** How early a holder gives up, because its timer may be late and its clock slower than the cluster's. */
  margin: 0.01,
  /** A renewal's timeout. It ends just before the lease does, so that its error can be reported as the cause. */
  timeout: 0.65,
  /** With an older confirmation, a renewal is overdue. */
  freshFor: 2 / 3,
} as const;

const limits = {
  /** Timers stand still while the machine is suspended, so the clocks are read at this interval. */
  checkMs: 250,
  retryMs: 250,
  /** A smaller change of the wall clock is not a jump. */
  jumpMs: 100,
  /** A wall clock that keeps jumping during an outage starts no more renewals than this. */
  inFlightMax: 3,
} as const;

export type Role = 'waiter' | 'holder';

export type Step =
  | { readonly type: 'renew'; readonly timeoutMs: number }
  | { readonly type: 'wait'; readonly ms: number }
  /** The cluster may expire the lease at any moment. */
  | { readonly type: 'lost' };

/**
 * Decides when a lease is renewed, and whether its owner may rely on it. Pure: the caller passes in the time.
 *
 *     waiter -> holder -> lost
 *
 * The cluster keeps a lease for at least a TTL after it gets a grant or renewal, which is after that request was sent.
 * A holder therefore counts from when it sent its last successful request, the confirmation. A waiter relies on
 * nothing, so it renews for as long as it takes, and becomes a holder only with a fresh confirmation.
 */
export class LeaseState {
  readonly #ttlMs: number;
  #isHolding: boolean;
  #confirmed: Instant;
  /** When the latest request was sent. */
  #sent: Instant;
  #renewAtMs: number;
  #inFlight = 0;
  #hasFailed = false;

  /** `confirmed` is when the grant, or a successful renewal, was sent. */
  constructor(ttlMs: number, confirmed: Instant, role: Role) {
    this.#ttlMs = ttlMs;
    this.#isHolding = role === 'holder';
    this.#confirmed = confirmed;
    this.#sent = confirmed;
    this.#renewAtMs = confirmed.steadyMs + ttlMs * shares.renewAfter;
  }

  /** Renewals do not wait for each other, so that one lost response does not cost the lease. */
  next(now: Instant): Step {
    if (this.isLost(now)) return { type: 'lost' };
    // A jump may be a clock correction, or the end of a pause that the steady clock missed. Only the cluster can tell.
    const hasJumped = this.#hasJumped(now) && this.#inFlight < limits.inFlightMax;
    if (now.steadyMs < this.#renewAtMs && !hasJumped) {
      const ms = Math.min(this.#endsAtMs(now), this.#renewAtMs) - now.steadyMs;
      return { type: 'wait', ms: Math.min(ms, limits.checkMs) };
    }
    this.#sent = now;
    this.#renewAtMs = now.steadyMs + this.#ttlMs * shares.renewAfter;
    this.#inFlight += 1;
    return { type: 'renew', timeoutMs: this.#ttlMs * shares.timeout };
  }

  isLost(now: Instant): boolean {
    return now.steadyMs >= this.#endsAtMs(now);
  }

  onRenewed(sent: Instant): void {
    this.#inFlight -= 1;
    this.onConfirmed(sent);
  }

  /** Call after a successful renewal that `next` did not ask for. */
  onConfirmed(sent: Instant): void {
    this.#hasFailed = false;
    if (sent.steadyMs >= this.#confirmed.steadyMs) this.#confirmed = sent;
  }

  /** Returns false, and ignores the failure, if a later renewal has succeeded. */
  onRenewalFailed(sent: Instant, now: Instant): boolean {
    this.#inFlight -= 1;
    if (sent.steadyMs < this.#confirmed.steadyMs) return false;
    this.onOutOfContact(now);
    return true;
  }

  /** Call when any of the owner's requests could not reach the cluster. */
  onOutOfContact(now: Instant): void {
    this.#hasFailed = true;
    if (this.#inFlight === 0) this.renewBy(now.steadyMs + limits.retryMs);
  }

  renewBy(steadyMs: number): void {
    this.#renewAtMs = Math.min(this.#renewAtMs, steadyMs);
  }

  /**
   * Whether the confirmation is fresh, even if a jump since was a pause. If it is and the lease is gone, then the lease
   * was revoked and has not expired.
   */
  isInContact(now: Instant): boolean {
    const ageMs = now.steadyMs - this.#confirmed.steadyMs + Math.abs(jumpMs(this.#confirmed, now));
    return !this.#hasFailed && ageMs <= this.#ttlMs * shares.freshFor;
  }

  /** Makes a waiter the holder, unless it needs a successful renewal first. A jump until now counts as a pause. */
  tryHold(now: Instant): boolean {
    if (!this.isInContact(now)) return false;
    const { steadyMs, unixMs } = this.#confirmed;
    this.#confirmed = { steadyMs: steadyMs - Math.max(jumpMs(this.#confirmed, now), 0), unixMs };
    this.#isHolding = true;
    return true;
  }

  /** Once a renewal has failed, a forward jump counts as a pause, because the cluster has not shown otherwise. */
  #endsAtMs(now: Instant): number {
    if (!this.#isHolding) return Number.POSITIVE_INFINITY;
    const pausedMs = this.#hasFailed ? Math.max(jumpMs(this.#confirmed, now), 0) : 0;
    return this.#confirmed.steadyMs + this.#ttlMs * (1 - shares.margin) - pausedMs;
  }

  /** The margin covers a pause that is too short to count as a jump. */
  #hasJumped(now: Instant): boolean {
    const minMs = Math.min((this.#ttlMs * shares.margin) / 2, limits.jumpMs);
    return Math.abs(jumpMs(this.#sent, now)) > minMs;
  }
}

function jumpMs(since: Instant, now: Instant): number {
  return now.unixMs - since.unixMs - (now.steadyMs - since.steadyMs);
}
