import { expect, it } from 'vitest';
import type { Scope } from '../../../trees/revert/reversal.ts';
import { suggestCommand } from './revert-output.ts';

it.each<[Scope, string]>([
  [{ key: 'app/a', range: {} }, 'mokv revert a --undo 7'],
  [{ range: { prefix: 'web/' } }, "mokv revert --prefix '~/web/' --undo 7"],
  [{ range: {} }, 'cd; mokv revert --undo 7; cd -'],
])('a hint for %j covers the same keys in a folder', (scope, line) => {
  const folder = { prefix: 'app/', previous: '', isTyped: true, change: () => undefined };
  expect(suggestCommand({ folder }, 'revert', scope, { undo: 7 })).toBe(line);
});
