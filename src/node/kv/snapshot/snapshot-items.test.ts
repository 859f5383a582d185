import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type ByteString, byteStringOf, bytesOf } from '../../../shared/keys/byte-string.ts';
import { KeyRecord } from '../tree/key-record.ts';
import { pack } from '../tree/packed-item.ts';
import { ItemsReader } from './snapshot-items.ts';

const item = {
  value: 'v' as ByteString,
  createRevision: 1,
  modRevision: 300,
  version: 2,
  expiresAtMs: 1.8e12,
  leaseId: 7,
};

it('accepts keys only in ascending order, and finds them afterward', async () => {
  // A 127-byte prefix exercises both one-byte and two-byte length varints.
  const ending = fc.array(fc.constantFrom(0, 1, 255), { maxLength: 3 });
  const key = ending.map((bytes) => byteStringOf(Buffer.from([...Buffer.alloc(127), ...bytes])));
  await fc.assert(
    fc.property(key, key, (first, second) => {
      const [reader, record] = [new ItemsReader(), new KeyRecord()];
      const taken = [first, second].map((each) => {
        const bytes = bytesOf(pack(each, item));
        return record.read(bytes, 0, bytes.length) && reader.add(record);
      });
      expect(taken).toEqual([true, first < second]);
      expect(reader.items.get(second)).toEqual(first <= second ? item : undefined);
    }),
  );
});

it('falls back to the generic decoder for a padded key length or a truncated field', () => {
  const bytes = bytesOf(pack('k' as ByteString, item));
  const padded = Buffer.concat([Buffer.from([0x0a, 0x81, 0x00]), bytes.subarray(2)]);
  const isRead = (record: Buffer) => new KeyRecord().read(record, 0, record.length);
  const records = [
    bytes,
    padded,
    bytes.subarray(0, -1),
    bytes.subarray(0, 5),
    bytes.subarray(0, 2),
  ];
  expect(records.map(isRead)).toEqual([true, false, false, false, false]);
});
