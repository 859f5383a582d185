import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { entry } from '../../../test/support/data-directory.ts';
import { decodeFrames, encodeFrameHeader, type Frame, hasFrameAfter } from './frames.ts';
import { encodeRecord } from './log-records.ts';

const recordOf = (text: string) => encodeRecord(entry(1, 1, text), 0).bytes;

const frames: fc.Arbitrary<Frame> = fc.record({
  generation: fc.maxSafeNat(),
  commitIndex: fc.maxSafeNat(),
  awaitsHead: fc.boolean(),
  firstIndex: fc.maxSafeNat(),
  records: fc.array(fc.string().map(recordOf), { minLength: 1, maxLength: 4 }),
});

function segmentOf(all: readonly Frame[]): Buffer {
  return all.reduce(
    (bytes, frame) =>
      Buffer.concat([bytes, encodeFrameHeader(frame, 1, bytes.length), ...frame.records]),
    Buffer.alloc(0),
  );
}

const framesIn = (bytes: Buffer, number = 1) => [...decodeFrames({ number, bytes })];
const hasLater = (bytes: Buffer) => hasFrameAfter({ number: 1, bytes }, 0);

const frame = { generation: 7, commitIndex: 2, awaitsHead: false, firstIndex: 3 };
const sample = { ...frame, records: [recordOf('a'), recordOf('bc')] };

it('decodes the frames that were encoded, with or without zeros after them', async () => {
  await fc.assert(
    fc.property(fc.array(frames, { maxLength: 4 }), fc.nat(100), (all, zeros) => {
      const segment = segmentOf(all);
      const found = framesIn(Buffer.concat([segment, Buffer.alloc(zeros)]));
      expect(found).toMatchObject(all);
      expect(found.at(-1)?.end ?? 0).toBe(segment.length);
    }),
  );
});

it('has a stable encoding', () => {
  expect(encodeFrameHeader(sample, 2, 4096).toString('hex')).toMatchInlineSnapshot(
    `"a61a6d1b0000006400000000000000070000000000000002000000000000000300"`,
  );
});

it('rejects a frame after any bit flip or truncation, but finds the next one', () => {
  const { length } = segmentOf([sample]);
  for (let byte = 0; byte < length; byte += 1) {
    expect(framesIn(segmentOf([sample]).subarray(0, byte))).toEqual([]);
    for (let bit = 0; bit < 8; bit += 1) {
      const two = segmentOf([sample, sample]);
      two[byte] = two.readUInt8(byte) ^ (1 << bit);
      expect(framesIn(two)).toEqual([]);
      expect([hasLater(two), hasLater(two.subarray(0, length))]).toEqual([true, false]);
    }
  }
});

it('does not mistake a segment stored as a value for frames', () => {
  const { bytes } = encodeRecord({ ...entry(1, 1), data: segmentOf([sample, sample]) }, 0);
  expect(hasLater(segmentOf([{ ...frame, records: [bytes] }]))).toBe(false);
});

it('rejects frames from another segment', () => {
  expect(framesIn(segmentOf([sample]), 2)).toEqual([]);
});
