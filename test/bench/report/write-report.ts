import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Results } from '../measure/results.ts';
import { chartOf } from './chart.ts';

/** Saves the results as JSON and as a chart. */
export async function writeReport(directory: string, results: Results): Promise<void> {
  await mkdir(directory, { recursive: true });
  const write = (name: string, text: string) => writeFile(join(directory, name), text);
  await write('results.json', `${JSON.stringify(results, undefined, 2)}\n`);
  await write('results.svg', chartOf(results));
}
