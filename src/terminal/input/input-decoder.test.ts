import { expect, it, vi } from 'vitest';
import { InputDecoder } from './input-decoder.ts';

it.each([1, 2, 3, 5, 7])('finds the end of a paste that arrives in pieces of %i', (size) => {
  const decoder = new InputDecoder();
  const text = 'one\r\x1b[201two\x1b[20';
  const pieces = `${text}\x1b[201~x`.match(new RegExp(`.{1,${size}}`, 'gs')) ?? [];
  const inputs = ['\x1b[200~', ...pieces].flatMap((piece) => decoder.push(piece));
  expect(inputs).toEqual([{ type: 'paste', text }, 'x']);
});

it('does not search a long paste again for each read', () => {
  const decoder = new InputDecoder();
  const chunk = 'x'.repeat(1000);
  using indexOf = vi.spyOn(String.prototype, 'indexOf');
  const inputs = ['\x1b[200~', ...Array(100).fill(chunk), '\x1b[201~'].flatMap((one) =>
    decoder.push(one),
  );
  expect(indexOf.mock.contexts.join('').length).toBeLessThan(200 * chunk.length);
  expect(inputs).toEqual([{ type: 'paste', text: chunk.repeat(100) }]);
});
