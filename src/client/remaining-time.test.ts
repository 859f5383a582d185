import { describe, expect, it } from 'vitest';
import { clusterForEachTest } from '../../test/support/client/client-cluster.ts';
import { toItem } from './keys/kv-messages.ts';

// This cluster's clock is frozen at a time far from the local clock.
const context = clusterForEachTest(1);

describe('the remaining TTL', () => {
  it("of a key uses the cluster's clock in every response type", async () => {
    const client = context.client();
    await client.set('a', '1');
    const { revision, remainingMs } = await client.touch('a', 5000);
    expect(remainingMs).toBe(5000);
    context.cluster.store.timeMs += 1500;
    const item = { remainingMs: 3500 };
    expect(await client.get('a')).toMatchObject(item);
    expect(await client.range({}, { keysOnly: true })).toMatchObject({ entries: [item] });
    expect(await client.batch([{ type: 'get', key: 'a' }])).toMatchObject([item]);
    expect(await client.txn({ success: [{ type: 'get', key: 'a' }] })).toMatchObject({
      results: [item],
    });
    const watch = client.watch({}, { fromRevision: revision });
    await watch.next();
    expect((await watch.next()).value).toMatchObject({ events: [{ item }] });
    await watch.return();
    expect(await client.set('a', '2', { returnPrevious: true })).toMatchObject({ previous: item });
    expect((await client.get('a')).remainingMs).toBeUndefined();
  });

  it('of a lease uses elapsed time, regardless of the wall clock', async () => {
    const client = context.client();
    const { store } = context.cluster;
    await client.grantLease(5000);
    await client.grantLease(9000);
    store.timeMs += 1000;
    expect(await client.leases({ limit: 1 })).toMatchObject([{ remainingMs: 4000 }]);
    // From this cluster version on, leases use their own clock, which continues from the last batch.
    store.apply({ type: 'firstRevision' });
    store.timeMs += 3_600_000;
    store.elapsedMs = 500;
    expect(await client.leases()).toMatchObject([{ remainingMs: 4500 }, { remainingMs: 8500 }]);
  });

  it('is required, so that an expiring key never appears to be permanent', () => {
    expect(() => toItem({ expiresAtMs: 12_000 })).toThrow('an older mokv');
  });
});
