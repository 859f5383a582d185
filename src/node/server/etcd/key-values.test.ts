import fc from 'fast-check';
import { expect, it } from 'vitest';
import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { byteStringOf, bytesOf } from '../../../shared/byte-string.ts';
import { encodeKeyValues, keyValueOf } from './key-values.ts';

it('encodes keys and values as the generated code does', () => {
  const bytes = (minLength: number) =>
    fc.uint8Array({ minLength, maxLength: 200, size: 'max' }).map(byteStringOf);
  const number = fc.oneof(
    fc.integer({ min: 1, max: 200 }),
    fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
  );
  const item = fc.record({
    value: bytes(0),
    createRevision: number,
    modRevision: number,
    version: number,
    expiresAtMs: number,
    leaseId: fc.nat(1),
  });
  fc.assert(
    fc.property(fc.array(fc.tuple(bytes(1), item)), (entries) => {
      const kvs = entries.map(([key, one]) => keyValueOf(bytesOf(key), one));
      const generated = Buffer.from(pb.RangeResponse.encode({ kvs }).finish());
      expect(encodeKeyValues(0x12, entries, 0).toString('hex')).toBe(generated.toString('hex'));
    }),
  );
});
