import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { KeySource, keyAt } from './key-source.ts';
import { MessageTemplate, placeholderKey } from './message-template.ts';

it('replaces only the keys in a message', () => {
  const template = new MessageTemplate(`a ${placeholderKey} b ${placeholderKey}`);
  const keys = new KeySource(11, 'ascending');
  const messages = Array.from({ length: 7 }, () => `${template.filled(keys)}`);
  expect(messages.slice(4)).toEqual([
    `a ${keyAt(8)} b ${keyAt(9)}`,
    `a ${keyAt(10)} b ${keyAt(0)}`,
    `a ${keyAt(1)} b ${keyAt(2)}`,
  ]);
});

it('draws every key before repeating any', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 500 }), (length) => {
      const keys = new KeySource(length, 'scattered');
      const drawn = Array.from({ length }, () => keys.next());
      expect(drawn.sort((a, b) => a - b)).toEqual(Array.from({ length }, (_, at) => at));
    }),
  );
});
