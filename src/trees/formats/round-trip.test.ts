import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { commonValues } from '../../../test/support/env-values.ts';
import { variableName } from '../../shared/keys/variable-names.ts';
import { formatEnv } from './env-file.ts';
import { formatYaml } from './format-yaml.ts';
import { readDesired } from './read-desired.ts';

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
  ['a: [x, {b: y}, [z]]\ne: []', { 'a/0': 'x', 'a/1/b': 'y', 'a/2/0': 'z', 'e/': '' }],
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

describe('an export round-trips', async () => {
  const runs = { numRuns: 500 };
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
    const property = fc.property(fc.dictionary(name, value), async (values) => {
      const items = itemsOf(values).filter(
        ({ key, value }, _, all) =>
          value.length === 0 || !all.some((other) => other.key.startsWith(`${key}/`)),
      );
      expect(await valuesIn(formatYaml(items, 'p/'))).toEqual(mapOf(items));
    });
    await fc.assert(property, { ...runs, examples: [[odd]] });
  });

  it('as .env', async () => {
    const entry = fc.tuple(
      fc.stringMatching(/^[aB_/.-][aB1_/.-]{0,4}$/),
      fc.constantFrom(...commonValues),
    );
    const entries = fc.uniqueArray(entry, { selector: ([name]) => variableName(name) });
    const property = fc.property(entries, async (all) => {
      const items = itemsOf(Object.fromEntries(all));
      expect(await valuesIn(formatEnv(items, 'p/'))).toEqual(mapOf(items));
    });
    await fc.assert(property, runs);
  });

  const texts = await fc.sample(text, runs);
  const items = itemsOf(Object.fromEntries(texts.map((one, at) => [`v/${at}`, one])));

  it.each(['1.1', '1.2'] as const)('through a typed YAML %s parser', (version) => {
    expect(parse(formatYaml(items, 'p/'), { version }).v.map(String)).toEqual(texts);
  });
});
