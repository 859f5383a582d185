import { setTimeout as delay } from 'node:timers/promises';
import { LinkedAbortController } from '../../shared/async/abort.ts';
import { backoffMs } from '../../shared/async/backoff.ts';
import { ignoreMokvError, MokvError } from '../../shared/errors.ts';
import { mustBe } from '../../shared/formats/check-fields.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { checkKey, validateOptions } from '../check-arguments.ts';
import { deadlineOf, timerMsMax } from '../connection/call-limits.ts';
import type { Bytes, CallOptions, ContactListeners, Item } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';
import { singleKeyRange } from './key-range.ts';
import { ContactNotifier } from './watch-reconnect.ts';

const limits = {
  defaultTtlMs: 10_000,
  /** Timeout for revoking the lease on release. */
  releaseMs: 2000,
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
   * Aborts when the lease is lost or the key is deleted, with the cause as the abort reason. Stop any work that depends
   * on the lock when this happens.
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
  /** How long to wait for the lock or leadership. Waits indefinitely by default. */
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
  const own = await LockKey.acquire(client, { name, value: new Uint8Array(0) }, options);
  return {
    key: own.key,
    fencingToken: own.revision,
    lost: own.lost,
    release: () => own.release(),
    [Symbol.asyncDispose]: () => own.release(),
  };
}

interface Contender {
  readonly name: string;
  readonly value: Bytes;
  /** Called with each key that the contender has to wait for. */
  readonly onBlocked?: (predecessor: Item) => void;
}

interface RenewedLease {
  readonly id: number;
  /** Aborts when the lease expires, is revoked or cannot be renewed. */
  readonly lost: AbortSignal;
  readonly renewal: AbortController;
}

/**
 * A leased key that represents one contender for a lock or election. The key with the lowest create revision wins, and
 * each waiter watches only its predecessor, as in etcd's concurrency package.
 */
export class LockKey {
  readonly key: string;
  /** The key's create revision. It increases with each new holder, so it serves as a fencing token. */
  readonly revision: number;
  /** Aborts when another contender may have acquired the lock. */
  readonly lost: AbortSignal;
  readonly #loss: LinkedAbortController;
  readonly #client: KvClient;
  readonly #prefix: string;
  readonly #lease: RenewedLease;

  private constructor(
    client: KvClient,
    prefix: string,
    { key, revision, lease }: { key: string; revision: number; lease: RenewedLease },
  ) {
    this.#client = client;
    this.#prefix = prefix;
    this.key = key;
    this.revision = revision;
    this.#lease = lease;
    this.#loss = new LinkedAbortController(lease.lost);
    this.lost = this.#loss.signal;
  }

  /** Creates a key and resolves once it is first in the queue. */
  static async acquire(
    client: KvClient,
    { name, value, onBlocked }: Contender,
    given: PlaceOptions,
  ): Promise<LockKey> {
    if (typeof client?.grantLease !== 'function') {
      throw mustBe('client', 'a client returned by connect()', client);
    }
    checkKey(name);
    const options = validateOptions('lock', given);
    const { ttlMs = limits.defaultTtlMs } = options;
    const endsAt = deadlineOf(options);
    const timer = new AbortController();
    using either = new LinkedAbortController(options.signal, timer.signal);
    const { signal } = either;
    const stop = endsAt === undefined ? undefined : abortAfter(timer, endsAt - performance.now());
    let lease: RenewedLease | undefined;
    try {
      const call = { signal, endsAt };
      const { id: leaseId } = await client.grantLease(ttlMs, call);
      lease = keepLease(client, leaseId);
      const key = `${name}/${leaseId}`;
      const condition = { type: 'absent' } as const;
      const { revision } = await client.set(key, value, { leaseId, condition, ...call });
      const own = new LockKey(client, `${name}/`, { key, revision, lease });
      await own.#waitUntilFirst(signal, new ContactNotifier(options), onBlocked);
      void own.#watchOwnKey();
      return own;
    } catch (error) {
      if (lease !== undefined) await revokeLease(client, lease);
      if (options.signal?.aborted) throw error;
      if (timer.signal.aborted) throw acquireTimeoutError(name, error);
      throw lease?.lost.aborted ? lease.lost.reason : error;
    } finally {
      stop?.();
    }
  }

  get leaseId(): number {
    return this.#lease.id;
  }

  /** Revokes the lease, which deletes the key and unblocks the next waiter. */
  release(): Promise<void> {
    return revokeLease(this.#client, this.#lease);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  /**
   * Watches the lock's key for deletion. If the key is deleted, the next waiter acquires the lock even though this
   * holder's lease is still valid.
   */
  async #watchOwnKey(): Promise<void> {
    using either = new LinkedAbortController(this.#lease.renewal.signal, this.lost);
    const { signal } = either;
    for (let retries = 0; !signal.aborted; retries += 1) {
      try {
        await delay(backoffMs(limits.watch, retries), undefined, { signal });
        // Read the key first, so that deletion is detected even if the watch is denied or exceeds the user's watch
        // limit.
        const { entries, revision } = await this.#client.range(singleKeyRange(this.key), {
          signal,
        });
        const [item] = entries;
        if (item?.type === 'item' && item.createRevision === this.revision) {
          await this.#waitUntilDeleted(
            { key: this.key, at: revision },
            signal,
            new ContactNotifier({}),
          );
        }
        if (!signal.aborted) this.#loss.abort(keyLostError(this.key));
      } catch {
        // Retry. If the cluster stays unreachable, lease renewal fails and aborts `lost`.
      }
    }
  }

  async #waitUntilFirst(
    signal: AbortSignal,
    contact: ContactNotifier,
    onBlocked: Contender['onBlocked'],
  ): Promise<void> {
    using either = new LinkedAbortController(signal, this.lost);
    const end = either.signal;
    for (;;) {
      const before = await this.#findPredecessor(end);
      contact.onInTouch();
      if (before === undefined) return;
      onBlocked?.(before);
      await this.#waitUntilDeleted(before, end, contact).catch((error: unknown) => {
        // On COMPACTED, the watch may have missed the predecessor's deletion, so loop and look up the predecessor
        // again.
        if (!(error instanceof MokvError && error.code === 'COMPACTED')) throw error;
      });
    }
  }

  /** Returns this key's predecessor in the queue and the revision it was read at, or undefined if this key is first. */
  async #findPredecessor(
    signal: AbortSignal,
  ): Promise<(Item & { readonly at: number }) | undefined> {
    const range = { prefix: this.#prefix };
    const { entries, revision } = await this.#client.range(range, { keysOnly: true, signal });
    const items = entries.filter((entry) => entry.type === 'item');
    if (!items.some(({ key }) => key === this.key)) throw keyLostError(this.key);
    const before = items.filter(({ createRevision }) => createRevision < this.revision);
    const last = before.sort((a, b) => b.createRevision - a.createRevision)[0];
    return last === undefined ? undefined : { ...last, at: revision };
  }

  async #waitUntilDeleted(
    { key, at }: { readonly key: string; readonly at: number },
    signal: AbortSignal,
    { onOutOfTouch, onInTouch }: ContactNotifier,
  ): Promise<void> {
    const options = { fromRevision: at + 1, keysOnly: true, signal, onOutOfTouch, onInTouch };
    for await (const message of this.#client.watch(singleKeyRange(key), options)) {
      const isDeleted =
        message.type === 'changes' && message.events.some((event) => event.type === 'delete');
      if (isDeleted) return;
    }
  }
}

function keepLease(client: KvClient, id: number): RenewedLease {
  const renewal = new AbortController();
  const loss = new AbortController();
  client.keepLeaseAlive(id, renewal.signal).catch((error: unknown) => loss.abort(error));
  return { id, lost: loss.signal, renewal };
}

async function revokeLease(client: KvClient, { id, renewal, lost }: RenewedLease): Promise<void> {
  renewal.abort();
  if (lost.aborted) return;
  // Best effort: if revocation fails, the lease expires on its own.
  await client.revokeLease(id, { timeoutMs: limits.releaseMs }).catch(ignoreMokvError);
}

/** Aborts after `ms`, or never if `ms` exceeds the maximum timer delay. Returns a function that cancels the timer. */
function abortAfter(controller: AbortController, ms: number): () => void {
  if (ms > timerMsMax) return () => undefined;
  const timer = setTimeout(() => controller.abort(), ms);
  return () => clearTimeout(timer);
}

function acquireTimeoutError(name: string, cause: unknown): MokvError {
  return new MokvError('DEADLINE_EXCEEDED', `timed out waiting to acquire ${quoted(name)}`, {
    cause,
  });
}

function keyLostError(key: string): MokvError {
  return new MokvError(
    'NOT_FOUND',
    `the key ${quoted(key)} was deleted, or its lease has expired`,
    {
      hint: 'use a longer TTL if the process can be paused for that long',
    },
  );
}
