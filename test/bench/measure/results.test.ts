import { describe, expect, it } from 'vitest';
import type { Measured } from '../load/plan.ts';
import { median, summarised } from './results.ts';

describe('the median', () => {
  it('is the middle value, or the mean of the middle two', () => {
    expect(median([9, 1, 5])).toBe(5);
    expect(median([9, 1, 5, 6])).toBe(5.5);
  });
});

describe('the summary of several rounds', () => {
  it('takes the median of each metric, excluding failed operations, and totals the failures', () => {
    const rounds = [
      round({ operations: 160, failures: 60, p99: 3 }),
      round({ operations: 480, failures: 0, p99: 9 }),
      round({ operations: 320, failures: 0, p99: 1 }),
    ];
    expect(summarised(rounds)).toEqual({
      rates: [50, 240, 160],
      operationsPerSecond: 160,
      serverCpuMicrosPerOperation: 3125,
      leaderCpuMicrosPerOperation: 781.25,
      clientCpuMicrosPerOperation: 1562.5,
      p50Ms: 0.5,
      p99Ms: 3,
      failures: 60,
    });
  });
});

function round({
  p99,
  ...counts
}: Pick<Measured, 'operations' | 'failures'> & { readonly p99: number }): Measured {
  return {
    ...counts,
    seconds: 2,
    serverCpuSeconds: 1,
    leaderCpuSeconds: 0.25,
    clientCpuSeconds: 0.5,
    latencyMs: { p50: 0.5, p99, longest: 20 },
    longWaits: [],
  };
}
