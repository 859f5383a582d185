import { expect, it } from 'vitest';
import { parseExactJson, parseJson } from './json.ts';

const id = '7587848875321573889';

it('converts long numbers at any depth, and leaves strings with the same digits', () => {
  const text = `{"${id}":"${id}","a":[1,{"b":-${id}},"\\"${id}",null],"c":${id}}`;
  expect(parseExactJson(text, BigInt)).toEqual({
    [id]: id,
    a: [1, { b: -BigInt(id) }, `"${id}`, null],
    c: BigInt(id),
  });
});

it.each([`{${id}:1}`, `0${id}`])('rejects %s, which quoting the number would repair', (text) => {
  expect(parseExactJson(text, BigInt)).toBeUndefined();
});

it.each([
  ['{"a": x}', '6 (line 1 column 7)'],
  ['[1,\n 2,]', '7 (line 2 column 4)'],
  ['{"a": trux, "b": y}', '9 (line 1 column 10)'],
])('locates the unexpected character in %j', (text, position) => {
  expect(() => parseJson(text)).toThrow(`Unexpected character in JSON at position ${position}`);
});
