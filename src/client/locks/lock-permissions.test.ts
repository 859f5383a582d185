import { expect, it, vi } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';
import { lock } from './lock.ts';

const node = nodeForEachTest();

it('keeps a lock whose key has become unreadable, and retries less and less often', async () => {
  await using held = await lock(node.kv, 'l');
  const readAt: number[] = [];
  const range = node.kv.range.bind(node.kv);
  using _spy = vi.spyOn(node.kv, 'range').mockImplementation((...call) => {
    readAt.push(performance.now());
    return range(...call);
  });
  await node.permitReading(['other/']);
  await expect.poll(() => held.lost.aborted || readAt.length >= 4).toBe(true);
  expect(held.lost.aborted).toBe(false);
  expect((readAt[3] ?? 0) - (readAt[2] ?? 0)).toBeGreaterThan(500);
  await node.permitReading(['']);
  await node.kv.delete(held.key);
  await expect.poll(() => held.lost.reason?.message).toContain('was deleted');
});
