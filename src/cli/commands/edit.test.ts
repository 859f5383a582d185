import { expect, it } from 'vitest';
import { stripAddedNewline } from './edit.ts';

it.each([
  ['5', '5\n', '5'],
  ['a\nb', 'a\nc\n', 'a\nc'],
  ['5', '6\n\n', '6\n'],
  ['5', '6', '6'],
  ['5\n', '6\n', '6\n'],
  ['', '6\n', '6'],
  ['', 'a\nb\n', 'a\nb\n'],
])('%j, saved as %j, becomes %j', (before, saved, value) => {
  expect(stripAddedNewline(Buffer.from(before), Buffer.from(saved))).toEqual(Buffer.from(value));
});
