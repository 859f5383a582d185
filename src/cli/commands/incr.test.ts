import { expect, it } from 'vitest';
import { commandsForEachTest } from '../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest();

it('increments and decrements 64-bit values, once per request ID', async () => {
  const lines = ['incr n', 'incr n -3', 'incr n 9007199254740995 --request-id a'];
  let printed = '';
  for (const line of [...lines, ...lines.slice(2)]) printed += (await cluster.run(line)).stdout;
  expect(printed).toBe('1\n-2\n9007199254740993\n9007199254740993\n');
});

it('rejects non-numeric input and changes nothing', async () => {
  await cluster.run('set n x');
  expect((await cluster.run('incr n')).exit).toBe(4);
  expect((await cluster.run('incr m 1.5')).exit).toBe(2);
  expect((await cluster.run('count')).stdout).toBe('1\n');
});

it.each([
  ['txn', 'then: [{op: incr, key: n, by: 5}, {op: incr, key: n, by: -1}]'],
  ['batch', 'incr n 5\n{"op":"incr","key":"n","by":-1}\n'],
  ['repl', 'incrby n 5\ndecr n\n'],
  ['repl', 'multi\ndecrby n -5\nincr n -1\nexec\n'],
])('works in %s: %j', async (line, stdin) => {
  expect(await cluster.run(line, { stdin })).toMatchObject({ exit: 0, stdout: '5\n4\n' });
});
