import { expect, it } from 'vitest';
import { changedPart, previewText } from './value-preview.ts';

function value(text: string | Uint8Array, sizeBytes?: number) {
  const head = typeof text === 'string' ? new TextEncoder().encode(text) : text;
  return { head, sizeBytes: sizeBytes ?? head.length };
}

it('previewText shows text on one line, and only the size of binary values', () => {
  expect(previewText(value('a\nb'))).toBe('a b');
  expect(previewText(value(Uint8Array.of(0xff)))).toBe('1 byte (binary)');
});

it.each([
  ['{"host":"db.internal","pool":80}', '{"host":"db.internal","pool":20}', '..."pool":80}'],
  [`${'€'.repeat(20)}b`, `${'€'.repeat(20)}a`, '...€€€€€b'],
  ['short 2', 'short 1', 'short 2'],
  ['x'.repeat(20), 'x'.repeat(20), '(value unchanged)'],
])('changedPart shows %j after %j as %j', (after, before, shown) => {
  expect(previewText(changedPart(value(after), value(before)))).toBe(shown);
});

it('changedPart does not call a truncated value unchanged', () => {
  const start = value('x'.repeat(20), 100);
  expect(previewText(changedPart(start, start))).toBe('(first 20 B unchanged)');
});
