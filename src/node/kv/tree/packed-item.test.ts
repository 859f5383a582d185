import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { mokv } from '../../../api/gen/messages.js';
import { StrictReader } from '../../../api/strict-reader.ts';
import { type ByteString, byteStringOf, bytesOf } from '../../../shared/keys/byte-string.ts';
import { sliceStored, stringBytesMax, stringOf } from '../../../shared/keys/stored-bytes.ts';
import { encodeStamp, readStamp, stampField } from '../stamp.ts';
import {
  compareKey,
  compareKeyAt,
  contentBytesOf,
  eventFieldsBytesMax,
  expiryOf,
  fingerprintOf,
  type Item,
  keyOf,
  leaseIdOf,
  pack,
  readItemRecord,
  unpack,
  writeEventFields,
} from './packed-item.ts';

type KeyRecord = Item & { readonly key: ByteString };

const { SnapshotRecord } = mokv.v1;

/** Some sizes are near `stringBytesMax`, to cover both the string and Buffer representations. */
const bytes = fc
  .tuple(
    fc.uint8Array({ maxLength: 300 }),
    fc.constantFrom(0, 0, 0, stringBytesMax - 40, stringBytesMax - 5),
  )
  .map(([end, filled]) => stored(Buffer.concat([Buffer.alloc(filled, 0xfe), end])));
const positive = fc.oneof(
  fc.integer({ min: 1, max: 300 }),
  fc.maxSafeNat().map((n) => n || 1),
);
const records: fc.Arbitrary<KeyRecord> = fc.record(
  {
    key: bytes.map(stringOf),
    value: bytes,
    stamp: fc
      .tuple(positive, bytes.map(stringOf), bytes.map(stringOf))
      .map(([timeMs, user, note]) => encodeStamp(timeMs, { user, note })),
    createRevision: positive,
    modRevision: positive,
    version: positive,
    expiresAtMs: fc.oneof(fc.constant(0), positive),
    leaseId: fc.oneof(fc.constant(0), positive),
    leaseAlias: fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n }).map(String),
  },
  {
    requiredKeys: [
      'key',
      'value',
      'createRevision',
      'modRevision',
      'version',
      'expiresAtMs',
      'leaseId',
    ],
  },
);

describe('a packed item', () => {
  it('matches the protobuf encoding', async () => {
    await fc.assert(
      fc.property(records, (record) => {
        expect(writtenOf(record)).toEqual(encoded(record));
      }),
    );
  });

  it('round-trips', async () => {
    await fc.assert(
      fc.property(records, (record) => {
        const packed = pack(record.key, record);
        expect({ key: keyOf(packed), ...unpack(packed) }).toEqual(record);
        expect(readKeyRecord(bytesOf(packed))).toEqual(record.leaseAlias ? undefined : record);
        expect([expiryOf(packed), leaseIdOf(packed)]).toEqual([record.expiresAtMs, record.leaseId]);
        expect(contentBytesOf(packed)).toBe(record.key.length + record.value.length);
      }),
    );
  });

  it('is read from an event record just as the generic decoder reads it', async () => {
    await fc.assert(
      fc.property(records, positive, fc.boolean(), (record, eventRevision, expired) => {
        const { key, leaseAlias: _, ...item } = record;
        const packed = pack(key, item);
        const chunk = Buffer.concat([bytesOf(packed), Buffer.alloc(eventFieldsBytesMax)]);
        const event = chunk.subarray(
          0,
          writeEventFields(chunk, packed.length, {
            eventRevision,
            expired,
            eventStamp: item.stamp,
          }),
        );
        expect(readItemRecord(event, 0, event.length)).toEqual({
          packed,
          item,
          eventRevision,
          expired,
          eventStamp: item.stamp,
        });
        expect(SnapshotRecord.decode(StrictReader.over(event))).toMatchObject({
          eventRevision,
          expired,
        });
      }),
    );
  });

  it('holds a value of any size', async () => {
    const [record] = (await fc.sample(records, { numRuns: 1 })) as [KeyRecord];
    const { key, ...item } = { ...record, value: byteStringOf(Buffer.alloc(2 ** 21, 0xff)) };
    const read = unpack(pack(key, item));
    expect({ ...read, value: stringOf(read.value) }).toEqual(item);
  });

  it('has its key compared in byte order', async () => {
    const short = fc.uint8Array({ maxLength: 3, min: 126, max: 129 });
    await fc.assert(
      fc.property(records, short, short, (record, one, other) => {
        const packed = pack(byteStringOf(one), record);
        const order = compareKey(packed, byteStringOf(other));
        expect(
          compareKeyAt(Buffer.from(`-${stringOf(packed)}`, 'latin1'), 1, byteStringOf(other)),
        ).toBe(order);
        expect(Math.sign(order)).toBe(Buffer.compare(one, other));
      }),
    );
  });

  it('falls back to the generic decoder if a changed byte alters its meaning', async () => {
    await fc.assert(
      fc.property(records, fc.nat(), fc.integer({ min: 1, max: 255 }), (record, place, change) => {
        const damaged = writtenOf(record);
        const at = place % damaged.length;
        damaged.writeUInt8(damaged.readUInt8(at) ^ change, at);
        const read = readKeyRecord(damaged);
        if (read !== undefined) expect(read).toEqual(decoded(damaged));
      }),
    );
  });

  it('falls back to the generic decoder if truncated or followed by extra bytes', async () => {
    await fc.assert(
      fc.property(records, fc.nat(), (record, place) => {
        const written = writtenOf(record);
        const short = written.subarray(0, place % written.length);
        const read = readKeyRecord(short);
        if (read !== undefined) expect(read).toEqual(decoded(short));
        expect(readKeyRecord(Buffer.concat([written, Buffer.of(0)]))).toBeUndefined();
      }),
    );
  });
});

function stored(all: Buffer): Item['value'] {
  return sliceStored(all, 0, all.length);
}

function writtenOf(record: KeyRecord): Buffer {
  return bytesOf(pack(record.key, record));
}

function readKeyRecord(record: Buffer): KeyRecord | undefined {
  const read = readItemRecord(record, 0, record.length);
  return read && { key: keyOf(read.packed), ...unpack(read.packed) };
}

function encoded({ key, value, stamp, expiresAtMs, leaseId, ...revisions }: KeyRecord): Buffer {
  const message = {
    ...{ key: bytesOf(key), value: bytesOf(value), stamp: stampField(stamp), ...revisions },
    ...(expiresAtMs > 0 ? { expiresAtMs } : {}),
    ...(leaseId > 0 ? { leaseId } : {}),
  };
  return Buffer.from(SnapshotRecord.encode(message).finish());
}

function decoded(record: Buffer): KeyRecord {
  const {
    key,
    value,
    stamp,
    createRevision,
    modRevision,
    version,
    expiresAtMs,
    leaseId,
    leaseAlias,
  } = SnapshotRecord.decode(StrictReader.over(record));
  const numbers = { createRevision, modRevision, version, expiresAtMs, leaseId };
  return {
    key: byteStringOf(key),
    value: stored(Buffer.from(value)),
    stamp: readStamp(stamp),
    ...numbers,
    ...(leaseAlias && { leaseAlias }),
  };
}

it.each(['', 'x', '/a', '/status'])(
  'gives most consecutively numbered keys ending in "%s" distinct fingerprints',
  (end) => {
    const keys = Array.from({ length: 64 }, (_, at) => `user/${1200 + at}${end}` as ByteString);
    // A random function would give about 57.
    expect(new Set(keys.map(fingerprintOf)).size).toBeGreaterThan(48);
  },
);
