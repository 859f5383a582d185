import { getEventListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { LinkedAbortController, onAbort, race } from './abort.ts';
import { within } from './within.ts';

const never = () => new Promise<never>(() => undefined);
const listenersOf = (signal: AbortSignal) => getEventListeners(signal, 'abort').length;

test('a race settles like its first promise, and ignores later rejections', async () => {
  const late = Promise.withResolvers<string>();
  expect(await race(late.promise, Promise.resolve('first'), undefined)).toBe('first');
  late.reject(new Error('unhandled, unless the race ignores it'));
  await expect(race(never(), late.promise)).rejects.toThrow('unhandled');
});

test('a race resolves with undefined when a signal aborts, or already has', async () => {
  const controller = new AbortController();
  const waiting = race(never(), controller.signal);
  controller.abort();
  expect(await waiting).toBeUndefined();
  expect(await race(never(), controller.signal)).toBeUndefined();
});

test('a promise that settles just before the abort wins', async () => {
  const controller = new AbortController();
  const { promise, resolve } = Promise.withResolvers<string>();
  const waiting = race(controller.signal, promise);
  resolve('done');
  controller.abort();
  expect(await waiting).toBe('done');
});

test('the losers of a race keep neither a listener nor the result', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc');
  const { signal } = new AbortController();
  const pending = Promise.withResolvers<object>();
  const run = async () =>
    new WeakRef((await within(60_000, Promise.resolve({}), pending.promise, signal)) ?? signal);
  const results = [await run(), await run()];
  await setImmediate();
  collectGarbage();
  expect(results.map((result) => result.deref())).toEqual([undefined, undefined]);
  expect(listenersOf(signal)).toBe(0);
  pending.resolve({});
});

test('subscriptions share one listener, which goes with the last of them', () => {
  const { signal } = new AbortController();
  const listener = () => undefined;
  const [first, second] = [onAbort(signal, listener), onAbort(signal, listener)];
  first[Symbol.dispose]();
  first[Symbol.dispose]();
  expect(listenersOf(signal)).toBe(1);
  second[Symbol.dispose]();
  expect(listenersOf(signal)).toBe(0);
});

test('an abort calls each listener once, including late ones, unless it was disposed', async () => {
  const controller = new AbortController();
  const { signal } = controller;
  const calls: string[] = [];
  onAbort(signal, () => calls.push('disposed'))[Symbol.dispose]();
  onAbort(signal, () => {
    calls.push('early');
    onAbort(signal, () => calls.push('during'));
  });
  controller.abort();
  onAbort(signal, () => calls.push('late'));
  onAbort(signal, () => calls.push('late and disposed'))[Symbol.dispose]();
  expect(calls).toEqual(['early']);
  await setImmediate();
  expect(calls).toEqual(['early', 'during', 'late']);
  expect(listenersOf(signal)).toBe(0);
});

test('a linked controller takes the reason of the first parent to abort, and detaches from the others', () => {
  const [one, other] = [new AbortController(), new AbortController()];
  const linked = new LinkedAbortController(one.signal, undefined, other.signal);
  other.abort('reason');
  expect(linked.signal.reason).toBe('reason');
  expect(listenersOf(one.signal)).toBe(0);
  expect(new LinkedAbortController(one.signal, other.signal).signal.reason).toBe('reason');
  expect(listenersOf(one.signal)).toBe(0);
});

test('a disposed controller does not abort with its parent', () => {
  const parent = new AbortController();
  const linked = new LinkedAbortController(parent.signal);
  linked[Symbol.dispose]();
  expect(listenersOf(parent.signal)).toBe(0);
  parent.abort();
  expect(linked.signal.aborted).toBe(false);
});
