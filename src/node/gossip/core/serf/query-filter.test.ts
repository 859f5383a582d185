import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hasMatch } from './query-filter.ts';

describe('hasMatch', () => {
  it.each([
    ['web', 'my-web-1', true],
    ['^web$', 'my-web', false],
    ['^web-[0-9]+$', 'web-42', true],
    ['^web-\\d{2,3}$', 'web-1', false],
    ['^(eu|us)-(?:east|west)$', 'us-west', true],
    ['^(eu|us)-east$', 'as-east', false],
    ['a.c', 'abc', true],
    ['a\\.c', 'abc', false],
    ['[^a-c]', 'abc', false],
    ['[]x]', ']', true],
    ['^a*?b$', 'aaab', true],
    ['(?i)^WEB$', 'web', true],
    ['', 'anything', true],
    ['x{0}', '', true],
    ['^(a?){3}$', 'aaaa', false],
    ['[[:alpha:]]', 'a', true],
    ['\\p{Greek}', 'a', false],
  ])('finds %s in %s: %s', (expression, text, expected) => {
    expect(hasMatch(expression, text)).toBe(expected);
  });

  it.each(['(', 'a**', '(?=a)', 'a{5,2}', 'a{999}', '[b-a]', 'x\\'])(
    'matches nothing with the invalid expression %s',
    (expression) => {
      expect(hasMatch(expression, 'a')).toBe(false);
    },
  );

  it('answers immediately where a backtracking engine would not return', () => {
    expect(hasMatch('^(a+)+$', `${'a'.repeat(500)}!`)).toBe(false);
    expect(hasMatch('((((x{0}){99}){99}){99}){99}', 'a')).toBe(false);
    expect(hasMatch('(((((){99}){99}){99}){99}){99}', 'a')).toBe(false);
    expect(hasMatch('((((a{99}){99}){99}){99})', 'a')).toBe(false);
    expect(hasMatch('a{0}'.repeat(5), 'a')).toBe(false);
    expect(hasMatch('a?'.repeat(300), 'a')).toBe(false);
  });

  it('agrees with JavaScript on the syntax that both have', async () => {
    const atom = fc.constantFrom('a', 'b', '.', '[ab]', '[^a]', '(a|b)', '(?:ab|)', '^', '$');
    const suffix = fc.constantFrom('', '*', '+', '?', '{2}', '{1,2}', '{0,}');
    const part = fc.tuple(atom, suffix).map(([head, tail]) => {
      return head === '^' || head === '$' ? head : head + tail;
    });
    const expressions = fc.array(part, { maxLength: 4 }).map((parts) => parts.join(''));
    const texts = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), maxLength: 6 });
    await fc.assert(
      fc.property(expressions, texts, (expression, text) => {
        expect(hasMatch(expression, text)).toBe(new RegExp(expression).test(text));
      }),
      { numRuns: 3000 },
    );
  });
});
