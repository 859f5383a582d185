import { afterAll, beforeAll } from 'vitest';
import { hasProgram } from '../support/prerequisites.ts';
import { type Activity, measureActivity } from './activity.ts';
import type { Growth } from './growth.ts';
import { Lab } from './lab.ts';

export const canProbe = hasProgram('gcc', 'the leak tests', '--version');

/** Starts a cluster for the current suite, and returns a function that lists what an activity leaks. */
export function leakFinder(): (activity: Activity, batchesMax?: number) => Promise<Growth[]> {
  let lab: Lab;
  beforeAll(async () => {
    lab = await Lab.start();
  });
  afterAll(() => lab?.[Symbol.asyncDispose]());
  return async (activity, max = 20) => {
    await using stack = new AsyncDisposableStack();
    const started = { ...activity, ...(await activity.start(lab, stack)) };
    const growth = await measureActivity(lab, started, { count: activity.count, window: 1, max });
    return growth.filter(({ isFlat }) => !isFlat);
  };
}
