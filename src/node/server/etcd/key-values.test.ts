import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { anyItems } from '../../../../test/support/kv/any-items.ts';
import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { bytesOf } from '../../../shared/keys/byte-string.ts';
import { encodeKeyValues, toKeyValue } from './key-values.ts';

it('encodes keys and values as the generated code does, with leases even if only keys are requested', async () => {
  const requests = fc.record({ keysOnly: fc.boolean() });
  await fc.assert(
    fc.property(anyItems, requests, (items, request) => {
      const kvs = [...items.entries()].map(([key, item]) => ({
        ...toKeyValue(bytesOf(key), item),
        ...(request.keysOnly && { value: null }),
      }));
      const generated = Buffer.from(pb.RangeResponse.encode({ kvs }).finish());
      const encoded = encodeKeyValues(0x12, items.entries(), 0, request);
      expect(encoded.toString('hex')).toBe(generated.toString('hex'));
    }),
  );
});
