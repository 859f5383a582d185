import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  compilePattern,
  escapePattern,
  hasPatternCharacters,
  literalPrefix,
} from './key-pattern.ts';

const textOf = (...characters: string[]) => fc.string({ unit: fc.constantFrom(...characters) });

describe('compilePattern', () => {
  it.each([
    ['', [''], ['a']],
    ['*', ['', 'a/b', 'a\nb'], []],
    ['app', ['app'], ['apps', 'my-app', 'App', 'app\n']],
    ['*cfg*', ['cfg', 'app/cfg1'], ['cf/g']],
    ['a*a', ['aa', 'aba', 'aaa'], ['a', 'aab']],
    ['h?llo', ['hello', 'hällo', 'h😀llo', 'h\nllo'], ['hllo', 'heello']],
    ['h[ae]llo', ['hallo', 'hello'], ['hillo']],
    ['[a-c][^a-c]', ['bd', 'a😀'], ['bb', 'da', 'b']],
    ['[c-a]', ['b'], ['d']],
    ['[a-][*]', ['a*', '-*'], ['b*', 'ab']],
    ['[\\]\\-x]', [']', '-', 'x'], ['\\', 'a']],
    ['[]', [], ['', '[]']],
    ['\\*\\?\\a', ['*?a'], ['x?a']],
    ['a[b', ['a[b'], ['ab']],
    ['a\\', ['a\\'], ['a']],
    ['a.(b|c)+$', ['a.(b|c)+$'], ['axb']],
  ])('%j matches %j and not %j', (pattern, matching, others) => {
    expect([...matching, ...others].filter(compilePattern(pattern))).toEqual(matching);
  });

  it('supports case-insensitive matching', () => {
    const matches = compilePattern('*ÄΣ[a-c]', { ignoreCase: true });
    expect(['xäσB', 'Äςa', 'aσb'].filter(matches)).toEqual(['xäσB', 'Äςa']);
  });

  it('agrees with a backtracking regular expression', async () => {
    await fc.assert(
      fc.property(textOf('a', 'b', '*', '*', '?'), textOf('a', 'b'), (pattern, key) => {
        const expression = new RegExp(`^${pattern.replaceAll('?', '.').replaceAll('*', '.*')}$`);
        expect(compilePattern(pattern)(key)).toBe(expression.test(key));
      }),
      { numRuns: 1000 },
    );
  });

  it('terminates on a pattern that causes catastrophic backtracking', () => {
    expect(compilePattern(`${'*a'.repeat(500)}b`)('a'.repeat(4096))).toBe(false);
  });
});

describe('literalPrefix', () => {
  it.each([
    ['app/*/x', false, 'app/'],
    ['a\\*b?', false, 'a*b'],
    ['a[bc]', false, 'a'],
    ['a[b', false, 'a[b'],
    ['ä\ufffdb', false, 'ä'],
    ['/12/app*', true, '/12/'],
    ['/ä', true, '/'],
  ])('of %j, ignoring case: %j, is %j', (pattern, ignoreCase, prefix) => {
    expect(literalPrefix(pattern, { ignoreCase })).toBe(prefix);
  });
});

describe('escapePattern', () => {
  it('gives a pattern that is all literal', async () => {
    await fc.assert(
      fc.property(textOf('a', '*', '?', '[', ']', '\\', '^', '-'), (text) => {
        expect(literalPrefix(escapePattern(text))).toBe(text);
        expect([text, `${text}a`].filter(compilePattern(escapePattern(text)))).toEqual([text]);
      }),
    );
  });
});

describe('hasPatternCharacters', () => {
  it('finds stars, question marks and brackets', () => {
    expect(['a*', 'a?', '[a]', 'a/b-c.d', 'a\\b'].filter(hasPatternCharacters)).toEqual([
      'a*',
      'a?',
      '[a]',
    ]);
  });
});
