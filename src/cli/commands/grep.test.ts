import { beforeEach, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';

const node = nodeForEachTest({ sharesClient: true });

beforeEach(async () => {
  const values = {
    'app/config': 'db:\r\n  host: db1\r\n  pool: 5\r\nreplica: DB1.eu\r\n',
    'app/logo': Buffer.from('\xff db1', 'latin1'),
    'app/password': 'db1-hunter2',
    'web/url': 'postgres://web:hunter2@db1/shop',
    'web/db1': 'nothing',
  };
  for (const [key, value] of Object.entries(values)) await node.kv.set(key, value);
});

async function stdoutOf(...command: Parameters<typeof node.run>) {
  return `${Buffer.from((await node.run(...command)).stdout, 'latin1')}`;
}

it('prints each matching line, and only the key of a secret or a binary value', async () => {
  expect(await node.run('grep db1')).toMatchObject({
    exit: 0,
    stderr: expect.stringContaining('add --reveal'),
  });
  expect(await stdoutOf('grep db1')).toBe(
    'app/config\t  host: db1\napp/logo\napp/password\nweb/url\tpostgres://web:••••@db1/shop\n',
  );
  expect(await stdoutOf('grep db1 app/', { isTerminal: true })).toBe(
    'app/config  host: db1\napp/logo  (binary)\napp/password  (secret)\n',
  );
});

it('selects keys and ignores case', async () => {
  expect(await stdoutOf('grep -i db1 app/c')).toBe(
    'app/config\t  host: db1\napp/config\treplica: DB1.eu\n',
  );
  expect(await stdoutOf('grep -l db1 web/')).toBe('web/url\n');
  expect(await stdoutOf('grep -il0 DB1 --match *O*G*')).toBe('app/config\0app/logo\0');
});

it.each(['', '-j', '-o plain', '-0'])(
  'shows a secret only with --reveal: grep %s',
  async (flags) => {
    await node.kv.guards.set('vault/', { secret: true });
    await node.kv.set('vault/a', 'is hunter2');
    const line = `grep hunter ${flags}`.trim();
    const masked = await stdoutOf(line);
    for (const key of ['app/password', 'vault/a', 'web/url']) expect(masked).toContain(key);
    expect(masked).not.toContain('hunter');
    expect((await stdoutOf(`${line} --reveal`)).match(/hunter2/g)).toHaveLength(3);
  },
);

it('prints one JSON document per key', async () => {
  const records = async (line: string) =>
    (await stdoutOf(line))
      .trimEnd()
      .split('\n')
      .map((one) => JSON.parse(one));
  expect(await records('grep -ij db1 app/')).toEqual([
    { key: 'app/config', lines: ['  host: db1', 'replica: DB1.eu'] },
    { key: 'app/logo', lines: [], hidden: 'binary' },
    { key: 'app/password', lines: [], hidden: 'secret' },
  ]);
  expect(await records('grep -lj db1 web/')).toEqual([{ key: 'web/url' }]);
});

it('keeps the match of a long line in view on a terminal, and escapes the rest', async () => {
  const value = `${'a'.repeat(500)} needle\x1b[2J ${'z'.repeat(500)}`;
  await node.kv.set('long', value);
  const shown = await stdoutOf('grep needle', { isTerminal: true });
  expect(shown).toMatch(/^long {2}…a+ needle\\x1b\[2J z+…\n$/);
  expect(shown.length).toBeLessThanOrEqual(81);
  expect(await stdoutOf('grep needle')).toBe(`long\t${value}\n`);
});

it('exits with 3 if nothing matches, and names a likely mistake', async () => {
  expect(await node.run('grep db2')).toEqual({ exit: 3, stdout: '', stderr: '' });
  expect(await node.run('grep -q db1')).toEqual({ exit: 0, stdout: '', stderr: '' });
  expect(await node.run('grep -q db2')).toMatchObject({ exit: 3 });
  const notes = {
    'grep db1 apps/': 'no keys found under "apps/"',
    'grep db1 app/*': "mokv grep TEXT --match 'app/*'",
    'grep db.*1': 'literal',
  };
  for (const [line, note] of Object.entries(notes))
    expect(await node.run(line)).toEqual({
      exit: 3,
      stdout: '',
      stderr: expect.stringContaining(note),
    });
});

it('does not report "no match" for keys that the user cannot read', async () => {
  expect(await node.runReading(['web/db1'], 'grep db1')).toMatchObject({
    exit: 5,
    stderr: expect.stringContaining('a matching key may be hidden'),
  });
  expect(await node.runReading(['web/db1'], 'grep db1 --allow-partial')).toMatchObject({ exit: 3 });
  expect(await node.runReading(['web/db1'], 'grep nothing')).toEqual({
    exit: 0,
    stdout: 'web/db1\tnothing\n',
    stderr: expect.stringContaining('some may be missing'),
  });
});

it.each([
  [['grep', ''], 'not empty'],
  [['grep', 'a\nb'], 'one line'],
  [['grep', 'x'.repeat(257)], 'limit 256'],
  [['grep', '-v', 'db1'], 'cannot be inverted'],
  [['grep', '-ri', 'db1', 'app/'], 'mokv grep db1 app/ -i'],
])('rejects %j', async (words, text) => {
  expect(await node.run(words)).toEqual({
    exit: 2,
    stdout: '',
    stderr: expect.stringContaining(text),
  });
});
