import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { textOf } from '../../terminal/styled-text.ts';
import { widthOf } from '../../terminal/terminal-text.ts';
import { barChart, downsample, sparkline, timeAxis } from './charts.ts';

it.each([
  [[0, 1, 4, 8], 4, 'unicode', '▁▂▅█'],
  [[0, 1, 4, 8], 4, 'ascii', '.:+#'],
  [[undefined, 30, 30], 3, 'unicode', ' ██'],
  [[10, 20, 30, 40], 2, 'unicode', '▇█'],
  [[1], 3, 'unicode', '  ▂'],
  [[0, 0], 2, 'unicode', '▁▁'],
  [[1], 0, 'unicode', ''],
] as const)('of %j in %i cells of %s is %j', (values, width, charset, line) => {
  expect(barChart(values, { width, height: 1 }, charset).lines[0]).toBe(line);
});

it('has a cell for each value', async () => {
  const value = fc.option(fc.double({ min: 0, max: 1e12, noNaN: true }), { nil: undefined });
  await fc.assert(
    fc.property(fc.array(value), (values) => {
      expect(widthOf(sparkline(values, 'unicode'))).toBe(values.length);
    }),
  );
});

it('draws bars of several lines, in which 0 differs from a second without data', () => {
  const { lines, largest } = barChart([undefined, 0, 5, 10], { width: 5, height: 2 }, 'unicode');
  expect(lines).toEqual(['   ▁█', '  ▁██']);
  expect(largest).toBe(10);
});

it('keeps the peak or the mean of the seconds in a column', () => {
  expect(downsample([1, 99, undefined, 4], 2, 'peak')).toEqual([99, 4]);
  expect(downsample([1, 99, undefined, 4], 2, 'mean')).toEqual([50, 4]);
});

it('labels the time axis, and marks elections in their columns', () => {
  const endSecond = new Date(2026, 0, 1, 14, 0, 40).getTime() / 1000;
  const period = { endSecond, seconds: 41, electionSeconds: [endSecond - 99, endSecond - 22] };
  expect(textOf(timeAxis(period, 41, 'ascii'))).toBe('|14:00:00---------^-----------|14:00:30--');
});
