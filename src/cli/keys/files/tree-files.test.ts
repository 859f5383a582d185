import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';
import { variableName } from '../../../shared/keys/variable-names.ts';
import { formatEnv } from '../../../trees/formats/env-file.ts';
import { formatYaml } from '../../../trees/formats/format-yaml.ts';
import { readDesired } from '../../../trees/formats/read-desired.ts';

async function valuesIn(stdin: string | Buffer): Promise<ReadonlyMap<string, Uint8Array>> {
  return (await readDesired({ name: 'stdin', chunks: [stdin] }, { prefix: 'p/' })).values;
}

function itemsOf(values: Readonly<Record<string, string | Buffer>>) {
  return Object.entries(values).map(([name, value]) => ({
    key: `p/${name}`,
    value: Buffer.from(value),
  }));
}

function mapOf(items: ReturnType<typeof itemsOf>): Map<string, Buffer> {
  return new Map(items.map(({ key, value }) => [key, value]));
}

it.each<[string | Buffer, Record<string, string>]>([
  ['a: {b: 010, c: 1.10, d: no}', { 'a/b': '010', 'a/c': '1.10', 'a/d': 'no' }],
  ['{"header": {"n": 12345678901234567890}}', { 'header/n': '12345678901234567890' }],
  ['{"count":1,"kvs":[{"create_revision":1,"key":"YQ==","value":"Yg=="}]}', { a: 'b' }],
  ['a: [x, {b: y}, [z]]\ne: []', { 'a/0': 'x', 'a/1/b': 'y', 'a/2/0': 'z' }],
  [
    'a: &a {x: 1}\nb: {y: 3, <<: [*a, {x: 2, y: 2, z: 2}]}',
    { 'a/x': '1', 'b/x': '1', 'b/y': '3', 'b/z': '2' },
  ],
  ['a: 1\na/b: 2', { a: '1', 'a/b': '2' }],
  ['env=prod/n: 1', { 'env=prod/n': '1' }],
  ['# mine\n\nexport A=1 # one\n B = a#b c \nC=\nD= # none', { A: '1', B: 'a#b c', C: '', D: '' }],
  ['A="x: \\"y\\"\\n\\d" # z\nB=\'$A\n# \\n\'', { A: 'x: "y"\n\\d', B: '$A\n# \\n' }],
  [`A='it'\\''s'\nB="\${A}!"\nC=$A\\$A 5$`, { A: "it's", B: "it's!", C: "it's$A 5$" }],
  ['# key: a/b\nA_B=1\n# key: a/c\nOTHER=2\nA_B=3', { 'a/b': '3', OTHER: '2' }],
  [Buffer.from('\uFEFFA=é\r\nB="1\r\n2"\r\n', 'utf16le'), { A: 'é', B: '1\n2' }],
])('reads %j', async (text, values) => {
  expect(await valuesIn(text)).toEqual(mapOf(itemsOf(values)));
});

it.each([
  ['a/b: 1\na: {b: 2}', 'duplicate key "a/b"'],
  ['A=1\nB\n', 'line 2: expected NAME=value'],
  ['A=1\nB="x\nC=2', 'line 2: unterminated quote'],
  ['A="x\nB="y"', 'line 1: unexpected text after the closing quote'],
  ['A=$HOME', 'not defined on an earlier line'],
  ['A="$(date)"', 'unsupported substitution'],
  ['A=#fff', 'a value or a comment'],
  ['A=“x”', 'unsupported quote character'],
  [`A=x\n${'A=$A$A\n'.repeat(30)}`, 'too large'],
])('rejects %j', async (text, message) => {
  await expect(valuesIn(text)).rejects.toMatchObject({
    code: 'USAGE',
    message: expect.stringContaining(message),
  });
});

describe('an export round-trips', () => {
  const runs = { seed: 4096, numRuns: 500 };
  const words = [
    '010',
    '1.10',
    '0.25',
    '# empty key: "x"',
    'no',
    'null',
    '<<',
    '---',
    '//',
    ': ',
    ' #',
    '__proto__',
    'a\nb',
    '$A',
  ];
  const unit = fc.constantFrom(...words, ...'01an \n\t\'"\\`$#&*!|>-?:=~{[é😀\x1b\x85\xa0\u2028');
  const text = fc.string({ unit, maxLength: 6 });

  it('as YAML', async () => {
    const segment = fc.oneof(
      fc.constantFrom('', '0', '1', 'a', '<<', 'labels', 'k8s.io', 'a.com'),
      text,
    );
    const name = fc.array(segment, { minLength: 1, maxLength: 3 }).map((all) => all.join('/'));
    const bytes = fc.uint8Array().map((one) => Buffer.from(one));
    const value = fc.oneof(
      fc.constant(''),
      fc.double().map(String),
      text,
      bytes,
      fc.string({ unit: 'binary' }),
    );
    const odd = {
      ['k'.repeat(2000)]: 'a\r\n\uFEFFb',
      ['/'.repeat(3000)]: '\0',
      'l/0': 'a\nb',
      'l/1/0/a': '',
    };
    const property = fc.asyncProperty(fc.dictionary(name, value), async (values) => {
      const items = itemsOf(values).filter(
        ({ key, value }, _, all) =>
          value.length === 0 || !all.some((other) => other.key.startsWith(`${key}/`)),
      );
      expect(await valuesIn(formatYaml(items, 'p/'))).toEqual(mapOf(items));
    });
    await fc.assert(property, { ...runs, examples: [[odd]] });
  });

  it('as .env', async () => {
    const entry = fc.tuple(fc.stringMatching(/^[aB_/.-][aB1_/.-]{0,4}$/), text);
    const entries = fc.uniqueArray(entry, { selector: ([name]) => variableName(name) });
    const property = fc.asyncProperty(entries, async (all) => {
      const items = itemsOf(Object.fromEntries(all));
      expect(await valuesIn(formatEnv(items, 'p/'))).toEqual(mapOf(items));
    });
    await fc.assert(property, runs);
  });

  const texts = fc.sample(text, runs);
  const items = itemsOf(Object.fromEntries(texts.map((one, at) => [`v/${at}`, one])));

  it('through a shell', () => {
    const input = `${formatEnv(items, 'p/')}printf '%s\\0' ${texts.map((_, at) => `"$V_${at}"`).join(' ')}`;
    expect(execFileSync('sh', { input, encoding: 'utf8' }).split('\0')).toEqual([...texts, '']);
  });

  it.each(['1.1', '1.2'] as const)('through a typed YAML %s parser', (version) => {
    expect(parse(formatYaml(items, 'p/'), { version }).v.map(String)).toEqual(texts);
  });
});

describe('with a cluster', () => {
  const cluster = commandsForEachTest({ sharesClient: true });

  it('export -o env reports a changed case, and keeps names on request', async () => {
    cluster.setKeys({ 'p/TF_VAR_region': 'north', 'p/db/host': 'h' });
    expect((await cluster.run('export p/ -o env')).stderr).toContain(
      'TF_VAR_region -> TF_VAR_REGION',
    );
    const { stdout, stderr } = await cluster.run('export p/ -o env --keep-names');
    expect([stdout, stderr]).toEqual(['TF_VAR_region=north\n# key: db/host\ndb_host=h\n', '']);
    await cluster.run('apply - --format env --prefix q/', { stdin: stdout });
    expect([...cluster.store.items.keys()]).toEqual(
      expect.arrayContaining(['q/TF_VAR_region', 'q/db/host']),
    );
  });

  it.each([
    [
      'p/ -o yaml',
      { 'p/a': '1', 'p/a/b': '' },
      '"p/a" cannot be both a value and the parent of "p/a/b"',
    ],
    ['p/ -o env', { 'p/a': '', 'p/b c': '' }, 'cannot convert key "p/b c" to a variable name'],
    ['p/ -o env', { 'p/a': '\0' }, 'cannot write the value of "p/a"'],
    ['p -o yaml', { 'p/a': '' }, 'does not end with /'],
  ])('export %s prints nothing for %j', async (words, keys, message) => {
    cluster.setKeys(keys);
    expect(await cluster.run(`export ${words}`)).toEqual({
      exit: 2,
      stdout: '',
      stderr: expect.stringContaining(message),
    });
  });

  it.each([
    ['yaml', '# empty key: ""\n# empty key: "db"\n# empty key: "db/"\ndb:\n  host: x\n'],
    ['env', '# empty key: ""\n# empty key: "db/"\n# key: db\nDB=\'\'\n# key: db/host\nDB_HOST=x\n'],
  ])('folder keys and empty sections survive an export as %s', async (format, stdin) => {
    cluster.setKeys({ 'p/': '', 'p/db': '', 'p/db/': '', 'p/db/host': 'x' });
    expect(await cluster.run(`export p/ -o ${format}`)).toEqual({
      exit: 0,
      stdout: stdin,
      stderr: '',
    });
    await cluster.run('apply - --prefix q/', { stdin });
    expect((await cluster.run('diff -r p/ q/')).exit).toBe(0);
  });

  it('numbers and Kubernetes labels are exported as they were applied', async () => {
    const stdin =
      'labels:\n  example.com/tier: web\npod:\n  app.kubernetes.io/name: a\nratio: 0.25\nv: "1.0"\n';
    expect((await cluster.run('apply - --prefix p/', { stdin })).stderr).toBe('');
    expect((await cluster.run('export p/ -o yaml')).stdout).toBe(stdin);
  });

  it('apply summarizes the changed keys that will not round-trip', async () => {
    const stdin = 'a:\nb: "5432"\nc: 1.10\nd: no\ne: {text/html: x}\nf: {0: x}\ng/h: 1';
    const { stderr } = await cluster.run('apply -', { stdin });
    expect(stderr.split('mokv: export -o yaml will print ').slice(1)).toEqual([
      '1 key ("a") as ""\n',
      '1 key ("b") unquoted, as numbers or booleans\n',
      '2 keys ("c", "d") quoted, as strings\n',
      '1 key ("e/text/html") nested at each /\n',
      '1 key ("f/0") as list items\n',
    ]);
    expect((await cluster.run('apply -', { stdin })).stderr).toBe('');
  });

  it('a variable updates the key that it maps to', async () => {
    cluster.setKeys({ 'p/db/host': 'old', 'p/proxy': '1' });
    const apply = (stdin: string) => cluster.run('apply - --prefix p/ --prune -y', { stdin });
    expect((await apply('DB_HOST=\nproxy=1')).stderr).toContain('("p/db/host") will be cleared');
    expect((await apply('DB_HOST=new\nproxy=1\nPROXY=2')).stdout).toContain(
      '+ p/PROXY\n~ p/db/host\n1 created',
    );
    cluster.setKeys({ 'p/db-host': '' });
    expect((await apply('DB_HOST=x')).stderr).toContain('both map to the variable DB_HOST');
  });

  it('apply reports items left over from a longer list', async () => {
    cluster.setKeys({ 'l/0': 'a', 'l/1': 'b' });
    expect((await cluster.run('apply -', { stdin: 'l: [b]' })).stderr).toContain(
      '1 key ("l/1") left over',
    );
  });
});
