import { Marks } from './marks.ts';
import { profileOf, scheduleOf } from './profile.ts';
import { explain } from './report.ts';
import type { RunResult } from './run.ts';
import { runInWorkers } from './run-seeds.ts';

/**
 * Runs seeds in a subprocess, because the simulator patches Node.js built-ins and Vitest has its own module loader.
 * Uses a single process to leave CPU for concurrent tests.
 */
export async function runInSubprocess(seeds: readonly number[], minutes = 0.25) {
  const marks = new Marks();
  const problems: string[] = [];
  const results: RunResult[] = [];
  const range = { seeds, minutes, jobs: 1 };
  await runInWorkers(new URL('./seed-worker.ts', import.meta.url), range, (result) => {
    const profile = profileOf(result.seed, minutes);
    if (result.violation) problems.push(explain(result, profile, scheduleOf(profile)));
    results.push(result);
    marks.add(result.marks);
    return result.violation ? 'enough' : 'continue';
  });
  const seedsWithoutWrites = results
    .filter((one) => one.acknowledged === 0)
    .map(({ seed }) => seed);
  return { results, problems, seedsWithoutWrites, marks };
}
