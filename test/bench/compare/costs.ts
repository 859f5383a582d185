import type { Measured } from '../load/plan.ts';
import type { Cell } from '../measure/cells.ts';
import { median, quantile, summarised } from '../measure/results.ts';
import { countText, table } from '../report/words.ts';

/** Server CPU microseconds per operation of both builds, measured simultaneously. */
export type Round = readonly [workingTree: number, baseline: number];

export interface Comparison extends Pick<Cell, 'scenario' | 'inFlight'> {
  readonly rounds: readonly Round[];
}

/** Throws if any operation failed: a rejection is cheaper than the work, so a broken build would look fast. */
export function computeCost(measured: Measured): number {
  const { operations, failures, serverCpuSeconds } = measured;
  if (failures > 0) throw new Error(`failed operations: ${countText(failures)}`);
  if (operations === 0) throw new Error('no operation completed within a round');
  if (serverCpuSeconds === 0) throw new Error('the nodes used too little CPU to measure');
  return summarised([measured]).serverCpuMicrosPerOperation;
}

/** Ratios are computed per round, because the builds only run under identical conditions within a round. */
export function formatComparisons(
  baselineName: string,
  comparisons: readonly Comparison[],
): string {
  const rows = comparisons.map(({ scenario, inFlight, rounds }) => {
    const ratios = rounds.map(([own, baseline]) => own / baseline);
    const quartiles = [0.25, 0.75].map((share) => quantile(ratios, share).toFixed(2));
    return [
      scenario,
      `${inFlight}`,
      median(ratios).toFixed(2),
      rounds.length > 1 ? quartiles.join(' to ') : 'n/a',
      median(rounds.map(([own]) => own)).toFixed(1),
      median(rounds.map(([, baseline]) => baseline)).toFixed(1),
    ];
  });
  return table(
    ['load', 'in flight', 'CPU ratio', 'quartiles', 'working tree, µs', `${baselineName}, µs`],
    rows,
  );
}
