import fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseKeys } from './key-press.ts';

const answers = [
  '\x1b[?1;2c',
  '\x1b[>84;0;0c',
  '\x1b[24;80R',
  '\x1b]11;rgb:0000/0000/0000\x07',
  '\x1b]10;rgb:ffff/ffff/ffff\x1b\\',
  '\x1bP1$r2 q\x1b\\',
  '\x1b[<0;10;5m',
  '\x1b[I',
  '\x1bOP',
  '\x1b[[A',
];

function namesOf(...chunks: readonly string[]): readonly unknown[] {
  let rest = '';
  return chunks.flatMap((chunk) => {
    const parsed = parseKeys(rest + chunk);
    rest = parsed.rest;
    return parsed.presses;
  });
}

it.each([
  ['jé😀', ['j', 'é', '😀']],
  ['\x1b[A\x1bOB\x1b[6~\x1b[Z', ['up', 'down', 'pageDown', 'shift-tab']],
  ['a\r\x04\x7f\x1b[3~', ['a', 'enter', 'ctrl-d', 'backspace', 'delete']],
  ['\x1b:\x1b\x1b[A', ['escape', ':', 'escape', 'up']],
])('%j is %j', (text, names) => {
  expect(namesOf(text)).toEqual(names);
});

it('never parses part of a terminal reply as a key, however it is split', () => {
  fc.assert(
    fc.property(fc.array(fc.constantFrom(...answers)), fc.nat(), (sent, cut) => {
      const text = `a${sent.join('')}b`;
      const at = cut % text.length;
      expect(namesOf(text.slice(0, at), text.slice(at))).toEqual(['a', 'b']);
    }),
  );
});
