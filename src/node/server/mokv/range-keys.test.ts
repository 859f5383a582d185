import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { itemsOf } from '../../../../test/support/kv/any-items.ts';
import { scaledRuns } from '../../../../test/support/run-length.ts';
import { FakeNode } from '../../../../test/support/server/fake-node.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import { api, type mokv } from '../../../api/gen/messages.js';
import { prefixBytes } from '../../../api/message-frame.ts';
import { keysService, kvService } from '../../../api/services.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { Store } from '../../kv/store.ts';
import { readsOf, type StoreView } from '../../kv/store-state.ts';
import { noItem } from '../../kv/tree/packed-item.ts';
import { Pacer, pacing } from '../../runtime/pacer/pacer.ts';
import { internal } from '../actor.ts';
import { namedRange } from '../store/key-access.ts';
import type { Listing } from '../store/listing.ts';
import { type ListStream, listKeys, rangeKeys } from './range-keys.ts';

const policy = `p, root, *, produce
p, root, *, consume
p, reader, app/*, consume
p, reader, single, consume
`;

describe('Range', () => {
  let server: TestServer;

  beforeEach(async () => {
    server = await TestServer.start({ policy });
    server.node.putAll(
      ['a', 'app/1', 'app/2', 'app/x/1', 'app/x/2', 'app/y/1', 'b', 'single'].map((key) => [
        key,
        `value of ${key}`,
      ]),
    );
  });

  afterEach(() => server.stop());

  async function range(request: mokv.v1.IRangeRequest, user = 'root') {
    const client = await server.connectAs(user);
    return readAll(client, keysService.range, request);
  }

  async function keysOf(request: mokv.v1.IRangeRequest, user = 'root') {
    const { code, response } = await range(request, user);
    expect(code).toBe('OK');
    return response?.flatMap(({ items }) => items.map(({ key }) => key));
  }

  it.each<[mokv.v1.IRangeRequest, string[]]>([
    [{ range: { prefix: 'app/' } }, ['app/1', 'app/2', 'app/x/1', 'app/x/2', 'app/y/1']],
    [{ range: { start: 'app/2', end: 'app/y' } }, ['app/2', 'app/x/1', 'app/x/2']],
    [{ range: { prefix: 'app/', start: 'app/x/2' } }, ['app/x/2', 'app/y/1']],
    [{ range: { prefix: 'app/' }, limit: 2 }, ['app/1', 'app/2']],
    [{ range: { prefix: 'app/' }, limit: 2, reverse: true }, ['app/y/1', 'app/x/2']],
    [{ reverse: true, limit: 1 }, ['single']],
    [{ range: { start: 'x', end: 'b' } }, []],
    [{ range: { prefix: 'app/x/1/and/more' } }, []],
  ])('returns the keys for %j', async (request, expected) => {
    expect(await keysOf(request)).toEqual(expected);
  });

  it('matches only keys that the user may read', async () => {
    expect(await keysOf({ match: '[ab]' })).toEqual(['a', 'b']);
    const { response } = await range({ match: '[ab]', limit: 1 }, 'reader');
    expect(response).toMatchObject([{ items: [], count: 0, more: false, matched: true }]);
  });

  it('searches only readable values, and rejects long search text', async () => {
    expect(await keysOf({ valueContains: 'of b' })).toEqual(['b']);
    expect(await keysOf({ valueContains: 'of b' }, 'reader')).toEqual([]);
    expect((await range({ valueContains: 'x'.repeat(257) })).code).toBe('INVALID_ARGUMENT');
  });

  it('truncates long values and reports their size', async () => {
    const { response } = await range({ limit: 2, valueBytesMax: 10 });
    expect(
      response?.[0]?.items.map(({ value, valueBytes }) => [`${value}`, valueBytes ?? 0]),
    ).toEqual([
      ['value of a', 0],
      ['value of a', 14],
    ]);
  });

  it('does not group a single key at a soft delimiter', async () => {
    server.node.putAll(['app/c:1', 'app/c:2/x', 'app/d/e:1', 'app/h:80'].map((key) => [key, '']));
    const bounds = { prefix: 'app/', start: 'app/c', end: 'app/i' };
    const { response } = await range({ range: bounds, delimiter: '/', softDelimiter: ':' });
    const groups = [
      { prefix: 'app/c:', keys: 2 },
      { prefix: 'app/d/', keys: 1 },
    ];
    expect(response).toMatchObject([{ groups, items: [{ key: 'app/h:80' }], count: 4 }]);
  });

  it('rejects a pattern that is too long', async () => {
    expect(await range({ match: 'ä'.repeat(513) })).toMatchObject({
      code: 'INVALID_ARGUMENT',
      details: 'the pattern is too long: 1026 bytes (limit 1024)',
    });
  });

  it('returns full metadata per key, plus the revision and count', async () => {
    const client = await server.connectAs('root');
    await call(client, kvService.set, { key: 'app/1', value: Buffer.from('2'), ttlMs: 1000 });
    const { response } = await range({ range: { prefix: 'app/' }, limit: 1 });
    expect(response?.map((message) => ({ ...message }))).toEqual([
      {
        items: [
          {
            key: 'app/1',
            value: Buffer.from('2'),
            createRevision: 2,
            modRevision: 9,
            version: 2,
            expiresAtMs: server.node.timeMs + 1000,
            remainingMs: 1000,
          },
        ],
        groups: [],
        revision: 9,
        count: 1,
        more: true,
        restricted: false,
        last: true,
      },
    ]);
  });

  it('supports keys-only and count-only requests', async () => {
    const keysOnly = await range({ range: { prefix: 'app/' }, keysOnly: true, limit: 1 });
    expect({ ...keysOnly.response?.[0]?.items[0] }).toEqual({
      key: 'app/1',
      createRevision: 2,
      modRevision: 2,
      version: 1,
    });
    const { response } = await range({ range: { prefix: 'app/' }, countOnly: true });
    expect(response).toMatchObject([{ items: [], count: 5, more: false }]);
  });

  it('groups and counts keys by delimiter', async () => {
    const request = { range: { prefix: 'app/' }, delimiter: '/' };
    const whole = await range(request);
    expect(whole.response).toMatchObject([
      {
        items: [{ key: 'app/1' }, { key: 'app/2' }],
        groups: [
          { prefix: 'app/x/', keys: 2 },
          { prefix: 'app/y/', keys: 1 },
        ],
        count: 5,
        more: false,
      },
    ]);
    const limited = await range({ ...request, limit: 3 });
    expect(limited.response).toMatchObject([
      { items: [{}, {}], groups: [{ prefix: 'app/x/', keys: 2 }], count: 4, more: true },
    ]);
  });

  it('omits forbidden keys, and rejects an entirely forbidden range', async () => {
    expect(await keysOf({}, 'reader')).toEqual([
      'app/1',
      'app/2',
      'app/x/1',
      'app/x/2',
      'app/y/1',
      'single',
    ]);
    expect(await range({ range: { prefix: 'b' } }, 'reader')).toMatchObject({
      code: 'PERMISSION_DENIED',
      details: 'user "reader" may not consume the keys "b*"',
    });
  });

  it('reads all pages from one revision, whatever is written between them', async () => {
    const first = await range({ range: { prefix: 'app/' }, limit: 2 });
    const [{ revision } = { revision: 0 }] = first.response ?? [];
    server.node.putAll([
      ['app/1', 'new'],
      ['app/3', 'new'],
    ]);
    const next = { range: { prefix: 'app/', start: 'app/2\0' }, limit: 2 };
    expect(await keysOf({ ...next, revision })).toEqual(['app/x/1', 'app/x/2']);
    expect(await keysOf(next)).toEqual(['app/3', 'app/x/1']);
  });

  it('reads past revisions without the leader, and rejects future ones', async () => {
    const { revision } = server.node;
    server.node.put('app/1', 'new');
    server.node.hasLeader = false;
    expect(await range({ revision, limit: 1 })).toMatchObject({ code: 'OK' });
    server.node.hasLeader = true;
    expect(await range({ revision: 99 })).toMatchObject({
      code: 'INVALID_ARGUMENT',
      details: 'revision 99 is in the future: the current revision is 9',
    });
  });

  it('rejects a stale read that could exceed the maximum lag', async () => {
    server.node.leaderContactMs = 700;
    const stale = { consistency: api.Consistency.CONSISTENCY_STALE };
    const client = await server.connectAs('root');
    await server.untilCaughtUp();
    expect(await call(client, kvService.get, { key: 'a', ...stale, maxLagMs: 600 })).toMatchObject({
      code: 'UNAVAILABLE',
      details: 'the node may be 700 ms behind, more than the requested maximum of 600 ms',
    });
    const { response } = await range({ ...stale, maxLagMs: 700, limit: 1 });
    expect(response).toMatchObject([{ ageMs: 700, last: true }]);
  });

  it('streams a large result in chunks and marks the last one', async () => {
    server.node.putAll(
      Array.from({ length: 100 }, (_, index) => [`big/${100 + index}`, 'x'.repeat(4096)]),
    );
    const { response = [] } = await range({ range: { prefix: 'big/' } });
    expect(response.length).toBeGreaterThan(5);
    expect(response.filter(({ last }) => last)).toHaveLength(1);
    expect(response.at(-1)).toMatchObject({ last: true, count: 100 });
    expect(new Set(response.map(({ revision }) => revision)).size).toBe(1);
    expect(response.flatMap(({ items }) => items)).toHaveLength(100);
  });

  it('reads a key at a past revision', async () => {
    const client = await server.connectAs('root');
    server.node.put('b', 'new');
    const { response } = await call(client, kvService.get, { key: 'b', revision: 8 });
    expect({ ...response }).toEqual({
      key: 'b',
      value: Buffer.from('value of b'),
      createRevision: 7,
      modRevision: 7,
      version: 1,
      revision: 8,
    });
    const early = await call(client, kvService.get, { key: 'b', revision: 3 });
    expect(early.code).toBe('NOT_FOUND');
  });
});

describe('listKeys', () => {
  const clock = { timeMs: 0 };

  it('yields to the event loop while listing many keys', async () => {
    let turns = 0;
    let listing = true;
    const countTurn = () => {
      turns += 1;
      if (listing) setImmediate(countTurn);
    };
    setImmediate(countTurn);
    const sink = new Sink();
    await listKeys(
      listingOf(viewOf(2000), () => true),
      clock,
      sink,
    );
    listing = false;
    expect(sink.keys).toHaveLength(2000);
    expect(turns).toBeGreaterThan(5);
  });

  it('waits for a slow reader before each further key', async () => {
    const sink = new Sink();
    sink.full = true;
    await listKeys(
      listingOf(viewOf(3), () => true),
      clock,
      sink,
    );
    expect(sink.keys).toEqual(['key 0', 'drained', 'key 1', 'drained', 'key 2', 'drained']);
  });

  it('stops reading the store when the caller is gone', async () => {
    const sink = new Sink();
    let read = 0;
    const allows = () => {
      read += 1;
      if (read === 5) sink.cancelled = true;
      return true;
    };
    await listKeys(listingOf(viewOf(1000), allows), clock, sink);
    expect(read).toBe(5);
  });

  it("checks each key's permission when it is reached", async () => {
    const sink = new Sink();
    let revoked = false;
    const allows = (key: string) => {
      if (key === 'key 2') revoked = true;
      return !revoked;
    };
    await listKeys(listingOf(viewOf(5), allows), clock, sink);
    expect(sink.keys).toEqual(['key 0', 'key 1']);
  });
});

describe('a search', () => {
  /** Returns the keys that the search visits. The client disconnects at the first yield to the event loop. */
  async function visited(view: StoreView, match: string): Promise<string[]> {
    const keys: string[] = [];
    const stream = {
      cancelled: false,
      write: () => true,
      ...ampleMemory,
      drained: async () => undefined,
    };
    setImmediate(() => {
      stream.cancelled = true;
    });
    const allows = (key: string) => keys.push(key) > 0;
    await rangeKeys(listingOf(view, allows), { match }, { timeMs: 0 }, stream);
    return keys;
  }

  it("visits only keys with the pattern's literal prefix", async () => {
    const node = new FakeNode();
    node.putAll(['a', 'b/1', 'b/2', 'c'].map((key) => [key, '']));
    expect(await visited(node.view(), 'b/*x')).toEqual(['b/1', 'b/2']);
  });

  it('streams matches during the search', async () => {
    let nowMs = 0;
    using _now = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
    const allows = () => ++nowMs > 0;
    const sent: unknown[] = [];
    const write = (message: Buffer) =>
      sent.push(
        keysService.range
          .responseDeserialize(message.subarray(prefixBytes))
          .items.map(({ key }) => key),
      ) > 0;
    await rangeKeys(
      listingOf(viewOf(600), allows),
      { match: '* 1' },
      { timeMs: 0 },
      { cancelled: false, write, ...ampleMemory, drained: async () => undefined },
    );
    expect(sent).toEqual([['key 1'], [], []]);
  });

  it('yields even without matches, and stops when the client disconnects', async () => {
    expect((await visited(viewOf(2000), '*none*')).length).toBeLessThan(2000);
  });
});

const ampleMemory = { waitForCapacity: () => undefined };

class Sink implements ListStream<api.IGetResponse> {
  readonly waitForCapacity = ampleMemory.waitForCapacity;
  readonly keys: string[] = [];
  cancelled = false;
  full = false;

  write({ key }: api.IGetResponse): boolean {
    this.keys.push(key ?? '');
    return !this.full;
  }

  async drained(): Promise<void> {
    this.keys.push('drained');
  }
}

function listingOf(view: StoreView, allows: (key: string) => boolean): Listing {
  const permission = {
    ...internal,
    range: namedRange({}),
    covers: () => true,
    allowsAll: false,
    allows,
  };
  let nowMs = 0;
  return { view, age: {}, permission, pacer: new Pacer(() => (nowMs += pacing.sliceMs)) };
}

function viewOf(length: number): StoreView {
  return viewWith(Array.from({ length }, (_, index) => `key ${index}`).sort());
}

function viewWith(keys: readonly string[]): StoreView {
  const item = { ...noItem, createRevision: 1, modRevision: 1, version: 1 };
  const items = itemsOf(keys.map((key) => [byteStringOfText(key), item]));
  return { ...new Store().view(), revision: 1, ...readsOf(items) };
}

it('returns the same result whether groups are counted in the tree or scanned', async () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'b', '/', '\u{10ffff}'), maxLength: 5 });
  const requests = fc.record({
    range: fc.record(
      { prefix: text.map((one) => [...one].slice(0, 1).join('')), start: text, end: text },
      { requiredKeys: [] },
    ),
    delimiter: fc.constantFrom('', '/', 'a/'),
    softDelimiter: fc.constantFrom('', 'b'),
    limit: fc.nat(4),
    reverse: fc.boolean(),
    countOnly: fc.boolean(),
  });
  await fc.assert(
    fc.property(
      fc.uniqueArray(text, { maxLength: 300, size: 'max' }),
      requests,
      async (keys, request) => {
        const view = viewWith(keys);
        const answer = async (allowsAll: boolean) => {
          const messages: Buffer[] = [];
          const write = (message: Buffer) => messages.push(message) > 0;
          const permission = {
            ...internal,
            range: namedRange(request.range),
            allowsAll,
            covers: () => true,
            allows: () => true,
          };
          await rangeKeys(
            { view, age: {}, permission, pacer: new Pacer() },
            request,
            new FakeNode(),
            {
              cancelled: false,
              write,
              ...ampleMemory,
              drained: async () => undefined,
            },
          );
          return messages;
        };
        expect(await answer(true)).toEqual(await answer(false));
      },
    ),
    { numRuns: scaledRuns(300) },
  );
});
