// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are Compose syntax
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import type { FileOptions } from './file-format.ts';
import { readDesired } from './read-desired.ts';

async function read(
  stdin: string | Buffer,
  options: FileOptions = {},
): Promise<Record<string, string>> {
  const { values } = await readDesired({ name: 'stdin', chunks: [stdin] }, options);
  return Object.fromEntries([...values].map(([key, value]) => [key, String(value)]));
}

const toml = { format: 'toml' } as const;
const properties = { format: 'properties' } as const;
const profiles = 'a: {x: 1, y: 1}\nl: [1, 2]\n---\n---\na: {y: 2}\nl: [3]';

it.each<[string | Buffer, FileOptions, Record<string, string>]>([
  ['a: null\nb: [~, x]\nc: "null"\nd: !!null', {}, { 'b/': '', 'b/1': 'x', c: 'null' }],
  ['---\na: 1\n---\n# end\n', {}, { a: '1' }],
  ['a:\n  #b: 1\nc: 2', {}, { a: '', c: '2' }],
  [profiles, { document: [2] }, { 'a/y': '2', 'l/0': '3' }],
  [profiles, { document: 'all' }, { 'a/x': '1', 'a/y': '2', 'l/0': '3' }],
  ['env=prod: 1', {}, { 'env=prod': '1' }],
  ['ENV=prod: 1\nENV=dev: 2', {}, { 'ENV=prod': '1', 'ENV=dev': '2' }],
  ['tv/27": 1\ncn=Ann Lee,dc=org: 2', {}, { 'tv/27"': '1', 'cn=Ann Lee,dc=org': '2' }],
  ['{"key":"a","flags":0,"value":"b"}', { format: 'json' }, { key: 'a', flags: '0', value: 'b' }],
  ['a = 9_223_372_036_854_775_807\nb = 0xff', toml, { a: '9223372036854775807', b: '255' }],
  [
    'a = 1.0\nb = 2026-01-02T03:04:05.678901+01:00',
    toml,
    { a: '1.0', b: '2026-01-02T03:04:05.678901+01:00' },
  ],
  [
    '[[s]]\na.b = true\n[[s]]\n[s.t]\n"c.d" = [{e = "x"}]',
    toml,
    { 's/0/a/b': 'true', 's/1/t/c.d/0/e': 'x' },
  ],
  [
    '! c\na.b : "x" #y\nc\\ d 1,\\\r\n  2\ne=\\u00e9${X}',
    properties,
    { 'a.b': '"x" #y', 'c d': '1,2', e: 'é${X}' },
  ],
  [Buffer.from('a=é', 'latin1'), properties, { a: 'é' }],
  [
    'a=1\nl[0]=1\nl[1]=2\n#---\nl[0]=3',
    { ...properties, document: 'all' },
    { a: '1', 'l[0]': '3' },
  ],
  ["A=#f$PATH$$\nB\nC: 'it\\'s'", { format: 'compose' }, { A: '#f$', C: "it's" }],
])('reads %j with %j', async (text, options, values) => {
  expect(await read(text, options)).toEqual(values);
});

it.each([
  ['a.toml', '# c\nurl: http://h/?a=1\n', { url: 'http://h/?a=1' }],
  ['a.toml', '%YAML 1.2\n---\na: 1\n', { a: '1' }],
  ['a.properties', '[{"key": "a", "value": "1"}]', { a: '1' }],
  ['a.toml', '"a: b" = 1\n', { 'a: b': '1' }],
  ['a.toml', '[db]\nnote = "a: b"\n', { 'db/note': 'a: b' }],
  ['a.properties', 'a: 1\ndb:\r\n  # c\r\n  host: h\r\n', { a: '1', 'db/host': 'h' }],
  ['a.properties', 'l:\n- x\n', { 'l/0': 'x' }],
  ['a.properties', '{"a": 1}', { a: '1' }],
  ['a.properties', 'a:\n  b: 1\nc=2\n', { a: '', b: '1', c: '2' }],
  ['a.properties', 'a:\nb: x #y\n', { a: '', b: 'x #y' }],
])('reads a file named %s with %j', async (name, text, expected) => {
  const directory = await mkdtemp(join(tmpdir(), 'mokv-format-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, name), text);
  const path = join(directory, name);
  const { values } = await readDesired({ name, path, chunks: [text] }, {});
  expect(Object.fromEntries([...values].map(([key, value]) => [key, `${value}`]))).toEqual(
    expected,
  );
});

it.each([
  ['${S:-d},${E:-d},${PATH:-d}', 's,d,d'],
  ['${S-d},${E-d},${U-d}', 's,,d'],
  ['${S:+r},${E:+r},${U:+r}', 'r,,'],
  ['${S+r},${E+r},${U+r}', 'r,r,'],
  ['${S:?m},${E?m}', 's,'],
  ['"${U:-${E:-$S\\n}}"', 's\n'],
  ['${S:-${U:?unused}}', 's'],
  ['${U:-{a}b}}', '{a}b}'],
  ['$$2y$$S$${S}', '$2y$S${S}'],
  ['pa$$', 'pa$$'],
])('interpolates %s', async (written, value) => {
  expect((await read(`S=s\nE=\nA=${written}`)).A).toBe(value);
});

it.each<[string, FileOptions, string]>([
  [profiles, {}, '--document'],
  [profiles, { document: [3] }, '--document'],
  ['a=1\n#---\na=2', properties, '--document'],
  ['[server]\nport = 1', {}, 'toml'],
  ['title = "x"\n[server]', {}, 'toml'],
  ['a = 1\na = 2', toml, '--format'],
  ['A=${B:?set it}', {}, '--var B='],
  ['A=${B:-x', {}, '--no-interpolate'],
  ['a=C:\\users', properties, 'backslash'],
  ['a: $X', { var: ['X=1'] }, 'omit the flag'],
])('rejects %j with %j and suggests %s', async (text, options, hint) => {
  await expect(read(text, options)).rejects.toMatchObject({
    code: 'USAGE',
    hint: expect.stringContaining(hint),
  });
});

const doubling = Array.from(
  { length: 40 },
  (_, at) => `a${at + 1}: &a${at + 1} [*a${at}, *a${at}]\n`,
).join('');

it.each<[string, string, FileOptions]>([
  ['limit of 100000 keys', `a: [${'1,'.repeat(100_002)}]`, {}],
  ['limit of 500 levels', `a: ${'['.repeat(1000)}`, {}],
  ['aliases make the document too large', `a0: &a0 []\n${doubling}`, {}],
  ['nested more than 100 levels', `A=${'${B:-'.repeat(1000)}`, {}],
  ['over 100000 characters', `a = "${'x'.repeat(1_000_000)}"`, toml],
])('enforces its limits: %s', async (message, text, options) => {
  await expect(read(text, options)).rejects.toThrow(message);
});

it.each(['yaml', 'toml', 'properties', 'mokv'] as const)(
  'stops reading endless %s',
  async (format) => {
    const lines = Buffer.alloc(1024 * 1024, '\n');
    const stdin: Readable = new Readable({ read: () => stdin.push(lines) });
    await expect(readDesired({ name: 'stdin', chunks: stdin }, { format })).rejects.toThrow(
      'stdin is longer than',
    );
  },
);

it('does not read .properties as Latin-1 if a byte-order mark says UTF-8', async () => {
  const bytes = Buffer.from('\xef\xbb\xbfname=Jos\xe9\n', 'latin1');
  await expect(read(bytes, properties)).rejects.toThrow('the line is not valid UTF-8');
});
