import fc from 'fast-check';
import { expect, it } from 'vitest';
import { keysService } from '../../../api/services.ts';
import { byteStringOf, byteStringOfText } from '../../../shared/byte-string.ts';
import { RangeItems } from './range-items.ts';
import { entryMessage, keyMessage } from './response-of-outcome.ts';

it('encodes items as the generated code does', () => {
  const bytes = fc.uint8Array({ maxLength: 200, size: 'max' }).map(byteStringOf);
  const key = fc.oneof(bytes, fc.string({ unit: 'grapheme' }).map(byteStringOfText));
  const number = fc.oneof(fc.nat(200), fc.maxSafeNat());
  const item = fc.record({
    value: bytes,
    createRevision: number,
    modRevision: number,
    version: number,
    expiresAtMs: fc.constantFrom(0, 0, 9000),
    leaseId: fc.constantFrom(0, 0, 7),
  });
  const clock = { timeMs: 1000 };
  const chunks = fc.array(fc.array(fc.tuple(key, item)), { maxLength: 3 });
  fc.assert(
    fc.property(chunks, fc.boolean(), (all, keysOnly) => {
      const encoder = new RangeItems({ keysOnly }, clock);
      for (const entries of all) {
        for (const entry of entries) encoder.add(...entry);
        const items = entries.map((entry) =>
          (keysOnly ? keyMessage : entryMessage)(...entry, clock),
        );
        const generated = keysService.range.responseSerialize({ items });
        expect(encoder.take().toString('hex')).toBe(generated.toString('hex'));
      }
    }),
  );
});
