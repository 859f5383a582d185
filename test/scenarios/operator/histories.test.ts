import { it } from 'vitest';
import { createModelFleet } from './model-fleet.ts';
import { runHistory } from './run-history.ts';
import { historySeeds } from './seeds.ts';

it.each(historySeeds('11-18'))(
  'the members agree after a random operator history, seed %i',
  async (seed) => {
    await using fleet = await createModelFleet(seed);
    await runHistory(fleet, seed, 40);
  },
);
