import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { clip, padTo, printable, widthOf, wrapLine } from './terminal-text.ts';

const anyText = fc.string({ unit: 'binary' });
const charset = fc.constantFrom('unicode' as const, 'ascii' as const);

describe('printable', () => {
  it.each([
    ['\x1b[31mred', 'unicode', '\\x1b[31mred'],
    ['a\u202eb', 'unicode', 'a\\u202eb'],
    ['値', 'unicode', '値'],
    ['値 é', 'ascii', '\\u5024 \\u00e9'],
    ['👨\u200d👩', 'unicode', '👨\\u200d👩'],
    ['❤\ufe0f', 'unicode', '❤\\ufe0f'],
    ['\u2028', 'unicode', '\\u2028'],
  ] as const)('gives %j in %s as %j', (text, of, shown) => {
    expect(printable(text, of)).toBe(shown);
  });

  it('leaves no control or bidirectional characters', async () => {
    await fc.assert(
      fc.property(anyText, charset, (text, of) => {
        const shown = printable(text, of);
        expect(shown).not.toMatch(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Variation_Selector}]/u);
        if (of === 'ascii') expect(shown).toMatch(/^[\x20-\x7e]*$/);
      }),
    );
  });
});

describe('clip and padTo', () => {
  it.each([
    ['hello', 5, 'hello', 'hello'],
    ['hello', 4, 'hel…', 'hel…'],
    ['値値', 3, '値…', '値…'],
    ['値値', 2, '…', '… '],
    ['hi', 4, 'hi', 'hi  '],
    ['hi', 0, '', ''],
  ])('of %j in %i cells give %j and %j', (text, width, clipped, padded) => {
    expect([clip(text, width, 'unicode'), padTo(text, width, 'left', 'unicode')]).toEqual([
      clipped,
      padded,
    ]);
  });

  it('never exceed the width, and padTo fills it exactly', async () => {
    await fc.assert(
      fc.property(anyText, fc.nat(60), charset, (text, width, of) => {
        const shown = printable(text, of);
        expect(widthOf(clip(shown, width, of))).toBeLessThanOrEqual(width);
        expect(widthOf(padTo(shown, width, 'right', of))).toBe(width);
      }),
    );
  });
});

it('wraps a text without losing any of it', async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: 'grapheme', maxLength: 200 }),
      fc.integer({ min: 4, max: 40 }),
      (raw, width) => {
        const text = printable(raw, 'unicode');
        const lines = wrapLine(text, width);
        expect(lines.join('')).toBe(text);
        expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(width);
      },
    ),
  );
});
