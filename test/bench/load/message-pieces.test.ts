import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { encodeMessageFrame } from '../../../src/api/message-frame.ts';
import { messagesOfPieces } from './message-pieces.ts';

it('reassembles messages from arbitrary chunks', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string()), fc.array(fc.nat()), (texts, cuts) => {
      const body = Buffer.concat(texts.map((text) => encodeMessageFrame(Buffer.from(text))));
      const found: string[] = [];
      const push = messagesOfPieces((message) => found.push(message.toString()));
      const places = cuts.map((cut) => cut % (body.length + 1)).sort((a, b) => a - b);
      for (const [at, start] of [0, ...places].entries())
        push(body, start, places[at] ?? body.length);
      expect(found).toEqual(texts);
    }),
  );
});
