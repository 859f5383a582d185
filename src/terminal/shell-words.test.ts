import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hasBareJson, joinCommands, splitText } from './shell-words.ts';

describe('splitText', () => {
  it.each<[text: string, commands: string[][]]>([
    ['', [[]]],
    ['get a', [['get', 'a']]],
    ['  get\t a  ', [['get', 'a']]],
    [
      'get a; list b/',
      [
        ['get', 'a'],
        ['list', 'b/'],
      ],
    ],
    ['get a;;;', [['get', 'a'], []]],
    ['get a\nget b\n', [['get', 'a'], ['get', 'b'], []]],
    ["set k 'a b;c#d'", [['set', 'k', 'a b;c#d']]],
    ['set k "a\\n\\"b\\" \\d \\\\"', [['set', 'k', 'a\n"b" \\d \\']]],
    ['set k a\\ b\\;', [['set', 'k', 'a b;']]],
    ['set k "a\nb"', [['set', 'k', 'a\nb']]],
    ["set k ''", [['set', 'k', '']]],
    ['set k a\'b\'"c"', [['set', 'k', 'abc']]],
    ['# nothing', [[]]],
    [
      'get a # b; get c\nget d',
      [
        ['get', 'a'],
        ['get', 'd'],
      ],
    ],
    ['get a#b', [['get', 'a#b']]],
    ['get \\\n a', [['get', 'a']]],
    ['set k {"a":1}', [['set', 'k', '{a:1}']]],
    ['set schlüssel 値', [['set', 'schlüssel', '値']]],
  ])('%j', (text, commands) => {
    expect(valuesOf(text)).toEqual(commands);
    expect(splitText(text).open).toBe(undefined);
  });

  it.each([
    ["set k 'a", "'"],
    ['set k "a', '"'],
    ['set k "a\\', '"'],
    ['set k a\\', '\\'],
    ["get a; set k 'b;", "'"],
  ])('%j is not closed', (text, open) => {
    expect(splitText(text).open).toBe(open);
  });

  it('reports the offsets of each word', () => {
    expect(splitText('get  "a b').commands).toEqual([
      [
        { value: 'get', start: 0, end: 3 },
        { value: 'a b', start: 5, end: 9 },
      ],
    ]);
  });

  it('round-trips arbitrary words', async () => {
    const words = fc.array(fc.array(fc.string({ unit: 'binary' }), { minLength: 1 }), {
      minLength: 1,
    });
    await fc.assert(
      fc.property(words, (commands) => {
        const line = joinCommands(commands);
        expect(line).not.toContain('\n');
        expect(valuesOf(line)).toEqual(commands);
      }),
    );
  });
});

function valuesOf(text: string): string[][] {
  return splitText(text).commands.map((words) => words.map(({ value }) => value));
}

it.each([
  ['set k {"a":1}; set l {"b":2}', true],
  ['set k {\n  "a": [1]\n} --ttl 5s', true],
  ['set k [\n1\n]', true],
  ['set k [1]\nset l [2]', false],
  ['set k {}', false],
  [`set k '{\n"a": 1}'`, false],
])('finds unquoted JSON in %j: %s', (text, isFound) => {
  expect(hasBareJson(text, splitText(text).commands)).toBe(isFound);
});
