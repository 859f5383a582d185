import { expect, it, vi } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest();
const keysUpTo = (length: number) => Array.from({ length }, (_, at) => `k${at}`);

it.each([
  ['delete --if-exists', 16],
  ['get', 500],
  ['exists', 500],
])('--timeout limits each call of %s, not their sum', async (command, length) => {
  const keys = keysUpTo(length);
  cluster.setKeys(Object.fromEntries(keys.map((key) => [key, ''])));
  cluster.beforeEachCall(() => vi.advanceTimersByTime(100));
  const { exit, stderr } = await cluster.run(`${command} --timeout 1s -q ${keys.join(' ')}`);
  expect({ exit, stderr }).toEqual({ exit: 0, stderr: '' });
});

it.each(['a b', 'a* b*'])('delete %s gives up after its first silent calls', async (keys) => {
  cluster.server.behavior = (method) => (/getServers/i.test(method) ? 'respond' : 'hang');
  expect(await cluster.run(`delete ${keys} --timeout 1s`)).toMatchObject({ exit: 6 });
  expect(new Set(cluster.calls.filter((method) => !/getServers/i.test(method))).size).toBe(1);
});
