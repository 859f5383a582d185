import { expect, it } from 'vitest';
import { commandsForEachTest } from '../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest();
const start = 'option: on\n'.repeat(30);
const [long, near] = ['x'.repeat(200), 'x'.repeat(40)];

it.each([
  ['short values', 'a\n', 'b\n', '\t"a\\n" -> "b\\n"'],
  [
    'late lines',
    `${start}n: 3\nz\n`,
    `${start}n: 0\nz\n\x1b[2J\n`,
    '\n\t-n: 3\n\t+n: 0\n\t+\\x1b[2J',
  ],
  [
    'a long line',
    `${long}1${long}`,
    `${long}2${long}`,
    `\n\t-…${near}1${near}…\n\t+…${near}2${near}…`,
  ],
  ['a line ending', `${start}z\n`, `${start}z`, '\n\t(the last line end is removed)'],
  ['a CR', `${start}z\n`, `${start}z\r\n`, '\n\t-z\n\t+z\\x0d'],
])('shows the change of %s', async (_, before, after, shown) => {
  cluster.setKeys({ k: before });
  const { exit, stdout } = await cluster.run('diff -', { stdin: JSON.stringify({ k: after }) });
  expect([exit, Buffer.from(stdout, 'latin1').toString()]).toEqual([
    4,
    `~ k${shown}\n0 to create, 1 to update, 0 to delete, 0 unchanged\n`,
  ]);
});

it('masks with the built-in guards if the server has no guards', async () => {
  cluster.setKeys({ 'db/password': 'old' });
  const { exit, stdout } = await cluster.run('diff -', { stdin: '{"db": {"password": "new"}}' });
  expect([exit, Buffer.from(stdout, 'latin1').toString()]).toEqual([
    4,
    '~ db/password\t•••• -> •••• (changed)\n0 to create, 1 to update, 0 to delete, 0 unchanged\n',
  ]);
});
