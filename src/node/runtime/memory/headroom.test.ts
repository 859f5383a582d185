import { expect, it, onTestFinished } from 'vitest';
import { memoryPool } from '../../../../test/support/server/memory-pool.ts';
import { monitorHeadroom } from './headroom.ts';

it('stops the pool from lending when the process is at its limit, and leaves the store its budget', async (test) => {
  test.skip(process.platform !== 'linux', 'only Linux reports anonymous memory');
  const [tight, ample] = [memoryPool(), memoryPool()];
  onTestFinished(monitorHeadroom(tight, 2 ** 20));
  onTestFinished(monitorHeadroom(ample, 2 ** 40));
  await expect.poll(() => tight.limitOf('pinned')).toBe(tight.floors.pinned);
  await expect.poll(() => ample.headroomBytes).toBeLessThan(2 ** 40);
  expect(ample.limitOf('pinned')).toBeGreaterThan(ample.floors.pinned);
  expect(tight.limitOf('store')).toBe(ample.limitOf('store'));
});
