import { formatBytes } from '../../src/shared/text/quantity.ts';
import type { Activity } from './activity.ts';
import { type Growth, isMemory, noise } from './growth.ts';

export const reportHeader =
  '| Activity | Events per batch | Heap per event | Native per event | Events per year | Growth per year |\n' +
  '| --- | --: | --: | --: | --: | --- |\n';

/** Formats a Markdown row, with the figures of the process that grew most. */
export function reportRow(activity: Activity, count: number, growth: readonly Growth[]): string {
  const perEvent = (['heapBytes', 'nativeBytes'] as const).map((wanted) => {
    const all = growth.filter(({ resource }) => resource === wanted);
    return `${(Math.max(...all.map(({ perBatch }) => perBatch)) / count).toFixed(1)} B`;
  });
  const [batch, year] = [count, activity.perYear].map((one) => one.toLocaleString('en'));
  const cells = [activity.name, batch, ...perEvent, year, extrapolate(activity, count, growth)];
  return `| ${cells.join(' | ')} |\n`;
}

function extrapolate(activity: Activity, count: number, growth: readonly Growth[]): string {
  const batches = activity.perYear / count;
  const leaks = growth.filter(({ isFlat }) => !isFlat);
  if (leaks.length > 0) {
    const describe = ({ process, resource, perBatch }: Growth): string => {
      const total = Math.round(perBatch * batches);
      return `${process} ${resource} ${isMemory(resource) ? formatBytes(total) : total}`;
    };
    return `LEAK: ${leaks.map(describe).join(', ')}`;
  }
  if (growth.some(({ resource, perBatch }) => perBatch > noise[resource]))
    return `up to the cap on ${activity.capped?.name ?? 'recent records'}`;
  return `none (resolution: ${formatBytes(Math.round(noise.heapBytes * batches))})`;
}
