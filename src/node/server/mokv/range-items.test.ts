import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { anyItems } from '../../../../test/support/kv/any-items.ts';
import { prefixBytes } from '../../../api/message-frame.ts';
import { keysService } from '../../../api/services.ts';
import { RangeItems } from './range-items.ts';
import { entryMessage, keyMessage } from './responses.ts';

it('encodes items as the generated code does', async () => {
  const clock = { timeMs: 1000 };
  const { responseSerialize } = keysService.range;
  const requests = fc.record({ keysOnly: fc.boolean(), authors: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(anyItems, { maxLength: 3 }), requests, (chunks, request) => {
      const encoder = new RangeItems(request, clock);
      for (const entries of chunks.map((chunk) => chunk.entries())) {
        const cursor = entries.cursor();
        for (let at = 0; at < entries.length; at += 1) encoder.add(cursor.moveTo(at));
        const items = [...entries].map((entry) => ({
          ...(request.keysOnly ? keyMessage : entryMessage)(...entry, clock),
          ...(!request.authors && { author: null }),
        }));
        const encoded = encoder.take(responseSerialize({ last: true }));
        expect(encoded.toString('hex', prefixBytes)).toBe(
          responseSerialize({ items, last: true }).toString('hex'),
        );
      }
    }),
  );
});
