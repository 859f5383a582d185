import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { DocumentField } from './field-document.ts';
import { formatFieldPath, parseFieldPath } from './field-path.ts';

const find = (text: string, path: string): DocumentField =>
  new DocumentField('k', Buffer.from(text), parseFieldPath(path));
const get = (text: string, path: string): string | undefined => find(text, path).read()?.toString();
const set = (text: string, path: string, value: string): string =>
  find(text, path).write(value).toString();

describe('paths', () => {
  it.each([
    ['.db.pool', ['db', 'pool']],
    ['hosts[0].name', ['hosts', '0', 'name']],
    ['.[0][1].2', ['0', '1', '2']],
    ['a."b.c"["d\\"]"]', ['a', 'b.c', 'd"]']],
  ])('parses %s', (text, names) => {
    expect(parseFieldPath(text)).toEqual(names);
    expect(parseFieldPath(formatFieldPath(names))).toEqual(names);
  });

  it.each(['', '.', 'a.', 'a..b', 'a[', 'a[]', 'a[-1]', 'a[0]b', '"\\x"', 'password=x'])(
    'rejects %j',
    (text) => expect(() => parseFieldPath(text)).toThrow(/^invalid path for --field$/),
  );
});

describe('read', () => {
  it.each([
    ['{"a": "x\\n"}', 'a', 'x\n'],
    ['{"a": 12345678901234567890.10}', 'a', '12345678901234567890.10'],
    ['{\n  "a": [\n    1\n  ], // c\n}', 'a', '[\n  1\n]'],
    ['{"//": 1, "//": 2, "a": 3}', 'a', '3'],
    ['{"a": 1}', 'constructor', undefined],
    ['a: 0x1F', 'a', '0x1F'],
    ['a:', 'a', 'null'],
    ['1.10: x', '"1.10"', 'x'],
    ['a:\n  - b: 1 # c\n    d: |\n      x\n\ne: 1', 'a[0]', 'b: 1 # c\nd: |\n  x\n'],
    ['a: &a {b: 1, c: 1}\nd:\n  c: 2\n  <<: *a', 'd.b', '1'],
    ['a: &a {b: 1, c: 1}\nd:\n  c: 2\n  <<: *a', 'd.c', '2'],
    ['a: &a [1]\nb: *a', 'b', '[1]'],
  ])('%j at %s', (text, path, value) => expect(get(text, path)).toBe(value));

  it.each([
    ['hunter2', 'is not a JSON or YAML map or list'],
    ['{"a": NaN, "hunter2": 2}', 'is not valid JSON'],
    ['a: "hunter2', 'line 1, column'],
    ['a: 1\n---\na: hunter2', 'expected a single document'],
    ['a: 1\na: hunter2', 'is ambiguous'],
    ['{"a": 1, "a": "hunter2"}', 'is ambiguous'],
    ['a: *hunter2', 'undefined alias'],
    ['b: &b hunter2\na: [*b]', 'depends on YAML outside of it'],
    ['['.repeat(100_000), 'levels'],
  ])('rejects document %#', (text, message) => {
    expect(() => get(text, 'a')).toThrow(message);
    expect(() => get(text, 'a')).not.toThrow('hunter2');
  });
});

it('suggests quotes for a name with a dot', () => {
  expect(find('a:\n  b.c: 1', 'a.b.c').notFound().hint).toBe(`did you mean --field 'a."b.c"'?`);
});

describe('write', () => {
  it.each([
    ['{"a": "1"}', 'a', '20', '{"a": "20"}'],
    ['\uFEFF{"a":1,"n":1.0E400}', 'a', '2\n', '\uFEFF{"a":2,"n":1.0E400}'],
    ['{\r\n\t"a": []\r\n}', 'a', '[\n\t1\n]\n', '{\r\n\t"a": [\r\n\t\t1\r\n\t]\r\n}'],
    ['{"a": null}', 'a', '007', '{"a": "007"}'],
    ['{}', 'a', '"1"', '{"a":"1"}'],
    ['{ "a": 1 }', 'b', 'true', '{ "a": 1, "b": true }'],
    ['{\n  "a": 1 // c\n}', 'b', 'x', '{\n  "a": 1, // c\n  "b": "x"\n}'],
    ['[\n  1, // c\n]', '1', '2', '[\n  1, // c\n  2,\n]'],
    ['a: x # c', 'a', '10.0.0.2', 'a: 10.0.0.2 # c'],
    ["a: 'x'", 'a', "it's", "a: 'it''s'"],
    ['a: x', 'a', 'y\nb: 1', 'a: "y\\nb: 1"'],
    ['a: [x, z]', 'a.0', 'p, q', 'a: ["p, q", z]'],
    ['a: yes', 'a', 'no', 'a: no'],
    ['a: 2026-01-01', 'a', '2027-02-02', 'a: 2027-02-02'],
    ['a: 0644', 'a', '0755', 'a: 0755'],
    ['a: !Ref x', 'a', 'z', 'a: !Ref z'],
    ['a: &unused 1', 'a', '2', 'a: &unused 2'],
    ['a:\nb: 1', 'a', '1', 'a: 1\nb: 1'],
    ['a: # c\nb: 1', 'a', '[1]', 'a: [1] # c\nb: 1'],
    ['- a: | # c\n      x\n\n  b: 1', '0.a', 'p\nq', '- a: |- # c\n      p\n      q\n\n  b: 1'],
    ['a: > # c\n  x\nb: 1', 'a', ' y', 'a: " y" # c\nb: 1'],
    ['a:\n  b: 1 # c\nd: 1', 'a', 'e: 1\nf:\n- 2\n', 'a:\n  e: 1\n  f:\n  - 2\nd: 1'],
    ['a:\n- x\nb: 1', 'a', '[p, 1.10]', 'a:\n- p\n- 1.10\nb: 1'],
    ['a:\n- x\nb: 1', 'a', '[]', 'a:\n  []\nb: 1'],
    ['a: {} # c', 'a', 'b:\n  c: 1', 'a: { b: { c: 1 } } # c'],
    ['a:\r\n  b: 1 # c\r\nd: 1', 'a.no', 'no', 'a:\r\n  b: 1 # c\r\n  "no": "no"\r\nd: 1'],
    ['a:\n  - x\n', 'a[1]', 'z', 'a:\n  - x\n  - z\n'],
    ['a: &a {b: 1}\nc:\n  <<: *a\n', 'c.d', '2', 'a: &a {b: 1}\nc:\n  <<: *a\n  d: 2\n'],
  ])('%j at %s with %j', (text, path, value, result) =>
    expect(set(text, path, value)).toBe(result),
  );

  it.each(['no', '0123', '1e3', '2026-01-01', '20', '1:30', '~', '', '=', '<<'])(
    'quotes the YAML string %j',
    (value) => expect(set('a: x', 'a', value)).toBe(`a: "${value}"`),
  );

  it.each([
    ['{"a": 1}', 'a', '0x10', 'is a JSON number'],
    ['{"a": true}', 'a', '1', 'is a JSON boolean'],
    ['{"a": {}}', 'a', '[]', 'is a JSON map'],
    ['a: 1', 'a', '2 # c', 'is a YAML number'],
    ['a: true', 'a', 'yes', 'is a YAML boolean'],
    ['a: [1]', 'a', 'x', 'is a YAML list'],
    ['a: [1]', 'a[2]', '1', 'not found'],
    ['a: 1', 'a.b', '1', 'not found'],
    ['a: &a 1\nb: *a', 'a', '2', 'on its own'],
    ['a: &a 1\nb: *a', 'b', '2', 'on its own'],
    ['a: &a {b: 1}\nc: {<<: *a}', 'c.b', '2', 'on its own'],
  ])('refuses %j at %s with %j', (text, path, value, message) =>
    expect(() => set(text, path, value)).toThrow(message),
  );

  it('does not expand aliases', () => {
    const levels = Array.from(
      { length: 60 },
      (_, at) => `l${at + 1}: &l${at + 1} [*l${at}, *l${at}]`,
    );
    const text = ['l0: &l0 x', ...levels].join('\n');
    expect(set(`a: 1\n${text}`, 'a', '2')).toBe(`a: 2\n${text}`);
  });
});

describe('any document', () => {
  const pieces = [...'ab1 \n\t:#-,[]{}\'"\\|>&*!?é\u0085\u2028', 'no', '---'];
  const text = fc.string({ unit: fc.constantFrom(...pieces), maxLength: 6 });
  const filler = fc.jsonValue({ maxDepth: 2, stringUnit: fc.constantFrom(...'ab1 :#') });
  const layout = fc.record({
    style: fc.constantFrom('json', 'any', 'flow'),
    type: fc.constantFrom('PLAIN', 'QUOTE_SINGLE', 'QUOTE_DOUBLE', 'BLOCK_LITERAL'),
    indent: fc.integer({ min: 2, max: 4 }),
    indentSeq: fc.boolean(),
    newline: fc.constantFrom('\n', '\r\n'),
    bom: fc.constantFrom('', '\uFEFF'),
    end: fc.constantFrom('', '\n'),
  });

  it('changes only in the bytes of the field', async () => {
    const property = fc.property(layout, filler, filler, text, (how, first, second, value) => {
      const data = (field: string) => ({ first, list: [second, { field, second }] });
      const { style, type: defaultStringType, indent, indentSeq } = how;
      const options = { defaultStringType, defaultKeyType: 'PLAIN', indent, indentSeq } as const;
      const body =
        style === 'json'
          ? JSON.stringify(data('OLD'), undefined, indent)
          : `# top\n${stringify(data('OLD'), { ...options, collectionStyle: style, aliasDuplicateObjects: false })}# end`;
      const before = how.bom + (body + how.end).replaceAll('\n', how.newline);
      const [head = '', tail = ''] = before.split(/"OLD"|'OLD'|\|-\s+OLD|OLD/);
      const after = set(before, 'list[1].field', value);
      expect([after.slice(0, head.length), after.slice(-tail.length)]).toEqual([head, tail]);
      expect(get(after, 'list[1].field')).toBe(value);
      for (const version of ['1.1', '1.2'] as const)
        expect(parse(after, { version }).list[1].field).toBe(value);
      expect(set(after, 'list', get(after, 'list') ?? '')).toBe(after);
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });
});
