import { expect, it } from 'vitest';
import { measureGrowth, noise, recentSeconds } from './growth.ts';

const step = 2 * noise.heapBytes;

it.each([
  ['grows in every batch', { heap: (batch: number) => batch * step }, false],
  ['stops growing', { heap: (batch: number) => Math.min(batch, 5) * step }, true],
  [
    'shrinks once while it grows',
    { heap: (batch: number) => (batch - (batch > 3 ? 9 : 0)) * step },
    false,
  ],
  ['fills a capped buffer', { heap: (batch: number) => batch * step, cappedBytes: step }, true],
  ['fills its recent records', { heap: (batch: number) => batch * step, rate: step }, true],
  [
    'keeps growing once those are full',
    { heap: (batch: number) => batch * step, rate: step, ageSeconds: recentSeconds },
    false,
  ],
])('judges a heap that %s', async (_, course, isFlat) => {
  const { heap, cappedBytes, rate, ageSeconds } = {
    cappedBytes: 0,
    rate: 0,
    ageSeconds: 0,
    ...course,
  };
  let batch = 0;
  const others = { nativeBytes: 0, files: 0, listeners: 0, series: 0, journalEvents: 0 };
  const measure = async () => ({
    ...others,
    heapBytes: heap(batch),
    uptimeSeconds: ageSeconds + batch,
  });
  const probes = [{ name: 'n1', recentBytesPerSecond: rate, measure }];
  const run = async () => (batch += 1);
  const growth = await measureGrowth({ probes, run, window: 3, max: 10, cappedBytes });
  expect(growth.find(({ resource }) => resource === 'heapBytes')?.isFlat).toBe(isFlat);
});
