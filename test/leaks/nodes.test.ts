import { describe, expect, it } from 'vitest';
import { clusterActivities } from './cluster-activities.ts';
import { connectionActivities } from './connection-activities.ts';
import { canProbe, leakFinder } from './short-test.ts';
import { streamActivities } from './stream-activities.ts';

describe.runIf(canProbe)('nodes leak nothing', () => {
  const leaksOf = leakFinder();

  it.each([...connectionActivities, ...streamActivities, ...clusterActivities])(
    '$name',
    async (activity) => {
      expect(await leaksOf(activity)).toEqual([]);
    },
  );
});
