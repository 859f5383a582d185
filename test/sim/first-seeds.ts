import { Marks } from './marks.ts';
import { profileOf, scheduleOf } from './profile.ts';
import { explain } from './report.ts';
import { runInWorkers } from './run-seeds.ts';

export const minutes = 0.25;

/** Runs the seeds from 1 on in one process, to leave the other processors to the tests that run meanwhile. */
export async function runFirstSeeds(count: number) {
  const marks = new Marks();
  const problems: string[] = [];
  const seedsWithoutWrites: number[] = [];
  const range = { first: 1, count, minutes, jobs: 1 };
  await runInWorkers(new URL('./seed-worker.ts', import.meta.url), range, (result) => {
    const profile = profileOf(result.seed, minutes);
    if (result.violation) problems.push(explain(result, profile, scheduleOf(profile)));
    if (result.acknowledged === 0) seedsWithoutWrites.push(result.seed);
    marks.add(result.marks);
    return result.violation ? 'enough' : 'goOn';
  });
  return { problems, seedsWithoutWrites, marks };
}
