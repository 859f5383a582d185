import { describe, expect, it } from 'vitest';
import type { AnyTransaction, ItemRead, TxnResult } from '../../client/kv-api.ts';
import { moveKey } from './move-key.ts';

describe('a source that changes between the read and the transaction', () => {
  const move = { from: 'a', to: 'b', keepsSource: false, overwrite: false };

  /** Every read finds a later revision; only the transaction after the third succeeds. */
  function racingClient() {
    let modRevision = 0;
    return {
      get: async () => {
        modRevision += 1;
        return { value: Buffer.from(''), modRevision, leaseId: 0 } as unknown as ItemRead;
      },
      leases: async () => [],
      txn: async (): Promise<TxnResult> => ({
        succeeded: modRevision === 3,
        revision: modRevision + 1,
        results: [],
      }),
    };
  }

  it('is read again', async () => {
    expect(await moveKey(racingClient(), move)).toMatchObject({ revision: 4 });
  });

  it('is rejected if an expected revision was specified', async () => {
    await expect(moveKey(racingClient(), { ...move, revision: 1 })).rejects.toMatchObject({
      code: 'CONDITION_FAILED',
    });
  });
});

describe('a source that has expired according to the node serving the get', () => {
  const move = { from: 'a', to: 'b', keepsSource: false, overwrite: false };
  const source = { key: 'a', expiresAtMs: 1, remainingMs: 0, leaseId: 0 } as ItemRead;

  function clientOfLeader(remainingMs: number) {
    const writes: unknown[] = [];
    const txn = async ({ success = [] }: Partial<AnyTransaction<unknown>>): Promise<TxnResult> => {
      writes.push(...success.filter(({ type }) => type !== 'get'));
      return { succeeded: true, revision: 1, results: [{ type: 'get', ...source, remainingMs }] };
    };
    return { writes, txn, leases: async () => [], get: async () => source };
  }

  it('keeps the TTL reported by the leader', async () => {
    const client = clientOfLeader(5000);
    await moveKey(client, move);
    expect(client.writes).toMatchObject([{ key: 'b', ttlMs: 5000 }, { type: 'delete' }]);
  });

  it('is not moved if no TTL remains', async () => {
    const client = clientOfLeader(0);
    await expect(moveKey(client, move)).rejects.toThrow('"a" has expired');
    expect(client.writes).toEqual([]);
  });
});
