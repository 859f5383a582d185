import { sum } from '../../../src/shared/sum.ts';
import type { Measured } from '../load/plan.ts';
import type { Cell } from '../measure/cells.ts';
import { median, summarised } from '../measure/results.ts';
import { countText, table } from '../report/words.ts';

/** Server CPU microseconds per operation of both builds, measured simultaneously. */
export type Round = readonly [workingTree: number, baseline: number];

export interface Comparison extends Pick<Cell, 'scenario' | 'inFlight'> {
  /** The rounds of each pair of clusters. */
  readonly starts: readonly (readonly Round[])[];
}

/** Throws if any operation failed: a rejection is cheaper than the work, so a broken build would look fast. */
export function computeCost(measured: Measured): number {
  const { operations, failures, serverCpuSeconds } = measured;
  if (failures > 0) throw new Error(`failed operations: ${countText(failures)}`);
  if (operations === 0) throw new Error('no operation completed within a round');
  if (serverCpuSeconds === 0) throw new Error('the nodes used too little CPU to measure');
  return summarised([measured]).serverCpuMicrosPerOperation;
}

/**
 * Ratios are computed per round, because the builds only run under identical conditions within a round. The starts are
 * averaged, because V8 optimizes each process differently, and a median would hide a slow minority.
 */
export function formatComparisons(
  baselineName: string,
  comparisons: readonly Comparison[],
): string {
  const rows = comparisons.map(({ scenario, inFlight, starts }) => {
    const perStart = (figureOf: (round: Round) => number): number[] =>
      starts.map((rounds) => median(rounds.map(figureOf)));
    const ratios = perStart(([own, baseline]) => own / baseline);
    const range = [Math.min(...ratios), Math.max(...ratios)].map((ratio) => ratio.toFixed(2));
    return [
      scenario,
      `${inFlight}`,
      mean(ratios).toFixed(2),
      starts.length > 1 ? range.join(' to ') : 'n/a',
      mean(perStart(([own]) => own)).toFixed(1),
      mean(perStart(([, baseline]) => baseline)).toFixed(1),
    ];
  });
  return table(
    ['load', 'in flight', 'CPU ratio', 'range', 'working tree, µs', `${baselineName}, µs`],
    rows,
  );
}

function mean(figures: readonly number[]): number {
  return sum(figures, (figure) => figure) / figures.length;
}
