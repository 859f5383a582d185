import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { commandsForEachTest } from '../../../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest({ sharesClient: true });

function stored(): Record<string, unknown> {
  return Object.fromEntries([...cluster.store.items].map(([key, { value }]) => [key, value]));
}

async function createFile(name: string, text: string): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'mokv-ambiguous-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, name), text);
  return join(directory, name);
}

describe('a .properties file that is also valid YAML', () => {
  const text = 'name: "shop"\nport: 80 # web\nhost: h\n';
  const asYaml = { name: 'shop', port: '80', host: 'h' };
  const asJava = { name: '"shop"', port: '80 # web', host: 'h' };

  it.each(['apply -yq', 'diff'])('is refused by %s', async (line) => {
    const path = await createFile('a.properties', text);
    cluster.setKeys(asYaml);
    const { exit, stdout, stderr } = await cluster.run(`${line} ${path}`);
    expect([exit, stdout, stored()]).toEqual([2, '', asYaml]);
    expect(stderr).toMatch(
      /2 keys \("name", "port"\) \[ambiguous-value\]\n.*--format properties.*--format yaml/,
    );
  });

  it.each([
    ['yaml', asYaml],
    ['properties', asJava],
  ])('is read with --format %s', async (format, values) => {
    const words = ['apply', await createFile('a.properties', text)];
    expect((await cluster.run([...words, '--format', format])).stderr).toBe('');
    expect(stored()).toEqual(values);
  });

  it.each(['a=1\nb="x" # y\n', 'a: 1\nb: x y\n', 'a: null\n', 'title=Note: hello\n'])(
    'is not ambiguous with %j',
    async (text) => {
      const path = await createFile('a.properties', text);
      expect(await cluster.run(['apply', path, '--strict'])).toMatchObject({ exit: 0, stderr: '' });
    },
  );

  it.each([
    ['a: C:\\users\n', { a: 'C:\\users' }],
    ['a: 1\n#---\nb: 2\n', { a: '1', b: '2' }],
  ])('needs --format yaml if Java rejects %j', async (text, values) => {
    const words = ['apply', await createFile('a.properties', text)];
    expect((await cluster.run(words)).stderr).toMatch(/\[ambiguous-value\]\n.*--format yaml/);
    await cluster.run([...words, '--format', 'yaml']);
    expect(stored()).toEqual(values);
  });
});

describe('$$ in a .env file', () => {
  it('is refused before a name', async () => {
    const { exit, stderr } = await cluster.run('apply - -q', { stdin: 'B=x\nA=$$B\nC=pa$$\n' });
    expect([exit, stored()]).toEqual([2, {}]);
    expect(stderr).toMatch(/1 key \("A"\).*\[ambiguous-value\]\n.*--format env.*--no-interpolate/);
  });

  it.each([
    ['$$B', ['--format', 'env'], '$B'],
    ['$$B', ['--no-interpolate'], '$$B'],
    ['\\$$B', [], '$x'],
  ])('is unambiguous as %s with %j', async (written, flags, value) => {
    const stdin = `B=x\nA=${written}\n`;
    const { stderr } = await cluster.run(['apply', '-', '--strict', ...flags], { stdin });
    expect([stored().A, stderr]).toEqual([value, '']);
  });
});

describe.each(['import', 'apply'])('%s of records that may be Base64', (command) => {
  it.each([
    ['{"key":"a","value":"aGk=","flags":1}\n', 'aGk=', 'hi'],
    ['{"key":"a","value":"aGk="}\n', 'aGk=', 'hi'],
    [
      '{"key":"a","flags":0,"value":"deadbeefdeadbeef"}\n',
      'deadbeefdeadbeef',
      'uæ\x9dmç\x9fuæ\x9dmç\x9f',
    ],
  ])('needs --format for %j', async (text, written, decoded) => {
    const line = `${command} ${await createFile('a.ndjson', text)}`;
    expect((await cluster.run(`${line} -q`)).stderr).toMatch(
      /\[ambiguous-value\]\n.*--format consul.*--format mokv/,
    );
    expect(stored()).toEqual({});
    await cluster.run(`${line} --format mokv`);
    expect(stored()).toEqual({ a: written });
    await cluster.run(`${line} --format consul`);
    expect(stored()).toEqual({ a: decoded });
  });
});

describe.each(['import -', 'apply - -y', 'diff -'])('%s of records without flags', (line) => {
  const record = (value: string, at = 0) => ({ key: `k${at}`, value });
  const arrayOf = (...values: string[]) => JSON.stringify(values.map(record));
  const encoded = Array.from({ length: 1500 }, (_, at) => record(at < 900 ? '' : 'aGk=', at));

  it.each([
    ['many records', JSON.stringify(encoded)],
    ['another field order', '[{"value":"aGk=","key":"a"}]'],
    ['Enterprise fields', '[{"key":"a","value":"aGk=","namespace":"n","partition":"p"}]'],
    ['flags in some', '[{"key":"a","flags":0,"value":"aGk="},{"key":"b","value":"AP+A"}]'],
    ['no padding', arrayOf(btoa('db-001'))],
    ['a binary value', arrayOf(btoa('\xfe\xed\x92'.repeat(20)))],
  ])('needs --format with %s', async (_, stdin) => {
    const { exit, stderr } = await cluster.run(line, { stdin });
    expect([exit, stored()]).toEqual([2, {}]);
    expect(stderr).toMatch(/\[ambiguous-value\]\n.*--format consul.*--format mokv/);
    expect((await cluster.run(`${line} --format consul`, { stdin })).exit).not.toBe(2);
  });

  it.each([
    arrayOf('1440', 'true', 'TRUE', 'WARN', '/usr/local/share', 'd41d8cd9'.repeat(8)),
    arrayOf('aGk=', 'web-1'),
    '{"key":"a","value":"web-1"}\n{"key":"b","value":"true"}\n',
    '[{"key":"a","value":"aGk=","rev":1,"create_rev":1}]',
    '{\n  "key": "a",\n  "value": "aGk=",\n  "rev": 1,\n  "create_rev": 1\n}',
  ])('needs no --format for %j', async (stdin) => {
    expect((await cluster.run(line, { stdin })).stderr).toBe('');
  });
});

it.each([
  ['{"key":"a","value":"b"}', 'mokv', { a: 'b' }],
  ['{"value": "b",\n"key": "a"}', 'yaml', { key: 'a', value: 'b' }],
  ['shop.address=Main St # 12', 'properties', { 'shop.address': 'Main St # 12' }],
  ['a=1\nb.c="x"', 'properties', { a: '1', 'b.c': '"x"' }],
  ['ports = [80]', 'toml', { 'ports/0': '80' }],
  ['env=prod: 1', 'env', { env: 'prod: 1' }],
])('%j needs --format, because it reads differently as %s', async (stdin, format, values) => {
  const stderr = expect.stringMatching(`ambiguous-format.*\n.*--format ${format}`);
  for (const line of ['diff -', 'apply - -yq'])
    expect(await cluster.run(line, { stdin })).toEqual({ exit: 2, stdout: '', stderr });
  await cluster.run(`apply - --format ${format}`, { stdin });
  expect(stored()).toEqual(values);
});

it.each([
  ['server.port=80', { 'server.port': '80' }],
  ['{"key": "a", "cert": "b"}', { key: 'a', cert: 'b' }],
  ['port = 80', { port: '80' }],
  ['A="x" # y', { A: 'x' }],
  ["A='x\nb.c=1'", { A: 'x\nb.c=1' }],
])('%j needs no --format', async (stdin, values) => {
  expect([(await cluster.run('apply -', { stdin })).stderr, stored()]).toEqual(['', values]);
});

it('accepts an unused anchor with --format yaml', async () => {
  const stdin = 'tag: &tag v1';
  expect((await cluster.run('diff -', { stdin })).stderr).toMatch(
    /unused-anchor.*\n.*--format yaml/,
  );
  await cluster.run('apply - --format yaml', { stdin });
  expect(stored()).toEqual({ tag: 'v1' });
});

it.each([
  ['apply -', 'a: &Co Ltd'],
  ['txn', 'then:\n- op: set\n  key: a\n  value: &Co Ltd'],
  ['batch', 'set a {"b":1}'],
])('refuses to let %s drop part of a value', async (line, stdin) => {
  expect([(await cluster.run(line, { stdin })).exit, stored()]).toEqual([2, {}]);
});
