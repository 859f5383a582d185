import { setTimeout as delay } from 'node:timers/promises';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { MokvError } from '../../shared/errors.ts';
import type { KvClient } from '../kv-client.ts';
import { campaign, observe } from './election.ts';
import { lock } from './lock.ts';

const context = clusterForEachTest(2);

describe('lock', () => {
  it('is granted in FIFO order with increasing fencing tokens', async () => {
    const client = context.client();
    const order: string[] = [];
    const hold = async (name: string): Promise<number> => {
      await using held = await lock(client, 'l');
      order.push(name);
      return held.fencingToken;
    };
    const first = await lock(client, 'l');
    const second = hold('second');
    await waiters(2);
    const third = hold('third');
    await waiters(3);
    await first.release();
    const tokens = [first.fencingToken, await second, await third];
    expect(order).toEqual(['second', 'third']);
    expect(tokens).toEqual([...tokens].sort((a, b) => a - b));
    expect([...context.cluster.store.items.keys()]).toEqual([]);
    expect([...context.cluster.store.summary.leases()]).toEqual([]);
  });

  it.each([
    ['only its predecessor', 2, {}],
    ['the whole queue from an older node', 13, { predecessorOf: undefined }],
  ])('is granted in order to a waiter that reads %s', async (_, entriesMax, ignored) => {
    const client = context.client();
    const range = client.range.bind(client);
    const sizes: number[] = [];
    client.range = async (keys, options) => {
      const result = await range(keys, { ...options, ...ignored });
      sizes.push(result.entries.length);
      return result;
    };
    const first = await lock(client, 'l');
    const tokens: number[] = [];
    const turns = Array.from({ length: 12 }, async () => {
      await using held = await lock(client, 'l');
      tokens.push(held.fencingToken);
    });
    await expect.poll(() => sizes.length).toBeGreaterThan(12);
    await waiters(13);
    await first.release();
    await Promise.all(turns);
    expect(tokens).toEqual(tokens.toSorted((a, b) => a - b));
    expect(Math.max(...sizes)).toBe(entriesMax);
  });

  it('stops waiting when its signal aborts, and leaves the queue', async () => {
    const client = context.client();
    await using first = await lock(client, 'l');
    const end = new AbortController();
    const second = lock(client, 'l', { signal: end.signal });
    await untilWatched();
    end.abort();
    await expect(second).rejects.toMatchObject({ code: 'CANCELLED' });
    expect([...context.cluster.store.items.keys()]).toEqual([first.key]);
  });

  it('stops waiting at its timeout', async () => {
    const client = context.client();
    await using first = await lock(client, 'l');
    await expect(lock(client, 'l', { timeoutMs: 100 })).rejects.toMatchObject({
      code: 'DEADLINE_EXCEEDED',
      message: 'timed out waiting to acquire "l": it is already held',
      metadata: { reason: 'lock-held' },
    });
    expect([...context.cluster.store.items.keys()]).toEqual([first.key]);
  });

  it('aborts `lost` when its lease is gone', async () => {
    const client = context.client();
    const held = await lock(client, 'l', { ttlMs: 1000 });
    context.cluster.store.revokeLease(1);
    await expect.poll(() => held.lost.aborted).toBe(true);
    expect(held.lost.reason).toMatchObject({ code: 'NOT_FOUND' });
    await held.release();
  });

  it.each(['before', 'after'])(
    'aborts `lost` when its key is deleted %s the watch begins, and still revokes its lease',
    async (when) => {
      const held = await lock(context.client(), 'l', { ttlMs: 60_000 });
      const calls = () => context.cluster.servers.flatMap((server) => server.calls);
      if (when === 'after') await expect.poll(calls).toContain('watch');
      expect(held.lost.aborted).toBe(false);
      context.cluster.store.delete(held.key);
      await expect.poll(() => held.lost.reason?.message).toContain('was deleted');
      await held.release();
      expect([...context.cluster.store.summary.leases()]).toEqual([]);
    },
  );

  it('is not granted to a waiter whose lease is gone', async () => {
    const client = context.client();
    await using _first = await lock(client, 'l', { ttlMs: 60_000 });
    const second = lock(client, 'l', { ttlMs: 1000 });
    await waiters(2);
    context.cluster.store.revokeLease(2);
    await expect(second).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });

  it('is still acquired if a server stops during the wait', async () => {
    const client = context.client([0, 1]);
    const first = await lock(client, 'l');
    const second = lock(client, 'l');
    await untilWatched();
    context.cluster.successor = context.server(1);
    context.server(0).stop();
    await first.release();
    await using next = await second;
    expect(next.fencingToken).toBeGreaterThan(first.fencingToken);
  });
});

describe('after synchronous work that outlasts the TTL', () => {
  /** Advances the monotonic clock without running a timer. */
  function outlastTtl(): Disposable {
    const { now } = performance;
    performance.now = () => now.call(performance) + 60_000;
    return { [Symbol.dispose]: () => Object.assign(performance, { now }) };
  }
  const overdue = expect.objectContaining({ code: 'DEADLINE_EXCEEDED' });

  it.each<[string, (lost: AbortSignal) => void]>([
    ['aborted', (lost) => expect(lost.aborted).toBe(true)],
    ['reason', (lost) => expect(lost.reason).toEqual(overdue)],
    ['throwIfAborted', (lost) => expect(() => lost.throwIfAborted()).toThrow(overdue)],
  ])('reading %s aborts `lost` and the signals derived from it', async (_, read) => {
    const { lost } = await lock(context.client(), 'l', { ttlMs: 60_000 });
    const derived = AbortSignal.any([lost]);
    const listener = vi.fn();
    lost.onabort = listener;
    lost.throwIfAborted();
    using _clock = outlastTtl();
    read(lost);
    expect(derived.reason).toEqual(overdue);
    expect(listener).toHaveBeenCalledOnce();
  });

  it.each<[string, (client: KvClient, signal: AbortSignal) => Promise<unknown>]>([
    ['set', (client, signal) => client.set('k', 'v', { signal })],
    ['delete', (client, signal) => client.delete('l/1', { signal })],
    ['deleteRange', (client, signal) => client.deleteRange({ prefix: 'l/' }, { signal })],
    [
      'txn',
      (client, signal) => client.txn({ success: [{ type: 'delete', key: 'l/1' }] }, { signal }),
    ],
    ['batch', (client, signal) => client.batch([{ type: 'delete', key: 'l/1' }], { signal })],
    ['a timer', (_, signal) => delay(0, undefined, { signal })],
  ])('%s does not start with `lost` as its signal', async (name, start) => {
    const client = context.client();
    const { lost } = await lock(client, 'l', { ttlMs: 60_000 });
    using _clock = outlastTtl();
    const code = name === 'a timer' ? 'ABORT_ERR' : 'CANCELLED';
    await expect(start(client, lost)).rejects.toMatchObject({ code, cause: overdue });
    expect((await client.range({})).entries).toMatchObject([{ key: 'l/1' }]);
  });

  it('writes that were queued before are not sent', async () => {
    const client = context.client();
    const { lost: signal } = await lock(client, 'l', { ttlMs: 60_000 });
    const writes = Promise.allSettled(['a', 'b'].map((key) => client.set(key, 'v', { signal })));
    using _clock = outlastTtl();
    expect(await writes).toMatchObject([
      { reason: { code: 'CANCELLED' } },
      { reason: { code: 'CANCELLED' } },
    ]);
    expect((await client.range({})).entries).toMatchObject([{ key: 'l/1' }]);
  });

  it('a leader cannot proclaim', async () => {
    const leader = await campaign(context.client(), { name: 'e', value: 'a' }, { ttlMs: 60_000 });
    using _clock = outlastTtl();
    await expect(leader.proclaim('b')).rejects.toMatchObject({ code: 'CONDITION_FAILED' });
    expect([...context.cluster.store.items.values()]).toMatchObject([{ version: 1 }]);
  });

  it('`lost` tells whether the lock was released in time', async () => {
    const early = await lock(context.client(), 'early', { ttlMs: 60_000 });
    const late = await lock(context.client(), 'late', { ttlMs: 60_000 });
    await early.release();
    using _clock = outlastTtl();
    await late.release();
    expect([early.lost.aborted, late.lost.aborted]).toEqual([false, true]);
  });
});

describe('closing the client', () => {
  it('aborts `lost`, rejects waiters and revokes their leases', async () => {
    const client = context.client();
    const held = await lock(client, 'l');
    const waiting = lock(client, 'l').catch((error: unknown) => error);
    await untilWatched();
    held.lost.onabort = () => void client.close();
    const closed = client.close();
    expect(held.lost.reason).toMatchObject({ code: 'CANCELLED' });
    await closed;
    expect(await waiting).toMatchObject({ code: 'CANCELLED' });
    expect([...context.cluster.store.summary.leases()]).toEqual([]);
  });

  it('completes a release that is in flight', async () => {
    const client = context.client();
    const held = await lock(client, 'l');
    await Promise.all([held.release(), client.close()]);
    expect([held.lost.aborted, context.cluster.store.items.size]).toEqual([false, 0]);
  });

  it('has forgotten the locks that were released or lost', async () => {
    const client = context.client();
    const { lost } = await lock(client, 'lost', { ttlMs: 1000 });
    context.cluster.store.revokeLease(1);
    await (await lock(client, 'released')).release();
    await expect
      .poll(() => context.cluster.servers.flatMap(({ calls }) => calls))
      .toContain('keepLease');
    await expect.poll(() => lost.aborted).toBe(true);
    using revoke = vi.spyOn(client, 'revokeLease');
    await client.close();
    expect(revoke).not.toHaveBeenCalled();
  });
});

describe('a waiter in an outage', () => {
  /** Queues a waiter behind a holder, and fails all calls until the waiter's lease is overdue. */
  async function startOutage(timeoutMs?: number) {
    const first = await lock(context.client(), 'l', { ttlMs: 60_000 });
    const second = lock(context.client(), 'l', { ttlMs: 1000, timeoutMs });
    await untilWatched();
    const server = context.server(0);
    server.behavior = (method) => (method === 'keepLease' ? 'hang' : 'respond');
    server.calls.length = 0;
    await expect
      .poll(() => server.calls.filter((one) => one === 'keepLease').length)
      .toBeGreaterThan(3);
    return { first, second, server };
  }

  beforeEach(() => {
    // Keeps the clients from finding the other server.
    context.server(1).stop();
  });

  it('keeps its place, and takes the lock only after a renewal', async () => {
    const { first, second, server } = await startOutage();
    const acquired = vi.fn();
    void second.then(acquired);
    await first.release();
    server.calls.length = 0;
    await expect
      .poll(() => server.calls.filter((one) => one === 'keepLease').length)
      .toBeGreaterThan(1);
    expect(acquired).not.toHaveBeenCalled();
    server.behavior = () => 'respond';
    await using held = await second;
    expect([held.key, held.lost.aborted]).toEqual(['l/2', false]);
  });

  it('queues again if its lease is gone', async () => {
    const { first, second, server } = await startOutage();
    context.cluster.store.revokeLease(2);
    await first.release();
    server.behavior = () => 'respond';
    await using held = await second;
    expect(held.key).toBe('l/3');
  });

  it('stops at its timeout', async () => {
    const { second } = await startOutage(3000);
    await expect(second).rejects.toThrow('timed out waiting to acquire');
  });

  it('stops when it has lost its permission', async () => {
    const { second, server } = await startOutage();
    server.behavior = () => new MokvError('PERMISSION_DENIED', 'not any longer');
    await expect(second).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  });
});

it('grantLease returns revision 0 on an empty store', async () => {
  expect(await context.client().grantLease(1000)).toEqual({ id: 1, ttlMs: 1000, revision: 0 });
});

it('keepLeaseAlive counts from the grant, whatever the timeout of the client', async () => {
  const client = context.client([0], { timeoutMs: Number.POSITIVE_INFINITY });
  const { id } = await client.grantLease(1000);
  for (const server of context.cluster.servers) server.behavior = () => 'hang';
  await expect(client.keepLeaseAlive(id)).rejects.toBeInstanceOf(MokvError);
});

describe('an election', () => {
  it("elects leaders in sequence, and observers see each one's value", async () => {
    const client = context.client();
    const seen: (string | undefined)[] = [];
    const end = new AbortController();
    const observing = observeAll(client, end.signal, seen);
    await expect.poll(() => seen).toEqual([undefined]);
    const first = await campaign(client, { name: 'e', value: Buffer.from('a') });
    const second = campaign(client, { name: 'e', value: Buffer.from('b') });
    await first.proclaim(Buffer.from('a again'));
    await expect.poll(() => seen).toContain('a again');
    await first.resign();
    const leader = await second;
    expect(leader.fencingToken).toBeGreaterThan(first.fencingToken);
    await leader.resign();
    await expect.poll(() => seen).toEqual([undefined, 'a', 'a again', 'b', undefined]);
    await expect(first.proclaim(Buffer.from('late'))).rejects.toMatchObject({
      code: 'CONDITION_FAILED',
    });
    end.abort();
    await expect(observing).rejects.toMatchObject({ code: 'CANCELLED' });
  });
});

it('observe orders the candidates that it finds by age, not by key', async () => {
  const client = context.client();
  for (const name of ['c', 'a', 'b', 'c']) await client.set(`e/${name}`, name);
  await using leaders = observe(client, 'e');
  for (const name of ['c', 'a', 'b']) {
    expect(`${(await leaders.next()).value?.value}`).toBe(name);
    await client.delete(`e/${name}`);
  }
});

async function observeAll(
  client: KvClient,
  signal: AbortSignal,
  seen: (string | undefined)[],
): Promise<void> {
  for await (const leader of observe(client, 'e', { signal })) {
    seen.push(leader && Buffer.from(leader.value).toString());
  }
}

/** Waits for the waiter's watch, because its key appears in the queue before it gets the response to its write. */
async function untilWatched(): Promise<void> {
  await waiters(2);
  await expect.poll(() => context.cluster.servers.flatMap(({ calls }) => calls)).toContain('watch');
}

function waiters(count: number): Promise<void> {
  return expect.poll(() => context.cluster.store.items.size).toBe(count);
}
