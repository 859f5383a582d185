import { onAbort } from '../../shared/async/abort.ts';
import { backoffMs, withJitter } from '../../shared/async/backoff.ts';
import { type MokvError, throwUncaught } from '../../shared/errors.ts';
import type { ContactListeners } from '../kv-api.ts';
import type { StateTracker } from '../routing/client-state.ts';

const limits = {
  /** Grace period for failover. A watch that reconnects within this time is not reported as disconnected. */
  graceMs: 1500,
  retryBackoff: { initialMs: 40, maxMs: 1000 },
} as const;

/** Manages one watch's reconnection, from a server failure until an up-to-date server is found. */
export class WatchReconnector implements Disposable {
  readonly #scheduler: ReconnectScheduler;
  readonly #state: StateTracker;
  readonly #contact: ContactNotifier;
  readonly #signal: AbortSignal;
  readonly #interruption: Disposable;
  /** The latest failure, or undefined while the watch is connected. */
  #failure: MokvError | undefined;
  #timer: NodeJS.Timeout | undefined;
  #releaseState: (() => void) | undefined;

  constructor(
    scheduler: ReconnectScheduler,
    state: StateTracker,
    options: ContactListeners & { readonly signal: AbortSignal },
  ) {
    this.#scheduler = scheduler;
    this.#state = state;
    this.#contact = new ContactNotifier(options);
    this.#signal = options.signal;
    // Clean up on abort, because a watch that is no longer being read never disposes itself.
    this.#interruption = onAbort(this.#signal, () => this.#stop());
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  /** Records a failure, and resolves when the watch should retry. */
  async failed(failure: MokvError): Promise<void> {
    if (this.#signal.aborted) return;
    this.#failure = failure;
    if (this.#releaseState !== undefined) this.#state.failed(failure);
    this.#timer ??= setTimeout(() => this.#reportDisconnected(), limits.graceMs).unref();
    await this.#scheduler.next(this.#signal);
  }

  /**
   * Restarts the grace period after which the watch is reported as disconnected. Called while a reconnecting watch
   * receives its initial key listing. That shows progress, but the watch does not count as reconnected yet, because the
   * listing may come from a lagging server.
   */
  onProgress(): void {
    if (this.#releaseState === undefined) this.#timer?.refresh();
  }

  onConnected(): void {
    this.#finish();
    this.#contact.onInTouch();
  }

  [Symbol.dispose](): void {
    this.#interruption[Symbol.dispose]();
    this.#finish();
  }

  /**
   * Stops reconnecting. If this watch was disconnected, also lets the other waiting watches retry: any response to this
   * watch, even an error such as COMPACTED, shows that a server is reachable again.
   */
  #finish(): void {
    if (this.#failure !== undefined) this.#scheduler.releaseAll();
    this.#stop();
  }

  #reportDisconnected(): void {
    if (this.#failure === undefined || this.#state.current === 'closed') return;
    this.#releaseState = this.#state.watchDisconnected(this.#failure);
    this.#contact.onOutOfTouch(this.#failure);
  }

  #stop(): void {
    clearTimeout(this.#timer);
    this.#releaseState?.();
    this.#failure = undefined;
    this.#timer = undefined;
    this.#releaseState = undefined;
  }
}

/**
 * Schedules reconnection for a client's disconnected watches. They retry one at a time, so thousands of watches put no
 * more load on the cluster than one. When one succeeds, all the others retry.
 */
export class ReconnectScheduler {
  /** Waiting watches, in FIFO order. */
  readonly #waiting = new Set<() => void>();
  #timer: NodeJS.Timeout | undefined;
  #retries = 0;
  #lastRetryMs = 0;

  /** Resolves when the caller may retry or the signal aborts. */
  next(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const release = (): void => {
        interruption[Symbol.dispose]();
        this.#waiting.delete(release);
        if (this.#waiting.size === 0) clearTimeout(this.#timer);
        resolve();
      };
      const interruption = onAbort(signal, release);
      this.#waiting.add(release);
      if (this.#waiting.size === 1) this.#schedule();
    });
  }

  releaseAll(): void {
    this.#retries = 0;
    for (const release of this.#waiting) release();
  }

  #schedule(): void {
    // Reset the backoff if there has been no retry for a while, because the watches whose failures increased it may
    // have been closed.
    if (performance.now() - this.#lastRetryMs > 2 * limits.retryBackoff.maxMs) this.#retries = 0;
    const ms = withJitter(backoffMs(limits.retryBackoff, this.#retries), Math.random);
    this.#timer = setTimeout(() => this.#releaseNext(), ms);
  }

  #releaseNext(): void {
    this.#retries += 1;
    this.#lastRetryMs = performance.now();
    const [first] = this.#waiting;
    first?.();
    if (this.#waiting.size > 0) this.#schedule();
  }
}

/**
 * Calls `onOutOfTouch` and `onInTouch` when the connection state changes. A listener that throws does not stop the
 * watch.
 */
export class ContactNotifier {
  readonly #listeners: ContactListeners;
  #isConnected = true;

  constructor(listeners: ContactListeners) {
    this.#listeners = listeners;
  }

  readonly onOutOfTouch = (reason: MokvError): void =>
    this.#change(false, () => this.#listeners.onOutOfTouch?.(reason));

  readonly onInTouch = (): void => this.#change(true, () => this.#listeners.onInTouch?.());

  #change(isConnected: boolean, notify: () => void): void {
    if (this.#isConnected === isConnected) return;
    this.#isConnected = isConnected;
    try {
      notify();
    } catch (error) {
      throwUncaught(error);
    }
  }
}
