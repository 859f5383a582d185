import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { commandsForEachTest } from '../../../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest();

it.each([
  ['list t/ -0', 't/a\0b', 'contains a NUL byte', 't/z\0'],
  ['list t/', 't/a\0b', 'contains a NUL byte', 't/z\n'],
  ['list t/', 't/a\nb', 'contains a newline', 't/z\n'],
  ['list t/ --delimiter b', 't/a\nb', 'contains a newline', 't/z\n'],
  ['list t/ --values', 't/a\tb', 'contains a tab', 't/z\t1\n'],
  ['get --prefix t/ -0', 't/a\0b', 'contains a NUL byte', 't/z\t1\0'],
  ['ttl --prefix t/', 't/a\nb', 'contains a newline', 't/z\tnever\n'],
  ['history --prefix t/', 't/a\nb', 'contains a newline', '2\tset\tt/z\t1\n'],
  ['watch t/ --from-rev 1 --count 2 -q -0', 't/a\0b', 'contains a NUL byte', '2\tset\tt/z\t1\0'],
])('%s skips %j and continues', async (line, key, why, stdout) => {
  cluster.setKeys({ [key]: '1', 't/z': '1' });
  expect(await cluster.run(line)).toEqual({
    exit: 2,
    stdout,
    stderr: `mokv: skipping key ${JSON.stringify(key)}: it ${why}\nhint: use -o json to print all keys\n`,
  });
});

it('prints every unambiguous key', async () => {
  cluster.setKeys({ 'a\n\tb': '\0' });
  expect(await cluster.run('list -0')).toEqual({ exit: 0, stdout: 'a\n\tb\0', stderr: '' });
  expect(await cluster.run('list', { isTerminal: true })).toMatchObject({
    exit: 0,
    stdout: 'a\\x0a\\x09b\n',
  });
  expect(await cluster.run('list -j')).toMatchObject({ exit: 0, stdout: '{"key":"a\\n\\tb"}\n' });
});

it('does not let a value terminate its record with -0', async () => {
  cluster.setKeys({ a: '\0b' });
  expect(await cluster.run('list --values -0')).toMatchObject({ exit: 2, stdout: '' });
  expect(await cluster.run('list --values -0 --hex')).toMatchObject({
    exit: 0,
    stdout: 'a\t0062\0',
  });
});

it('escapes terminal control characters in JSON', async () => {
  cluster.setKeys({ a: '\u009b2J\u202e' });
  expect((await cluster.run('get a -j')).stdout).toBe(
    '{"key":"a","value":"\\u009b2J\\u202e","rev":1}\n',
  );
});

it('watch --exec continues past a key that cannot be passed in a variable', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'mokv-exec-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  cluster.setKeys({ 'a\0b': '1', '$(c)\n': '2' });
  const exec = `printf %s "$MOKV_WATCH_KEY" >> ${directory}/seen`;
  expect(
    await cluster.run([...'watch --from-rev 1 --count 2 -q --exec'.split(' '), exec]),
  ).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('skipping key "a\\u0000b": it contains a NUL byte'),
  });
  expect(await readFile(join(directory, 'seen'), 'utf8')).toBe('$(c)\n');
});
