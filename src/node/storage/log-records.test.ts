import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Entry, entryTypes, noBytes } from '../raft/entry.ts';
import { decodeHead, decodeRecord, encodeHead, encodeRecord, type Head } from './log-records.ts';

const buffers = (maxLength: number): fc.Arbitrary<Buffer> =>
  fc.uint8Array({ minLength: 1, maxLength }).map((bytes) => Buffer.from(bytes));
const buffersOrNone = (maxLength: number): fc.Arbitrary<Uint8Array> =>
  fc.oneof(fc.constant(noBytes), buffers(maxLength));
const entries: fc.Arbitrary<Entry> = fc.record({
  index: fc.maxSafeNat().map((index) => Math.max(1, index)),
  term: fc.maxSafeNat(),
  type: fc.constantFrom(...Object.values(entryTypes)),
  data: buffers(80),
  extensions: buffersOrNone(20),
  appendedAt: buffersOrNone(15),
});

const chains = fc.integer({ min: 0, max: 0xffffffff });

describe('a log record', () => {
  it('round-trips with the same chain value', async () => {
    await fc.assert(
      fc.property(entries, chains, (entry, previousChain) => {
        const { bytes, chain } = encodeRecord(entry, previousChain);
        expect(decodeRecord(bytes, previousChain)).toEqual({ type: 'entry', entry, chain });
      }),
    );
  });

  it('is detected as corrupt after any bit flip', async () => {
    await fc.assert(
      fc.property(entries, chains, (entry, previousChain) => {
        const { bytes } = encodeRecord(entry, previousChain);
        for (let bit = 0; bit < bytes.length * 8; bit += 1) {
          const flipped = withFlippedBit(bytes, bit);
          expect(decodeRecord(flipped, previousChain).type).toBe('damaged');
        }
      }),
      { numRuns: 20 },
    );
  });

  it('is detected as corrupt after any truncation', async () => {
    await fc.assert(
      fc.property(entries, chains, (entry, previousChain) => {
        const { bytes } = encodeRecord(entry, previousChain);
        for (let length = 0; length < bytes.length; length += 1) {
          expect(decodeRecord(bytes.subarray(0, length), previousChain).type).toBe('damaged');
        }
      }),
      { numRuns: 20 },
    );
  });

  it('is detected as corrupt if it follows the wrong record', async () => {
    await fc.assert(
      fc.property(entries, chains, chains, (entry, previousChain, otherChain) => {
        fc.pre(previousChain !== otherChain);
        const { bytes } = encodeRecord(entry, previousChain);
        expect(decodeRecord(bytes, otherChain).type).toBe('damaged');
      }),
    );
  });
});

function withFlippedBit(bytes: Buffer, bit: number): Buffer {
  const flipped = Buffer.from(bytes);
  const byte = bit >>> 3;
  flipped.writeUInt8(flipped.readUInt8(byte) ^ (1 << (bit & 7)), byte);
  return flipped;
}

const head: Head = {
  generation: 4711,
  nodeId: 'node-é',
  hardState: { term: 12, votedFor: 'n2', votedForAddress: '10.0.0.2:7000' },
  base: { index: 100, term: 3, chain: 0xfedcba98 },
  last: { index: 120, term: 12, chain: 17 },
};

it('round-trips', () => {
  expect(decodeHead(encodeHead(head))).toEqual(head);
});

it('is rejected after any bit flip or truncation', () => {
  const bytes = encodeHead(head);
  for (let byte = 0; byte < bytes.length; byte += 1) {
    expect(decodeHead(bytes.subarray(0, byte))).toBeUndefined();
    for (let bit = 0; bit < 8; bit += 1) {
      const flipped = Buffer.from(bytes);
      flipped.writeUInt8(flipped.readUInt8(byte) ^ (1 << bit), byte);
      expect(decodeHead(flipped)).toBeUndefined();
    }
  }
});
