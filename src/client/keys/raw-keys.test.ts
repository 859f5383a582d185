import { beforeEach, expect, it } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import type { Item } from '../kv-api.ts';

const context = clusterForEachTest(1);

/** Some of these keys sort before their lossy UTF-8 decoding, and some after. */
const keys = ['a', 'a\x80', 'a\x81', 'a\xc3\xa4', 'a\xfd', 'a\xfe', 'a\xff', 'b', 'b\xff'];

beforeEach(() => context.cluster.store.putRaw(keys, Buffer.alloc(40_000)));

it.each([false, true])('a list resumes after non-UTF-8 keys (reverse: %s)', async (reverse) => {
  failEveryTwoMessages();
  const read: string[] = [];
  for await (const entry of context.client().rangeAll({}, { reverse, limit: 8 })) {
    if (entry.type === 'item') read.push(bytesOf(entry));
  }
  expect(read).toEqual((reverse ? keys.toReversed() : keys).slice(0, 8));
});

it("a watch's initial items resume after non-UTF-8 keys", async () => {
  failEveryTwoMessages();
  const read: string[] = [];
  for await (const message of context.client().watch({}, { initial: true })) {
    if (message.type === 'initialEnd') break;
    if (message.type === 'initial') read.push(...message.items.map(bytesOf));
  }
  expect(read).toEqual(keys);
});

it('a followed map omits non-UTF-8 keys', async () => {
  await using map = await context.client().text('').follow();
  context.cluster.store.putRaw(['c\xff', 'd'], Buffer.from('v'));
  await expect.poll(() => [...map.keys()]).toEqual(['a', 'aä', 'b', 'd']);
});

function failEveryTwoMessages(): void {
  context.server(0).streamMessagesMax = 2;
}

function bytesOf({ key, rawKey }: Item): string {
  return Buffer.from(rawKey ?? key).toString('latin1');
}
