import { LinkedAbortController, onAbort, race } from '../../shared/async/abort.ts';
import { MokvError } from '../../shared/errors.ts';
import { hasCode } from '../../shared/failures.ts';
import { type Instant, SteadyClock } from '../../shared/time/steady-clock.ts';
import { isRollback } from '../connection/rollback-detector.ts';
import type { CallOptions } from '../kv-api.ts';
import { isOutage } from '../routing/call-errors.ts';
import { LeaseState, type Role } from './lease-state.ts';

/** Renews the lease and resolves with its TTL in milliseconds. */
export type KeepLease = (call: CallOptions) => Promise<number>;

/** A successful grant or renewal. */
export interface Confirmation {
  readonly ttlMs: number;
  readonly sent: Instant;
  readonly clock: SteadyClock;
  /** Aborts if the cluster is found to have been rolled back since. */
  readonly rolledBack: AbortSignal | undefined;
}

/** Sends a grant or renewal, and notes when. */
export async function confirm<Response extends { readonly ttlMs: number }>(
  request: () => Promise<Response>,
  rolledBack?: AbortSignal,
): Promise<Confirmation & { readonly response: Response }> {
  const clock = new SteadyClock();
  const sent = clock.now();
  const response = await request();
  return { ttlMs: response.ttlMs, sent, clock, rolledBack, response };
}

/** Sends a renewal or revocation, and cancels it and its retries once the lease is lost in a rollback. */
export async function untilRollback<Options extends CallOptions, Result>(
  rolledBack: AbortSignal,
  options: Options,
  send: (options: Options) => Promise<Result>,
): Promise<Result> {
  rolledBack.throwIfAborted();
  using either = new LinkedAbortController(options.signal, rolledBack);
  return await send({ ...options, signal: either.signal }).finally(() =>
    rolledBack.throwIfAborted(),
  );
}

/** Renews a lease until it is disposed or lost. `LeaseState` makes the decisions. */
export class LeaseKeeper implements Disposable {
  /** Whether the lease was found to be gone after contact was lost or in a rollback, so that nobody meant to end it. */
  isGoneAfterOutage = false;
  readonly #keep: KeepLease;
  readonly #clock: SteadyClock;
  readonly #state: LeaseState;
  readonly #loss = new AbortController();
  readonly #stopping = new AbortController();
  readonly #rollback: Disposable;
  #timer: NodeJS.Timeout | undefined;
  /** The first failure since the last renewal. Later ones had less time to find the cause. */
  #failure: MokvError | undefined;
  #renewal = Promise.withResolvers<void>();

  constructor(keep: KeepLease, { ttlMs, sent, clock, rolledBack }: Confirmation, role: Role) {
    this.#keep = keep;
    this.#clock = clock;
    this.#state = new LeaseState(ttlMs, sent, role);
    this.#rollback = onAbort(rolledBack, () => this.lose(rolledBack?.reason));
    this.#advance();
  }

  /** Aborts with the cause if the cluster rejects a renewal, or if a holder cannot renew in time. */
  get lost(): AbortSignal {
    return this.#loss.signal;
  }

  /** Aborts when renewing ends for any reason. */
  get stopped(): AbortSignal {
    return this.#stopping.signal;
  }

  get isInContact(): boolean {
    return this.#state.isInContact(this.#clock.now());
  }

  /** Starts to rely on the lease. Returns false if that must wait for `regainContact`. */
  tryHold(): boolean {
    if (this.stopped.aborted || !this.#state.tryHold(this.#clock.now())) return false;
    this.#advance();
    return true;
  }

  /** Resolves once the lease's confirmation is fresh, renewing has ended, or the signal aborts. */
  async regainContact(signal: AbortSignal): Promise<void> {
    while (!(signal.aborted || this.stopped.aborted || this.isInContact))
      await race(this.#renewal.promise, signal, this.stopped);
  }

  /** Like `regainContact`, but makes one call, and rejects if that fails. */
  async renewOnce(call: CallOptions): Promise<void> {
    const sent = this.#clock.now();
    await this.#keep(call);
    this.#state.onConfirmed(sent);
  }

  onOutOfContact(): void {
    this.#state.onOutOfContact(this.#clock.now());
  }

  renewNow(): void {
    this.#state.renewBy(this.#clock.now().steadyMs);
    this.#advance();
  }

  /** Aborts `lost` if the deadline has passed, without waiting for the timer. */
  checkDeadline(): void {
    if (this.#state.isLost(this.#clock.now())) this.lose(this.#failure ?? notRenewedError());
  }

  /** Stops renewing and aborts `lost`, unless renewing has already stopped. */
  lose(reason: unknown): void {
    if (this.stopped.aborted) return;
    this.isGoneAfterOutage ||= isRollback(reason);
    this[Symbol.dispose]();
    this.#loss.abort(reason);
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
    this.#rollback[Symbol.dispose]();
    this.#stopping.abort();
  }

  #advance(): void {
    clearTimeout(this.#timer);
    while (!this.stopped.aborted) {
      const now = this.#clock.now();
      const step = this.#state.next(now);
      if (step.type === 'lost') this.lose(this.#failure ?? notRenewedError());
      else if (step.type === 'renew') void this.#renew(now, step.timeoutMs);
      else {
        this.#timer = setTimeout(() => this.#advance(), step.ms);
        return;
      }
    }
  }

  async #renew(sent: Instant, timeoutMs: number): Promise<void> {
    try {
      await this.#keep({ timeoutMs, signal: this.stopped });
      this.#state.onRenewed(sent);
      this.#failure = undefined;
      this.#renewal.resolve();
      this.#renewal = Promise.withResolvers();
    } catch (error) {
      if (this.stopped.aborted) return;
      const now = this.#clock.now();
      if (isOutage(error) || hasCode(error, 'RESOURCE_EXHAUSTED')) {
        if (this.#state.onRenewalFailed(sent, now)) this.#failure ??= error;
      } else {
        this.isGoneAfterOutage = hasCode(error, 'NOT_FOUND') && !this.#state.isInContact(now);
        this.lose(error);
      }
    }
  }
}

/**
 * Renews a lease until the signal aborts, then resolves. Rejects with NOT_FOUND if the lease expired or was revoked, or
 * with the cause if it could not be renewed for a TTL. Without a recent `grant`, the TTL is unknown at first, so the
 * client's timeout limits the first renewal.
 */
export async function keepLeaseAlive(
  keep: KeepLease,
  signal: AbortSignal,
  grant?: Confirmation,
  rolledBack?: AbortSignal,
): Promise<void> {
  try {
    signal.throwIfAborted();
    // An older grant says little, because the lease may have been renewed by other means since.
    const isRecent = grant && grant.clock.now().steadyMs - grant.sent.steadyMs < grant.ttlMs / 2;
    const first = isRecent
      ? grant
      : await confirm(async () => ({ ttlMs: await keep({ signal }) }), rolledBack);
    using keeper = new LeaseKeeper(keep, first, 'holder');
    if (isRecent) keeper.renewNow();
    await race(keeper.lost, signal);
    keeper.lost.throwIfAborted();
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

function notRenewedError(): MokvError {
  return new MokvError('DEADLINE_EXCEEDED', 'the lease was not renewed within its TTL', {
    hint: 'use a longer TTL if the cluster can be unreachable, or this process paused, for that long',
  });
}
