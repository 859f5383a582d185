import { expect, it } from 'vitest';
import { legacyRulesCover } from './restricted-range.ts';

const all = 'p, u, *, consume';

it.each([
  [[all, 'g, u, role', 'p, u, b/*, consume, deny', 'p, u, a/x, produce, deny'], 'a/', true],
  [['p, "u, v", "a,""/*", consume'], 'a,"/', true],
  [['p, u, a/x/*, consume', 'p, u, a/, consume', 'p, u, *, produce'], 'a/', false],
  [[all, 'p, u, a/secret, consume, deny'], 'a/', false],
  [[all, 'p, u, a*, consume, deny'], 'a/', false],
])('rules %j cover all of %s: %s', (rules, prefix, isWhole) => {
  expect(legacyRulesCover(rules, prefix)).toBe(isWhole);
});
