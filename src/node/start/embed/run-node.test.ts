import { setImmediate } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { startNode } from '../../embed.ts';
import { SnapshotSink } from '../../storage/snapshot-file.ts';

it('reports no failure of a snapshot that outlasts the stop', async () => {
  const onFailure = vi.fn();
  const node = await startNode({ onFailure, logger: () => {} });
  const kv = await node.connect();
  for (const value of ['1', '2']) await kv.set('a', value);
  const stopped = Promise.withResolvers<void>();
  const { commit } = SnapshotSink.prototype;
  using committing = vi.spyOn(SnapshotSink.prototype, 'commit');
  committing.mockImplementation(async function (this: SnapshotSink) {
    await stopped.promise;
    return commit.call(this);
  });
  using aborting = vi.spyOn(SnapshotSink.prototype, 'abort');
  await kv.retention.purge({ prefix: 'a' });
  await expect.poll(() => committing).toHaveBeenCalled();
  await node.stop();
  stopped.resolve();
  await expect.poll(() => aborting).toHaveBeenCalled();
  await Promise.allSettled([aborting.mock.results[0]?.value]);
  await setImmediate();
  expect(onFailure).not.toHaveBeenCalled();
});
