import { expect, it } from 'vitest';
import { isPlainWord, quoteOrPlaceholder } from './shell-word.ts';

it.each([
  ['jobs/1', 'jobs/1'],
  ['$(reboot)', "'$(reboot)'"],
  ["\\';reboot", "''\\\\''\\'';reboot'"],
  ['a\nb', 'KEY'],
  ['--all', 'KEY'],
])('%j is pasted as %s', (text, word) => {
  expect(quoteOrPlaceholder(text, 'KEY')).toBe(word);
});

it('does not treat flags, expansions or hidden characters as plain words', () => {
  const words = ['cfg/é=1', 'a-b', '--all', '=ls', 'a b', '$a', 'a\u202e', 'a\ufffd', 'a\x1b'];
  expect(words.filter(isPlainWord)).toEqual(['cfg/é=1', 'a-b']);
});
