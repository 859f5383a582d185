import { expect, it } from 'vitest';
import { parseRequestId } from './write-options.ts';

it.each([
  ['job', 'job', 1],
  ['job/7', 'job', 7],
  ['a/b/7', 'a/b', 7],
  ['a/b', 'a/b', 1],
  ['a/0', 'a/0', 1],
  ['/7', '/7', 1],
])('reads %s', (text, client, sequence) => {
  expect(parseRequestId(text)).toEqual({ client, sequence });
});

it.each(['', 'é'.repeat(33)])('rejects "%s"', (text) => {
  expect(() => parseRequestId(text)).toThrowError('Expected CLIENT/NUMBER or a name');
});
