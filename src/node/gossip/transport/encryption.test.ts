import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decrypt, encrypt, encryptionOverheadBytes } from './encryption.ts';

const keys = [16, 24, 32].map((length) => Buffer.alloc(length, length));
const header = Buffer.from('header');
const plain = Buffer.from('the message');

describe('encrypt and decrypt', () => {
  it.each(keys)('round-trip a message with each key length: %#', (key) => {
    const frame = encrypt(key, plain, header);
    expect(frame).toHaveLength(plain.length + encryptionOverheadBytes);
    expect(frame[0]).toBe(1);
    expect(decrypt(keys, frame, header)).toEqual(plain);
  });

  it('never use a nonce twice', () => {
    const [key = Buffer.alloc(16)] = keys;
    const frames = Array.from({ length: 1000 }, () => encrypt(key, plain, header).toString('hex'));
    expect(new Set(frames.map((frame) => frame.slice(2, 26))).size).toBe(1000);
  });

  it('reject a wrong key, a wrong header and any modified byte', () => {
    const [key = Buffer.alloc(16)] = keys;
    const frame = encrypt(key, plain, header);
    expect(decrypt([Buffer.alloc(16, 99)], frame, header)).toBeUndefined();
    expect(decrypt([key], frame, Buffer.from('green'))).toBeUndefined();
    for (let at = 0; at < frame.length; at += 1) {
      const changed = Buffer.from(frame);
      changed[at] = (changed[at] ?? 0) ^ 1;
      expect(decrypt([key], changed, header)).toBeUndefined();
    }
  });

  it('reject random bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 100 }), fc.nat(2), (noise, version) => {
        expect(decrypt(keys, Buffer.concat([Buffer.of(version), noise]), header)).toBeUndefined();
        expect(decrypt(keys, noise, header)).toBeUndefined();
      }),
      { numRuns: 300 },
    );
  });
});
