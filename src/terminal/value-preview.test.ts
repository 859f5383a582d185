import { expect, it } from 'vitest';
import { previewText } from './value-preview.ts';

function value(text: string | Uint8Array, sizeBytes?: number) {
  const head = typeof text === 'string' ? new TextEncoder().encode(text) : text;
  return { head, sizeBytes: sizeBytes ?? head.length };
}

it('previewText shows text on one line, and only the size of binary values', () => {
  expect(previewText(value('a\nb'))).toBe('a b');
  expect(previewText(value(Uint8Array.of(0xff)))).toBe('1 byte (binary)');
});
