import { describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';
import type { AnyTransaction, ItemRead, TxnResult } from '../../../client/kv-api.ts';
import { moveKey } from '../../../trees/plan/move-key.ts';

const cluster = commandsForEachTest();

describe('copy and rename', () => {
  it('take one revision each', async () => {
    cluster.setKeys({ a: '1' });
    expect(await cluster.run('copy a b')).toEqual({ exit: 0, stdout: 'OK rev 2\n', stderr: '' });
    expect((await cluster.run('mv a c -j')).stdout).toBe(
      '{"from":"a","key":"c","rev":3,"created":true}\n',
    );
    expect(cluster.store.applied).toEqual(['set a 1', 'set b 1', 'set c 1', 'delete a']);
  });

  it.each([
    ['rename a b', 4, 'mokv: key "b" already exists\nhint: use --overwrite to replace it\n'],
    ['copy a b', 4, 'mokv: key "b" already exists\nhint: use --overwrite to replace it\n'],
    ['rename none c', 3, 'mokv: key "none" not found\n'],
    ['rename a a --overwrite', 2, 'mokv: source and destination are both "a"\n'],
    [
      'rename a c --if-rev 2',
      4,
      'mokv: "a" was last changed at revision 1; no changes were applied\n',
    ],
  ])('%s changes nothing', async (line, exit, stderr) => {
    cluster.setKeys({ a: '1', b: '2' });
    expect(await cluster.run(line)).toEqual({ exit, stdout: '', stderr });
    expect(cluster.store.applied).toHaveLength(2);
  });

  it('report that a key was replaced', async () => {
    cluster.setKeys({ a: '1', b: '2' });
    expect((await cluster.run('rename a b --overwrite')).stderr).toBe('mokv: "b" was replaced\n');
    expect((await cluster.run('list --values')).stdout).toBe('b\t1\n');
  });

  it('preserve the TTL, for a copy only with --keep-ttl', async () => {
    await cluster.run('set a 1 --ttl 1h');
    await cluster.run('copy a kept --keep-ttl');
    expect((await cluster.run('copy a stays')).stderr).toContain('the copy does not');
    await cluster.run('rename a renamed');
    const expiring = [...cluster.store.items].filter(([, item]) => item.expiresAtMs !== 0);
    expect(expiring.map(([key]) => key)).toEqual(['kept', 'renamed']);
  });

  it('keep the lease on a rename', async () => {
    await cluster.run('lease grant 1m');
    await cluster.run('set a 1 --lease 1');
    await cluster.run('rename a b');
    expect(cluster.store.items.get('b')?.leaseId).toBe(1);
  });
});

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
    return { writes, txn, get: async () => source };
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
