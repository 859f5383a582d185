import { crc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes, encode, struct, uint } from '../../../shared/msgpack/codec.ts';
import { compress, compressLzw } from './compression.ts';
import { encrypt } from './encryption.ts';
import { Keyring } from './keyring.ts';
import {
  decodeCompound,
  decodePacket,
  encodeCompound,
  encodePacket,
  packetOverheadBytes,
} from './packet.ts';

const none = Buffer.alloc(0);
const blue = Buffer.from('blue');
const key = Buffer.alloc(16, 1);
const plain = undefined;
const encrypted = new Keyring([key]);
const message = Buffer.from('0b81a55365714e6f05', 'hex');

const compressed = (body: Uint8Array) =>
  Buffer.concat([
    Buffer.of(9),
    encode(struct({ Algo: uint, Buf: bytes }), { Algo: 0, Buf: compressLzw(body) }),
  ]);
const checked = (body: Uint8Array) => {
  const header = Buffer.alloc(5, 12);
  header.writeUInt32BE(crc32(body), 1);
  return Buffer.concat([header, body]);
};

describe('a packet', () => {
  it.each([
    ['plain', plain],
    ['encrypted', encrypted],
  ])('round-trips when it is %s', async (_, keyring) => {
    const parts = fc.array(fc.uint8Array({ minLength: 1, maxLength: 300 }), {
      minLength: 1,
      maxLength: 40,
    });
    await fc.assert(
      fc.property(parts, (bodies) => {
        const messages = bodies.map((body) => Buffer.concat([Buffer.of(8), body]));
        const decoded = decodePacket(encodePacket(messages, keyring), keyring);
        expect(decoded).toMatchObject({ messages, refusal: undefined });
      }),
      { numRuns: 30 },
    );
  });

  it('grows by exactly packetOverheadBytes', () => {
    const noise = Buffer.from([8, 200, 1, 77, 3, 99]);
    for (const keyring of [plain, encrypted]) {
      const packet = encodePacket([noise], keyring);
      expect(packet.length).toBe(noise.length + packetOverheadBytes(keyring));
    }
  });

  it('is compressed only when it becomes smaller', () => {
    expect(encodePacket([message], plain)).toEqual(message);
    expect(encodePacket([Buffer.alloc(500, 8)], plain).length).toBeLessThan(100);
  });

  it.each([
    ['an empty packet', none, plain, 'empty'],
    ['an unexpected label', Buffer.from('f404626c75650b', 'hex'), plain, 'label'],
    ['an unexpected label in an encrypted pool', Buffer.from('f404', 'hex'), encrypted, 'label'],
    ['plaintext in an encrypted pool', message, encrypted, 'encryption'],
    ['the wrong key', encrypt(Buffer.alloc(16, 2), message), encrypted, 'encryption'],
    [
      'an encrypted packet with a different label',
      encrypt(key, message, blue),
      encrypted,
      'encryption',
    ],
    [
      'a wrong checksum',
      Buffer.concat([Buffer.from('0c00000001', 'hex'), message]),
      plain,
      'checksum',
    ],
    ['a checksum without a payload', Buffer.from('0c00000000', 'hex'), plain, 'checksum'],
    ['a truncated checksum', Buffer.from('0c0000', 'hex'), plain, 'checksum'],
    ['a payload that decompresses to zero bytes', compressed(none), plain, 'empty'],
    ['a broken compressed frame', Buffer.from('0982a4416c676f00', 'hex'), plain, 'compression'],
    [
      'an unknown compression algorithm',
      Buffer.from('0982a4416c676f01a3427566a100', 'hex'),
      plain,
      'compression',
    ],
    ['a compressed frame that is empty', Buffer.from('09', 'hex'), plain, 'compression'],
    ['a bomb', compressed(Buffer.alloc(200_000)), plain, 'compression'],
    ['a type byte alone', Buffer.from('07', 'hex'), plain, 'compound'],
    ['a compound of 255 parts with no data', Buffer.from('07ff', 'hex'), plain, 'compound'],
    ['a part longer than the remaining data', Buffer.from('0701000508', 'hex'), plain, 'compound'],
  ] as const)('is dropped: %s', (_, packet, keyring, refusal) => {
    expect(decodePacket(Buffer.from(packet), keyring)).toMatchObject({ messages: [], refusal });
  });

  it('keeps the parts before a truncated one', () => {
    const compound = encodeCompound([message, message]);
    const decoded = decodePacket(compound.subarray(0, -1), plain);
    expect(decoded).toMatchObject({ messages: [message], refusal: 'compound' });
  });

  it('ignores empty parts', () => {
    const compound = Buffer.concat([
      Buffer.from('070300000009 0000'.replace(' ', ''), 'hex'),
      message,
    ]);
    expect(decodePacket(compound, plain)).toMatchObject({ messages: [message], refusal: 'empty' });
  });

  it('may have frames inside frames, as deep as any sender nests them', () => {
    const inner = encodeCompound([compressed(encodeCompound([message, message])), message]);
    const decoded = decodePacket(checked(compressed(inner)), plain);
    expect(decoded).toMatchObject({ messages: [message, message, message], refusal: undefined });
    let deep: Uint8Array = message;
    for (let depth = 0; depth < 5; depth += 1) deep = encodeCompound([deep]);
    expect(decodePacket(Buffer.from(deep), plain)).toMatchObject({
      messages: [],
      refusal: 'compound',
    });
  });

  it('stops decompressing after the first decompression bomb', () => {
    const bomb = compressed(Buffer.alloc(200_000));
    const small = compressed(message);
    expect(decodePacket(encodeCompound([small, small]), plain).messages).toHaveLength(2);
    expect(decodePacket(encodeCompound([small, bomb, bomb, small]), plain)).toMatchObject({
      messages: [message],
      refusal: 'compression',
    });
  });

  it('holds at most 1,000 messages', () => {
    const many = encodeCompound(Array.from({ length: 255 }, () => message));
    const packet = encodeCompound(Array.from({ length: 5 }, () => many));
    const decoded = decodePacket(packet, plain);
    expect(decoded.messages).toHaveLength(1024);
    expect(decoded.refusal).toBe('tooManyMessages');
  });
});

describe('encodeCompound', () => {
  it('rejects more parts than the count byte can hold, and empty parts', () => {
    const parts = Array.from({ length: 256 }, () => message);
    expect(() => encodeCompound(parts)).toThrow('too many parts in a compound message: 256');
    expect(() => encodeCompound([none])).toThrow('must be non-empty and within the size limit');
    expect(() => encodePacket([none], plain)).toThrow('a message must not be empty');
    expect(decodeCompound(encodeCompound(parts.slice(1))).parts).toHaveLength(255);
  });
});

describe('compress', () => {
  it('does not compress large messages, which would block the event loop', () => {
    const large = Buffer.alloc(300_000);
    expect(compress(large)).toBe(large);
    expect(compress(large.subarray(0, 200_000)).length).toBeLessThan(1000);
  });
});
