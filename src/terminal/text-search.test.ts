import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { plain, textOf } from './styled-text.ts';
import { widthOf } from './terminal-text.ts';
import { clipAround, findMatches, highlightMatches, searchPattern } from './text-search.ts';
import { wrapSpans } from './value-lines.ts';

it('finds and marks each match once, wherever the lines wrap', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 4, max: 40 }), (width) => {
      const lines = ['  x A.b(c)a.b(c) aXb(c) a.b', '(c) a.b(c)'].flatMap((text) =>
        wrapSpans(plain(text), { width, charset: 'unicode' }),
      );
      const matches = findMatches(lines, searchPattern('a.b(c)', 'unicode'));
      const marked = highlightMatches(lines, matches, 0);
      const textIn = (tone: string): string =>
        textOf(marked.flat().filter((span) => span.tone === tone));
      expect([matches.length, textIn('current'), textIn('match')]).toEqual([
        3,
        'A.b(c)',
        'a.b(c)a.b(c)',
      ]);
      expect(marked.map(textOf)).toEqual(lines.map(textOf));
    }),
  );
});

it('keeps the match in shortened text', async () => {
  const side = fc.string({
    unit: fc.constantFrom('a', '/', '漢', '😀'),
    maxLength: 40,
    size: 'max',
  });
  await fc.assert(
    fc.property(side, side, fc.integer({ min: 8, max: 30 }), (before, after, width) => {
      const stretch = { start: before.length, end: before.length + 6 };
      const shown = clipAround(`${before}needle${after}`, stretch, width, 'unicode');
      expect(shown).toContain('needle');
      expect(widthOf(shown)).toBeLessThanOrEqual(width);
    }),
  );
});
