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

describe('a .properties file that 0.3 read as YAML', () => {
  const text = 'name: "shop"\nport: 80 # web\nhost: h\n';
  const asYaml = { name: 'shop', port: '80', host: 'h' };
  const asJava = { name: '"shop"', port: '80 # web', host: 'h' };

  it('changes stored values only with a warning, even with -q', async () => {
    const path = await createFile('a.properties', text);
    cluster.setKeys(asYaml);
    const { exit, stderr } = await cluster.run(['apply', path, '-q']);
    expect([exit, stored()]).toEqual([0, asJava]);
    expect(stderr).toMatch(
      /2 keys \("name", "port"\) \[ambiguous-value\]\n.*--format properties.*--format yaml/,
    );
    expect((await cluster.run(['apply', path])).stderr).toBe('');
  });

  it.each([
    ['yaml', asYaml],
    ['properties', asJava],
  ])('needs --format %s in strict mode', async (format, values) => {
    const words = ['apply', await createFile('a.properties', text), '--strict'];
    expect([(await cluster.run(words)).exit, stored()]).toEqual([2, {}]);
    expect((await cluster.run([...words, '--format', format])).stderr).toBe('');
    expect(stored()).toEqual(values);
  });

  it.each(['a=1\nb="x" # y\n', 'a: 1\nb: x y\n', 'a: null\n'])(
    'is not ambiguous with %j',
    async (text) => {
      const path = await createFile('a.properties', text);
      expect(await cluster.run(['apply', path, '--strict'])).toMatchObject({ exit: 0, stderr: '' });
    },
  );

  it.each([
    ['a: C:\\users\n', { a: 'C:\\users' }],
    ['a: 1\n#---\nb: 2\n', { a: '1', b: '2' }],
  ])('is still read as YAML if Java rejects %j', async (text, values) => {
    const { stderr } = await cluster.run(['apply', await createFile('a.properties', text)]);
    expect([stored(), stderr]).toEqual([values, expect.stringContaining('[ambiguous-value]')]);
  });
});

describe('$$ in a .env file', () => {
  it('is read as $ with a warning, and never expands the name after it', async () => {
    const { stderr } = await cluster.run('apply - -q', { stdin: 'B=x\nA=$$B\nC=pa$$\n' });
    expect(stderr).toContain('1 key ("A") with $$ read as $ [ambiguous-value]');
    expect(stored()).toEqual({ A: '$B', B: 'x', C: 'pa$$' });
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

describe.each(['import', 'apply'])('%s of lines that 0.3 decoded', (command) => {
  it.each([
    ['{"key":"a","value":"aGk=","flags":1}\n', 'aGk=', 'hi'],
    [
      '{"key":"a","flags":0,"value":"deadbeefdeadbeef"}\n',
      'deadbeefdeadbeef',
      'uæ\x9dmç\x9fuæ\x9dmç\x9f',
    ],
  ])('stores %j as written, with a warning', async (text, written, decoded) => {
    const line = `${command} ${await createFile('a.ndjson', text)}`;
    expect((await cluster.run(`${line} --strict`)).exit).toBe(2);
    expect(stored()).toEqual({});
    expect((await cluster.run(`${line} -q`)).stderr).toMatch(
      /\[ambiguous-value\]\n.*--format consul.*--format mokv/,
    );
    expect(stored()).toEqual({ a: written });
    await cluster.run(`${line} --strict --format consul`);
    expect(stored()).toEqual({ a: decoded });
  });
});

it.each([['ambiguous-format', 'apply -', 'a.b=1\n', 'apply - --format env']])(
  'strict mode refuses %s until the intent is stated',
  async (check, line, stdin, stated) => {
    cluster.setKeys({ 'p/a': '1' });
    const { exit, stderr } = await cluster.run(`${line} --strict`, { stdin });
    expect([exit, stored(), stderr]).toEqual([2, { 'p/a': '1' }, expect.stringContaining(check)]);
    expect((await cluster.run(`${stated} --strict`, { stdin })).exit).toBe(0);
  },
);

it.each([
  ['apply -', 'a: &Co Ltd'],
  ['txn', 'then:\n- op: set\n  key: a\n  value: &Co Ltd'],
  ['batch', 'set a {"b":1}'],
])('strict mode refuses to let %s drop part of a value', async (line, stdin) => {
  expect([(await cluster.run(`${line} --strict`, { stdin })).exit, stored()]).toEqual([2, {}]);
});
