import { promises as timers } from 'node:timers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Pacer } from './pacer.ts';

let pacer: Pacer;

beforeEach(() => {
  pacer = new Pacer();
});

describe('bulk work', () => {
  let nowMs: number;
  let active: number;
  let pauses: unknown[];

  beforeEach(() => {
    nowMs = 0;
    active = 0;
    pauses = [];
    vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
    vi.spyOn(performance, 'eventLoopUtilization').mockImplementation(() => ({
      active,
      idle: 0,
      utilization: 0,
    }));
    vi.spyOn(timers, 'setTimeout').mockImplementation(async (ms) => void pauses.push(ms));
    pacer.noteCall(100, 10_000);
  });

  afterEach(() => {
    vi.restoreAllMocks();
  });

  async function work(slicesMs: readonly number[], idleMs = 0): Promise<void> {
    const slices = pacer.slices('bulk');
    for (const ms of slicesMs) {
      active += ms;
      nowMs += ms + idleMs;
      await slices.next();
    }
  }

  it('pauses for twice its work time under heavy traffic, up to a limit', async () => {
    await work([2, 3, 9, 120, 2]);
    expect(pauses).toEqual([10, 18, 50]);
  });

  it.each([
    { perSecond: 250, pauseMs: 1 },
    { perSecond: 2500, pauseMs: 10 },
    { perSecond: 25_000, pauseMs: 20 },
  ])(
    'pauses $pauseMs ms after 10 ms of work at $perSecond calls per second',
    ({ perSecond, pauseMs }) => {
      for (; nowMs < 3000; nowMs += 1000 / perSecond) pacer.noteCall(100);
      expect(pacer.pauseMs('bulk', 10)).toBeCloseTo(pauseMs, 1);
    },
  );

  it('does not count idle time as work', async () => {
    await work([1, 1, 1], 30);
    expect(pauses).toEqual([]);
  });

  it('does not yield to large calls or to calls on another node', async () => {
    nowMs += 1000;
    pacer.noteCall(1024 * 1024, 10_000);
    new Pacer().noteCall(100, 10_000);
    await work([9, 9]);
    expect(pauses).toEqual([]);
  });

  it('lies between a call, which never pauses, and background work, which always does', () => {
    expect(pacer.pauseMs('call', 9)).toBe(0);
    nowMs += 1000;
    expect(pacer.pauseMs('background', 9)).toBe(18);
  });

  it('does not pause without other traffic', async () => {
    nowMs += 1000;
    await work([9, 9]);
    expect(pauses).toEqual([]);
  });
});

describe('heavy steps', () => {
  const taken: string[] = [];

  /** Does the work a few microtasks later, like a real handler. */
  async function step(caller: string, name: string, costMs: number): Promise<void> {
    await pacer.heavyStep(caller);
    for (let count = 0; count < 5; count += 1) await Promise.resolve();
    vi.advanceTimersByTime(costMs);
    taken.push(name);
  }

  beforeEach(() => {
    taken.length = 0;
    vi.useFakeTimers({ toFake: ['performance'] });
  });

  afterEach(() => {
    vi.useRealTimers();
  });

  it('run in the same event loop tick if they are short', async () => {
    const turn = nextTurn().then(() => taken.push('turn'));
    await Promise.all([turn, step('a', '1', 0.5), step('a', '2', 0.5), step('a', '3', 0.5)]);
    expect(taken).toEqual(['1', '2', '3', 'turn']);
  });

  it('run in order, and yield to the event loop and other callers', async () => {
    const long = ['1', '2', '3'].map((name) => step('b', name, 10));
    await nextTurn();
    await step('c', 'other', 10);
    await Promise.all(long);
    expect(taken).toEqual(['1', '2', 'other', '3']);
  });
});
