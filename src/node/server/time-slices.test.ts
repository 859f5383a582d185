import { promises as timers } from 'node:timers';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { bulkKeysMax, noteCall, TimeSlices } from './time-slices.ts';

describe('bulk work', () => {
  let nowMs: number;
  let active: number;
  let pauses: unknown[];

  beforeEach(() => {
    // For later tests of this process, the call that is noted here lies far back.
    nowMs = -1e9;
    active = 0;
    pauses = [];
    vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
    vi.spyOn(performance, 'eventLoopUtilization').mockImplementation(() => ({
      active,
      idle: 0,
      utilization: 0,
    }));
    vi.spyOn(timers, 'setTimeout').mockImplementation(async (ms) => void pauses.push(ms));
    noteCall();
  });

  afterEach(() => {
    vi.restoreAllMocks();
  });

  async function work(slicesMs: readonly number[], idleMs = 0): Promise<void> {
    const slices = new TimeSlices();
    for (const ms of slicesMs) {
      active += ms;
      nowMs += ms + idleMs;
      await slices.giveWay();
    }
  }

  it('pauses twice as long as it has taken while others call, up to a limit', async () => {
    await work([2, 3, 9, 120, 2]);
    expect(pauses).toEqual([10, 18, 50]);
  });

  it('does not pay for the time in which it waited', async () => {
    await work([1, 1, 1], 30);
    expect(pauses).toEqual([]);
  });

  it('writes fewer keys at once while others call', () => {
    expect(bulkKeysMax()).toBe(128);
    nowMs += 1000;
    expect(bulkKeysMax()).toBe(256);
  });

  it('does not pause when it is alone', async () => {
    nowMs += 1000;
    await work([9, 9]);
    expect(pauses).toEqual([]);
  });
});
