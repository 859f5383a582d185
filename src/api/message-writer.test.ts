import protobuf from 'protobufjs/minimal.js';
import { describe, expect, it } from 'vitest';
import { seededRandom } from '../shared/random.ts';
import { readInt64, readUint64, toLong } from './int64.ts';
import { MessageWriter } from './message-writer.ts';

const numbers = [
  0,
  1,
  -1,
  127,
  128,
  2 ** 31,
  -(2 ** 31),
  2 ** 32 - 1,
  2 ** 32,
  2 ** 53 - 1,
  1.5,
  Number.NaN,
];
const lengths = [0, 1, 13, 39, 40, 125, 127, 128, 1023, 1024, 16_384, 70_000];

/** Writes the same random message to any writer. */
function writeFields(writer: MessageWriter, random: () => number, depth = 0): MessageWriter {
  const pick = <const Choice>(choices: readonly Choice[]) =>
    choices[Math.floor(random() * choices.length)] as Choice;
  const writes = [
    () => writer[pick(['uint32', 'int32', 'uint64', 'int64', 'fixed64', 'double'])](pick(numbers)),
    () => writer.bool(pick([true, false])),
    () => writer.string(pick(['a', 'ö', '€', '😀']).repeat(pick(lengths))),
    () => writer.bytes(Buffer.alloc(pick(lengths), `${random()}`)),
    () => depth < 3 && writeFields(writer.fork(), random, depth + 1).ldelim(),
  ];
  for (let count = pick([0, 1, 3, 12]); count > 0; count -= 1) pick(writes)();
  return writer;
}

describe('MessageWriter', () => {
  it('writes the same bytes as protobufjs', () => {
    for (let seed = 1; seed <= 300; seed += 1) {
      const write = (writer: object) => writeFields(writer as MessageWriter, seededRandom(seed));
      const expected = write(protobuf.Writer.create()).finish();
      expect(write(new MessageWriter()).finish().equals(expected), `seed ${seed}`).toBe(true);
      expect(write(new MessageWriter()).measure()).toBe(expected.length);
    }
  });

  it('keeps messages apart when their writers overlap', () => {
    const first = new MessageWriter().string('first').finish();
    const outer = new MessageWriter().string('outer');
    const inner = new MessageWriter().string('inner').finish();
    expect([first, outer.finish(), inner].map(String)).toEqual([
      '\x05first',
      '\x05outer',
      '\x05inner',
    ]);
  });

  it('round-trips 64-bit IDs of every length', () => {
    for (let bits = 0n; bits < 64n; bits += 1n) {
      for (const id of [1n << bits, (2n << bits) - 1n]) {
        const bytes = new MessageWriter().uint64({ ...toLong(id), unsigned: true }).finish();
        expect(readUint64(protobuf.Reader.create(bytes))).toBe(id);
        expect(readInt64(protobuf.Reader.create(bytes))).toBe(BigInt.asIntN(64, id));
      }
    }
  });
});
