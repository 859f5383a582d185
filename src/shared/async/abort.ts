// Signals and promises often live as long as the process, and so does every listener on them. All waiting therefore
// goes through this file, whose subscriptions can be removed. The linter rejects the built-in alternatives.

type Listeners = Set<() => void>;

/**
 * Each source has one native listener, which calls the listeners in its set. A promise's listeners cannot be removed,
 * and `addEventListener` scans all existing listeners although thousands of calls may share a signal.
 */
const signalListeners = new WeakMap<AbortSignal, Listeners>();
const promiseListeners = new WeakMap<Promise<unknown>, Listeners>();

/** Something to wait for. Undefined stands for an optional signal that is absent, and never wins. */
export type Contender = Promise<unknown> | AbortSignal | undefined;

export type Outcome<Winner> = Winner extends Promise<infer Result> ? Result : undefined;

/**
 * Settles like the first promise to settle, or resolves with undefined if a signal aborts first. The other promises are
 * not cancelled, and their rejections are ignored. Unlike `Promise.race`, leaves nothing attached to the losers.
 */
export async function race<const Contenders extends readonly Contender[]>(
  ...contenders: Contenders
): Promise<Outcome<Contenders[number]>> {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  // Promises report in a microtask. Signals do the same, so that a promise that settles just before an abort wins.
  const aborted = (): void => queueMicrotask(() => resolve(undefined));
  const subscriptions = contenders.map((one) =>
    one === undefined || 'aborted' in one
      ? onAbort(one, aborted)
      : onSettled(one, () => resolve(one)),
  );
  try {
    return (await promise) as Outcome<Contenders[number]>;
  } finally {
    for (const subscription of subscriptions) subscription[Symbol.dispose]();
  }
}

/** Calls `listener` when the signal aborts, or in a microtask if it already has, unless disposed first. */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): Disposable {
  if (signal === undefined) return noSubscription;
  const listeners = signalListeners.get(signal) ?? new Set();
  if (listeners.size === 0) {
    signalListeners.set(signal, listeners);
    if (signal.aborted) queueMicrotask(() => notify(listeners));
    else signal.addEventListener('abort', notifyAborted);
  }
  // Wrap the listener, so that subscribing one function twice gives two subscriptions.
  const own = (): void => listener();
  listeners.add(own);
  return {
    [Symbol.dispose]: () => {
      // Node never frees a timeout or combined signal while it has a listener.
      if (listeners.delete(own) && listeners.size === 0)
        signal.removeEventListener('abort', notifyAborted);
    },
  };
}

const noSubscription: Disposable = { [Symbol.dispose]: () => undefined };

function notifyAborted(this: AbortSignal): void {
  this.removeEventListener('abort', notifyAborted);
  const listeners = signalListeners.get(this);
  signalListeners.delete(this);
  if (listeners !== undefined) notify(listeners);
}

function onSettled(promise: Promise<unknown>, listener: () => void): Disposable {
  const listeners = promiseListeners.get(promise) ?? listenTo(promise);
  listeners.add(listener);
  return { [Symbol.dispose]: () => void listeners.delete(listener) };
}

/** A separate function, so that the permanent callback does not capture the first listener. */
function listenTo(promise: Promise<unknown>): Listeners {
  const listeners: Listeners = new Set();
  const settled = (): void => {
    promiseListeners.delete(promise);
    notify(listeners);
  };
  promiseListeners.set(promise, listeners);
  promise.then(settled, settled);
  return listeners;
}

function notify(listeners: Listeners): void {
  for (const listener of listeners) {
    listeners.delete(listener);
    listener();
  }
}

/**
 * A controller that also aborts with any of its parents, until it is disposed. Replaces `AbortSignal.any`, which leaks
 * each listener that is left on it.
 */
export class LinkedAbortController implements Disposable {
  readonly #controller = new AbortController();
  #subscriptions: readonly Disposable[] = [];

  constructor(...parents: readonly (AbortSignal | undefined)[]) {
    const aborted = parents.find((parent) => parent?.aborted);
    if (aborted) this.abort(aborted.reason);
    else this.#subscriptions = parents.map((one) => onAbort(one, () => this.abort(one?.reason)));
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  abort(reason?: unknown): void {
    this[Symbol.dispose]();
    this.#controller.abort(reason);
  }

  /** Detaches from the parents without aborting. */
  [Symbol.dispose](): void {
    for (const subscription of this.#subscriptions) subscription[Symbol.dispose]();
  }
}
