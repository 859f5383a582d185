import { deadlineOf, remainingMs } from '../../../src/client/connection/call-limits.ts';
import type { CallOptions, WatchOptions } from '../../../src/client/kv-api.ts';
import { onAbort } from '../../../src/shared/async/abort.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import type { Host } from './host.ts';
import type { World } from './world.ts';

type Outcome<Result> = { result: Result } | { error: unknown };

interface Request<Result> {
  /** A write is applied once, however often it is sent. */
  readonly isWrite?: true;
  readonly leaseId?: number;
  apply(): Result;
}

/**
 * The client methods that a lock calls, over a link that can fail. As in the real client, a call is sent again until
 * its deadline. Unlike there, it may also wait until then for a response that was lost.
 */
export class ModelClient {
  isCut = false;
  /** The probability that a response is lost. */
  lossRate = 0;
  /** When a call last timed out, which can be long after its response was lost. */
  timedOutMs = Number.NEGATIVE_INFINITY;
  /** The leases that this client was granted, oldest first. */
  readonly leases: number[] = [];
  /** Called with the time at which a renewal was sent, once its caller has the outcome. */
  onRenewalEnded: (sentMs: number) => void = () => undefined;
  /** The number of renewals in flight. */
  renewals = 0;
  onGrant: () => void = () => undefined;
  readonly #world: World;
  readonly #host: Host;
  readonly #name: string;
  readonly #timeoutMs: number;

  constructor(world: World, host: Host, name: string, timeoutMs: number) {
    this.#world = world;
    this.#host = host;
    this.#name = name;
    this.#timeoutMs = timeoutMs;
  }

  async grantLease(ttlMs: number, options: CallOptions) {
    this.onGrant();
    const apply = () => this.#world.cluster.grant(ttlMs);
    const lease = await this.#call(options, { isWrite: true, apply });
    this.leases.push(lease.id);
    return lease;
  }

  keepLease(leaseId: number, options: CallOptions) {
    this.renewals += 1;
    const sentMs = this.#world.scheduler.now;
    const apply = () => this.#world.cluster.renew(leaseId);
    return this.#call(options, { leaseId, apply }).finally(() => {
      this.renewals -= 1;
      this.onRenewalEnded(sentMs);
    });
  }

  revokeLease(id: number, options: CallOptions) {
    return this.#call(options, { isWrite: true, apply: () => this.#world.cluster.revoke(id) });
  }

  set(key: string, _value: unknown, options: CallOptions & { leaseId: number }) {
    const apply = () => this.#world.cluster.create(key, options.leaseId);
    return this.#call(options, { isWrite: true, apply });
  }

  range({ prefix, start }: { prefix?: string; start?: string }, options: CallOptions) {
    const { cluster } = this.#world;
    const apply = () => ({
      entries: cluster.keys
        .filter(({ key }) => (prefix ? key.startsWith(prefix) : key === start))
        .map((item) => ({ type: 'item', ...item })),
      revision: cluster.revision,
    });
    return this.#call(options, { apply });
  }

  /** Reports only the deletion of the key. */
  async *watch({ start }: { start: string }, { signal, onOutOfTouch, onInTouch }: WatchOptions) {
    const { cluster, scheduler, rng } = this.#world;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    using _ = onAbort(signal, () => reject(new MokvError('CANCELLED', 'interrupted')));
    let silentMs = 0;
    const poll = (): void => {
      if (signal?.aborted) return;
      const pollMs = rng.between(1, 60);
      const isConnected = !this.isCut && cluster.hasLeader;
      if (isConnected && silentMs > 1500) this.#host.run(() => onInTouch?.());
      silentMs = isConnected ? 0 : silentMs + pollMs;
      if (silentMs > 1500) this.#host.run(() => onOutOfTouch?.(unreachable()));
      if (isConnected && !cluster.keys.some(({ key }) => key === start)) this.#host.run(resolve);
      else scheduler.after(pollMs, poll);
    };
    poll();
    await promise;
    yield { type: 'changes', events: [{ type: 'delete' }] };
  }

  async #call<Result>(options: CallOptions, request: Request<Result>): Promise<Result> {
    const { scheduler, cluster, rng, latencyMs } = this.#world;
    const perfDeadline = deadlineOf(options);
    const timeoutMs = perfDeadline === undefined ? this.#timeoutMs : remainingMs(perfDeadline);
    if (timeoutMs <= 0) throw new MokvError('DEADLINE_EXCEEDED', 'the deadline has expired');
    if (options.signal?.aborted) throw new MokvError('CANCELLED', 'interrupted');
    const { promise, resolve } = Promise.withResolvers<Outcome<Result>>();
    let applied: Outcome<Result> | undefined;
    let isOver = false;
    const send = (): void => {
      if (!isOver) scheduler.after(rng.between(0, latencyMs / 2), arrive);
    };
    const retry = (): void =>
      void scheduler.after(rng.between(20, 500), () => this.#host.run(send));
    const arrive = (): void => {
      if (this.isCut || !cluster.hasLeader) retry();
      else if (request.leaseId === undefined) apply();
      else cluster.joinRound(this.#name, request.leaseId, timeoutMs, apply);
    };
    const apply = (): void => {
      const outcome = request.isWrite && applied ? applied : attempt(request);
      applied = outcome;
      scheduler.after(rng.between(0, latencyMs / 2), () => {
        if (!this.isCut && !rng.chance(this.lossRate)) this.#host.run(() => resolve(outcome));
        else if (rng.chance(0.5)) retry();
      });
    };
    using _ = onAbort(options.signal, () =>
      resolve({ error: new MokvError('CANCELLED', 'interrupted') }),
    );
    const timer = setTimeout(() => {
      this.timedOutMs = scheduler.now;
      const isUnknown = request.isWrite && applied;
      resolve({ error: isUnknown ? new MokvError('OUTCOME_UNKNOWN', 'lost') : unreachable() });
    }, timeoutMs);
    send();
    const outcome = await promise;
    isOver = true;
    clearTimeout(timer);
    if ('error' in outcome) throw outcome.error;
    return outcome.result;
  }
}

function attempt<Result>({ apply }: Request<Result>): Outcome<Result> {
  try {
    return { result: apply() };
  } catch (error) {
    return { error };
  }
}

function unreachable(): MokvError {
  return new MokvError('UNAVAILABLE', 'cannot connect');
}
