import { deadlineOf, remainingMs } from '../../../src/client/connection/call-limits.ts';
import { RollbackDetector } from '../../../src/client/connection/rollback-detector.ts';
import type { CallOptions, WatchOptions } from '../../../src/client/kv-api.ts';
import { untilRollback } from '../../../src/client/locks/lease-keeper.ts';
import { onAbort } from '../../../src/shared/async/abort.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import type { Host } from './host.ts';
import { Witness } from './witness.ts';
import type { World } from './world.ts';

type Outcome<Result> = { result: Result; revision: number } | { error: unknown };

interface Request<Result> {
  /** A write is applied once, however often it is sent. */
  readonly isWrite?: true;
  readonly isRenewal?: true;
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
  readonly timeoutMs: number;
  readonly witness: Witness;
  readonly #rollbacks = new RollbackDetector();
  readonly #world: World;
  readonly #host: Host;
  readonly #name: string;

  constructor(world: World, host: Host, name: string, timeoutMs: number) {
    this.witness = new Witness(world.cluster);
    this.#world = world;
    this.#host = host;
    this.#name = name;
    this.timeoutMs = timeoutMs;
  }

  get rolledBack(): AbortSignal {
    return this.#rollbacks.seen.rolledBack;
  }

  async grantLease(ttlMs: number, options: CallOptions) {
    this.onGrant();
    const apply = () => this.#world.cluster.grant(this.#name, ttlMs);
    const { knowledge } = this.witness;
    const { rolledBack } = this;
    const lease = await this.#call(options, { isWrite: true, apply });
    this.#rollbacks.setLease(lease.id, rolledBack);
    this.witness.onGranted(lease.id, knowledge);
    // A cancelled request for the earlier lease with this ID may still arrive.
    if (this.leases.at(-1) === lease.id) this.#world.sharedLeases.add(lease.id);
    this.leases.push(lease.id);
    return lease;
  }

  keepLease(leaseId: number, options: CallOptions) {
    this.renewals += 1;
    const sentMs = this.#world.scheduler.now;
    const apply = () => this.#world.cluster.renew(leaseId);
    return untilRollback(this.#rollbacks.signalOf(leaseId), options, (call) =>
      this.#call(call, { isRenewal: true, leaseId, apply }),
    ).finally(() => {
      this.renewals -= 1;
      this.onRenewalEnded(sentMs);
    });
  }

  revokeLease(leaseId: number, options: CallOptions) {
    const apply = () => this.#world.cluster.revoke(leaseId);
    return untilRollback(this.#rollbacks.signalOf(leaseId), options, (call) =>
      this.#call(call, { isWrite: true, leaseId, apply }),
    );
  }

  revokeOnClose(): Disposable {
    return new DisposableStack();
  }

  async set(key: string, _value: unknown, options: CallOptions & { leaseId: number }) {
    const { leaseId } = options;
    this.#rollbacks.signalOf(leaseId).throwIfAborted();
    const apply = () => this.#world.cluster.create(key, leaseId);
    return this.#call(options, { isWrite: true, leaseId, apply });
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
  async *watch({ start }: { start: string }, options: WatchOptions) {
    const { fromRevision = 0, signal, onOutOfTouch, onInTouch } = options;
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
      // After a rollback, the server is silent until it has reached the watch's revision again.
      const isServed = isConnected && cluster.revision + 1 >= fromRevision;
      if (isServed && !cluster.keys.some(({ key }) => key === start)) this.#host.run(resolve);
      else scheduler.after(pollMs, poll);
    };
    poll();
    await promise;
    yield { type: 'changes', events: [{ type: 'delete' }] };
  }

  async #call<Result>(options: CallOptions, request: Request<Result>): Promise<Result> {
    const { scheduler, cluster, rng, latencyMs } = this.#world;
    const perfDeadline = deadlineOf(options);
    const timeoutMs = perfDeadline === undefined ? this.timeoutMs : remainingMs(perfDeadline);
    if (timeoutMs <= 0) throw new MokvError('DEADLINE_EXCEEDED', 'the deadline has expired');
    if (options.signal?.aborted) throw new MokvError('CANCELLED', 'interrupted');
    const { promise, resolve } = Promise.withResolvers<Outcome<Result>>();
    let applied: { outcome: Outcome<Result>; rollbacks: number } | undefined;
    let isOver = false;
    let receive: (outcome: Outcome<Result>) => void;
    const send = (): void => {
      if (isOver) return;
      const observe = this.#onSend(request);
      receive = (outcome) => {
        if (!isOver && 'revision' in outcome) observe(outcome.revision);
        resolve(outcome);
      };
      scheduler.after(rng.between(0, latencyMs / 2), arrive);
    };
    const retry = (): void =>
      void scheduler.after(rng.between(20, 500), () => this.#host.run(send));
    const arrive = (): void => {
      if (this.isCut || !cluster.hasLeader) retry();
      else if (!request.isRenewal) apply();
      else cluster.joinRound(this.#name, request.leaseId ?? 0, timeoutMs, apply);
    };
    const apply = (): void => {
      const { rollbacks } = cluster;
      if (!request.isWrite || applied?.rollbacks !== rollbacks)
        applied = { outcome: this.#attempt(request), rollbacks };
      const { outcome } = applied;
      scheduler.after(rng.between(0, latencyMs / 2), () => {
        if (!this.isCut && !rng.chance(this.lossRate)) this.#host.run(() => receive(outcome));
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

  /** Returns a function to call with the revision of the response. */
  #onSend({ leaseId = 0, isWrite }: Request<unknown>): (revision: number) => void {
    const { note, fail } = this.#world;
    if (this.witness.isKnownLost(leaseId))
      fail('L5', `${this.#name} used lease ${leaseId} after it had seen the cluster go back`);
    const { knowledge } = this.witness;
    const sent = this.#rollbacks.seen;
    return (revision) => {
      if (this.witness.onResponse(knowledge, revision, isWrite ?? false))
        note(this.#name, 'saw a rollback', `from revision ${knowledge.revision} to ${revision}`);
      this.#rollbacks.observe(sent, revision, !isWrite);
    };
  }

  #attempt<Result>({ leaseId = 0, apply }: Request<Result>): Outcome<Result> {
    const { cluster, sharedLeases } = this.#world;
    if ((cluster.leases.get(leaseId)?.owner ?? this.#name) !== this.#name)
      sharedLeases.add(leaseId);
    try {
      return { result: apply(), revision: cluster.revision };
    } catch (error) {
      return { error };
    }
  }
}

function unreachable(): MokvError {
  return new MokvError('UNAVAILABLE', 'cannot connect');
}
