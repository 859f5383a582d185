import { deflateSync, gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MokvError } from '../../../shared/errors.ts';
import { decompressMessage, type Frame, FrameReader, frameResponse } from './message-frames.ts';

const messageBytesMax = 100;

describe('FrameReader', () => {
  it('reassembles messages regardless of chunk boundaries', async () => {
    const message = fc.uint8Array({ maxLength: messageBytesMax });
    const cuts = fc.array(fc.integer({ min: 1, max: 30 }), { minLength: 1, maxLength: 50 });
    await fc.assert(
      fc.property(fc.array(message, { maxLength: 5 }), cuts, (messages, lengths) => {
        const bytes = Buffer.concat(messages.map((one) => frameResponse(one)));
        const found = readInPieces(bytes, lengths);
        expect(found).toEqual(
          messages.map((one) => ({ isCompressed: false, bytes: Buffer.from(one) })),
        );
      }),
    );
  });

  it('detects a compressed message', () => {
    const reader = new FrameReader(messageBytesMax);
    reader.push(Buffer.from('01000000027879', 'hex'));
    expect(reader.take()).toEqual({ isCompressed: true, bytes: Buffer.from('xy') });
  });

  it('rejects an oversized message from its length prefix', () => {
    const reader = new FrameReader(messageBytesMax);
    reader.push(Buffer.from('0000000065', 'hex'));
    expect(() => reader.take()).toThrow(
      new MokvError('RESOURCE_EXHAUSTED', 'a message is larger than 100 bytes'),
    );
  });

  it('rejects unknown flags', () => {
    const reader = new FrameReader(messageBytesMax);
    reader.push(frameWithFlags(2));
    expect(() => reader.take()).toThrow(new MokvError('INTERNAL', 'invalid message flags 2'));
  });

  it('does not overwrite earlier messages when more data arrives', () => {
    const reader = new FrameReader(messageBytesMax);
    const [a, b] = [frameResponse(Buffer.from('aaaa')), frameResponse(Buffer.from('bbbb'))];
    for (const byte of a.subarray(0, 6)) reader.push(Buffer.of(byte));
    reader.push(Buffer.concat([a.subarray(6), b.subarray(0, 3)]));
    const first = reader.take();
    for (const byte of b.subarray(3)) reader.push(Buffer.of(byte));
    const second = reader.take();
    expect([first, second].map((frame) => frame?.bytes.toString())).toEqual(['aaaa', 'bbbb']);
  });

  it('buffers at most twice the size of a message sent one byte at a time', () => {
    const reader = new FrameReader();
    const message = frameResponse(Buffer.alloc(1024 * 1024, 7));
    const before = process.memoryUsage().arrayBuffers;
    for (let at = 0; at < message.length - 1; at += 1) {
      reader.push(message.subarray(at, at + 1));
      reader.take();
    }
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(8 * 1024 * 1024);
    reader.push(message.subarray(-1));
    expect(reader.take()?.bytes.equals(message.subarray(5))).toBe(true);
  });

  it('is empty when no partial message remains', () => {
    const reader = new FrameReader(messageBytesMax);
    const [first = 0, ...rest] = frameResponse(Buffer.from('a'));
    expect(reader.isEmpty).toBe(true);
    reader.push(Buffer.of(first));
    expect(reader.take()).toBeUndefined();
    expect(reader.isEmpty).toBe(false);
    reader.push(Buffer.from(rest));
    reader.take();
    expect(reader.isEmpty).toBe(true);
  });
});

describe('frameResponse', () => {
  it('rejects a response above the client size limit', () => {
    expect(() => frameResponse(Buffer.alloc(5 * 1024 * 1024))).toThrow(
      new MokvError('RESOURCE_EXHAUSTED', 'the response is larger than 4259840 bytes'),
    );
  });
});

describe('decompressMessage', () => {
  const text = Buffer.from('a'.repeat(50));

  it('reads gzip and deflate', async () => {
    expect(await decompressMessage(gzipSync(text), 'gzip', messageBytesMax)).toEqual(text);
    expect(await decompressMessage(deflateSync(text), 'deflate', messageBytesMax)).toEqual(text);
  });

  it.each([
    ['a compressed message with identity encoding', 'identity', text, 'INTERNAL'],
    ['an unsupported encoding', 'br', text, 'UNIMPLEMENTED'],
    ['no encoding', undefined, text, 'INTERNAL'],
    ['corrupt data', 'gzip', text, 'INTERNAL'],
    [
      'a message that decompresses beyond the limit',
      'gzip',
      gzipSync(Buffer.alloc(101)),
      'RESOURCE_EXHAUSTED',
    ],
  ])('rejects %s', async (_, encoding, bytes, code) => {
    await expect(decompressMessage(bytes, encoding, messageBytesMax)).rejects.toMatchObject({
      code,
    });
  });
});

function frameWithFlags(flags: number): Buffer {
  const frame = frameResponse(Buffer.from('a'));
  frame.writeUInt8(flags, 0);
  return frame;
}

function readInPieces(bytes: Buffer, lengths: readonly number[]): Frame[] {
  const reader = new FrameReader(messageBytesMax);
  const found: Frame[] = [];
  for (let at = 0, piece = 0; at < bytes.length; piece += 1) {
    const end = at + (lengths[piece % lengths.length] ?? 1);
    reader.push(bytes.subarray(at, end));
    for (let frame = reader.take(); frame !== undefined; frame = reader.take()) found.push(frame);
    at = end;
  }
  return found;
}
