import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { FakeSourceClient } from '../../../test/support/tui/fake-source-client.ts';
import { mokv } from '../../api/gen/messages.js';
import { MokvError } from '../../shared/errors.ts';
import { newEditor } from '../../terminal/editor/editor-state.ts';
import { nameOf } from '../lists/keys.ts';
import { selectedEntry, shownPage } from '../state/lists.ts';
import { maskingOf } from '../state/selectors.ts';
import { type DashboardState, initialState } from '../state/state.ts';
import { createDashboardStore, type DashboardStore } from '../state/store.ts';
import { subscriptionsOf } from '../state/subscriptions.ts';
import { snapshotRecord } from '../text/page.ts';
import { LiveSource } from './live-source.ts';

stallProofClockForFile();

let client: FakeSourceClient;
let store: DashboardStore;
let source: LiveSource;
let ending: AbortController;
let running: Promise<void>;

beforeEach(() => {
  client = new FakeSourceClient();
  store = createDashboardStore(
    initialState({
      setup: { clusterName: 'test', isProduction: false, charset: 'unicode' },
      nowMs: Date.now(),
      intervalMs: 20,
      writes: 'off',
    }),
  );
  // Start in a view that does not load keys.
  store.dispatch({ type: 'viewChosen', view: 'events' });
  source = new LiveSource({ client, store, subscriptionsOf });
  ending = new AbortController();
});

afterEach(async () => {
  ending.abort();
  await running;
});

function start(): void {
  running = source.run(ending.signal);
}

function shows<Found>(what: string, find: (state: DashboardState) => Found | undefined) {
  return until(what, () => find(store.getState()));
}

function nodesOf({ cluster }: DashboardState) {
  return cluster.latest?.value.nodes ?? [];
}

function bucket(second: number) {
  return mokv.v1.StatsBucket.create({ second, operations: [{ kind: 'set', count: second }] });
}

function event(nodeId: string, cursor: number, text: string) {
  return mokv.v1.ClusterEvent.create({
    nodeId,
    cursor,
    timeMs: 1000 + cursor,
    type: 'leader',
    text,
  });
}

const unavailable = new MokvError('UNAVAILABLE', 'connection refused');
const denied = new MokvError('PERMISSION_DENIED', 'ops may not observe the cluster');

describe('the cluster', () => {
  it('is polled from every node, with round-trip times', async () => {
    start();
    const nodes = await shows('every node', (state) => {
      const rows = nodesOf(state);
      return rows.length === 3 && rows.every(({ rtt }) => rtt.type === 'measured')
        ? rows
        : undefined;
    });
    expect(nodes.map(({ id, raft, gossip, lag }) => [id, raft, gossip, lag])).toEqual([
      ['n1', 'leader', 'alive', 0],
      ['n2', 'voter', 'alive', 0],
      ['n3', 'voter', 'alive', 0],
    ]);
    expect(store.getState().connection).toEqual({ type: 'live' });
  });

  it('does not wait for an unresponsive node', async () => {
    client.failures.set('statusAt n3', 'hang');
    client.failures.set('members', 'hang');
    start();
    await shows('n2', (state) => nodesOf(state).find(({ id, role }) => id === 'n2' && role));
    expect(nodesOf(store.getState()).map(({ rtt }) => rtt.type)).not.toContain('timeout');
    const row = await shows('that n3 is silent', (state) =>
      nodesOf(state).find(({ rtt }) => rtt.type === 'timeout'),
    );
    expect([row.id, row.problem]).toEqual(['n3', 'does not answer here']);
  });

  it('has the lag from a leader that only the connected follower reaches', async () => {
    client.connected = 'n2';
    for (const id of ['n1', 'n3']) client.failures.set(`statusAt ${id}`, unavailable);
    start();
    const row = await shows('the lag of n3, which only the leader knows', (state) =>
      nodesOf(state).find(({ id, lag, problem }) => id === 'n3' && lag === 0 && problem),
    );
    expect(row.problem).toBe('does not answer here');
  });

  it('is kept with the error when the connection is lost, and a refresh skips the backoff', async () => {
    start();
    await shows('a cluster', (state) => nodesOf(state)[0]);
    client.failures.set('status', unavailable);
    const connection = await shows('that it is stale', ({ connection: one }) =>
      one.type === 'stale' ? one : undefined,
    );
    expect(connection.reason).toBe('connection refused');
    expect(nodesOf(store.getState()).length).toBe(3);
    // Wait for enough retries that the backoff is long.
    await until(
      'some attempts',
      () => client.asked.filter((one) => one === 'status').length > 3 || undefined,
    );
    client.failures.delete('status');
    source.refresh();
    await shows('that it is live', (state) => state.connection.type === 'live' || undefined);
  });

  it('reports the missing permission when access is denied', async () => {
    client.failures.set('status', denied);
    start();
    const failure = await shows('the failure', ({ cluster }) => cluster.failure);
    expect(failure).toMatchObject({ type: 'denied', message: 'ops may not observe the cluster' });
  });

  it('follows a node to its new address, and forgets one that was removed', async () => {
    start();
    await until('n3', () => client.asked.includes('statusAt n3') || undefined);
    const servers = [
      { id: 'n1', addr: '10.0.0.1:8400', voter: true },
      { id: 'n2', addr: '10.0.0.7:8400', voter: true },
    ];
    for (const [id, status] of client.statuses) {
      client.statuses.set(id, { ...status, servers, configurationIndex: 8 });
    }
    client.pool = { nodeId: 'n1', encrypted: true, members: [] };
    await until('its new address', () => client.asked.includes('statusAt n7') || undefined);
    await shows('two nodes', (state) => nodesOf(state).length === 2 || undefined);
    const { length } = client.asked;
    await until('more calls', () => client.asked.length > length + 20 || undefined);
    expect(client.asked.slice(length)).not.toContain('statusAt n3');
  });
});

describe('load and events', () => {
  it('come from all nodes, including history', async () => {
    client.load.get('n1')?.push(bucket(1), bucket(2));
    client.load.get('n2')?.push(bucket(2));
    client.eventFeeds.get('n2')?.push(event('n2', 1, 'n1 leads'));
    client.eventFeeds.get('n3')?.push(event('n3', 5, 'n1 leads'));
    start();
    const load = await shows('the load', ({ load: { latest } }) =>
      latest?.value.size === 2 ? latest.value : undefined,
    );
    expect(load.get('n1')?.map(({ second }) => second)).toEqual([1, 2]);
    const told = await shows('the event', ({ events }) =>
      events.latest?.value[0]?.seenBy.length === 2 ? events.latest.value : undefined,
    );
    expect(told.map(({ text, seenBy }) => [text, seenBy.toSorted()])).toEqual([
      ['n1 leads', ['n2', 'n3']],
    ]);
  });

  it('resume after a failure without gaps or duplicates', async () => {
    const nowSecond = Math.floor(Date.now() / 1000);
    client.load.get('n1')?.push(bucket(nowSecond - 3));
    client.eventFeeds.get('n1')?.push(event('n1', 1, 'first'), event('n1', 2, 'second'));
    start();
    await shows('both', ({ load, events }) => (load.latest && events.latest) || undefined);
    client.load.get('n1')?.fail(unavailable);
    client.eventFeeds.get('n1')?.fail(unavailable);
    const again = await until(
      'the next attempt',
      () => client.asked.filter((call) => call.startsWith('stats n1'))[1],
    );
    expect(Number(again.split(' ')[2])).toBeLessThan(60);
    client.eventFeeds.get('n1')?.push(event('n1', 2, 'second'), event('n1', 3, 'third'));
    const told = await shows('the third', ({ events }) =>
      events.latest?.value.length === 3 ? events.latest.value : undefined,
    );
    expect(told.map(({ text }) => text)).toEqual(['first', 'second', 'third']);
  });

  it('show a denial in their own pane without affecting the others', async () => {
    client.failures.set('events', denied);
    client.load.get('n1')?.push(bucket(1));
    start();
    const { events, load, cluster } = await shows('all of it', (state) =>
      state.events.failure && state.load.latest && state.cluster.latest ? state : undefined,
    );
    expect(events.failure).toMatchObject({ type: 'denied' });
    expect([load.failure, cluster.failure]).toEqual([undefined, undefined]);
  });

  it('are limited to the newest when they arrive too fast', async () => {
    start();
    await until('the stream', () => client.openStreams >= 6 || undefined);
    const many = Array.from({ length: 20_000 }, (_, at) => event('n1', at + 1, `event ${at}`));
    client.eventFeeds.get('n1')?.push(...many);
    const told = await shows('the last', ({ events }) =>
      events.latest?.value.at(-1)?.text === 'event 19999' ? events.latest.value : undefined,
    );
    expect(told.length).toBe(1000);
  });
});

describe('the keys', () => {
  beforeEach(() => {
    for (let at = 0; at < 500; at += 1) client.put(`k${`${at}`.padStart(3, '0')}`, 'v');
    client.put('cfg/a', 'v');
    store.dispatch({ type: 'resized', columns: 80, rows: 24 });
  });

  it('are fetched one page at a time, and only while visible', async () => {
    store.dispatch({ type: 'valuesToggled' });
    start();
    await until('the other streams', () => client.openStreams === 6 || undefined);
    expect(client.asked.some((call) => call.startsWith('range'))).toBe(false);
    store.dispatch({ type: 'viewChosen', view: 'keys' });
    const page = await shows('the page', ({ keys }) =>
      keys.latest?.value.total === undefined ? undefined : keys.latest.value,
    );
    expect(page).toMatchObject({ more: true, earlier: false, total: 501 });
    expect(page.entries.length).toBe(48);
    expect(page.entries[0]).toEqual({ type: 'group', prefix: 'cfg/', keys: 1 });
    expect(page.entries[1]).toMatchObject({ type: 'key', key: 'k000', value: undefined });
    await until('the watch', () => client.openStreams === 7 || undefined);
    store.dispatch({ type: 'viewChosen', view: 'events' });
    await until('its end', () => client.openStreams === 6 || undefined);
  });

  it('reflect any number of changes with few page reads', async () => {
    store.dispatch({ type: 'viewChosen', view: 'keys' });
    start();
    await shows('the page', ({ keys }) => keys.latest);
    await until('the watch', () => client.openStreams === 7 || undefined);
    const { length } = client.asked;
    for (let at = 2; at < 10_002; at += 1) {
      const item = client.put('k001', `v${at}`, at);
      const events = [{ type: 'set', item, previous: undefined } as const];
      client.watched.push({ type: 'changes', revision: at, events });
    }
    const entry = await shows('the last change', ({ keys }) =>
      keys.latest?.value.entries.find((one) => one.type === 'key' && one.revision === 10_001),
    );
    expect(entry).toMatchObject({ key: 'k001', changedAtMs: expect.any(Number) });
    const pages = client.asked.slice(length).filter((call) => call.startsWith('range'));
    expect(pages.length).toBeLessThan(10);
  });

  it('include truncated values', async () => {
    client.put('k000', 'x'.repeat(10_000));
    store.dispatch({ type: 'viewChosen', view: 'keys' });

    start();
    const entry = await shows('a value', ({ keys }) =>
      keys.latest?.value.entries.find((one) => one.type === 'key' && one.key === 'k000'),
    );
    expect(entry).toMatchObject({ value: { sizeBytes: 10_000 } });
    expect(entry.type === 'key' && entry.value?.show(maskingOf(store.getState())).head.length).toBe(
      4096,
    );
  });

  it('can be read from the end, in order', async () => {
    store.dispatch({ type: 'viewChosen', view: 'keys' });
    start();
    await shows('the page', ({ keys }) => keys.latest);
    store.dispatch({ type: 'selectionMoved', to: 'last', page: 10 });
    const page = await shows('the last page', ({ keys }) =>
      keys.latest?.value.query.anchor.type === 'last' ? keys.latest.value : undefined,
    );
    expect(page).toMatchObject({ more: false, earlier: true });
    expect(page.entries.at(-1)).toMatchObject({ key: 'k499' });
  });

  it('are searched on the server, ignoring case and the current folder', async () => {
    client.put('z/App[CFG]1', 'v');
    store.dispatch({ type: 'viewChosen', view: 'keys' });
    store.dispatch({ type: 'prefixEntered', prefix: 'cfg/' });
    store.dispatch({ type: 'promptOpened', purpose: { type: 'filter', before: '' }, text: '' });
    start();
    const search = async (text: string) => {
      store.dispatch({ type: 'promptEdited', editor: newEditor(text) });
      return (await shows(text, shownPage)).entries.map(nameOf);
    };
    expect(await search('cfg')).toEqual(['cfg/a', 'z/App[CFG]1']);
    expect(await search('[cfg]')).toEqual(['z/App[CFG]1']);
    expect(await search('k*499')).toEqual(['k499']);
  });

  it('are read around the key to show', async () => {
    store.dispatch({ type: 'keyShown', key: 'k300' });
    start();
    expect(await shows('the page', shownPage)).toMatchObject({ earlier: true, more: true });
    expect(selectedEntry(store.getState())).toMatchObject({ key: 'k300' });
  });

  it('catch up when a frozen screen resumes', async () => {
    store.dispatch({ type: 'viewChosen', view: 'keys' });
    start();
    await shows('the page', (state) => state.cluster.latest && shownPage(state)?.total);
    store.dispatch({ type: 'freezeToggled' });
    client.put('a-new-one', 'v');
    store.dispatch({ type: 'freezeToggled' });
    await expect
      .poll(() => shownPage(store.getState())?.entries[1])
      .toMatchObject({ key: 'a-new-one' });
  });

  it('show a denial in their pane', async () => {
    client.failures.set('range', denied);
    store.dispatch({ type: 'viewChosen', view: 'keys' });
    start();
    expect(await shows('the failure', ({ keys }) => keys.failure)).toMatchObject({
      type: 'denied',
    });
  });
});

describe('the changes', () => {
  it('start at the oldest retained revision, and report that earlier changes are missing', async () => {
    const metadata = { compacted_revision: '40', revision: '50' };
    client.failures.set('watch a/ from 8', new MokvError('COMPACTED', 'forgotten', { metadata }));
    const previous = client.put('a/x', 'old', 3);
    const author = { user: 'alice', timeMs: 1000, note: 'why' };
    const item = { ...client.put('a/x', 'new', 41), version: 2, author };
    client.watched.push({
      type: 'changes',
      revision: 41,
      events: [{ type: 'set', item, previous }],
    });
    store.dispatch({
      type: 'changesShown',
      prefix: 'a/',
      since: { type: 'revision', revision: 7 },
    });
    start();
    const { rows, compactedUntil } = await shows(
      'the change',
      ({ changes }) => changes.latest?.value,
    );
    expect(client.asked).toContain('watch a/ from 41');
    expect(compactedUntil).toBe(40);
    expect(rows).toMatchObject([{ type: 'changed', key: 'a/x', author, before: { sizeBytes: 3 } }]);
  });
});

describe('details', () => {
  it('of a key include its history and new changes, without duplicates', async () => {
    const item = { ...client.put('a', 'one', 5), createRevision: 3 };
    client.past.push({ ...item, modRevision: 3 }, item);
    const detail = { type: 'key', key: 'a', format: 'auto', scroll: 0 } as const;
    store.dispatch({ type: 'detailOpened', detail });
    client.watched.push(
      { type: 'initial', revision: 5, items: [item] },
      { type: 'initialEnd', revision: 5 },
      {
        type: 'changes',
        revision: 6,
        events: [{ type: 'delete', key: 'a', revision: 6, previous: undefined, expired: true }],
      },
    );
    start();
    const seen = await shows('the end', ({ keyDetail: { latest } }) =>
      latest?.value.item === undefined ? latest?.value : undefined,
    );
    const versions = seen.history.map(({ revision, change }) => `${revision} ${change.type}`);
    expect(versions).toEqual(['6 expired', '5 set', '3 set']);
  });

  it("of a node, and the leader's log tail, are polled while visible", async () => {
    store.dispatch({ type: 'viewChosen', view: 'raft' });
    store.dispatch({ type: 'detailOpened', detail: { type: 'node', id: 'n2', scroll: 0 } });
    start();
    const { raft, nodeDetail } = await shows('both', (state) =>
      state.raft.latest && state.nodeDetail.latest ? state : undefined,
    );
    expect(raft.latest?.value).toMatchObject({ nodeId: 'n1', entries: [{ index: 9 }] });
    const configuration = { 'data-dir': '/d', 'rpc-port': '8400' };
    expect(nodeDetail.latest?.value.info.configuration).toEqual(configuration);
  });
});

it.each([3_600_000, -3_600_000])(
  'a clock step of %d ms changes timestamps, not ages',
  async (ms) => {
    start();
    const before = await shows('a recording', (state) => state.recordings[0] && state);
    const wallMs = Date.now();
    const readWall = Date.now.bind(Date);
    using _ = vi.spyOn(Date, 'now').mockImplementation(() => readWall() + ms);
    const after = await shows('a later recording', (state) =>
      state.stepMs !== 0 && state.recordings.length > before.recordings.length ? state : undefined,
    );
    expect(Math.abs(after.nowMs - before.nowMs)).toBeLessThan(Math.abs(ms) / 2);
    expect(snapshotRecord(after)).toMatchObject({ time_ms: expect.closeTo(wallMs + ms, -6) });
  },
);

it('nothing keeps running after shutdown', async () => {
  store.dispatch({ type: 'viewChosen', view: 'keys' });
  start();
  await until('every stream', () => client.openStreams === 7 || undefined);
  ending.abort();
  await running;
  await until('their end', () => client.openStreams === 0 || undefined);
  const { length } = client.asked;
  source.refresh();
  await new Promise((resolve) => setImmediate(resolve));
  expect(client.asked.length).toBe(length);
});

it('an unexpected error stops the source', async () => {
  client.cluster.status = () => Promise.reject(new TypeError('a bug'));
  running = source.run(ending.signal).catch((error) => expect(error).toBeInstanceOf(TypeError));
  await running;
});
