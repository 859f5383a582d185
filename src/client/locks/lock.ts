import { setTimeout as delay } from 'node:timers/promises';
import { LinkedAbortController } from '../../shared/async/abort.ts';
import { backoffMs } from '../../shared/async/backoff.ts';
import { MokvError } from '../../shared/errors.ts';
import { hasCode } from '../../shared/failures.ts';
import { mustBe } from '../../shared/formats/check-fields.ts';
import { checkKey, validateOptions } from '../check-arguments.ts';
import { deadlineOf, remainingMs, timerMsMax } from '../connection/call-limits.ts';
import { singleKeyRange } from '../keys/key-range.ts';
import type { CallOptions, ContactListeners } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';
import { isLockHeld, keyLostError } from './lock-errors.ts';
import { type Contender, leave, type Place, Waiter, waitUntilDeleted } from './lock-queue.ts';

const limits = {
  defaultTtlMs: 10_000,
  /**
   * Backoff for the watch that detects deletion of the lock's key. The initial delay lets short-lived locks skip the
   * watch, and later delays avoid flooding a server that rejects it.
   */
  watch: { initialMs: 250, maxMs: 4000 },
} as const;

export interface HeldLock extends AsyncDisposable {
  /** The key that exists as long as the lock is held. */
  readonly key: string;
  /**
   * Increases with each new holder. The protected resource should reject tokens lower than the highest it has seen,
   * because a paused process may not yet have noticed that it lost the lock.
   */
  readonly fencingToken: number;
  /**
   * Aborts when the lease is lost, the key is deleted or the client is closed, with the cause as the abort reason. Stop
   * any work that depends on the lock when this happens. Reading it checks the lease's deadline, so it is accurate even
   * after synchronous work. A signal from `AbortSignal.any` makes no such check.
   */
  readonly lost: AbortSignal;
  release(): Promise<void>;
}

/**
 * Options for `lock` and `campaign`. The connection listeners are only called while waiting to acquire. Once the lock
 * is held, use its `lost` signal.
 */
export interface PlaceOptions extends Pick<CallOptions, 'deadline'>, ContactListeners {
  /** The lease TTL, which is how long others must wait if the holder crashes. From 1 s to 1 year. Defaults to 10 s. */
  readonly ttlMs?: number | undefined;
  /**
   * How long to wait for the lock or leadership. By default, waits indefinitely, also through outages. With 0, makes one
   * attempt, like `tryLock`. A timeout is DEADLINE_EXCEEDED, and its `metadata.reason` is `lock-held` or `unavailable`.
   */
  readonly timeoutMs?: number | undefined;
  /** Cancels the wait, rejecting with CANCELLED. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Acquires the distributed lock `name`. Waiters are served in FIFO order, and `signal` cancels the wait. The lock is
 * held until it is released, its lease cannot be renewed, or its key is deleted.
 */
export async function lock(
  client: KvClient,
  name: string,
  options: PlaceOptions = {},
): Promise<HeldLock> {
  return toHeldLock(await LockKey.acquire(client, { name, value: '' }, options));
}

/**
 * Acquires the lock `name` if it is free, and resolves with undefined if another contender has it. Rejects like any
 * other call if the cluster is unavailable, and with CONDITION_FAILED if a key without a lease blocks the lock.
 */
export async function tryLock(
  client: KvClient,
  name: string,
  options: Omit<PlaceOptions, keyof ContactListeners> = {},
): Promise<HeldLock | undefined> {
  try {
    return toHeldLock(await LockKey.acquire(client, { name, value: '', isTry: true }, options));
  } catch (error) {
    if (isLockHeld(error)) return undefined;
    throw error;
  }
}

function toHeldLock(own: LockKey): HeldLock {
  return {
    key: own.key,
    fencingToken: own.revision,
    lost: own.lost,
    release: () => own.release(),
    [Symbol.asyncDispose]: () => own.release(),
  };
}

/** The key of a lock's holder or an election's leader. */
export class LockKey {
  readonly key: string;
  readonly leaseId: number;
  /** The key's create revision. It increases with each new holder, so it serves as a fencing token. */
  readonly revision: number;
  /** Aborts when another contender may have acquired the lock. */
  readonly lost: AbortSignal;
  readonly #loss: LinkedAbortController;
  readonly #client: KvClient;
  readonly #place: Place;

  private constructor(client: KvClient, place: Place & { readonly revision: number }) {
    this.#client = client;
    this.#place = place;
    this.key = place.key;
    this.leaseId = place.leaseId;
    this.revision = place.revision;
    this.#loss = new LinkedAbortController(place.keeper.lost);
    this.lost = checkOnRead(this.#loss.signal, () => place.keeper.checkDeadline());
    void this.#watchOwnKey();
  }

  /** Creates a key and resolves once it is first in the queue. */
  static async acquire(
    client: KvClient,
    contender: Contender,
    given: PlaceOptions,
  ): Promise<LockKey> {
    if (typeof client?.grantLease !== 'function') {
      throw mustBe('client', 'a client returned by connect()', client);
    }
    checkKey(contender.name);
    const options = validateOptions('lock', given);
    const { ttlMs = limits.defaultTtlMs, timeoutMs } = options;
    const isTry = contender.isTry || timeoutMs === 0;
    const perfDeadline = deadlineOf({ ...options, timeoutMs: timeoutMs || undefined });
    const timer = new AbortController();
    using either = new LinkedAbortController(options.signal, timer.signal);
    const stop =
      perfDeadline === undefined ? undefined : abortAfter(timer, remainingMs(perfDeadline));
    const wait = { ...options, ttlMs, perfDeadline, signal: either.signal };
    const waiter = new Waiter(client, { ...contender, isTry }, wait);
    try {
      return new LockKey(client, await waiter.acquire());
    } catch (error) {
      // Whether a write was applied is of no use to the caller, who does not have the lock either way.
      const isUnknown = hasCode(error, 'OUTCOME_UNKNOWN');
      if (options.signal?.aborted || client.state === 'closed')
        throw isUnknown ? new MokvError('CANCELLED', 'interrupted', { cause: error }) : error;
      const isTimeout = timer.signal.aborted || isUnknown || hasCode(error, 'DEADLINE_EXCEEDED');
      throw isTimeout ? waiter.timeoutError(error) : error;
    } finally {
      stop?.();
    }
  }

  /** Revokes the lease, which deletes the key and unblocks the next waiter. */
  async release(): Promise<void> {
    await leave(this.#client, this.#place);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  /**
   * Watches the lock's key for deletion. If the key is deleted, the next waiter acquires the lock even though this
   * holder's lease is still valid.
   */
  async #watchOwnKey(): Promise<void> {
    using either = new LinkedAbortController(this.#place.keeper.stopped, this.lost);
    const { signal } = either;
    const { key } = this;
    for (let retries = 0; !signal.aborted; retries += 1) {
      try {
        await delay(backoffMs(limits.watch, retries), undefined, { signal });
        // Read the key first, so that deletion is detected even if the watch is denied or exceeds the user's watch
        // limit.
        const { entries, revision } = await this.#client.range(singleKeyRange(key), { signal });
        const [item] = entries;
        if (item?.type === 'item' && item.createRevision === this.revision)
          await waitUntilDeleted(this.#client, { key, at: revision, signal });
        if (!signal.aborted) this.#loss.abort(keyLostError(key));
      } catch {
        // Retry. If the cluster stays unreachable, lease renewal fails and aborts `lost`.
      }
    }
  }
}

/** Calls `check`, which may abort the signal, before each read of its state. A proxy would fail Node's brand checks. */
function checkOnRead(signal: AbortSignal, check: () => void): AbortSignal {
  const inherited: AbortSignal = Object.getPrototypeOf(signal);
  const read = (name: 'aborted' | 'reason'): unknown => {
    check();
    return Reflect.get(inherited, name, signal);
  };
  const throwIfAborted = (): void => {
    if (signal.aborted) throw signal.reason;
  };
  return Object.defineProperties(signal, {
    aborted: { get: () => read('aborted'), configurable: true },
    reason: { get: () => read('reason'), configurable: true },
    throwIfAborted: { value: throwIfAborted, configurable: true, writable: true },
  });
}

/** Aborts after `ms`, or never if `ms` exceeds the maximum timer delay. Returns a function that cancels the timer. */
function abortAfter(controller: AbortController, ms: number): () => void {
  if (ms > timerMsMax) return () => undefined;
  const timer = setTimeout(() => controller.abort(), ms);
  return () => clearTimeout(timer);
}
