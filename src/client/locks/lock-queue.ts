import { LinkedAbortController, race } from '../../shared/async/abort.ts';
import { backoffMs, withJitter } from '../../shared/async/backoff.ts';
import { within } from '../../shared/async/within.ts';
import { MokvError } from '../../shared/errors.ts';
import { hasCode, orFailure } from '../../shared/failures.ts';
import { singleKeyRange } from '../keys/key-range.ts';
import { peek } from '../keys/read-keys.ts';
import { ContactNotifier } from '../keys/watch-reconnect.ts';
import type { Bytes, ContactListeners, Item, RangeEntry } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';
import { isOutage } from '../routing/call-errors.ts';
import { confirm, LeaseKeeper } from './lease-keeper.ts';
import { acquireTimeoutError, keyLostError, rejectStrayKey } from './lock-errors.ts';

const limits = {
  /** Timeout for revoking the lease on release. */
  releaseMs: 2000,
  retry: { initialMs: 100, maxMs: 1000 },
} as const;

export interface Contender {
  readonly name: string;
  readonly value: Bytes;
  /** Makes one attempt, which waits neither for a holder nor for the end of an outage. */
  readonly isTry?: boolean;
  /** A key that the caller has already seen in the queue. */
  readonly blocker?: Item | undefined;
}

interface WaitOptions extends ContactListeners {
  readonly ttlMs: number;
  readonly perfDeadline: number | undefined;
  /** Must abort at `perfDeadline`. */
  readonly signal: AbortSignal;
}

/** A place in the queue: a key, and the lease that it is attached to. */
export interface Place {
  readonly key: string;
  readonly leaseId: number;
  readonly keeper: LeaseKeeper;
  /** Until this is disposed, closing the client revokes the lease. */
  readonly revocation: Disposable;
}

/**
 * One contender's wait for a lock or election. The key with the lowest create revision wins, and each waiter watches
 * only its predecessor, as in etcd's concurrency package. Once it has a lease, a waiter outlasts any outage.
 */
export class Waiter {
  readonly #client: KvClient;
  readonly #contender: Contender;
  readonly #options: WaitOptions;
  readonly #contact: ContactNotifier;
  #keeper: LeaseKeeper | undefined;
  #blocker: Item | undefined;
  #outage: MokvError | undefined;

  constructor(client: KvClient, contender: Contender, options: WaitOptions) {
    this.#client = client;
    this.#contender = contender;
    this.#options = options;
    this.#blocker = contender.blocker;
    this.#contact = new ContactNotifier({
      onInTouch: () => {
        this.#outage = undefined;
        options.onInTouch?.();
      },
      onOutOfTouch: (reason) => {
        this.#outage = reason;
        this.#keeper?.onOutOfContact();
        options.onOutOfTouch?.(reason);
      },
    });
  }

  /** Resolves once the contender is the holder. `revision` is its key's create revision. */
  async acquire(): Promise<Place & { readonly revision: number }> {
    const { name, isTry } = this.#contender;
    const { perfDeadline, signal } = this.#options;
    // Without this read, contenders that keep trying would keep finding each other in the queue.
    if (isTry) {
      const { first } = await peek(this.#client, { prefix: `${name}/` }, { perfDeadline, signal });
      this.#setBlocker(first);
    }
    let place = await this.#grant();
    for (;;) {
      using either = new LinkedAbortController(signal, place.keeper.lost);
      try {
        return { ...place, revision: await this.#waitUntilFirst(place, either.signal) };
      } catch (error) {
        await this.#leaveAfter(error, place);
      }
      place = await this.#retry(signal, () => this.#grant());
    }
  }

  /** Tells a lock that is held from a cluster that is unavailable. */
  timeoutError(cause?: unknown): MokvError {
    return acquireTimeoutError(this.#contender.name, this.#blocker, this.#outage, cause);
  }

  /** Leaves the queue, and throws unless the contender should queue again. */
  async #leaveAfter(error: unknown, place: Place): Promise<void> {
    const failure = await leave(this.#client, place);
    if (this.#options.signal.aborted) {
      // The revocation reveals an outage that is too recent for the watch to have reported it.
      if (isOutage(failure)) this.#outage ??= failure;
      throw error;
    }
    const { lost, isGoneAfterOutage } = place.keeper;
    if (this.#contender.isTry || !isGoneAfterOutage) throw lost.aborted ? lost.reason : error;
  }

  /** Notes which key is ahead, if any. That ends a try. */
  #setBlocker(blocker: Item | undefined): void {
    this.#blocker = blocker;
    if (blocker === undefined || !this.#contender.isTry) return;
    rejectStrayKey(this.#contender.name, blocker);
    throw this.timeoutError();
  }

  async #grant(): Promise<Place> {
    const client = this.#client;
    const { ttlMs, perfDeadline, signal } = this.#options;
    const lease = await confirm(
      () => client.grantLease(ttlMs, { perfDeadline, signal }),
      client.rolledBack,
    );
    const { id } = lease.response;
    const keeper = new LeaseKeeper((call) => client.keepLease(id, call), lease, 'waiter');
    this.#keeper = keeper;
    const revocation = client.revokeOnClose(id, () =>
      keeper.lose(new MokvError('CANCELLED', 'the client was closed')),
    );
    void race(keeper.lost).then(() => revocation[Symbol.dispose]());
    return { key: `${this.#contender.name}/${id}`, leaseId: id, keeper, revocation };
  }

  async #waitUntilFirst(place: Place, signal: AbortSignal): Promise<number> {
    const { key, keeper } = place;
    const { isTry } = this.#contender;
    const { perfDeadline } = this.#options;
    let created = await this.#enqueue(place, signal);
    for (let isRepeat = false; ; isRepeat = true) {
      const own = await this.#outwaitOthers(key, created, signal);
      created ??= own;
      if (own === undefined && keeper.isInContact) throw keyLostError(key);
      if (own !== undefined && keeper.tryHold()) return own;
      // Only a renewal can show how long the lease will last, or that a missing key has expired with it.
      await (isTry ? keeper.renewOnce({ perfDeadline, signal }) : keeper.regainContact(signal));
      // The queue is read again after that, but only once, because on a slow cluster each read outdates the renewal.
      if (isRepeat && own !== undefined && keeper.tryHold()) return own;
      if (isRepeat && isTry) throw this.timeoutError();
    }
  }

  /** Resolves with the key's create revision once it is first in the queue, or with undefined if it is gone. */
  async #outwaitOthers(
    key: string,
    created: number | undefined,
    signal: AbortSignal,
  ): Promise<number | undefined> {
    const { name, isTry } = this.#contender;
    const perfDeadline = isTry ? this.#options.perfDeadline : undefined;
    const call = { keysOnly: true, perfDeadline, signal };
    for (let predecessorOf = created; ;) {
      const { entries, revision } = await this.#retry(signal, () =>
        this.#client.range({ prefix: `${name}/` }, { ...call, predecessorOf }),
      );
      const { own, before } = findPlace(entries, key, predecessorOf);
      predecessorOf = own?.createRevision;
      this.#setBlocker(before);
      if (before === undefined) return predecessorOf;
      const watch = { key: before.key, at: revision, signal };
      await waitUntilDeleted(this.#client, watch, this.#contact).catch((error: unknown) => {
        // The watch may have missed the deletion, so read the queue again.
        if (!hasCode(error, 'COMPACTED')) throw error;
      });
    }
  }

  /** Creates the key. Returns its revision, or undefined if only the queue can tell. */
  #enqueue({ key, leaseId }: Place, signal: AbortSignal): Promise<number | undefined> {
    const { perfDeadline } = this.#options;
    const options = { leaseId, condition: { type: 'absent' }, perfDeadline, signal } as const;
    return this.#retry(signal, async (retries) => {
      try {
        return (await this.#client.set(key, this.#contender.value, options)).revision;
      } catch (error) {
        // The lease is gone, or an attempt whose response was lost has created the key.
        if (hasCode(error, 'NOT_FOUND') || (retries > 0 && hasCode(error, 'CONDITION_FAILED')))
          return undefined;
        throw error;
      }
    });
  }

  /** Repeats a call until it reaches the cluster, except in a try. The call must reject once the signal has aborted. */
  async #retry<Result>(
    signal: AbortSignal,
    call: (retries: number) => Promise<Result>,
  ): Promise<Result> {
    for (let retries = 0; ; retries += 1) {
      try {
        const result = await call(retries);
        this.#contact.onInTouch();
        return result;
      } catch (error) {
        if (signal.aborted || this.#contender.isTry || !isOutage(error)) throw error;
        this.#contact.onOutOfTouch(error);
      }
      await within(withJitter(backoffMs(limits.retry, retries), Math.random), signal);
    }
  }
}

/** Finds a key in the queue, and the one just ahead of it. A key that was deleted and created again does not count. */
function findPlace(
  entries: readonly RangeEntry[],
  key: string,
  created: number | undefined,
): { readonly own?: Item | undefined; readonly before?: Item | undefined } {
  const queue = entries
    .filter((entry) => entry.type === 'item')
    .sort((a, b) => a.createRevision - b.createRevision);
  const position = queue.findIndex((item) => item.key === key);
  const own = queue[position];
  if (own === undefined || own.createRevision !== (created ?? own.createRevision)) return {};
  return { own, before: queue[position - 1] };
}

/** Stops renewing and revokes the lease, which deletes the key. If that fails, returns the error and lets it expire. */
export async function leave(
  client: KvClient,
  { leaseId, keeper, revocation }: Place,
): Promise<MokvError | undefined> {
  using _ = revocation;
  keeper.checkDeadline();
  keeper[Symbol.dispose]();
  if (keeper.lost.aborted) return undefined;
  const result = await orFailure(client.revokeLease(leaseId, { timeoutMs: limits.releaseMs }));
  return result instanceof MokvError ? result : undefined;
}

/** Resolves when a key that existed at revision `at` is deleted. */
export async function waitUntilDeleted(
  client: KvClient,
  { key, at, signal }: { readonly key: string; readonly at: number; readonly signal: AbortSignal },
  { onOutOfTouch, onInTouch }: ContactListeners = {},
): Promise<void> {
  const options = { fromRevision: at + 1, keysOnly: true, signal, onOutOfTouch, onInTouch };
  for await (const message of client.watch(singleKeyRange(key), options)) {
    if (message.type === 'changes' && message.events.some(({ type }) => type === 'delete')) return;
  }
}
