import { countText, table } from '../report/words.ts';
import type { Cost, Job, Mode } from './lab.ts';

export const ratioMax = 15;

/** Smaller differences in CPU time are mostly noise, so no ratio divides by less. */
const secondsMin = 0.1;

export interface Result {
  readonly name: string;
  readonly mode: Mode;
  readonly job: Job;
  /** The usual size. */
  readonly size: number;
  /** At size 1, at the usual size, and at ten times that. */
  readonly costs: Cost[];
  failure?: string;
}

/** How many times the CPU time grows from the usual size to ten times that, without the cost of starting up. */
function cpuRatio(seconds: readonly number[]): number {
  const [startUp = 0, usual = 0, large = 0] = seconds;
  return Math.max(large - startUp, 0) / Math.max(usual - startUp, secondsMin);
}

export function isTooSteep(result: Result): boolean {
  return worstRatio(result) > ratioMax;
}

/** Lists the failures, and then the other jobs with the steepest first. */
export function report(results: readonly Result[]): string {
  const failures = results
    .filter(({ failure }) => failure !== undefined)
    .map(({ name, mode, failure }) => `FAILED: ${name} (${mode}) ${failure}\n\n`);
  const rows = results
    .filter(({ failure }) => failure === undefined)
    .toSorted((one, other) => worstRatio(other) - worstRatio(one))
    .map(rowOf);
  const figures = ['Client CPU', 'Seconds', 'Node CPU', 'Seconds', 'Client memory', 'MiB'];
  const legend = 'Seconds and MiB are at size 1, at the usual size, and at ten times that.';
  return `${failures.join('')}${table(['Job', 'Output', 'Usual size', ...figures], rows, 2)}\n\n${legend}`;
}

function worstRatio({ costs }: Result): number {
  return Math.max(
    cpuRatio(costs.map(({ clientSeconds }) => clientSeconds)),
    cpuRatio(costs.map(({ nodeSeconds }) => nodeSeconds)),
  );
}

function rowOf(result: Result): string[] {
  const { name, mode, size, costs } = result;
  const cells = (part: keyof Cost, digits: number, ratioOf: (values: number[]) => number) => {
    const values = costs.map((cost) => cost[part]);
    const ratio = values.length === 1 ? '' : `${ratioOf(values).toFixed(1)}x`;
    return [ratio, values.map((value) => value.toFixed(digits)).join(' / ')];
  };
  return [
    isTooSteep(result) ? `TOO STEEP: ${name}` : name,
    mode,
    countText(size),
    ...cells('clientSeconds', 2, cpuRatio),
    ...cells('nodeSeconds', 2, cpuRatio),
    ...cells('clientMebibytes', 0, ([, usual = 1, large = 1]) => large / usual),
  ];
}
