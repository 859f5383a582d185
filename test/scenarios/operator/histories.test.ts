import { it } from 'vitest';
import { isLongRun } from '../../support/run-length.ts';
import { seedsIn, testSeed } from '../../support/seeded-random.ts';
import { createModelFleet } from './model-fleet.ts';
import { runHistory } from './run-history.ts';

const steps = isLongRun || process.env.MOKV_HISTORY_SEEDS ? 40 : 15;

const defaultSeeds = `${testSeed + (isLongRun ? 11 : 18)}-${testSeed + 18}`;

it.each(seedsIn(process.env.MOKV_HISTORY_SEEDS ?? defaultSeeds))(
  'the members agree after a random operator history, seed %i',
  async (seed) => {
    await using fleet = await createModelFleet(seed);
    await runHistory(fleet, seed, steps);
  },
);
