import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { etcdserverpb as pb } from './gen/etcd.js';

describe('IDs in etcd messages', () => {
  it('keep all 64 bits', async () => {
    const property = fc.property(
      fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n),
      fc.maxSafeInteger(),
      (ID, TTL) => {
        const message = { header: { memberId: BigInt.asUintN(64, ID) }, ID, TTL };
        expect(
          pb.LeaseGrantResponse.decode(pb.LeaseGrantResponse.encode(message).finish()),
        ).toMatchObject(message);
      },
    );
    await fc.assert(property);
  });

  it.each(['08ff', `08${'ff'.repeat(10)}01`])('are rejected if unterminated: %s', (hex) => {
    expect(() => pb.LeaseStatus.decode(Buffer.from(hex, 'hex'))).toThrow('unterminated varint');
  });
});
