import { setTimeout as delay } from 'node:timers/promises';
import { backoffMs } from '../../shared/async/backoff.ts';
import { ignoreMokvError, MokvError } from '../../shared/errors.ts';
import { mustBe } from '../../shared/formats/check-fields.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { checkedOptions, checkKey } from '../check-arguments.ts';
import { deadlineOf, timerMsMax } from '../connection/call-limits.ts';
import type { Bytes, CallOptions, ContactListeners, KeyRange } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';
import { Contact } from './watch-search.ts';

const limits = {
  defaultTtlMs: 10_000,
  /** How long the call that revokes the lease may take. */
  releaseMs: 2000,
  /** A holder waits before it watches its key, so that a brief lock costs no watch and a denied one floods no server. */
  watch: { initialMs: 250, maxMs: 4000 },
} as const;

export interface HeldLock extends AsyncDisposable {
  /** The key that exists as long as the lock is held. */
  readonly key: string;
  /**
   * A number that grows from one holder to the next. Whatever the lock protects should refuse a smaller one than it has
   * seen: a holder that was held up may not know yet that it lost the lock.
   */
  readonly fencingToken: number;
  /** Aborts when the lease is lost or the key is deleted, with the cause as its reason. Stop the protected work then. */
  readonly lost: AbortSignal;
  release(): Promise<void>;
}

/** The listeners are called only while the caller waits. A holder relies on `lost`. */
export interface PlaceOptions extends Pick<CallOptions, 'deadline'>, ContactListeners {
  /** How long others wait when the holder crashes; 1 s to 1 year, by default 10 s. */
  readonly ttlMs?: number | undefined;
  /** How long to wait for the turn; by default as long as it takes. */
  readonly timeoutMs?: number | undefined;
  /** Ends the waiting, with CANCELLED. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Takes the lock `name`, first come first served; the signal ends the waiting. It is held until it is
 * released, or until its lease cannot be kept or its key is deleted.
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

interface KeptLease {
  readonly id: number;
  /** Aborts when the lease has ended or could not be renewed. */
  readonly lost: AbortSignal;
  readonly keeping: AbortController;
}

/**
 * The key by which a lock or a leadership is waited for and held. It ends with its lease. The key with the lowest
 * create revision is first, and each waits for the one before it alone, as in the concurrency package of etcd.
 */
export class LockKey {
  readonly key: string;
  /** The create revision of the key. It grows from one holder to the next, so it serves as a fencing token. */
  readonly revision: number;
  /** Aborts when another key may be first. */
  readonly lost: AbortSignal;
  readonly #deletion = new AbortController();
  readonly #client: KvClient;
  readonly #prefix: string;
  readonly #lease: KeptLease;

  private constructor(
    client: KvClient,
    prefix: string,
    { key, revision, lease }: { key: string; revision: number; lease: KeptLease },
  ) {
    this.#client = client;
    this.#prefix = prefix;
    this.key = key;
    this.revision = revision;
    this.#lease = lease;
    this.lost = AbortSignal.any([lease.lost, this.#deletion.signal]);
  }

  /** Resolves when the key is the first one. */
  static async acquire(
    client: KvClient,
    { name, value }: { readonly name: string; readonly value: Bytes },
    given: PlaceOptions,
  ): Promise<LockKey> {
    if (typeof client?.grantLease !== 'function') {
      throw mustBe('client', 'what connect() gave', client);
    }
    checkKey(name);
    const options = checkedOptions('lock', given);
    const { ttlMs = limits.defaultTtlMs } = options;
    const deadline = deadlineOf(options);
    const timer = new AbortController();
    const signal = options.signal ? AbortSignal.any([options.signal, timer.signal]) : timer.signal;
    const stop = deadline === undefined ? undefined : abortAfter(timer, deadline - Date.now());
    let lease: KeptLease | undefined;
    try {
      const call = { signal, deadline };
      const { id: leaseId } = await client.grantLease(ttlMs, call);
      lease = keepLease(client, leaseId);
      const key = `${name}/${leaseId}`;
      const condition = { type: 'absent' } as const;
      const { revision } = await client.set(key, value, { leaseId, condition, ...call });
      const own = new LockKey(client, `${name}/`, { key, revision, lease });
      await own.#untilFirst(signal, new Contact(options));
      void own.#watchOwnKey();
      return own;
    } catch (error) {
      if (lease !== undefined) await revokeLease(client, lease);
      if (options.signal?.aborted) throw error;
      if (timer.signal.aborted) throw notInTime(name, error);
      throw lease?.lost.aborted ? lease.lost.reason : error;
    } finally {
      stop?.();
    }
  }

  get leaseId(): number {
    return this.#lease.id;
  }

  /** Lets the next key be first. */
  release(): Promise<void> {
    return revokeLease(this.#client, this.#lease);
  }

  /** A deleted key lets the next waiter go ahead although the lease is intact. */
  async #watchOwnKey(): Promise<void> {
    const signal = AbortSignal.any([this.#lease.keeping.signal, this.lost]);
    for (let retries = 0; !signal.aborted; retries += 1) {
      try {
        await delay(backoffMs(limits.watch, retries), undefined, { signal });
        // The read also works for a user who may not watch, or has too many watches.
        const { entries, revision } = await this.#client.range(only(this.key), { signal });
        const [item] = entries;
        if (item?.type === 'item' && item.createRevision === this.revision) {
          await this.#untilDeleted({ key: this.key, at: revision }, signal, new Contact({}));
        }
        if (!signal.aborted) this.#deletion.abort(keyIsGone(this.key));
      } catch {
        // If the cluster stays unreachable, the lease reports it.
      }
    }
  }

  async #untilFirst(signal: AbortSignal, contact: Contact): Promise<void> {
    const end = AbortSignal.any([signal, this.lost]);
    for (;;) {
      const before = await this.#keyBefore(end);
      contact.onInTouch();
      if (before === undefined) return;
      await this.#untilDeleted(before, end, contact).catch((error: unknown) => {
        // No server remembers whether the key was deleted, so the queue is read again.
        if (!(error instanceof MokvError && error.code === 'COMPACTED')) throw error;
      });
    }
  }

  /** The key that this one waits for, and the revision at which it was there; undefined when this one is the first. */
  async #keyBefore(
    signal: AbortSignal,
  ): Promise<{ readonly key: string; readonly at: number } | undefined> {
    const range = { prefix: this.#prefix };
    const { entries, revision } = await this.#client.range(range, { keysOnly: true, signal });
    const items = entries.filter((entry) => entry.type === 'item');
    if (!items.some(({ key }) => key === this.key)) throw keyIsGone(this.key);
    const before = items.filter(({ createRevision }) => createRevision < this.revision);
    const last = before.sort((a, b) => b.createRevision - a.createRevision)[0];
    return last === undefined ? undefined : { key: last.key, at: revision };
  }

  async #untilDeleted(
    { key, at }: { readonly key: string; readonly at: number },
    signal: AbortSignal,
    { onOutOfTouch, onInTouch }: Contact,
  ): Promise<void> {
    const options = { fromRevision: at + 1, keysOnly: true, signal, onOutOfTouch, onInTouch };
    for await (const message of this.#client.watch(only(key), options)) {
      const isDeleted =
        message.type === 'changes' && message.events.some((event) => event.type === 'delete');
      if (isDeleted) return;
    }
  }
}

function only(key: string): KeyRange {
  return { start: key, end: `${key}\0` };
}

function keepLease(client: KvClient, id: number): KeptLease {
  const keeping = new AbortController();
  const losing = new AbortController();
  client.keepLeaseAlive(id, keeping.signal).catch((error: unknown) => losing.abort(error));
  return { id, lost: losing.signal, keeping };
}

async function revokeLease(client: KvClient, { id, keeping, lost }: KeptLease): Promise<void> {
  keeping.abort();
  if (lost.aborted) return;
  // If this fails, the lease expires, as it does when this process dies.
  await client.revokeLease(id, { timeoutMs: limits.releaseMs }).catch(ignoreMokvError);
}

/** Aborts after `ms`, or never if no timer can wait so long. Returns a function that stops the timer. */
function abortAfter(controller: AbortController, ms: number): () => void {
  if (ms > timerMsMax) return () => undefined;
  const timer = setTimeout(() => controller.abort(), ms);
  return () => clearTimeout(timer);
}

function notInTime(name: string, cause: unknown): MokvError {
  return new MokvError('DEADLINE_EXCEEDED', `the turn for ${quoted(name)} did not come in time`, {
    cause,
  });
}

function keyIsGone(key: string): MokvError {
  return new MokvError(
    'NOT_FOUND',
    `the key ${quoted(key)} was deleted, or its lease has expired`,
    {
      hint: 'use a longer TTL if the process can be paused for that long',
    },
  );
}
