import { expect, it } from 'vitest';
import { pastedLines } from './paste.ts';

it.each([
  ['get a\n', 'get a'],
  ['get a\r\nset k "b\rc"\r\n\r\n', 'get a\nset k "b\nc"'],
  ['a\tb\n\nc', 'a\tb\n\nc'],
])('pastes %j as the lines %j', (text, lines) => {
  expect(pastedLines(text)).toBe(lines);
});
