import { AsyncLocalStorage } from 'node:async_hooks';
import { tracingChannel } from 'node:diagnostics_channel';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { clusterForEachTest } from '../../test/support/client/client-cluster.ts';
import { MokvError } from '../shared/errors.ts';
import type { CallRecord } from './client-call.ts';

const context = clusterForEachTest(1);

describe('a failure', () => {
  it.each(['get', 'txn', 'range', 'status'])(
    'from %s has the call site in its stack',
    async (name) => {
      context.server(0).behavior = () => 'hang';
      const client = context.client();
      const call = { timeoutMs: 50 };
      const calls = {
        get: async () => await client.get('a', call),
        txn: async () => await client.txn({}, call),
        range: async () => await client.range({}, call),
        status: async () => await client.cluster.status(call),
      };
      const error = await calls[name as keyof typeof calls]().catch((failure: Error) => failure);
      expect(error).toMatchObject({ stack: expect.stringContaining('client-call.test.ts') });
      expect(error).toMatchObject({ stack: expect.stringMatching(/^MokvError: /) });
    },
  );

  it('has the abort reason as its cause', async () => {
    context.server(0).behavior = () => 'hang';
    const client = context.client();
    const reason = new Error('the request was closed');
    const abort = new AbortController();
    const { signal } = abort;
    const ended = Promise.allSettled([
      client.get('a', { signal }),
      client.range({}, { signal }),
      client.watch({}, { signal }).next(),
    ]);
    await expect.poll(() => context.server(0).calls.length).toBeGreaterThan(2);
    abort.abort(reason);
    const cancelled = { reason: { code: 'CANCELLED', cause: reason } };
    expect(await ended).toMatchObject([cancelled, cancelled, cancelled]);
  });
});

describe('a call', () => {
  it('is not sent after its deadline', async () => {
    const client = context.client();
    const over = { deadline: Date.now() - 1 };
    const late = { reason: { code: 'DEADLINE_EXCEEDED' } };
    const calls = [client.set('a', '1', over), client.set('b', '1', over), client.txn({}, over)];
    expect(await Promise.allSettled(calls)).toMatchObject([late, late, late]);
    expect(context.server(0).calls).toEqual([]);
  });

  it.each([
    ['get', 3_600_000],
    ['update', 3_600_000],
    ['get', -3_600_000],
  ] as const)('to %s keeps its time if the clock steps by %d ms', async (method, stepMs) => {
    const client = context.client();
    await client.set('a', '1');
    const { promise, resolve } = Promise.withResolvers<void>();
    context.server(0).readBarrier = () => promise;
    const call = { deadline: Date.now() + (stepMs > 0 ? 60_000 : 300) };
    const result =
      method === 'get' ? client.get('a', call) : client.text().update('a', () => '2', call);
    const readWall = Date.now.bind(Date);
    using _ = vi.spyOn(Date, 'now').mockImplementation(() => readWall() + stepMs);
    if (stepMs > 0) resolve();
    const [outcome] = await Promise.allSettled([result]);
    expect(outcome).toMatchObject(
      stepMs > 0 ? { status: 'fulfilled' } : { reason: { code: 'DEADLINE_EXCEEDED' } },
    );
  });

  it("ignores an application's own fields in the options", async () => {
    const job = { timeoutMs: 5000, endsAt: 0, due: null };
    await expect(context.client().set('a', '1', job)).resolves.toMatchObject({ revision: 1 });
  });

  it('stops an import whose source has stalled', async () => {
    const client = context.client();
    const items = async function* () {
      yield { key: 'a', value: '1' };
      await new Promise(() => undefined);
    };
    const imported = client.import(items(), { timeoutMs: 100 });
    await expect(imported).rejects.toMatchObject({
      code: 'OUTCOME_UNKNOWN',
      hint: 'some keys may already have been written; run the import again',
    });
  });

  it('gives each caller its own error instance', async () => {
    const client = context.client();
    context.server(0).stop();
    const gets = await Promise.allSettled(
      ['a', 'b'].map((key) => client.get(key, { timeoutMs: 50 })),
    );
    const [first, second] = gets.map((get) => get.status === 'rejected' && get.reason);
    expect(first).toMatchObject({ code: 'UNAVAILABLE' });
    expect(first).not.toBe(second);
  });

  it('waits while the concurrent list limit is reached', async () => {
    const client = context.client();
    let refusals = 3;
    context.server(0).behavior = () => {
      refusals -= 1;
      return refusals < 0 ? 'respond' : new MokvError('RESOURCE_EXHAUSTED', '4 lists under way');
    };
    expect(await client.count({})).toMatchObject({ count: 0 });
    refusals = Number.POSITIVE_INFINITY;
    const refused = client.range({}, { timeoutMs: 200 });
    await expect(refused).rejects.toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
  });
});

describe('a watch', () => {
  it('stops on return() while idle', async () => {
    const client = context.client();
    const watch = client.watch({});
    expect(await watch.next()).toMatchObject({ value: { type: 'created' } });
    const next = watch.next();
    await watch.return();
    expect(await next).toEqual({ done: true, value: undefined });
    expect(await watch.next()).toEqual({ done: true, value: undefined });
  });

  it('stops at the end of an await using block', async () => {
    const client = context.client();
    let next: Promise<unknown>;
    {
      await using watch = client.watch({});
      await watch.next();
      next = watch.next();
    }
    expect(await next).toMatchObject({ done: true });
  });
});

describe('the channel mokv:call', () => {
  const channel = tracingChannel<CallRecord & { error?: unknown }>('mokv:call');
  // The channel also carries the calls of locks that earlier tests in this process still hold.
  const own = new AsyncLocalStorage<unknown[]>();
  const subscribers = {
    start: ({ method, key }: CallRecord) => own.getStore()?.push(['start', method, key]),
    end: () => undefined,
    asyncStart: () => undefined,
    asyncEnd: ({ method }: CallRecord) => own.getStore()?.push(['end', method]),
    error: ({ error }: { error?: unknown }) => own.getStore()?.push(error),
  };
  afterEach(() => {
    channel.unsubscribe(subscribers);
  });

  it('publishes each call', async () => {
    const client = context.client();
    channel.subscribe(subscribers);
    const seen: unknown[] = [];
    await own.run(seen, async () => {
      await client.set('a', '1');
      await client.get('b').catch(() => undefined);
      await client.count({ prefix: 'a' });
    });
    expect(seen).toMatchObject([
      ['start', 'set', 'a'],
      ['end', 'set'],
      ['start', 'get', 'b'],
      { code: 'NOT_FOUND' },
      ['end', 'get'],
      ['start', 'count', 'a'],
      ['end', 'count'],
    ]);
  });
});
