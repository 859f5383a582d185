import { it } from 'vitest';
import { runAccessHistory } from '../../scenarios/operator/access-history.ts';
import { ProcessFleet } from '../../scenarios/operator/process-fleet.ts';
import { isFullRun } from '../../support/run-length.ts';
import { seedsIn, testSeed } from '../../support/seeded-random.ts';

const { MOKV_HISTORY_SEEDS } = process.env;
const seeds = MOKV_HISTORY_SEEDS ?? `${testSeed + 1}-${testSeed + (isFullRun ? 2 : 1)}`;
/** Seven rounds have each fault once. */
const randomRounds = isFullRun || MOKV_HISTORY_SEEDS ? 7 : 2;

it.each(seedsIn(seeds))(
  'withdrawn access stays withdrawn during a random history, seed %i',
  async (seed) => {
    await using fleet = await ProcessFleet.create();
    await fleet.formCluster();
    await runAccessHistory(fleet, seed, randomRounds);
  },
  600_000,
);
