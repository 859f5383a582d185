import { getEventListeners } from 'node:events';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { scaledRuns } from '../../../test/support/run-length.ts';
import { MokvError } from '../../shared/errors.ts';
import type { KvClient } from '../kv-client.ts';
import { idleMs } from './pipeline-stream.ts';

const context = clusterForEachTest(2);

describe('operations that are issued in the same tick', () => {
  it('are batched, preserving per-key order', async () => {
    const client = context.client();
    const results = await Promise.all([
      client.set('a', bytes('1')),
      client.get('a'),
      client.touch('a', 500),
      client.set('b', bytes('1')),
      client.delete('a'),
      client.get('b'),
    ]);
    expect(results).toMatchObject([
      { revision: 1 },
      { key: 'a', modRevision: 1 },
      { expiresAtMs: context.cluster.store.timeMs + 500 },
      { created: true },
      { deleted: true },
      { key: 'b' },
    ]);
    expect(callsOf(0)).toEqual(['pipeline', 'pipelined 4', 'pipelined 1', 'pipelined 1']);
  });

  it('reuse the open stream, even for a single write', async () => {
    const client = context.client();
    await Promise.all([client.set('a', bytes('1')), client.set('b', bytes('1'))]);
    await client.set('a', bytes('2'));
    expect(callsOf(0)).toEqual(['pipeline', 'pipelined 2', 'pipelined 1']);
  });

  it('fail independently', async () => {
    const client = context.client();
    const [set, absent, refused] = await Promise.allSettled([
      client.set('a', bytes('1')),
      client.get('b'),
      client.set('a', bytes('2'), { condition: { type: 'absent' } }),
    ]);
    expect([set, absent, refused]).toMatchObject([
      { status: 'fulfilled' },
      { reason: { code: 'NOT_FOUND' } },
      { reason: { code: 'CONDITION_FAILED' } },
    ]);
  });

  it('all complete when they span several messages', async () => {
    const client = context.client();
    await Promise.all(numbers(3000).map((number) => client.set(`k${number}`, bytes('1'))));
    expect(context.cluster.store.items.size).toBe(3000);
    expect(callsOf(0).length).toBeLessThan(20);
  });
});

describe('a lone operation', () => {
  it('uses a unary call, and later operations on its key wait for it', async () => {
    const client = context.client();
    const first = client.set('a', bytes('1'));
    await expect.poll(() => callsOf(0)).toEqual(['set']);
    const others = [client.set('a', bytes('2')), client.set('a', bytes('3'))];
    await Promise.all([first, ...others]);
    expect(context.cluster.store.applied).toEqual(['set a 1', 'set a 2', 'set a 3']);
  });

  it('always uses a unary call with `pipeline: false`', async () => {
    const client = context.client([0], { pipeline: false });
    await Promise.all([client.set('a', bytes('1')), client.set('b', bytes('2'))]);
    expect(callsOf(0)).toEqual(['set', 'set']);
  });
});

describe('sequential writes', () => {
  const unary = ['set', 'set', 'set', 'set'];

  beforeEach(() => {
    context.cluster.store.clusterId = 'c1c1c1c1c1c1c1c1';
  });

  it('move to a stream after a few unary calls', async () => {
    const client = await connectedClient();
    await setEach(client, 6);
    expect(callsOf(0)).toEqual([...unary, 'pipeline', 'pipelined 1', 'pipelined 1']);
  });

  it('stay unary if they are far apart', async () => {
    const client = await connectedClient();
    for (const number of numbers(6)) {
      await client.set(`k${number}`, '1');
      vi.advanceTimersByTime(idleMs);
    }
    expect(callsOf(0)).toEqual([...unary, 'set', 'set']);
  });

  it('stay unary while they are traced', async () => {
    const client = await connectedClient({ trace: () => undefined });
    await setEach(client, 6);
    expect(callsOf(0)).toEqual([...unary, 'set', 'set']);
  });

  it('stay unary in a cluster that may have mökv members', async () => {
    context.cluster.store.clusterId = undefined;
    await setEach(await connectedClient(), 6);
    expect(callsOf(0)).toEqual([...unary, 'set', 'set']);
  });

  it('leave a read between them to a follower', async () => {
    const client = await connectedClient();
    await setEach(client, 6);
    await client.get('k5');
    await client.set('k6', '1');
    expect(callsOf(1)).toEqual(['get']);
    expect(callsOf(0).slice(unary.length)).toEqual(['pipeline', ...Array(3).fill('pipelined 1')]);
  });

  it('close their stream soon after the last one', async () => {
    const client = await connectedClient();
    await setEach(client, 6);
    await vi.advanceTimersByTimeAsync(2 * idleMs);
    await client.set('later', '1');
    expect(callsOf(0).at(-1)).toBe('set');
  });

  it('replace their stream often, so that the server rechecks their credentials', async () => {
    const client = await connectedClient();
    await setEach(client, 6);
    context.server(0).behavior = () => {
      vi.advanceTimersByTime(100);
      return 'respond';
    };
    await setEach(client, 4);
    expect(callsOf(0).filter((call) => call === 'pipeline')).toHaveLength(2);
    expect(context.cluster.store.applied).toHaveLength(10);
  });

  it('are applied once when the leader stops before responding', async () => {
    const client = await connectedClient();
    await setEach(client, 6);
    context.cluster.successor = context.server(1);
    context.server(0).behavior = () => 'crash';
    await client.set('last', '1');
    expect(callsOf(0).at(-1)).toBe('pipelined 1');
    expect(context.cluster.store.applied.slice(6)).toEqual(['set last 1']);
  });

  /** Returns a client that is connected to both servers, so that no handshake interrupts a streak. */
  async function connectedClient(options = {}) {
    const client = context.client([0, 1], options);
    await client.set('first', '1');
    await expect.poll(() => client.get('first').then(() => callsOf(1))).toContain('get');
    vi.advanceTimersByTime(idleMs);
    context.cluster.store.applied.length = 0;
    for (const server of context.cluster.servers) server.calls.length = 0;
    return client;
  }

  async function setEach(client: KvClient, count: number): Promise<void> {
    for (const number of numbers(count)) await client.set(`k${number}`, '1');
  }
});

describe('a pipeline', () => {
  it('follows a redirect to the leader', async () => {
    context.cluster.leader = context.server(1);
    const client = context.client();
    await setAll(client, 20);
    expect(callsOf(0)).toEqual(['pipeline', 'pipelined 20']);
    expect(callsOf(1)).toEqual(['pipeline', 'pipelined 20']);
    expect(context.cluster.store.applied).toHaveLength(20);
  });

  it('applies each write once when the leader stops before responding', async () => {
    const client = context.client([0, 1]);
    await setAll(client, 10);
    context.cluster.successor = context.server(1);
    context.server(0).behavior = () => 'crash';
    await setAll(client, 10);
    expect(context.cluster.store.applied).toHaveLength(20);
    expect(new Set(context.cluster.store.applied).size).toBe(10);
  });

  it('waits for the next leader when its server is not the leader', async () => {
    const client = context.client([0, 1]);
    await setAll(client, 10);
    context.cluster.leader = undefined;
    const written = setAll(client, 10);
    await expect.poll(() => callsOf(1)).toContain('pipelined 10');
    context.cluster.leader = context.server(1);
    await written;
    expect(context.cluster.store.applied).toHaveLength(20);
  });

  it('falls back to unary calls if the server does not support pipelining', async () => {
    for (const server of context.cluster.servers) server.isMoekv = true;
    context.cluster.leader = context.server(1);
    const client = context.client();
    await setAll(client, 5);
    await setAll(client, 5);
    expect(context.cluster.store.applied).toHaveLength(10);
  });

  it('omits request IDs for mökv members', async () => {
    context.server(0).behavior = (method) =>
      method === 'pipelined' && callsOf(0).filter((call) => call.startsWith('pipelined')).length < 2
        ? new MokvError('UNIMPLEMENTED', 'n3 is a member without request ids')
        : 'respond';
    const client = context.client([0], { clientId: 'me' });
    await setAll(client, 5);
    expect(context.cluster.store.applied).toHaveLength(5);
    expect(context.cluster.store.remembered('me')).toEqual([]);
  });

  it('preserves per-key order when request IDs are rejected', async () => {
    let isRefused = false;
    context.server(0).behavior = (method) => {
      if (method !== 'pipelined' || isRefused) return 'respond';
      isRefused = true;
      return new MokvError('UNIMPLEMENTED', 'n3 is a member without request ids');
    };
    const client = context.client();
    await Promise.all(['1', '2', '3'].map((value) => client.set('a', value)));
    expect(context.cluster.store.applied).toEqual(['set a 1', 'set a 2', 'set a 3']);
  });

  it('lets many operations share one signal', async () => {
    const client = context.client();
    const end = new AbortController();
    const { signal } = end;
    const count = scaledRuns(20_000);
    await Promise.all(numbers(count).map((number) => client.set(`k${number}`, '1', { signal })));
    context.server(0).behavior = () => 'hang';
    const reads = Promise.allSettled(numbers(count).map(() => client.get('k1', { signal })));
    await expect.poll(() => callsOf(0).at(-1)).toMatch('pipelined');
    // Adding a listener scans the others, so one for each operation would take quadratic time.
    expect(getEventListeners(signal, 'abort')).toHaveLength(1);
    end.abort();
    const cancelled = (await reads).filter((read) => read.status === 'rejected');
    expect(cancelled).toHaveLength(count);
  });

  it('reports an unknown outcome on timeout and continues', async () => {
    const client = context.client();
    await setAll(client, 2);
    context.server(0).behavior = () => 'hang';
    const deadline = Date.now() + 200;
    const results = await Promise.allSettled([
      client.set('a', bytes('1'), { deadline }),
      client.get('b', { deadline }),
    ]);
    expect(results).toMatchObject([
      { reason: { code: 'OUTCOME_UNKNOWN', requestId: { sequence: 3 } } },
      { reason: { code: 'DEADLINE_EXCEEDED' } },
    ]);
    context.server(0).behavior = () => 'respond';
    await client.set('c', bytes('1'));
    expect(context.cluster.store.items.has('c')).toBe(true);
  });

  it('cancels an operation when its signal aborts', async () => {
    const client = context.client();
    await setAll(client, 3);
    context.server(0).behavior = () => 'hang';
    const end = new AbortController();
    const results = Promise.allSettled([
      client.set('a', bytes('1'), { signal: end.signal }),
      client.get('b', { signal: end.signal }),
    ]);
    await expect.poll(() => callsOf(0).at(-1)).toBe('pipelined 2');
    end.abort();
    expect(await results).toMatchObject([
      { reason: { code: 'OUTCOME_UNKNOWN' } },
      { reason: { code: 'CANCELLED' } },
    ]);
    await expect(client.get('c', { signal: end.signal })).rejects.toMatchObject({
      code: 'CANCELLED',
    });
  });

  it('reports the missing leader when nothing could be sent in time', async () => {
    context.cluster.leader = undefined;
    const client = context.client([0, 1]);
    const deadline = Date.now() + 300;
    const results = await Promise.allSettled(
      numbers(2).map((number) => client.set(`k${number}`, bytes('1'), { deadline })),
    );
    expect(results.map((result) => result.status)).toEqual(['rejected', 'rejected']);
    expect(context.cluster.store.applied).toEqual([]);
  });

  it('does not time out queued operations while others get responses', async () => {
    const client = context.client([0], { timeoutMs: 1000 });
    context.server(0).behavior = () => {
      vi.advanceTimersByTime(100);
      return 'respond';
    };
    const begun = performance.now();
    await setAll(client, 12_000);
    expect(performance.now() - begun).toBeGreaterThan(2000);
    expect(context.cluster.store.items.size).toBe(12_000);
  });

  it('closes with its client', async () => {
    const client = context.client();
    await setAll(client, 3);
    context.server(0).behavior = () => 'hang';
    const results = Promise.allSettled([client.set('a', bytes('1')), client.get('b')]);
    await expect.poll(() => callsOf(0).at(-1)).toBe('pipelined 2');
    await client.close();
    expect(await results).toMatchObject([
      { reason: { code: 'OUTCOME_UNKNOWN' } },
      { reason: { code: 'CANCELLED' } },
    ]);
  });
});

async function setAll(client: KvClient, count: number): Promise<void> {
  await Promise.all(numbers(count).map((number) => client.set(`k${number}`, bytes('1'))));
}

function numbers(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index);
}

/** Returns the server's calls, excluding background discovery queries. */
function callsOf(server: number): string[] {
  return context.server(server).calls.filter((call) => call !== 'getServers');
}

function bytes(text: string): Buffer {
  return Buffer.from(text);
}
