import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { byteStringOfText, textOf } from '../keys/byte-string.ts';
import { compilePattern } from '../keys/key-pattern.ts';
import { builtInGuards } from './guard.ts';
import { GuardIndex } from './guard-index.ts';

const textFrom = (...parts: string[]) =>
  fc.array(fc.constantFrom(...parts), { minLength: 1, maxLength: 5 }).map((all) => all.join(''));

it('finds the same guards as testing each one, for keys as text and as bytes', async () => {
  const name = fc.oneof(
    textFrom('a', 'é', '😀', '/').map((text) => `${text}/`),
    textFrom('a', 'é', '😀', '/a', '*', '?', '[aé]', '\\*'),
  );
  const key = textFrom('a', 'A', 'é', '😀', '/', '*');
  let found = 0;
  await fc.assert(
    fc.property(fc.uniqueArray(name, { minLength: 10 }), key, (names, text) => {
      const guards = names.map((one) => ({ name: one }));
      const expected = names.filter((one) => compilePattern(one.replace(/\/$/, '/*'))(text));
      const ofBytes = new GuardIndex(guards, { encode: byteStringOfText, decode: textOf });
      for (const matches of [
        new GuardIndex(guards).find(text),
        ofBytes.find(byteStringOfText(text)),
      ])
        expect(matches.map((one) => one.name).sort()).toEqual(expected.sort());
      found += expected.length;
    }),
    { numRuns: 500 },
  );
  expect(found).toBeGreaterThan(0);
});

it('ignores case only for built-in guards', () => {
  const index = new GuardIndex([...builtInGuards, { name: '*dsn' }]);
  const count = (key: string) => index.find(key).length;
  expect(['app/DB_PASSWORD', 'tls/Server-Key.PEM', 'app/DSN', 'app/dsn'].map(count)).toEqual([
    1, 1, 0, 1,
  ]);
});
