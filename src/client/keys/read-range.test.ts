import { describe, expect, it, vi } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { mokv } from '../../api/gen/messages.js';
import { MokvError } from '../../shared/errors.ts';
import { Connection } from '../connection/connection.ts';
import type { RangeEntry } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import { isMissingMethod } from '../unsupported-server.ts';
import { readAll, readUsage } from './read-range.ts';

const context = clusterForEachTest(3);

/** The server flushes a message once it reaches 64 KiB. */
const twoInAMessage = Buffer.alloc(40_000, 'v');

describe('range', () => {
  it('returns a whole page even if a server fails partway through', async () => {
    const client = await filled(['a', 'b', 'c', 'd', 'e']);
    context.server(1).streamMessagesMax = 1;
    context.server(2).streamMessagesMax = 1;
    const page = await client.range({ prefix: '' }, { limit: 4 });
    expect(page).toMatchObject({ revision: 5, more: true, ageMs: undefined });
    expect(page.entries.map((entry) => entry.type === 'item' && entry.key)).toEqual(
      'abcd'.split(''),
    );
  });

  it('has no deadline while messages arrive, unless the caller sets one', async () => {
    const client = await filled(['a']);
    using stream = vi.spyOn(Connection.prototype, 'stream');
    await client.count({});
    await Array.fromAsync(client.rangeAll({}));
    await client.count({}, { timeoutMs: 5000 });
    const idle = { perfDeadline: Infinity, patienceMs: expect.any(Number) };
    const [count, all, limited] = stream.mock.calls.map(([, , limits]) => limits);
    expect([count, all]).toMatchObject([idle, idle]);
    expect(limited?.perfDeadline).toBeLessThan(Infinity);
  });

  it('counts', async () => {
    const client = await filled(['a', 'b', 'x']);
    expect(await client.count({ end: 'c' })).toEqual({ count: 2, revision: 3 });
  });
});

describe('usage', () => {
  function usageFrom(responses: readonly mokv.v1.IRangeResponse[]): ReturnType<typeof readUsage> {
    const stream = () =>
      responses.map((one) => new mokv.v1.RangeResponse({ restricted: false, ...one }));
    const run = (...all: unknown[]) =>
      (all[3] as (...attempt: unknown[]) => unknown)({ stream }, { perfDeadline: Infinity });
    return readUsage({ run } as unknown as RoutedCalls, '', { limit: 1 });
  }

  it('keeps the largest folder of all messages', async () => {
    const groupsOf = (...sizes: number[]) =>
      sizes.map((bytes) => ({ prefix: `${bytes}/`, keys: 1, bytes }));
    const last = { groups: groupsOf(4), last: true, count: 5, bytes: 20, retainedBytes: 0 };
    expect(await usageFrom([{ groups: groupsOf(1, 9, 2) }, last])).toMatchObject({
      folders: [{ prefix: '9/' }],
      others: { folders: 3, keys: 3, bytes: 7 },
      direct: { keys: 1, bytes: 4 },
    });
  });

  it('fails if the node ignores the request for sizes', async () => {
    await expect(usageFrom([{ count: 5, last: true }])).rejects.toMatchObject({
      code: 'UNIMPLEMENTED',
    });
  });
});

describe('rangeAll', () => {
  it.each([{ reverse: false }, { reverse: true }])(
    'resumes on another server at the same revision ($reverse)',
    async ({ reverse }) => {
      const keys = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
      const client = await filled(keys);
      context.server(1).streamMessagesMax = 1;
      context.server(2).streamMessagesMax = 1;
      const read: string[] = [];
      for await (const entry of client.rangeAll({}, { reverse })) {
        if (read.length === 0) await client.set('bb', Buffer.from('later'));
        read.push(keyOf(entry));
      }
      expect(read).toEqual(reverse ? keys.reverse() : keys);
    },
  );

  it('resumes a search that has found nothing when its server is lost', async () => {
    const revisions: unknown[] = [];
    async function* stream(_: unknown, { revision }: { readonly revision: unknown }) {
      const last = revisions.push(revision) > 1;
      yield { revision: 7, items: [], groups: [], restricted: false, last };
      throw new MokvError('UNAVAILABLE', 'the connection was lost');
    }
    const entries = readAll({ stream } as never, {}, { match: 'x*' });
    expect(await entries.next()).toMatchObject({ done: true });
    expect(revisions.at(-1)).toBe(7);
  });

  it('yields nothing from a server that may have ignored the filter', async () => {
    async function* stream() {
      yield { revision: 7, items: [{ key: 'a' }], last: true };
    }
    const entries = readAll({ stream } as never, {}, { match: 'x*' });
    const error = await entries.next().catch((failure: unknown) => failure);
    expect([error, isMissingMethod(error)]).toMatchObject([{ code: 'UNIMPLEMENTED' }, false]);
  });

  it('does not count a paused consumer toward its timeout, even after resuming', async () => {
    const keys = Array.from({ length: 100 }, (_, index) => `k${100 + index}`);
    const client = await filled(keys);
    for (const server of context.cluster.servers) server.streamMessagesMax = 45;
    const read: string[] = [];
    for await (const entry of client.rangeAll({}, { timeoutMs: 1000 })) {
      if (read.push(keyOf(entry)) === 1) await vi.advanceTimersByTimeAsync(1100);
    }
    expect(read).toEqual(keys);
  });

  it('times out if the server stops sending', async () => {
    const client = await filled(['a']);
    for (const server of context.cluster.servers) server.behavior = () => 'stayOpen';
    const items = client.list({ timeoutMs: 1000 });
    expect((await items.next()).value).toMatchObject({ key: 'a' });
    await expect(items.next()).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  });

  it('resumes a stream that the server canceled, and reports when the revision is gone', async () => {
    const requests: unknown[] = [];
    async function* stream(_: unknown, request: unknown) {
      if (requests.push(request) > 1) throw new MokvError('COMPACTED', 'too old');
      yield { revision: 7, items: [{ key: 'a' }], groups: [], restricted: false };
      throw new MokvError('RESOURCE_EXHAUSTED', 'the client has not read from the stream');
    }
    const entries = readAll({ stream } as never, {}, {});
    expect((await entries.next()).value).toMatchObject({ key: 'a' });
    await expect(entries.next()).rejects.toMatchObject({
      code: 'COMPACTED',
      message: expect.stringContaining('the listing is incomplete'),
    });
    expect(requests[1]).toMatchObject({ revision: 7, range: { start: 'a\0' } });
  });

  it.each([
    ['after it has begun', 1, 'COMPACTED', [undefined, undefined]],
    ['from the start', 0, ['a', 'b'], [undefined, true, true]],
  ])(
    'never mixes the history with retained versions: compacted %s',
    async (_, at, result, kept) => {
      const requests: (boolean | undefined)[] = [];
      let sent = 0;
      async function* stream(_method: unknown, request: { kept?: boolean }) {
        if (requests.push(request.kept) > at && !request.kept)
          throw new MokvError('COMPACTED', 'old');
        sent += 1;
        yield {
          revision: 7,
          items: [{ key: sent === 1 ? 'a' : 'b' }],
          restricted: false,
          last: sent > 1,
        };
        throw new MokvError('RESOURCE_EXHAUSTED', 'the client has not read from the stream');
      }
      const read = async () => {
        const keys = [];
        for await (const entry of readAll({ stream } as never, {}, { revision: 7, kept: true }))
          keys.push(keyOf(entry));
        return keys;
      };
      expect([await read().catch(({ code }) => code), requests]).toEqual([result, kept]);
    },
  );

  it('respects its limit across servers', async () => {
    const client = await filled(['a', 'b', 'c', 'd', 'e']);
    for (const server of [1, 2]) context.server(server).streamMessagesMax = 1;
    const read: string[] = [];
    for await (const entry of client.rangeAll({}, { limit: 3 })) read.push(keyOf(entry));
    expect(read).toEqual(['a', 'b', 'c']);
  });

  it('tries every server before failing with COMPACTED', async () => {
    const client = await filled(['a']);
    for (const server of context.cluster.servers) {
      server.behavior = () => new MokvError('COMPACTED', 'too old');
    }
    await expect(client.range({}, { revision: 1 })).rejects.toMatchObject({ code: 'COMPACTED' });
    context.server(1).behavior = () => 'respond';
    expect(await client.range({}, { revision: 1 })).toMatchObject({ revision: 1 });
  });

  it('cancels the call on breaking out of the loop', async () => {
    const client = await filled(['a', 'b', 'c']);
    for await (const entry of client.rangeAll({})) {
      expect(keyOf(entry)).toBe('a');
      break;
    }
    expect(await client.count({})).toEqual({ count: 3, revision: 3 });
  });
});

async function filled(keys: readonly string[]): Promise<KvClient> {
  const client = context.client([1, 2, 0]);
  for (const key of keys) await client.set(key, twoInAMessage);
  return client;
}

function keyOf(entry: RangeEntry): string {
  return entry.type === 'item' ? entry.key : entry.prefix;
}
