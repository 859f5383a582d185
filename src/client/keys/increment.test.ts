import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';

const node = nodeForEachTest();

it('counts in order in a pipeline, a batch and a transaction', async () => {
  const { kv } = node;
  const results = await Promise.all([1, 2n ** 60n, -3].map((by) => kv.increment('n', by)));
  expect(results.map(({ counter }) => counter)).toEqual([1n, 2n ** 60n + 1n, 2n ** 60n - 2n]);
  const step = { type: 'increment', key: 'm' } as const;
  expect(await kv.batch([step], { note: 'why' })).toMatchObject([{ type: 'set', counter: 1n }]);
  expect((await kv.get('m')).author?.note).toBe('why');
  expect((await kv.txn({ success: [{ ...step, by: -1 }] })).results).toMatchObject([
    { counter: 0n },
  ]);
});

it('increments once per request ID and rejects inexact amounts', async () => {
  const { kv } = node;
  const options = { requestId: { client: 'job', sequence: 1 }, node: 'no slip for note' };
  expect(await kv.increment('n', 1, options)).toEqual(await kv.increment('n', 1, options));
  for (const by of [0.5, 2 ** 53, 2n ** 63n]) {
    await expect(kv.increment('n', by)).rejects.toMatchObject({ code: 'USAGE' });
  }
  expect(await kv.text().get('n')).toBe('1');
});
