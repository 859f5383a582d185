import { it } from 'vitest';
import { ProcessFleet } from '../../scenarios/operator/process-fleet.ts';
import { runHistory } from '../../scenarios/operator/run-history.ts';
import { seedsIn, testSeed } from '../../support/seeded-random.ts';

it.each(seedsIn(process.env.MOKV_HISTORY_SEEDS ?? `${testSeed + 3}`))(
  'real members agree after a random operator history, seed %i',
  async (seed) => {
    await using fleet = await ProcessFleet.create();
    await fleet.formCluster();
    await runHistory(fleet, seed, 30);
  },
  600_000,
);
