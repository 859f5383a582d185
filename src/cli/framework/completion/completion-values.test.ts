import { expect, it } from 'vitest';
import { clusterForEachTest } from '../../../../test/support/client/client-cluster.ts';
import { completeKeys } from './completion-values.ts';

const world = clusterForEachTest(1);

it.each([
  ['cf', ['cfg/', 'cfz']],
  ['cfg/', ['cfg/a', 'cfg/b/']],
  ['cfg/b/', ['cfg/b/x', 'cfg/b/y']],
  ['z', []],
  ['', ['cfg/', 'cfz']],
])('of "%s" offers %j', async (prefix, words) => {
  setKeys('cfg/a', 'cfg/b/x', 'cfg/b/y', 'cfz', 'z z', 'z$z');
  const { candidates } = await completeKeys(world.client(), prefix, soon());
  expect(candidates.map(({ word }) => word)).toEqual(words);
});

it('describes a key by its size, never its value, and a folder by its key count', async () => {
  setKeys('a/x', 'a/y', 'empty');
  world.cluster.store.put('one', '1');
  world.cluster.store.put('secret', 'x'.repeat(2048));
  const { candidates } = await completeKeys(world.client(), '', soon());
  expect(candidates.map(({ description }) => description)).toEqual([
    '2 keys',
    '0 B',
    '1 B',
    '2.0 KiB',
  ]);
});

it.each([
  ['hosts/web-1', 'hosts/'],
  ['hosts/db-2/a', 'hosts/db-'],
  ['other', 'hosts/db-1'],
])('offers 50 keys, and with %s also the prefix %s that all share', async (last, cutOffPrefix) => {
  setKeys(...Array.from({ length: 60 }, (_, index) => `hosts/db-${100 + index}`), last);
  expect(await completeKeys(world.client(), 'hosts/', soon())).toMatchObject({
    candidates: { length: 50 },
    cutOffPrefix,
  });
});

it('does not let Tab rule out a key that needs quotes', async () => {
  setKeys('cfg/my key', 'cfg/mode');
  expect(await completeKeys(world.client(), 'cfg/', soon())).toMatchObject({
    candidates: [{ word: 'cfg/mode' }],
    cutOffPrefix: 'cfg/m',
  });
});

function setKeys(...keys: readonly string[]): void {
  for (const key of keys) world.cluster.store.put(key, '');
}

function soon(): { readonly perfDeadline: number; readonly signal: undefined } {
  return { perfDeadline: performance.now() + 10_000, signal: undefined };
}
