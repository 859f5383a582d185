import { describe, expect, it } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import type { KeyRange, RangeEntry, RangeOptions } from '../kv-api.ts';

const context = clusterForEachTest(3);

/** The server flushes a message once it reaches 64 KiB. */
const twoInAMessage = 'v'.repeat(40_000);
const keys = [
  'Cfg',
  'app/a/cfg1',
  'app/a/cfg2',
  'app/a/x',
  'app/b/x',
  'app/c/cfg',
  'app/cfg',
  'z*',
];

const searches: [KeyRange, RangeOptions, string[], more?: true][] = [
  [{}, { match: '*cfg?' }, ['app/a/cfg1', 'app/a/cfg2']],
  [{}, { match: '*cfg', ignoreCase: true }, ['Cfg', 'app/c/cfg', 'app/cfg']],
  [{}, { match: 'APP/B*', ignoreCase: true }, ['app/b/x']],
  [{}, { match: 'z\\*' }, ['z*']],
  [{}, { match: '' }, []],
  [{}, { match: '*x', limit: 1 }, ['app/a/x'], true],
  [{}, { match: '*x', limit: 2 }, ['app/a/x', 'app/b/x']],
  [{}, { match: 'app/*cfg*', limit: 2, reverse: true }, ['app/cfg', 'app/c/cfg'], true],
  [{ start: 'app/a/cfg2', end: 'app/cfg' }, { match: 'app*cfg*' }, ['app/a/cfg2', 'app/c/cfg']],
  [{ prefix: 'app/' }, { match: 'z*' }, []],
  [{ prefix: 'app/b' }, { match: 'a*x' }, ['app/b/x']],
  [{}, { match: 'app/a/*', delimiter: '/' }, ['3 in app/']],
  [
    { prefix: 'app/' },
    { match: '*cfg*', delimiter: '/' },
    ['2 in app/a/', '1 in app/c/', 'app/cfg'],
  ],
  [{ prefix: 'app/' }, { match: '*cfg*', delimiter: '/', limit: 1 }, ['2 in app/a/'], true],
];

describe('a search', () => {
  function filled() {
    context.cluster.store.putAll(keys.map((key) => [key, twoInAMessage]));
    return context.client();
  }

  it('limits, orders and groups the keys that match', async () => {
    const client = filled();
    for (const [range, options, expected, more = false] of searches) {
      const page = await client.range(range, options);
      const all = (await allOf(client.rangeAll(range, options))).map(nameOf);
      const found = { page: page.entries.map(nameOf), more: page.more, all };
      expect(found, JSON.stringify([range, options])).toEqual({
        page: expected,
        more,
        all: expected,
      });
    }
  });

  it("counts matches, and applies a view's pattern to unprefixed keys", async () => {
    const client = filled();
    expect(await client.count({}, { match: '*cfg*' })).toEqual({ count: 4, revision: 8 });
    const entries = client.text('app/').entries({ match: '?/x' });
    expect((await allOf(entries)).map(([name]) => name)).toEqual(['a/x', 'b/x']);
  });

  it('searches values even when it returns only keys', async () => {
    const client = filled();
    context.cluster.store.putAll([
      ['app/a/x', 'in KÖLN'],
      ['y', 'köln'],
      ['z', 'Köln'],
    ]);
    const search = { valueContains: 'köln', ignoreCase: true };
    const page = await client.range({}, { ...search, limit: 2, keysOnly: true, delimiter: '/' });
    expect([page.entries.map(nameOf), page.more]).toEqual([['1 in app/', 'y'], true]);
    expect(page.entries[1]).toHaveProperty('value.length', 0);
    expect((await client.count({}, search)).count).toBe(3);
    expect((await client.count({}, { ...search, match: '?' })).count).toBe(2);
    expect((await client.count({}, { valueContains: 'köln' })).count).toBe(1);
  });

  it('resumes after the server closes the stream', async () => {
    const client = filled();
    for (const server of context.cluster.servers) server.streamMessagesMax = 1;
    const found: string[] = [];
    for await (const entry of client.rangeAll({}, { match: 'app/*cfg*' })) {
      found.push(nameOf(entry));
      for (const server of context.cluster.servers) server.streamMessagesMax = 100;
    }
    expect(found).toEqual(['app/a/cfg1', 'app/a/cfg2', 'app/c/cfg', 'app/cfg']);
  });
});

async function allOf<Entry>(entries: AsyncIterable<Entry>): Promise<Entry[]> {
  const all: Entry[] = [];
  for await (const entry of entries) all.push(entry);
  return all;
}

function nameOf(entry: RangeEntry): string {
  return entry.type === 'item' ? entry.key : `${entry.keys} in ${entry.prefix}`;
}
