import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeMessageFrame, MessageSplitter } from './message-frame.ts';

describe('MessageSplitter', () => {
  it('reassembles messages from frames split at any offset', async () => {
    const messages = fc.array(fc.uint8Array({ maxLength: 40 }), { maxLength: 12 });
    const cuts = fc.array(fc.integer({ min: 1, max: 30 }), { minLength: 1 });
    await fc.assert(
      fc.property(messages, cuts, (sent, lengths) => {
        const received: string[] = [];
        const splitter = new MessageSplitter((message) => received.push(hex(message)));
        for (const piece of cut(Buffer.concat(sent.map(encodeMessageFrame)), lengths))
          splitter.push(piece);
        expect(received).toEqual(sent.map(hex));
        expect(splitter.isBetweenMessages).toBe(true);
      }),
    );
  });

  it('detects a response that ends mid-message', () => {
    const splitter = new MessageSplitter(() => undefined);
    splitter.push(encodeMessageFrame(Buffer.from('abc')).subarray(0, 7));
    expect(splitter.isBetweenMessages).toBe(false);
  });

  it('rejects a compressed message', () => {
    const frame = encodeMessageFrame(Buffer.from('abc'));
    frame[0] = 1;
    const splitter = new MessageSplitter(() => undefined);
    expect(() => splitter.push(frame)).toThrow(
      new RangeError('compressed messages are not supported'),
    );
  });
});

function cut(bytes: Buffer, lengths: readonly number[]): Buffer[] {
  const pieces: Buffer[] = [];
  for (let at = 0, turn = 0; at < bytes.length; turn += 1) {
    const end = at + (lengths[turn % lengths.length] ?? 1);
    pieces.push(bytes.subarray(at, end));
    at = end;
  }
  return pieces;
}

function hex(message: Uint8Array): string {
  return Buffer.from(message).toString('hex');
}
