import { expect, it } from 'vitest';
import { parseYaml } from './parse-yaml.ts';

it('keeps every scalar as it is written', () => {
  const text = 'a: 007\nb: !!int 5\nc: "null"\nd: # none\ne: "\\ud83d\\ude00"\nf: Note:\u00A0x\n';
  expect(parseYaml(text, 'it')).toEqual({
    ...{ a: '007', b: '5', c: 'null', d: '', e: '😀', f: 'Note:\u00A0x' },
  });
});

it.each([
  ['{"a": "1",\n "b": "x\\ud83d"}', 'line 2, column 7: \\ud83d is half of a character'],
  ['{"\\ude00": "1"}', 'line 1, column 2: \\ude00 is half of a character'],
  ['{"a": null}', 'line 1, column 7: null is no value'],
  ['a: !!binary aGk=', 'the tag !!binary is not supported'],
  ['password: !secret', 'the tag !secret is not supported'],
  ['colour: #fff\nb: 1', 'line 1, column 9: a value that begins with # is a comment'],
  ['a: 1\n---\nb: 2', 'line 2, column 1: a second document starts here'],
  ['```yaml\na: 1\n```', 'line 1, column 1: ``` is the fence of Markdown'],
  ['a: 1\nb:\u00A02\nc: 3', 'line 2, column 3: a no-break space'],
  ['a:\n\u00A0\u00A0b: 2', 'line 2, column 1: a no-break space'],
  ['a:\n  - b:\u00A01\n    c: 2', 'line 2, column 7: a no-break space'],
  ['a: *b', 'it is malformed: Unresolved alias'],
])('refuses %j', (text, message) => {
  expect(() => parseYaml(text, 'it')).toThrow(
    expect.objectContaining({ code: 'USAGE', message: expect.stringContaining(message) }),
  );
});
