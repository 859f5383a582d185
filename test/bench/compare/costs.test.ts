import { expect, it } from 'vitest';
import type { Measured } from '../load/plan.ts';
import { computeCost, formatComparisons, type Round } from './costs.ts';

const measured: Measured = {
  operations: 10_000,
  failures: 0,
  seconds: 1,
  serverCpuSeconds: 0.5,
  leaderCpuSeconds: 0.3,
  clientCpuSeconds: 0.1,
  latencyMs: { p50: 1, p99: 2, longest: 3 },
  longWaits: [],
};

function formatRow(...starts: Round[][]): string | undefined {
  return formatComparisons('abc1234', [{ scenario: 'get', inFlight: 128, starts }]).split('\n')[2];
}

it('counts the CPU of all nodes, without the client', () => {
  expect(computeCost(measured)).toBeCloseTo(50);
});

it.each([
  [{ failures: 1 }, 'failed operations: 1'],
  [{ operations: 0 }, 'no operation completed'],
  [{ serverCpuSeconds: 0 }, 'too little CPU'],
])('rejects a round with %o', (change, message) => {
  expect(() => computeCost({ ...measured, ...change })).toThrow(message);
});

it('reports the median of the ratios, not the ratio of the medians', () => {
  expect(
    formatRow([
      [20, 10],
      [30, 30],
      [90, 30],
    ]),
  ).toBe('| get | 128 | 2.00 | n/a | 30.0 | 30.0 |');
});

it('averages the starts, so that one slow start counts', () => {
  expect(formatRow([[10, 10]], [[10, 10]], [[16, 10]])).toBe(
    '| get | 128 | 1.20 | 1.00 to 1.60 | 12.0 | 10.0 |',
  );
});
