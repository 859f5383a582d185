import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import {
  messagesOf,
  type OpenStream,
  openStream,
} from '../../../../test/support/server/grpc-streams.ts';
import { TestServer } from '../../../../test/support/server/test-server.ts';
import { mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { errorFromStatus } from '../../../api/status.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { noHistory } from '../../kv/history/history.ts';
import { stateBytesMin } from '../../kv/state-limits.ts';
import { Store } from '../../kv/store.ts';
import { emptyState } from '../../kv/store-state.ts';

const policy = `p, root, *, produce
p, root, *, consume
p, reader, app/*, consume
p, reader, single, consume
`;

const { CREATED, INITIAL, INITIAL_END, CHANGES, PROGRESS } = mokv.v1.WatchResponse.Kind;
type WatchStream = OpenStream<mokv.v1.IWatchRequest, mokv.v1.WatchResponse>;

describe('Watch', () => {
  let server: TestServer;

  beforeEach(async () => {
    server = await TestServer.start({ policy });
  });

  afterEach(() => server.stop());

  async function watch(request: mokv.v1.IWatchRequest, user = 'root'): Promise<WatchStream> {
    return openStream(await server.connectAs(user), keysService.watch, request);
  }

  /** Opens a watch and waits for its first message. */
  async function liveWatch(request: mokv.v1.IWatchRequest, user = 'root'): Promise<WatchStream> {
    const stream = await watch(request, user);
    await messagesOf(stream, 1);
    return stream;
  }

  async function changesOf(stream: WatchStream, count: number): Promise<string[]> {
    return until(`${count} changes`, () => {
      const changes = stream.messages.filter(({ kind }) => kind === CHANGES).flatMap(eventsOf);
      return changes.length >= count ? changes : undefined;
    });
  }

  const remove = (key: string) => server.node.apply({ type: 'delete', key: byteStringOfText(key) });

  it('delivers every change to its keys, and no others', async () => {
    const stream = await liveWatch({ range: { prefix: 'app/' } });
    server.node.put('app/a', '1');
    server.node.put('b', '2');
    remove('app/a');
    server.node.put('app/c', '3');
    expect(await changesOf(stream, 3)).toEqual(['1 app/a=1', '3 -app/a', '4 app/c=3']);
    expect(stream.messages[0]).toMatchObject({ kind: CREATED, revision: 0 });
    expect(stream.messages.at(-1)).toMatchObject({ kind: CHANGES, revision: 4, partial: false });
  });

  it('ends immediately on shutdown, so that the client fails over', async () => {
    const stream = await liveWatch({});
    const closed = server.server.close({ idleMs: 60_000 });
    const { code, error } = await stream.ended;
    expect({ code, details: error?.details }).toEqual({
      code: 'UNAVAILABLE',
      details: 'the node is stopping',
    });
    await closed;
  });

  it.each([
    [{ start: 'b', end: 'd' }, ['2 b=', '3 c=']],
    [{ start: 'c' }, ['3 c=', '4 d=']],
    [{ end: 'b' }, ['1 a=']],
    [{ start: 'b', end: 'b\0' }, ['2 b=']],
    [{}, ['1 a=', '2 b=', '3 c=', '4 d=']],
  ])('on %j delivers the changes in that range', async (range, expected) => {
    const stream = await liveWatch({ range });
    for (const key of ['a', 'b', 'c', 'd']) server.node.put(key, '');
    expect(await changesOf(stream, expected.length)).toEqual(expected);
  });

  it('starts at a past revision and continues without gaps or duplicates', async () => {
    const total = 3000;
    for (let index = 1; index <= total / 2; index += 1) server.node.put('a', String(index));
    const stream = await watch({ fromRevision: 11 });
    for (let index = total / 2 + 1; index <= total; index += 1) {
      server.node.put('a', String(index));
      if (index % 100 === 0) await new Promise(setImmediate);
    }
    const expected = Array.from({ length: total - 10 }, (_, at) => `${at + 11} a=${at + 11}`);
    expect(await changesOf(stream, expected.length)).toEqual(expected);
    expect(stream.messages[0]).toMatchObject({ kind: CREATED, revision: 10 });
  });

  it('can wait for a future revision', async () => {
    server.node.put('a', '1');
    const stream = await liveWatch({ fromRevision: 4 });
    server.node.putAll(['2', '3', '4', '5'].map((value) => ['a', value]));
    expect(await changesOf(stream, 2)).toEqual(['4 a=4', '5 a=5']);
  });

  it('sends the initial keys, then later changes', async () => {
    server.node.putAll([
      ['app/a', '1'],
      ['app/b', '2'],
      ['b', '3'],
    ]);
    const stream = await watch({ range: { prefix: 'app/' }, initial: true });
    await messagesOf(stream, 3);
    server.node.put('app/a', '4');
    await messagesOf(stream, 4);
    expect(stream.messages.map((message) => [message.kind, message.revision])).toEqual([
      [CREATED, 3],
      [INITIAL, 3],
      [INITIAL_END, 3],
      [CHANGES, 4],
    ]);
    expect(stream.messages.flatMap(eventsOf)).toEqual(['1 app/a=1', '2 app/b=2', '4 app/a=4']);
  });

  it('loses no changes while sending many initial keys', async () => {
    const keys = Array.from({ length: 20_000 }, (_, index) => `k${index}`);
    server.node.putAll(keys.map((key) => [key, 'x'.repeat(50)]));
    const stream = await watch({ initial: true, keysOnly: true });
    let writes = 0;
    const writing = setInterval(() => {
      server.node.put('k0', String(writes));
      writes += 1;
    }, 1);
    await until('the last key', () => stream.messages.find(({ kind }) => kind === INITIAL_END));
    clearInterval(writing);
    const initial = stream.messages.filter(({ kind }) => kind === INITIAL).flatMap(eventsOf);
    expect(initial).toHaveLength(20_000);
    const [{ revision } = { revision: 0 }] = stream.messages;
    const expected = Array.from(
      { length: server.node.revision - revision },
      (_, at) => `${revision + at + 1} k0=`,
    );
    expect(await changesOf(stream, expected.length)).toEqual(expected);
  });

  it('reports previous values and expiry', async () => {
    server.node.apply({
      type: 'set',
      key: byteStringOfText('a'),
      value: Buffer.from('1'),
      ttlMs: 1,
    });
    const stream = await liveWatch({ previous: true });
    server.node.timeMs += 1000;
    server.node.apply({ type: 'expire', keysMax: 10 });
    await messagesOf(stream, 2);
    expect({ ...stream.messages[1]?.events?.[0] }).toEqual({
      type: mokv.v1.WatchEvent.Type.DELETE,
      item: { key: 'a', modRevision: 2 },
      previous: {
        key: 'a',
        value: Buffer.from('1'),
        createRevision: 1,
        modRevision: 1,
        version: 1,
        expiresAtMs: server.node.timeMs - 999,
        remainingMs: 0,
      },
      expired: true,
    });
  });

  it('delivers a transaction in one message, as one revision', async () => {
    const stream = await liveWatch({ keysOnly: true });
    const set = (key: string) =>
      ({ type: 'set', key: byteStringOfText(key), value: Buffer.from('1') }) as const;
    server.node.apply({ type: 'txn', compares: [], success: [set('a'), set('b')], failure: [] });
    expect(await changesOf(stream, 2)).toEqual(['1 a=', '1 b=']);
    expect(stream.messages).toHaveLength(2);
  });

  it('splits an oversized revision and marks the messages as partial', async () => {
    server.node.putAll(Array.from({ length: 40 }, (_, at) => [`k${10 + at}`, 'x'.repeat(8192)]));
    const stream = await liveWatch({ previous: true });
    server.node.apply({ type: 'deleteRange', start: byteStringOfText(''), end: undefined });
    await changesOf(stream, 40);
    const parts = stream.messages.slice(1).map(({ revision, partial }) => [revision, partial]);
    expect(parts.length).toBeGreaterThan(3);
    expect(parts).toEqual(parts.map((_, at) => [41, at < parts.length - 1]));
  });

  it('reports progress while idle', async () => {
    const stream = await liveWatch({ range: { prefix: 'a' }, progressIntervalMs: 100 });
    server.node.put('b', '');
    const progress = await until('progress', () =>
      stream.messages.find(({ kind, revision }) => kind === PROGRESS && revision === 1),
    );
    expect({ ...progress }).toEqual({ kind: PROGRESS, revision: 1, events: [] });
  });

  it('reports progress early when its resume point is about to be compacted', async () => {
    server.node.limitHistory(stateBytesMin);
    const stream = await liveWatch({ range: { prefix: 'a' }, progressIntervalMs: 600_000 });
    const large = 'v'.repeat(1_000_000);
    while (server.node.history.compactedRevision === 0) server.node.put('b', large);
    const [, mark] = await messagesOf(stream, 2);
    expect({ ...mark }).toEqual({ kind: PROGRESS, revision: server.node.revision, events: [] });
  });

  it('rejects a compacted revision and reports where to resume', async () => {
    server.node.put('a', '1');
    server.node.restore(restoredStore());
    const stream = await watch({ fromRevision: 1 });
    const { error } = await stream.ended;
    expect(error && errorFromStatus(error)).toMatchObject({
      code: 'COMPACTED',
      message: "revision 1 has been compacted: this node's history starts after revision 7",
      metadata: { compacted_revision: '7', revision: '7' },
    });
  });

  it('ends when the store is replaced by a snapshot without the intervening changes', async () => {
    const stream = await liveWatch({});
    server.node.restore(restoredStore());
    const { error } = await stream.ended;
    expect(error && errorFromStatus(error).code).toBe('COMPACTED');
  });

  it.each<[string, mokv.v1.IWatchRequest]>([
    ['initial keys combined with a start revision', { initial: true, fromRevision: 1 }],
    ['an empty range', { range: { start: 'b', end: 'a' } }],
    ['a progress interval that is too short', { progressIntervalMs: 1 }],
  ])('rejects %s', async (_, request) => {
    expect((await (await watch(request)).ended).code).toBe('INVALID_ARGUMENT');
  });

  it('omits forbidden keys from live, replayed and initial events', async () => {
    server.node.putAll([
      ['app/a', '1'],
      ['secret', '2'],
    ]);
    const past = await liveWatch({ fromRevision: 1 }, 'reader');
    const initial = await liveWatch({ initial: true }, 'reader');
    const root = await liveWatch({}, 'root');
    server.node.putAll([
      ['secret', '3'],
      ['single', '4'],
    ]);
    expect(await changesOf(root, 2)).toEqual(['3 secret=3', '4 single=4']);
    expect(await changesOf(past, 2)).toEqual(['1 app/a=1', '4 single=4']);
    await until('the change', () => initial.messages.find(({ kind }) => kind === CHANGES));
    expect(initial.messages.flatMap(eventsOf)).toEqual(['1 app/a=1', '4 single=4']);
  });

  it('marks a revision as partial only if the user may read more of it', async () => {
    const value = 'x'.repeat(40_000);
    server.node.putAll(['app/a', 'app/b', 'secret/a', 'secret/b'].map((key) => [key, value]));
    const stream = await liveWatch({}, 'reader');
    server.node.apply({ type: 'deleteRange', start: byteStringOfText(''), end: undefined });
    expect(await changesOf(stream, 2)).toEqual(['5 -app/a', '5 -app/b']);
    expect(stream.messages.slice(1).map(({ partial }) => partial)).toEqual([true, false]);
  });

  it('ends when permission on its whole range is revoked, even while idle', async () => {
    const stream = await liveWatch({ range: { prefix: 'app/' } }, 'reader');
    const other = await liveWatch({ range: { start: 's' } }, 'reader');
    await server.replacePolicy('p, root, *, produce\np, reader, single, consume\n');
    expect(await stream.ended).toMatchObject({
      code: 'PERMISSION_DENIED',
      error: { details: 'user "reader" may not consume the keys "app/*"' },
    });
    server.node.put('single', '1');
    expect(await changesOf(other, 1)).toEqual(['1 single=1']);
  });

  it('sends nothing for a key whose permission was just revoked', async () => {
    const stream = await liveWatch({}, 'reader');
    await server.replacePolicy('p, reader, single, consume\n');
    server.node.put('app/a', '1');
    server.node.put('single', '2');
    expect(await changesOf(stream, 1)).toEqual(['2 single=2']);
  });

  it('waits for a caller that does not read, at no cost to the others', async () => {
    const slow = await liveWatch({});
    const fast = await liveWatch({});
    slow.pause();
    const value = 'x'.repeat(256 * 1024);
    for (let index = 0; index < 40; index += 1) {
      server.node.put('a', value);
      await messagesOf(fast, 2 + index);
    }
    expect(slow.messages.length).toBeLessThan(41);
    slow.resume();
    const revisions = (await messagesOf(slow, 41)).map(({ revision }) => revision);
    expect(revisions).toEqual(Array.from({ length: 41 }, (_, at) => at));
  });

  it('respects backpressure while replaying any amount of history', async () => {
    const value = 'x'.repeat(64 * 1024);
    for (let index = 0; index < 200; index += 1) server.node.put(`k${1000 + index}`, value);
    for (const request of [{ initial: true }, { fromRevision: 1 }]) {
      const stream = await watch(request);
      stream.pause();
      for (let turn = 0; turn < 500; turn += 1) await new Promise(setImmediate);
      stream.resume();
      const received = () => stream.messages.flatMap(({ events }) => events);
      await until('all of it', () => received().length >= 200 || undefined);
      expect(received()).toHaveLength(200);
      stream.cancel();
    }
  });

  it('delivers a revision with thousands of keys completely and in order, even if too large for the history', async () => {
    server.node.limitHistory(stateBytesMin);
    const keys = Array.from({ length: 5000 }, (_, at) => `app/${10_000 + at}`);
    const deleteAll = {
      type: 'deleteRange',
      start: byteStringOfText('app/'),
      end: undefined,
    } as const;
    const expectedAt = (revision: number) => [
      `${revision - 1} app/a=1`,
      ...[...keys, 'app/a'].map((key) => `${revision} -${key}`),
      `${revision + 1} app/b=2`,
    ];
    for (const valueBytes of [0, 1700]) {
      server.node.putAll(keys.map((key) => [key, 'x'.repeat(valueBytes)]));
      const revision = server.node.revision + 2;
      const live = await liveWatch({ range: { prefix: 'app/' } });
      const single = await liveWatch({ range: { start: 'app/10007', end: 'app/10008' } });
      server.node.put('app/a', '1');
      server.node.apply(deleteAll);
      server.node.put('app/b', '2');
      expect(await changesOf(live, 5003)).toEqual(expectedAt(revision));
      expect(await changesOf(single, 1)).toEqual([`${revision} -app/10007`]);
      const partials = live.messages
        .filter((each) => each.revision === revision)
        .map(({ partial }) => partial);
      expect([partials.length > 2, partials.indexOf(false)]).toEqual([true, partials.length - 1]);
      const late = await watch({ range: { prefix: 'app/' }, fromRevision: revision - 1 });
      if (valueBytes > 0) expect((await late.ended).code).toBe('OUT_OF_RANGE');
      else expect(await changesOf(late, 5003)).toEqual(expectedAt(revision));
      remove('app/b');
      expect((await changesOf(live, 5004)).at(-1)).toBe(`${revision + 2} -app/b`);
      for (const stream of [live, single, late]) stream.cancel();
    }
    await until('nobody to follow', () => server.node.listeners.size === 0 || undefined);
  });

  it('on one key continues through revisions too large for the history', async () => {
    server.node.limitHistory(stateBytesMin);
    const large = (prefix: string) =>
      Array.from({ length: 2100 }, (_, at) => [`${prefix}/${at}`, 'x'.repeat(4000)] as const);
    server.node.putAll([...large('a'), ...large('b')]);
    const stream = await liveWatch({ range: { start: 'a/7', end: 'a/70' } });
    for (const start of ['a/', 'b/']) {
      const end = byteStringOfText(`${start}~`);
      server.node.apply({ type: 'deleteRange', start: byteStringOfText(start), end });
    }
    server.node.put('a/7', '1');
    expect(server.node.history.compactedRevision).toBe(4202);
    expect(await changesOf(stream, 2)).toEqual(['4201 -a/7', '4203 a/7=1']);
  });

  it('subscribes to the store only while watches are open', async () => {
    expect(server.node.listeners.size).toBe(0);
    const streams = await Promise.all([
      liveWatch({}),
      liveWatch({}),
      liveWatch({ previous: true }),
    ]);
    expect(server.node.listeners.size).toBe(1);
    for (const stream of streams) stream.cancel();
    await until('nobody to follow', () => server.node.listeners.size === 0 || undefined);
  });
});

describe('the number of watches', () => {
  it('is limited per user and in total', async () => {
    const limits = { watchesPerUserMax: 2, watchesMax: 3 };
    await using server = await TestServer.start({ policy, limits });
    const open = async (user: string) =>
      openStream(await server.connectAs(user), keysService.watch, {});
    const [first] = await Promise.all([open('root'), open('root')]);
    await until('two watches', () => server.node.barriers >= 2 || undefined);
    expect(await (await open('root')).ended).toMatchObject({
      code: 'RESOURCE_EXHAUSTED',
      error: { details: 'user "root" already has 2 active watches' },
    });
    const third = await open('reader');
    await messagesOf(third, 1);
    expect(await (await open('reader')).ended).toMatchObject({
      error: { details: 'this node already has 3 active watches' },
    });
    first.cancel();
    await until('a free place', () => server.calls.length === 3 || undefined);
    await messagesOf(await open('reader'), 1);
  });
});

/** A node at revision 7 without the changes before it. */
function restoredStore(): Store {
  return new Store({ ...emptyState(), revision: 7, history: noHistory(7) });
}

function eventsOf({ revision, events }: mokv.v1.WatchResponse): string[] {
  return events.map(({ type, item }) => {
    const at = item?.modRevision ?? revision;
    if (type === mokv.v1.WatchEvent.Type.DELETE) return `${at} -${item?.key}`;
    return `${at} ${item?.key}=${Buffer.from(item?.value ?? [])}`;
  });
}
