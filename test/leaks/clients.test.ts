import { describe, expect, it } from 'vitest';
import { clientActivities, leakingActivity } from './client-activities.ts';
import { canProbe, leakFinder } from './short-test.ts';

describe.runIf(canProbe)('clients leak nothing', () => {
  const leaksOf = leakFinder();

  it.each(clientActivities)('$name', async (activity) => {
    expect(await leaksOf(activity)).toEqual([]);
  });

  it('unless they do so on purpose', async () => {
    const leaks = (await leaksOf(leakingActivity, 2)).map(({ resource }) => resource);
    expect(leaks).toEqual(['heapBytes', 'nativeBytes', 'files', 'listeners']);
  });
});
