import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { seededRandom, testSeed } from '../seeded-random.ts';

it("gives fast-check the run's seed", async () => {
  expect(await fc.sample(fc.double(), { numRuns: 5 })).toEqual(
    await fc.sample(fc.double(), { seed: testSeed, numRuns: 5 }),
  );
});

it.each([1, 2])('restarts Math.random for test %i', () => {
  expect(Math.random()).toBe(seededRandom(testSeed)());
});
