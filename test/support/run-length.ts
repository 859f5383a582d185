/** Set by the `long` project, which runs the files in `shortenedTests` (vitest.config.ts) at full length. */
export const isLongRun = process.env.MOKV_TEST_LONG === 'true';

/** Set by `.ci/run --full`, for cases that the gate leaves out. */
export const isFullRun = process.env.MOKV_TEST_FULL === 'true';

/** How many random cases to try: all of them in a long run, and a fifth in `npm test`. */
export function scaledRuns(full: number): number {
  return isLongRun ? full : Math.ceil(full / 5);
}
