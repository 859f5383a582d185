import { LinkedAbortController } from '../../shared/async/abort.ts';
import { within } from '../../shared/async/within.ts';
import { ignoreMokvError, MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { checkKey, toValueBytes, validateOptions } from '../check-arguments.ts';
import { deadlineOf, timerMsMax } from '../connection/call-limits.ts';
import { ContactNotifier } from '../keys/watch-reconnect.ts';
import type {
  Bytes,
  CallOptions,
  Condition,
  GrantedLease,
  Item,
  KeyCalls,
  RegisterOptions,
  Registration,
} from '../kv-api.ts';
import { isOutage } from '../routing/call-errors.ts';
import { keyLostError } from './lock-errors.ts';

const limits = {
  defaultTtlMs: 10_000,
  checksPerTtl: 3,
  /** Maximum interval between attempts to register. */
  retryMs: 1000,
  /** Timeout for revoking the lease, so an unreachable cluster doesn't block shutdown. */
  revokeMs: 2000,
} as const;

interface LeaseCalls extends KeyCalls {
  grantLease(ttlMs: number, options: CallOptions): Promise<GrantedLease>;
  keepLeaseAlive(leaseId: number, signal: AbortSignal): Promise<void>;
  revokeLease(leaseId: number, options: CallOptions): Promise<unknown>;
  revokeOnClose(leaseId: number, onClose: () => void): Disposable;
}

export async function register(
  client: LeaseCalls,
  key: string,
  value: Bytes,
  given: RegisterOptions = {},
): Promise<Registration> {
  checkKey(key);
  const entry = { key, value: toValueBytes(value) };
  const { ttlMs = limits.defaultTtlMs, ...options } = validateOptions('register', given);
  const closing = new LinkedAbortController(options.signal);
  const { signal } = closing;
  const contact = new ContactNotifier(options);
  let problem: MokvError | undefined;
  let isStarted = false;
  const onLost = (error: MokvError): void => {
    if (signal.aborted || !isStarted) return;
    const { code } = error;
    // Retrying may never fix these, so they must be visible without a listener.
    const isPersistent = code !== 'NOT_FOUND' && !isOutage(error);
    if (isPersistent && code !== problem?.code) process.emitWarning(error);
    if (isPersistent || problem === undefined) problem = error;
    contact.onOutOfTouch(error);
  };
  const own = new LeasedKey(client, { ...entry, ttlMs, onLost, onClose: () => closing.abort() });
  const maintain = async (): Promise<void> => {
    isStarted = true;
    for (await own.pause(signal); !signal.aborted; await own.pause(signal)) {
      const failure = await orFailure(own.refresh({ signal }));
      if (client.state === 'closed' || signal.aborted) closing.abort();
      else if (failure === undefined) {
        problem = undefined;
        contact.onInTouch();
      }
      // The key survives an outage for as long as its lease does, and the loss of the lease is reported separately.
      else if (!isOutage(failure)) onLost(failure);
    }
  };
  const first = writeFirst(own, ttlMs, { perfDeadline: deadlineOf(options), signal });
  const closed = first.then(maintain).finally(() => {
    closing.abort();
    return own.remove();
  });
  await first.catch(() => closed);
  const close = (): Promise<void> => {
    closing.abort();
    return closed;
  };
  return {
    key,
    get isRegistered() {
      return problem === undefined && !signal.aborted;
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** Without read permission, a key cannot be taken over, so this waits for a crashed predecessor's to expire. */
async function writeFirst(
  own: LeasedKey,
  ttlMs: number,
  call: CallOptions & { readonly signal: AbortSignal },
): Promise<void> {
  const untilMs = call.perfDeadline ?? performance.now() + ttlMs + 2 * limits.retryMs;
  for (;;) {
    const taken = await orFailure(own.refresh(call), ['ALREADY_EXISTS']);
    if (taken === undefined) return;
    if (performance.now() + limits.retryMs > untilMs) throw taken;
    await own.pause(call.signal);
  }
}

interface LeasedKeyOptions {
  readonly key: string;
  readonly value: Bytes;
  readonly ttlMs: number;
  /** Called when the key is found missing, or its lease may have expired. */
  readonly onLost?: (reason: MokvError) => void;
  /** Called when the client closes. */
  readonly onClose?: () => void;
}

interface Lease {
  readonly id: number;
  /** Aborted when the lease is no longer being renewed. */
  readonly keepAlive: AbortController;
  readonly subscription: Disposable;
  hasKey: boolean;
}

/** The steps of a registration, which its owner runs one at a time. Unlike a lock, a lost key is simply recreated. */
export class LeasedKey {
  readonly #client: LeaseCalls;
  readonly #options: LeasedKeyOptions;
  #lease: Lease | undefined;

  constructor(client: LeaseCalls, options: LeasedKeyOptions) {
    this.#client = client;
    this.#options = options;
  }

  get hasLease(): boolean {
    return this.#lease !== undefined;
  }

  /** Whether the key was written under the latest lease. It may have been lost since. */
  get isWritten(): boolean {
    return this.#lease?.hasKey ?? false;
  }

  /** Writes the key unless it is in place. Rejects with ALREADY_EXISTS while another instance has taken it over. */
  async refresh(call: CallOptions): Promise<void> {
    const { key, value, onLost } = this.#options;
    const found = await orFailure(this.#client.find(key, call), ['PERMISSION_DENIED']);
    const isReadable = !(found instanceof MokvError);
    const item = isReadable ? found : undefined;
    rejectPermanent(item, 'delete the key or use a different one');
    const lease = await this.#ensureLease(call);
    // Each lease takes the key from another lease only once. Otherwise two instances would keep overwriting each other.
    if (lease.hasKey && item?.leaseId) {
      if (item.leaseId === lease.id) return;
      throw new MokvError('ALREADY_EXISTS', `another instance has registered ${quoted(key)}`, {
        hint: 'use a different key for each instance',
      });
    }
    if (lease.hasKey && isReadable) onLost?.(keyLostError(key));
    const condition: Condition = item
      ? { type: 'revision', revision: item.modRevision }
      : { type: 'absent' };
    const written = this.#client.set(key, value, { ...call, leaseId: lease.id, condition });
    const isTaken = (await orFailure(written, ['CONDITION_FAILED'])) instanceof MokvError;
    if (isTaken && isReadable) return this.refresh(call);
    if (isTaken && !lease.hasKey) {
      // The key may be permanent, a predecessor's, or from an attempt of our own whose response was lost.
      await this.remove();
      throw new MokvError('ALREADY_EXISTS', `key ${quoted(key)} already exists`, {
        hint: 'wait for it to expire, delete it, or get permission to read it',
      });
    }
    lease.hasKey = true;
    lease.keepAlive.signal.throwIfAborted();
  }

  /** Waits until the next `refresh` is due. */
  async pause(signal: AbortSignal): Promise<void> {
    const intervalMs = Math.min(this.#options.ttlMs / limits.checksPerTtl, timerMsMax);
    await within(Math.min(intervalMs, limits.retryMs), signal);
    if (this.#lease?.hasKey && intervalMs > limits.retryMs)
      await within(intervalMs - limits.retryMs, signal, this.#lease.keepAlive.signal);
  }

  /** Revokes the lease. If that fails, the lease still expires after its TTL. */
  async remove(): Promise<void> {
    const lease = this.#lease;
    this.#lease = undefined;
    using _ = lease?.subscription;
    // A lost lease is gone or about to expire, and after a rollback its ID may be in use again.
    if (lease === undefined || lease.keepAlive.signal.aborted) return;
    lease.keepAlive.abort();
    await this.#client.revokeLease(lease.id, { timeoutMs: limits.revokeMs }).catch(ignoreMokvError);
  }

  async #ensureLease(call: CallOptions): Promise<Lease> {
    if (this.#lease?.keepAlive.signal.aborted === false) return this.#lease;
    const { ttlMs, onLost, onClose } = this.#options;
    const { id } = await this.#client.grantLease(Math.round(ttlMs), call);
    const keepAlive = new AbortController();
    this.#lease?.subscription[Symbol.dispose]();
    const subscription = this.#client.revokeOnClose(id, () => {
      keepAlive.abort(new MokvError('CANCELLED', 'the client was closed'));
      onClose?.();
    });
    this.#client.keepLeaseAlive(id, keepAlive.signal).catch((error: MokvError) => {
      keepAlive.abort(error);
      onLost?.(error);
    });
    this.#lease = { id, keepAlive, subscription, hasKey: false };
    return this.#lease;
  }
}

/** Throws if the item has neither a lease nor a TTL. */
export function rejectPermanent(item: Item | undefined, hint: string): void {
  if (item?.leaseId !== 0 || item.expiresAtMs) return;
  const message = `key ${quoted(item.key)} already exists and would be deleted when the program exits`;
  throw new MokvError('USAGE', message, { hint });
}
