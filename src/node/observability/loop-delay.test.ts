import { Registry } from 'prom-client';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { LoopDelay } from './loop-delay.ts';
import { registerFamilies } from './metric-families.ts';
import { processMetrics } from './metrics.ts';

describe('the delay of the event loop', () => {
  let workedMs: number;
  let delay: LoopDelay;

  beforeEach(() => {
    workedMs = 0;
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], now: 0 });
    vi.spyOn(performance, 'now').mockImplementation(() => Date.now() + workedMs);
    vi.spyOn(performance, 'eventLoopUtilization').mockImplementation(() => ({
      active: workedMs,
      idle: 0,
      utilization: 0,
    }));
    delay = new LoopDelay();
  });

  afterEach(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
  });

  it('is sampled often only for a while after many calls or much work', () => {
    for (let call = 0; call < 10; call += 1) delay.noteCall();
    expect([untilSampleMs(), untilSampleMs()]).toEqual([100, 10]);
    vi.advanceTimersByTime(90);
    workedMs += 50;
    expect([untilSampleMs(), untilSampleMs()]).toEqual([100, 10]);
  });

  it('does not wake the node more often because of occasional calls', () => {
    for (let call = 0; call < 20; call += 1) {
      delay.noteCall();
      expect(untilSampleMs()).toBe(100);
    }
  });

  it('counts the stall of the call that ends an idle time', () => {
    workedMs += 300;
    delay.noteCall();
    untilSampleMs();
    expect([delay.takeLongestUs(), delay.takeLongestUs()]).toEqual([300_000, 0]);
  });

  it('shows a stall in one scrape, in place of the metrics of prom-client', async () => {
    const own = new Registry();
    registerFamilies(own, delay.metrics());
    const all = Registry.merge([processMetrics(), own]);
    workedMs += 245;
    untilSampleMs();
    const stalled = /^nodejs_eventloop_lag_(max|p99)_seconds 0\.25/gm;
    expect((await all.metrics()).match(stalled)).toHaveLength(2);
    expect(await all.metrics()).toMatch(/^nodejs_eventloop_lag_max_seconds 0\.010/m);
  });

  it('stays closed when a call ends afterwards', () => {
    delay.close();
    delay.noteCall();
    expect(vi.getTimerCount()).toBe(0);
  });
});

function untilSampleMs(): number {
  const before = Date.now();
  vi.advanceTimersToNextTimer();
  return Date.now() - before;
}
