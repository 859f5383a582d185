import { expect, it } from 'vitest';
import { loadConfig } from './load-config.ts';

async function load(flags: Record<string, string>) {
  return (await loadConfig({ flags, env: {}, home: '/h', cwd: '/w', hostname: 'n1' })).config;
}

it('has default limits', async () => {
  expect(await load({ 'memory-max': '1GiB' })).toMatchObject({
    limits: {
      writesPerUserMax: 4096,
      listsPerUserMax: 9,
      watchesPerUserMax: 10_922,
      watchesMax: 21_845,
      connectionsMax: 2048,
      connectionsPerAddressMax: 1920,
    },
  });
});

it.each([
  ['536870912', 2 ** 29],
  ['512MiB', 2 ** 29],
  ['512Mi', 2 ** 29],
  ['0.5 GiB', 2 ** 29],
  ['600mb', 6e8],
])('reads the size %s', async (size, bytes) => {
  expect((await load({ 'memory-max': size })).memory).toMatchObject({
    bytes,
    source: 'memory-max',
  });
});

it.each(['512', '1G', '-1GiB', 'GiB', '', '1e9'])('rejects the memory "%s"', async (size) => {
  await expect(load({ 'memory-max': size })).rejects.toThrow('a size such as 512MiB or 2GB');
});

it('caps memory-max at the available memory', async () => {
  expect((await load({ 'memory-max': '64TiB' })).memory).toEqual((await load({})).memory);
});
