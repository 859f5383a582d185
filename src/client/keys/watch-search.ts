import { backoffMs, withJitter } from '../../shared/async/backoff.ts';
import { type MokvError, throwUncaught } from '../../shared/errors.ts';
import type { ContactListeners } from '../kv-api.ts';
import type { StateReport } from '../routing/client-state.ts';

const limits = {
  /** A watch that finds another server within this time has only moved, and nobody is told. */
  moveMs: 1500,
  betweenTurns: { initialMs: 40, maxMs: 1000 },
} as const;

/** What one watch does between the failure of its server and the next one that is current. */
export class WatchSearch implements Disposable {
  readonly #turns: WatchTurns;
  readonly #state: StateReport;
  readonly #contact: Contact;
  readonly #signal: AbortSignal;
  /** The latest failure; undefined while the watch has a server. */
  #failure: MokvError | undefined;
  #timer: NodeJS.Timeout | undefined;
  #releaseState: (() => void) | undefined;

  /** `signal` belongs to this watch alone. */
  constructor(
    turns: WatchTurns,
    state: StateReport,
    options: ContactListeners & { readonly signal: AbortSignal },
  ) {
    this.#turns = turns;
    this.#state = state;
    this.#contact = new Contact(options);
    this.#signal = options.signal;
    // A watch that nobody reads does not come to its end by itself.
    this.#signal.addEventListener('abort', () => this.#stop(), { once: true });
  }

  /** Resolves when the watch shall try the servers again. */
  async failed(failure: MokvError): Promise<void> {
    if (this.#signal.aborted) return;
    this.#failure = failure;
    if (this.#releaseState !== undefined) this.#state.failed(failure);
    this.#timer ??= setTimeout(() => this.#tell(), limits.moveMs).unref();
    await this.#turns.next(this.#signal);
  }

  /**
   * Puts off telling the program, because initial items have come. The search goes on: a server that is behind sends
   * them too.
   */
  progressed(): void {
    if (this.#releaseState === undefined) this.#timer?.refresh();
  }

  found(): void {
    this[Symbol.dispose]();
    this.#contact.onInTouch();
  }

  /** Wakes the other watches, because an answer that has ended this one, such as COMPACTED, is there for them too. */
  [Symbol.dispose](): void {
    if (this.#failure !== undefined) this.#turns.releaseAll();
    this.#stop();
  }

  #tell(): void {
    if (this.#failure === undefined || this.#state.current === 'closed') return;
    this.#releaseState = this.#state.outOfTouch(this.#failure);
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
 * The watches of a client that have no server. They try the servers in turns, so that thousands cost the cluster no more
 * than one does. When one has found a server, all follow.
 */
export class WatchTurns {
  /** In the order in which they came. */
  readonly #waiting = new Set<() => void>();
  #timer: NodeJS.Timeout | undefined;
  #turns = 0;
  #lastTurnMs = 0;

  /** Resolves at the caller's turn, or at the signal. */
  next(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const release = (): void => {
        signal.removeEventListener('abort', release);
        this.#waiting.delete(release);
        if (this.#waiting.size === 0) clearTimeout(this.#timer);
        resolve();
      };
      signal.addEventListener('abort', release);
      this.#waiting.add(release);
      if (this.#waiting.size === 1) this.#schedule();
    });
  }

  releaseAll(): void {
    this.#turns = 0;
    for (const release of this.#waiting) release();
  }

  #schedule(): void {
    // The watches that have taken the earlier turns may have been closed since.
    if (performance.now() - this.#lastTurnMs > 2 * limits.betweenTurns.maxMs) this.#turns = 0;
    const ms = withJitter(backoffMs(limits.betweenTurns, this.#turns), Math.random);
    this.#timer = setTimeout(() => this.#giveTurn(), ms);
  }

  #giveTurn(): void {
    this.#turns += 1;
    this.#lastTurnMs = performance.now();
    const [first] = this.#waiting;
    first?.();
    if (this.#waiting.size > 0) this.#schedule();
  }
}

/** Calls `onOutOfTouch` and `onInTouch` in turns. An error that they throw does not end the watch. */
export class Contact {
  readonly #listeners: ContactListeners;
  #isInTouch = true;

  constructor(listeners: ContactListeners) {
    this.#listeners = listeners;
  }

  readonly onOutOfTouch = (reason: MokvError): void =>
    this.#change(false, () => this.#listeners.onOutOfTouch?.(reason));

  readonly onInTouch = (): void => this.#change(true, () => this.#listeners.onInTouch?.());

  #change(isInTouch: boolean, tell: () => void): void {
    if (this.#isInTouch === isInTouch) return;
    this.#isInTouch = isInTouch;
    try {
      tell();
    } catch (error) {
      throwUncaught(error);
    }
  }
}
