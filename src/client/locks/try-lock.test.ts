import { describe, expect, it, vi } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { MokvError } from '../../shared/errors.ts';
import { campaign } from './election.ts';
import { lock, tryLock } from './lock.ts';

const context = clusterForEachTest(1);
const noLeader = new MokvError('NO_LEADER', 'no leader is known');
const unavailable = { code: 'DEADLINE_EXCEEDED', metadata: { reason: 'unavailable' } };

function stored() {
  const { items, summary } = context.cluster.store;
  return { keys: [...items.keys()], leases: [...summary.leases()].length };
}

describe('tryLock', () => {
  it('takes a free lock, and writes nothing if it is held', async () => {
    const client = context.client();
    await using held = await tryLock(client, 'l');
    expect(held).toMatchObject({ key: 'l/1', fencingToken: 1 });
    context.server(0).calls.length = 0;
    expect(await tryLock(client, 'l')).toBeUndefined();
    expect(context.server(0).calls).not.toContain('grantLease');
  });

  it('gives the lock to one of several concurrent calls, and the others leave nothing', async () => {
    const client = context.client();
    const results = await Promise.all([1, 2, 3, 4].map(() => tryLock(client, 'l')));
    const keys = results.flatMap((held) => held?.key ?? []);
    expect([keys.length, stored()]).toEqual([1, { keys, leases: 1 }]);
  });

  it.each([
    ['the first read', 'range', 1],
    ['the grant', 'grantLease', 1],
    ['the write', 'set', 1],
    ['the last read', 'range', 2],
  ])('rejects and leaves nothing if %s finds no leader', async (_, failing, nth) => {
    const server = context.server(0);
    const count = () => server.calls.filter((one) => one === failing).length;
    server.behavior = (method) => (method === failing && count() >= nth ? noLeader : 'respond');
    const client = context.client([0], { timeoutMs: 300, pipeline: false });
    await expect(tryLock(client, 'l')).rejects.toMatchObject({ code: 'NO_LEADER' });
    expect(stored()).toEqual({ keys: [], leases: 0 });
  });

  it('reports a lost response as an unavailable cluster', async () => {
    context.server(0).behavior = (method) => (method === 'grantLease' ? 'hang' : 'respond');
    const client = context.client([0], { timeoutMs: 300 });
    await expect(tryLock(client, 'l')).rejects.toMatchObject(unavailable);
  });

  it.each([
    ['succeeds', 'respond', { key: 'l/1' }],
    ['fails', noLeader, { code: 'NO_LEADER' }],
  ] as const)('depends on one renewal after a clock jump, which %s', async (_, renewal, result) => {
    const now = Date.now.bind(Date);
    using clock = vi.spyOn(Date, 'now');
    context.server(0).behavior = (method) => {
      if (method === 'set') clock.mockImplementation(() => now() + 3_600_000);
      return method === 'keepLease' ? renewal : 'respond';
    };
    const client = context.client([0], { timeoutMs: 300, pipeline: false });
    const attempt = tryLock(client, 'l', { ttlMs: 3_600_000 });
    expect(await attempt.catch((error: unknown) => error)).toMatchObject(result);
    expect(context.server(0).calls).toContain('keepLease');
  });

  it('rejects if a key without a lease would block the lock forever', async () => {
    const client = context.client();
    await client.set('l/stray', '');
    await expect(tryLock(client, 'l')).rejects.toMatchObject({
      code: 'CONDITION_FAILED',
      hint: expect.stringContaining('"l/stray"'),
    });
  });
});

it('takes a free lock or leadership with a timeout of 0, and no other', async () => {
  const client = context.client();
  const options = { timeoutMs: 0 };
  await using _lock = await lock(client, 'l', options);
  await using _leader = await campaign(client, { name: 'e', value: 'a' }, options);
  const held = { code: 'DEADLINE_EXCEEDED', metadata: { reason: 'lock-held' } };
  await expect(lock(client, 'l', options)).rejects.toMatchObject(held);
  await expect(campaign(client, { name: 'e', value: 'b' }, options)).rejects.toMatchObject(held);
});

it('does not blame the holder for a timeout in an outage that has just begun', async () => {
  await lock(context.client(), 'l', { ttlMs: 60_000 });
  const server = context.server(0);
  server.behavior = () => (server.calls.includes('watch') ? noLeader : 'respond');
  await expect(lock(context.client(), 'l', { timeoutMs: 500 })).rejects.toMatchObject({
    ...unavailable,
    message: expect.stringContaining('no leader is known'),
  });
  server.behavior = () => 'respond';
});

it.each(['its signal', 'closing'])(
  'is CANCELLED by %s while the grant is in flight',
  async (how) => {
    context.server(0).behavior = () => 'hang';
    const client = context.client();
    const end = new AbortController();
    const waiting = lock(client, 'l', { signal: end.signal });
    await expect.poll(() => context.server(0).calls).toContain('grantLease');
    if (how === 'closing') void client.close();
    else end.abort();
    await expect(waiting).rejects.toMatchObject({ code: 'CANCELLED' });
  },
);
