import { expect, it, onTestFinished, vi } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { until } from '../../../test/support/poll.ts';
import { FakeSourceClient } from '../../../test/support/tui/fake-source-client.ts';
import { keyColumns, nameOf } from '../lists/keys.ts';
import type { Action } from '../state/actions.ts';
import { selectedEntry, shownEntries, shownPage } from '../state/lists.ts';
import { keysQuery, maskingOf } from '../state/selectors.ts';
import { type DashboardState, initialState, withList, withUi } from '../state/state.ts';
import { createDashboardStore } from '../state/store.ts';
import { subscriptionsOf } from '../state/subscriptions.ts';
import { LiveSource } from './live-source.ts';
import type { SourceClient } from './source-context.ts';

const context = clusterForEachTest(1);

it('lists folders first, with short values and the sizes of others', async () => {
  const { store, rows } = browse({
    a: 'info',
    b: 'x'.repeat(10_240),
    'c:1': '',
    'c:2/x': '',
    'h:80': '\0',
    'z/1': '',
  });
  await expect
    .poll(rows)
    .toEqual(['c: 2 keys   8B', 'z/ 1 key   3B', 'a info', 'b 10.0 KiB', 'h:80 1 B']);
  await expect
    .poll(() => store.getState().folder.latest?.value.entries.map(nameOf))
    .toEqual(['c:2/', 'c:1']);
});

it.each([
  ['with its folders first', 150],
  ['in name order if it is too large to list folders first', 2001],
])('pages in both directions through a level %s', async (_, length) => {
  const names = Array.from({ length }, (_, at) => `${1000 + at}${at % 2 ? '/' : ''}`);
  const { act } = browse(Object.fromEntries(names.map((name) => [name, ''])));
  const expected =
    length > 2000 ? names : names.toSorted((one, other) => other.length - one.length);
  const move = (to: 'first' | 'last' | 'up' | 'down') =>
    act({ type: 'selectionMoved', to, page: 10 });
  for (const [at, name] of expected.slice(0, 150).entries())
    expect(await move(at ? 'down' : 'first')).toBe(name);
  for (const [at, name] of expected.slice(-150).reverse().entries())
    expect(await move(at ? 'up' : 'last')).toBe(name);
  expect(await act({ type: 'keyShown', key: '1141/' })).toBe('1141/');
  expect(await act({ type: 'prefixLeft' })).toBe('1141/');
});

it('jumps to a key where it is listed, and goes up to the top', async () => {
  const { act, store } = browse({
    '/a': '',
    '/c:1': '',
    '/c:2': '',
    '/t12:30:05': '',
    '/u:v/w': '',
  });
  const place = async (action: Action) => [await act(action), store.getState().ui.keys.prefix];
  expect(await place({ type: 'keyShown', key: '/c:2' })).toEqual(['/c:2', '/c:']);
  expect(await place({ type: 'keyShown', key: '/t12:30:05' })).toEqual(['/t12:30:05', '/']);
  await act({ type: 'keyShown', key: '/u:v/w' });
  expect(await place({ type: 'prefixLeft' })).toEqual(['/u:v/w', '/']);
  expect(await place({ type: 'prefixLeft' })).toEqual(['/', '']);
});

it('shows the match in a value, and follows its changes', async () => {
  const { client, rows } = browse({ 'a/b': 'the database is\n  at DB1', db1: 'no' }, '=db1');
  await expect.poll(rows).toEqual(['a/b ..DB1']);
  await client.set('db1', 'db1');
  await expect.poll(rows).toHaveLength(2);
  await client.set('a/b', 'gone');
  await expect.poll(rows).toHaveLength(1);
});

it('misses no change in a burst, and catches up in one batch', async () => {
  const { client, watch, rows } = browse({ 'a/1': '', 'b/1': '', c: '' });
  await expect.poll(rows).toHaveLength(3);
  await client.set('c', 'seen');
  await expect.poll(() => rows()[2]).toContain('seen');
  for (let at = 0; at < 100; at += 1) context.cluster.store.putAll([['a/1', '']]);
  await client.set('b/1', '');
  await until('the last change', () => rows().find((row) => row === 'b/ * 1 key   3B'));
  expect(watch).toHaveBeenCalledTimes(2);
});

it('highlights a changed folder immediately, then about once per second while changes continue', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const client = new FakeSourceClient();
  const item = { ...client.put('a/b', ''), version: 2 };
  const { store, rows } = start(client, '');
  const change = async (waitMs: number) => {
    client.watched.push({
      type: 'changes',
      revision: 2,
      events: [{ type: 'set', item, previous: undefined }],
    });
    await vi.advanceTimersByTimeAsync(waitMs);
  };
  for (let at = 0; at < 30; at += 1) await change(100);
  const [frames, range] = [vi.fn(), vi.spyOn(client, 'range')];
  store.subscribe(frames);
  for (let at = 0; at < 100; at += 1) await change(100);
  expect(frames.mock.calls.length).toBeLessThanOrEqual(12);
  // The page is read again for the folder's size, but only once per frame.
  expect(range.mock.calls.filter(([{ prefix }]) => prefix !== 'a/').length).toBeLessThanOrEqual(12);
  await vi.advanceTimersByTimeAsync(5000);
  expect(rows()).toEqual(['a/ 1 key']);
  await change(250);
  expect(rows()).toEqual(['a/ * 1 key']);
});

/** Uses a real server for the keys and a fake for the rest of the cluster. */
function browse(keys: Record<string, string>, search = '') {
  context.cluster.store.putAll(Object.entries(keys));
  const client = context.client();
  const calls = {
    range: client.range.bind(client),
    count: client.count.bind(client),
    watch: vi.fn(client.watch.bind(client)),
  };
  return {
    client,
    watch: calls.watch,
    ...start(Object.assign(new FakeSourceClient(), calls), search),
  };
}

function start(client: SourceClient, filter: string) {
  const setup = { clusterName: 'test', isProduction: false, charset: 'unicode' } as const;
  const first = initialState({ setup, nowMs: Date.now(), intervalMs: 1000, writes: 'off' });
  const shown = withUi(first, { view: 'keys', keys: { ...first.ui.keys, values: 'shown' } });
  const store = createDashboardStore(withList(shown, 'keys', { filter }));
  const source = new LiveSource({
    client,
    store,
    subscriptionsOf,
  });
  const ending = new AbortController();
  const running = source.run(ending.signal);
  onTestFinished(() => {
    ending.abort();
    return running;
  });
  /** Dispatches the action, waits for its page to load, and returns the selected name. */
  const act = async (action: Action): Promise<string> => {
    store.dispatch(action);
    return until('the page', () => {
      const state = store.getState();
      const isThere = JSON.stringify(shownPage(state)?.query) === JSON.stringify(keysQuery(state));
      const entry = selectedEntry(state);
      return isThere && entry ? nameOf(entry) : undefined;
    });
  };
  return { store, source, act, rows: () => rowsOf(store.getState()) };
}

function rowsOf(state: DashboardState): string[] {
  const columns = keyColumns(keysQuery(state), state.nowMs, 'narrow', maskingOf(state)).slice(0, 3);
  return shownEntries(state).map((entry) =>
    columns.flatMap(({ text }) => text(entry).trim() || []).join(' '),
  );
}
