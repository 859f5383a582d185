import { beforeEach, describe, expect, it } from 'vitest';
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

describe('two keys', () => {
  const run = async (line: string) => {
    const result = await cluster.run(line);
    return { ...result, stdout: Buffer.from(result.stdout, 'latin1').toString() };
  };
  beforeEach(() =>
    cluster.setKeys({
      'c/': '',
      'd/': '',
      'c/a': '1',
      'c/b': '2',
      'c/same': '1',
      'c/password': 'hunter2',
      'c/x.json': '{"password":"one"}',
      'c/y.json': '{"password":"two"}',
    }),
  );

  it.each([
    ['c/a c/b', 4, '~ c/b\t"2" -> "1"\n'],
    ['c/a c/same', 0, '0 to update, 0 to delete, 1 unchanged'],
    ['c/password c/b', 4, '~ c/b\t•••• -> •••• (changed)\n'],
    ['c/b c/password', 4, '~ c/password\t•••• -> •••• (changed)\n'],
    ['c/x.json c/y.json', 4, '•••• (changed)'],
    ['c/password c/b --reveal', 4, '"2" -> "hunter2"'],
    ['c/a c/b -j', 4, '"key":"c/b","before":{"value":"2"},"after":{"value":"1"}'],
  ])('diff %s', async (line, exit, text) => {
    expect(await run(`diff ${line}`)).toMatchObject({
      exit,
      stdout: expect.stringContaining(text),
    });
  });

  it.each([
    ['c/a c/none', 3, 'key "c/none" not found'],
    ['c/none c/a', 3, 'key "c/none" not found'],
    ['c/ d/', 3, 'add -r'],
    ['package.json c/', 3, 'put --prefix before'],
    ['c/a c/b --prune', 2, '--prune cannot be used with two keys'],
  ])('diff %s fails', async (line, exit, text) => {
    expect(await run(`diff ${line}`)).toMatchObject({
      exit,
      stderr: expect.stringContaining(text),
    });
  });

  it('reads both at one revision', async () => {
    cluster.beforeEachCall(() => {
      const reads = cluster.calls.filter((method) => method === 'get');
      if (reads.length === 2) cluster.setKeys({ 'c/a': '3', 'c/same': '3' });
    });
    expect((await run('diff c/a c/same')).exit).toBe(0);
    expect((await run('diff c/b c/same')).stdout).toContain('"3" -> "2"');
  });

  it("resolves both keys against the REPL's folder", async () => {
    const { stdout } = await cluster.run('repl', { stdin: 'cd c\ndiff a b\n' });
    expect(stdout).toContain('~ c/b\t"2" -> "1"');
  });

  it.each([
    ['c/s', 'c/same'],
    ['c/a c/s', 'c/same'],
    ['packa', ':files'],
    ['c', ':files'],
    ['-r c', 'c/'],
    ['-r a b --exclude x --exc', '--exclude'],
  ])('completes diff %s', async (words, text) => {
    expect((await run(`__complete -- diff ${words}`)).stdout).toContain(text);
  });
});
