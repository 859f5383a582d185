import { Marks } from './marks.ts';
import { profileOf, scheduleOf } from './profile.ts';
import { explain } from './report.ts';
import type { RunResult } from './run.ts';
import { runInWorkers } from './run-seeds.ts';

/**
 * Runs seeds for a test, in a process of their own: the simulator diverts functions of Node, and vitest loads modules
 * in its own way. One process leaves the other processors to the tests that run meanwhile.
 */
export async function runApart(seeds: readonly number[], minutes = 0.25) {
  const marks = new Marks();
  const problems: string[] = [];
  const results: RunResult[] = [];
  const range = { seeds, minutes, jobs: 1 };
  await runInWorkers(new URL('./seed-worker.ts', import.meta.url), range, (result) => {
    const profile = profileOf(result.seed, minutes);
    if (result.violation) problems.push(explain(result, profile, scheduleOf(profile)));
    results.push(result);
    marks.add(result.marks);
    return result.violation ? 'enough' : 'goOn';
  });
  const seedsWithoutWrites = results
    .filter((one) => one.acknowledged === 0)
    .map(({ seed }) => seed);
  return { results, problems, seedsWithoutWrites, marks };
}
