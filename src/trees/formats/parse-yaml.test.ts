import { Session } from 'node:inspector/promises';
import { expect, it, onTestFinished } from 'vitest';
import { parseYaml } from './parse-yaml.ts';

it('keeps every scalar as it is written', () => {
  const text = 'a: 007\nb: !!int 5\nc: "null"\nd: # none\ne: "\\ud83d\\ude00"\nf: Note:\u00A0x\n';
  expect(parseYaml(text, 'it').value).toEqual({
    a: '007',
    b: '5',
    c: 'null',
    d: null,
    e: '😀',
    f: 'Note:\u00A0x',
  });
});

it.each([
  [
    '// mine\n{\n  // the port\n  "a": 1, /* "b": 2 */\n  "c": "//x/*" // end\n,}',
    { a: '1', c: '//x/*' },
  ],
  ['{a: //cdn/x, b: 1 // 2}', { a: '//cdn/x', b: '1 // 2' }],
  ['"A=x": 1\n"// b": 2\n"<<": 3', { 'A=x': '1', '// b': '2', '<<': '3' }],
  ['env=prod/n: 1\ncn=a,dc=b: 2\nYQ==: 3', { 'env=prod/n': '1', 'cn=a,dc=b': '2', 'YQ==': '3' }],
  [
    'a=b: 1\n//npm/x: 2\n/*: 3\nmy key: 4',
    { 'a=b': '1', '//npm/x': '2', '/*': '3', 'my key': '4' },
  ],
  ['a: &x 1\nb: *x\nc: &x 2\nd: *x', { a: '1', b: '1', c: '2', d: '2' }],
  ['---\na: |\n  A=1\n  // b\n...\n', { a: 'A=1\n// b\n' }],
  ['__proto__: 1', JSON.parse('{"__proto__":"1"}')],
])('reads %j', (text, value) => {
  expect(parseYaml(text, 'it')).toEqual({ value, risks: [] });
});

it('reports an anchor that may be the first word of a string', () => {
  expect(parseYaml('a: 1\nb: &Co Ltd', 'it')).toEqual({
    value: { a: '1', b: 'Ltd' },
    risks: [
      expect.objectContaining({
        message: 'line 2: the word starting with & would be dropped as an unused anchor',
      }),
    ],
  });
});

it.each([
  [
    'YAML',
    (names: string[]) => names.map((name) => `${name}: &${name} v\n${name}-: *${name}\n`).join(''),
  ],
  ['JSON', (names: string[]) => `{${names.map((name) => `"${name}": "v" // c\n`).join(',')}}`],
])('scales linearly with the number of keys in %s', async (_, documentOf) => {
  const session = new Session();
  session.connect();
  onTestFinished(() => session.disconnect());
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true });
  const callsFor = async (keys: number): Promise<number> => {
    parseYaml(documentOf(Array.from({ length: keys }, (_, at) => `k${at}`)), 'it');
    const { result } = await session.post('Profiler.takePreciseCoverage');
    const functions = result
      .filter(({ url }) => url.includes('yaml'))
      .flatMap((script) => script.functions);
    return functions.reduce((sum, { ranges }) => sum + (ranges[0]?.count ?? 0), 0);
  };
  await callsFor(1);
  expect((await callsFor(1000)) / (await callsFor(250))).toBeCloseTo(4, 0);
});

it('rejects aliases that expand to a huge document', () => {
  const levels = Array.from(
    { length: 40 },
    (_, at) => `a${at + 1}: &a${at + 1} [*a${at}, *a${at}]\n`,
  );
  expect(() => parseYaml(`a0: &a0 x\n${levels.join('')}`, 'it')).toThrow(
    'aliases make the document too large',
  );
});

it.each([
  ['{"a": "1",\n "b": "x\\ud83d"}', 'line 2, column 7: \\ud83d is an unpaired surrogate'],
  ['{"\\ude00": "1"}', 'line 1, column 2: \\ude00 is an unpaired surrogate'],
  ['{"a": null}', 'line 1, column 7: null is not a valid value'],
  ['{ /*old*/"a": "1", b: 2 }', 'line 1, column 3: YAML comments start with #'],
  ['a: !!binary a?k=', 'the !!binary value is not valid Base64'],
  ['a: [1, ~]', 'line 1, column 8: ~ is not a valid value'],
  ['password: !secret', 'unsupported tag'],
  ['a: 1\n---\nb: 2', 'line 2, column 1: expected a single document, found a second one'],
  ['```yaml\na: 1\n```', 'line 1, column 1: unexpected Markdown code fence'],
  ['a: 1\nb:\u00A02\nc: 3', 'line 2, column 3: found a no-break space'],
  ['a:\n\u00A0\u00A0b: 2', 'line 2, column 1: found a no-break space'],
  ['a:\n  - b:\u00A01\n    c: 2', 'line 2, column 7: found a no-break space'],
  ['a: *b', 'line 1, column 4: undefined alias'],
  ['a: 1\npassword: &3xKq9z\n', 'line 2, column 18: a leading & defines an anchor'],
  ['title: &copy; 2024', 'a leading & defines an anchor'],
  ['a: &x [b]\n<<: *x', 'line 2, column 1: << can only merge maps'],
  ['a: 1\nb: 2\n"a": 3', 'line 3, column 1: duplicate key "a"'],
  ['{\n  // the port\n  port: 1\n}', 'line 2, column 3: YAML comments start with #'],
  ['{\n  port: 1 // ours\n}', 'line 2, column 9: YAML comments start with #'],
  ['a: 1\n// note: mine', 'line 2, column 1: YAML comments start with #'],
  ['a: 1\n  // mine\nb: 2', 'line 1, column 4: YAML comments start with #'],
  ['; note: mine\na: 1', 'line 1, column 1: YAML comments start with #'],
  ['! note: mine', 'line 1, column 1: keys must be strings'],
  ['a: 1\nGREETING="Note: hello"', 'line 2, column 1: YAML uses NAME: value, not NAME=value'],
  ['GREETING=Note: hello', 'line 1, column 1: YAML uses NAME: value'],
  ['a: 1\ntitle = "Note: hello"', 'line 2, column 1: YAML uses NAME: value'],
  ['# mine\nexport A=1\nB=2\n', 'line 2, column 1: YAML uses NAME: value'],
  ['[server]\nport = 1\n', 'line 1, column 1: YAML does not support INI or TOML [section]'],
  ['{"a": 1, b:2}', 'line 1, column 10: expected a colon and a value'],
  ['{port": 1}', 'the key has curly or unbalanced quotes'],
  ['{“a”: “1”}', 'the key has curly or unbalanced quotes'],
  ['\u200Ba: 1', 'the key contains an invisible character'],
  [': 1', 'missing key before the colon'],
])('rejects %j', (text, message) => {
  expect(() => parseYaml(text, 'it')).toThrow(
    expect.objectContaining({ code: 'USAGE', message: expect.stringContaining(message) }),
  );
});
