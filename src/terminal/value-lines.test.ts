import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { textOf } from './styled-text.ts';
import { widthOf } from './terminal-text.ts';
import { resolveValueFormat, valueLines } from './value-lines.ts';
import {
  createPreview,
  type ValueFormat,
  type ValuePreview,
  valueFormats,
} from './value-preview.ts';

function value(text: string | Uint8Array, bytes = Number.POSITIVE_INFINITY): ValuePreview {
  return createPreview(Buffer.from(text), bytes);
}

function texts(preview: ValuePreview, width = 80, format: ValueFormat = 'auto'): string[] {
  return valueLines(preview, format, { width, charset: 'unicode' }).map(textOf);
}

function toned(preview: ValuePreview, width = 80): string[] {
  return valueLines(preview, 'auto', { width, charset: 'unicode' }).map((line) =>
    line.map(({ text, tone }) => (tone === 'normal' ? text : `${tone}<${text}>`)).join(''),
  );
}

describe('JSON', () => {
  it('keeps a value on one line if it fits with its comma', () => {
    const json = value('{"pool":{"min":2,"max":20},"no":[ ],"n":[1.0,9007199254740993]}');
    expect(texts(json, 34)).toEqual([
      '{',
      '  "pool": { "min": 2, "max": 20 },',
      '  "no": [],',
      '  "n": [1.0, 9007199254740993]',
      '}',
    ]);
    expect(texts(json, 33).slice(1, 3)).toEqual(['  "pool": {', '    "min": 2,']);
  });

  it('preserves colors and indentation when wrapped or truncated', () => {
    expect(toned(value(`{"a":null,"b":"${'x'.repeat(70)}"}`, 45), 30)).toEqual([
      '{',
      '  name<"a">: literal<null>,',
      `  name<"b">: string<"${'x'.repeat(22)}>`,
      '  string<xxxxxxxx>',
      'dim<(the first 45 of 87 bytes)>',
    ]);
  });

  it('is detected from any prefix, and only its whitespace changes', async () => {
    const documents = fc.array(fc.jsonValue()).map((one) => JSON.stringify(one));
    await fc.assert(
      fc.property(documents, fc.nat(), (json, cut) => {
        const bytes = 1 + (cut % (json.length - 1));
        expect(resolveValueFormat(value(json, bytes), 'auto')).toBe('json');
        const shown = texts(value(json, bytes)).slice(0, -1).join('');
        expect(shown.replaceAll(' ', '')).toBe(json.slice(0, bytes).replaceAll(' ', ''));
      }),
    );
  });
});

it('YAML is highlighted without reformatting', () => {
  const yaml = '# db\nport:  80 # http\nhosts:\n- name: "a #1"\n  run: |\n    x: 1\nlast: 1';
  expect(toned(value(yaml, yaml.length - 5)).slice(0, -1)).toEqual([
    'dim<# db>',
    'name<port>:literal<  80>dim< # http>',
    'name<hosts>:',
    '- name<name>:string< "a #1">',
    '  name<run>: |',
    'string<    x: 1>',
    'la',
  ]);
});

it.each([
  'https://a.example:80/x\nhttps://b.example/',
  'Note: back at five',
  'To: Ann\nFrom: Bob\n\nSee you there.\nBye',
  'Error: failed\n    at main (a.js:1)',
  '- milk\n- eggs',
  '[INFO] started',
  '[1 2 3 4]',
  '{"a":1}\n{"a":2}',
  '17',
])('%j is text, and so is its head', (text) => {
  expect(resolveValueFormat(value(text), 'auto')).toBe('text');
  expect(resolveValueFormat(value(text, text.length - 1), 'auto')).toBe('text');
});

it.each([
  ['{"a":[1]}', 'text', ['{"a":[1]}']],
  ['plain\r\nsecond\n', 'auto', ['plain', 'second']],
  ['no', 'json', ['not JSON']],
  ['\x1b[2J', 'text', ['\\x1b[2J']],
  ['', 'auto', ['']],
  ['abcdefg\0i', 'auto', ['0000  6162 6364 6566 6700  abcdefg.', '0008  69                   i']],
] as const)('%j as %s in 36 cells is %j', (text, format, lines) => {
  expect(texts(value(text), 36, format)).toEqual(lines);
});

it('a value truncated mid-character omits that character', () => {
  expect(texts(value('ab値', 4))).toEqual(['ab', '(the first 4 of 5 bytes)']);
});

it('no line is too wide, or holds a control character', async () => {
  const values = fc.oneof(fc.uint8Array(), fc.json({ stringUnit: 'binary' }));
  await fc.assert(
    fc.property(values, fc.constantFrom(...valueFormats), fc.nat(80), (one, format, width) => {
      for (const line of texts(value(one), width, format)) {
        expect(widthOf(line)).toBeLessThanOrEqual(width);
        expect(line).not.toMatch(/\p{Cc}/u);
      }
    }),
  );
});
