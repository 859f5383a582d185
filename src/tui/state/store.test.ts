import { describe, expect, it } from 'vitest';
import {
  arrive,
  exampleCluster,
  exampleDashboard,
  exampleNowMs,
} from '../../../test/support/tui/example-dashboard.ts';
import { newEditor } from '../../terminal/editor/editor-state.ts';
import { plain, textOf } from '../../terminal/styled-text.ts';
import type { KeysPage } from '../lists/keys.ts';
import type { Action } from './actions.ts';
import { buildList, entryId, selectedEntry } from './lists.ts';
import type { ClusterState } from './model.ts';
import { shownCluster } from './selectors.ts';
import type { DashboardState } from './state.ts';
import { pageHeader } from './status-text.ts';
import { reduce } from './store.ts';
import { subscriptionsOf } from './subscriptions.ts';

const state = reduce(exampleDashboard({ size: { columns: 100, rows: 30 } }), {
  type: 'viewChosen',
  view: 'nodes',
});

function played(from: DashboardState, ...actions: readonly Action[]): DashboardState {
  return actions.reduce(reduce, from);
}

function clusterAt(atMs: number, change: Partial<ClusterState> = {}): ClusterState {
  return { ...exampleCluster, atMs, ...change };
}

describe('incoming data', () => {
  it('is recorded once a second and for 15 minutes', () => {
    let later = state;
    for (let ms = 500; ms <= 1_000_000; ms += 500) {
      const nowMs = exampleNowMs + ms;
      later = arrive(later, nowMs, [{ type: 'cluster', value: clusterAt(nowMs) }]);
    }
    const times = later.recordings.map(({ atMs }) => atMs);
    expect(times.length).toBe(901);
    expect(times.at(-1)).toBe(exampleNowMs + 1_000_000);
    expect((times.at(-1) ?? 0) - (times[0] ?? 0)).toBe(900_000);
  });

  it("keeps a pane's contents after a failure until new data arrives", () => {
    const failure = { type: 'failed', message: 'no leader' } as const;
    const failed = arrive(state, exampleNowMs, [{ type: 'failure', part: 'keys', failure }]);
    expect(failed.keys).toEqual({ ...state.keys, failure });
    const page = state.keys.latest?.value as KeysPage;
    expect(
      arrive(failed, exampleNowMs, [{ type: 'keys', value: page }]).keys.failure,
    ).toBeUndefined();
  });

  it('dates a lost connection from the last cluster update', () => {
    const gone = { type: 'disconnected', reason: 'refused', retryAtMs: 0 } as const;
    const stale = arrive(state, exampleNowMs + 3000, [gone]);
    const later = arrive(stale, exampleNowMs + 9000, [{ ...gone, retryAtMs: 7 }]);
    expect(later.connection).toEqual({
      type: 'stale',
      sinceMs: exampleNowMs,
      retryAtMs: 7,
      reason: 'refused',
    });
    expect(arrive(later, exampleNowMs, [{ type: 'connected' }]).connection).toEqual({
      type: 'live',
    });
  });

  it('adds seconds of load once, and drops those older than 15 minutes and nodes that are gone', () => {
    const load = state.load.latest?.value;
    const [first] = load?.get('n1') ?? [];
    const second = Math.floor(exampleNowMs / 1000) + 890;
    if (first === undefined) throw new Error('the example has load');
    const bucket = { ...first, second };
    const later = arrive(state, exampleNowMs, [
      { type: 'load', nodeId: 'n1', buckets: [...(load?.get('n1') ?? []), bucket, bucket] },
    ]);
    const series = later.load.latest?.value.get('n1') ?? [];
    expect(series.length).toBe(11);
    const muchLater = arrive(later, exampleNowMs, [
      { type: 'load', nodeId: 'n3', buckets: [{ ...bucket, second: second + 900 }] },
    ]);
    expect([...(muchLater.load.latest?.value.keys() ?? [])]).toEqual(['n3']);
  });

  it('clears an expired notice', () => {
    const noticed = played(state, {
      type: 'noticed',
      notice: { text: 'done', severity: 'info' },
    });
    expect(arrive(noticed, exampleNowMs + 4999, []).ui.notice?.text).toBe('done');
    expect(arrive(noticed, exampleNowMs + 5000, []).ui.notice).toBeUndefined();
  });
});

describe('freezing', () => {
  it('shows the frozen state while recording continues, and steps between recordings', () => {
    const frozen = played(state, { type: 'freezeToggled' });
    const later = arrive(frozen, exampleNowMs + 5000, [
      { type: 'cluster', value: clusterAt(exampleNowMs + 5000, { term: 9 }) },
    ]);
    expect(shownCluster(later)?.term).toBe(7);
    const back = played(later, { type: 'stepped', by: -1 });
    expect(shownCluster(back)?.commitIndex).toBe(47_100);
    expect(shownCluster(played(back, { type: 'stepped', by: -1 }))?.commitIndex).toBe(47_100);
    const forth = played(back, ...Array(5).fill({ type: 'stepped', by: 1 }));
    expect(shownCluster(forth)?.term).toBe(9);
    expect(forth.ui.position.type).toBe('frozen');
    expect(played(forth, { type: 'freezeToggled' }).ui.position).toEqual({ type: 'live' });
  });

  it('hides later events and keeps the page of keys', () => {
    const back = played(state, { type: 'stepped', by: -1 });
    expect(buildList(back, 'events').ids.length).toBeLessThan(
      buildList(state, 'events').ids.length,
    );
    const page = { ...(state.keys.latest?.value as KeysPage), revision: 99 };
    expect(arrive(back, exampleNowMs, [{ type: 'keys', value: page }]).keys).toBe(back.keys);
  });

  it('still sorts and selects', () => {
    const frozen = played(
      state,
      { type: 'freezeToggled' },
      { type: 'sorted', view: 'nodes', column: 'RTT' },
      { type: 'selectionMoved', to: 'last', page: 5 },
    );
    expect(buildList(frozen, 'nodes')).toMatchObject({
      ids: ['n2', 'n1', 'n3', 'n4'],
      selectedIndex: 3,
    });
  });
});

describe('rows', () => {
  it('stay selected by ID when the order changes', () => {
    const selected = played(
      state,
      { type: 'selectionMoved', to: 'down', page: 5 },
      { type: 'sorted', view: 'nodes', column: 'NODE' },
      { type: 'sortReversed' },
    );
    expect(buildList(selected, 'nodes')).toMatchObject({
      ids: ['n4', 'n3', 'n2', 'n1'],
      selectedIndex: 2,
    });
  });

  it('are filtered while typing, and Esc restores the previous filter', () => {
    const typed = played(
      state,
      { type: 'promptOpened', purpose: { type: 'filter', before: '' }, text: '' },
      { type: 'promptEdited', editor: newEditor('gossip:sus') },
    );
    expect(buildList(typed, 'nodes').ids).toEqual(['n3']);
    expect(buildList(played(typed, { type: 'dismissed' }), 'nodes').ids.length).toBe(4);
    const kept = played(typed, { type: 'promptAccepted' });
    expect(kept.ui.prompt).toBeUndefined();
    expect(buildList(kept, 'nodes').ids).toEqual(['n3']);
    expect(played(kept, { type: 'dismissed' }).ui.lists.nodes.filter).toBe('');
  });
});

describe('keys', () => {
  const keys = played(state, { type: 'viewChosen', view: 'keys' });

  function withPage(
    from: DashboardState,
    names: readonly string[],
    change: Partial<KeysPage> = {},
  ) {
    const query = subscriptionsOf(from).keys;
    if (query === undefined) throw new Error('the keys are not wanted');
    const entries = names.map((key) => ({
      type: 'key' as const,
      key,
      revision: 1,
      version: 1,
      expiresAtMs: undefined,
      leaseId: 0,
      value: undefined,
      changedAtMs: undefined,
    }));
    const page = { query, entries, more: true, earlier: false, revision: 1, total: 9, ...change };
    return arrive(from, exampleNowMs, [{ type: 'keys', value: page }]);
  }

  it('of a prefix replace those above it; leaving selects the prefix that was left', () => {
    const inside = played(keys, { type: 'prefixEntered', prefix: 'cfg/' });
    expect(subscriptionsOf(inside).keys?.prefix).toBe('cfg/');
    expect(selectedEntry(inside)).toBeUndefined();
    const outside = played(withPage(inside, ['cfg/a']), { type: 'dismissed' });
    const page = state.keys.latest?.value as KeysPage;
    const back = arrive(outside, exampleNowMs, [{ type: 'keys', value: page }]);
    expect(selectedEntry(back)).toMatchObject({ type: 'group', prefix: 'cfg/' });
  });

  it('that are nested are exited one level at a time', () => {
    const deep = played(keys, { type: 'prefixEntered', prefix: 'a/b/c/' }, { type: 'prefixLeft' });
    expect(deep.ui.keys.prefix).toBe('a/b/');
    expect(played(deep, { type: 'prefixLeft' }, { type: 'prefixLeft' }).ui.keys.prefix).toBe('');
  });

  it('load the next page near the end, overlapping by half', () => {
    const names = Array.from({ length: 20 }, (_, at) => `k${`${at}`.padStart(2, '0')}`);
    const page = withPage(played(keys, { type: 'keysLayoutToggled' }), names);
    const moved = played(page, ...Array(15).fill({ type: 'selectionMoved', to: 'down', page: 10 }));
    expect(subscriptionsOf(moved).keys?.anchor).toEqual({ type: 'from', key: 'k10' });
    expect(selectedEntry(moved)).toMatchObject({ key: 'k15' });
    const next = withPage(moved, names.slice(10), { earlier: true });
    expect(selectedEntry(next)).toMatchObject({ key: 'k15' });
    const back = played(next, { type: 'selectionMoved', to: 'pageUp', page: 10 });
    expect(subscriptionsOf(back).keys?.anchor).toEqual({ type: 'before', key: 'k19' });
  });

  it('select the last key once its page has loaded', () => {
    const end = played(withPage(keys, ['a', 'b']), {
      type: 'selectionMoved',
      to: 'last',
      page: 10,
    });
    expect(subscriptionsOf(end).keys?.anchor).toEqual({ type: 'last' });
    const page = withPage(played(end, { type: 'keysLayoutToggled' }), ['y', 'z']);
    expect(page.ui.keys.anchor).toEqual({ type: 'first' });
    expect(selectedEntry(withPage(end, ['y', 'z'], { more: false }))).toMatchObject({ key: 'z' });
  });

  it('move the selection to the next row when the selected row disappears', () => {
    const second = played(withPage(keys, ['a', 'b', 'c'], { more: false }), {
      type: 'selectionMoved',
      to: 'down',
      page: 10,
    });
    expect(selectedEntry(withPage(second, ['a', 'c']))).toMatchObject({ key: 'c' });
  });

  it('go to the last page when all keys after the anchor are gone', () => {
    const empty = withPage(keys, [], { earlier: true, more: false });
    expect(empty.ui.keys.anchor).toEqual({ type: 'last' });
  });

  it('distinguish a key from a folder with the same name', () => {
    const group = { type: 'group', prefix: 'a/', keys: 2 } as const;
    const entry = selectedEntry(withPage(keys, ['a/']));
    expect(entry).toMatchObject({ type: 'key', key: 'a/' });
    expect(entry && entryId(entry)).not.toBe(entryId(group));
  });
});

it('a change receives its preview only while its own dialog is open', () => {
  const change = { title: 'Remove n3', command: 'member remove n3' };
  const asked = played(state, { type: 'changeProposed', change });
  const offer = { change, preview: () => [plain('2 voters then')] };
  expect(played(asked, { type: 'offersLoaded', offers: [offer] }).ui.dialog).toMatchObject({
    offers: [offer],
  });
  const other = { ...offer, change: { ...change } };
  expect(played(asked, { type: 'offersLoaded', offers: [other] })).toBe(asked);
});

describe('panes', () => {
  it('close one after the other with Esc, the topmost first', () => {
    let open = played(
      state,
      { type: 'freezeToggled' },
      { type: 'detailOpened', detail: { type: 'node', id: 'n1', scroll: 0 } },
      { type: 'promptOpened', purpose: { type: 'command' }, text: '' },
      { type: 'dialogOpened', dialog: { type: 'help', scroll: 0 } },
    );
    const closed: string[] = [];
    while (open.ui.position.type === 'frozen') {
      const { dialog, prompt, detail } = open.ui;
      closed.push(dialog ? 'dialog' : prompt ? 'console' : detail ? 'detail' : 'freeze');
      open = played(open, { type: 'dismissed' });
    }
    expect(closed).toEqual(['dialog', 'console', 'detail', 'freeze']);
  });

  it('scroll from the first line to the last and no further', () => {
    const help = played(state, { type: 'dialogOpened', dialog: { type: 'help', scroll: 0 } });
    const scrolled = (from: number, to: 'down' | 'last' | 'pageUp') =>
      played(help, { type: 'scrolled', pane: 'help', from, to, page: 10, lines: 25 }).ui.dialog;
    const positions = [
      scrolled(0, 'down'),
      scrolled(1, 'last'),
      scrolled(15, 'down'),
      scrolled(5, 'pageUp'),
    ];
    expect(positions).toEqual([1, 15, 15, 0].map((scroll) => ({ type: 'help', scroll })));
  });

  it('keep the end of very long output below its command, with a truncation notice', () => {
    const printed = (text: string): Action => ({
      type: 'commandPrinted',
      lines: [plain(text)],
      isQuestion: false,
    });
    const { rows } = played(
      state,
      { type: 'commandStarted', line: 'list' },
      printed('x'.repeat(96 * 6000)),
      printed('y'),
    ).ui.console;
    const texts = rows.map(({ line }) => textOf(line));
    expect([texts.length, ...texts.slice(0, 2), texts.at(-1)]).toEqual([
      5002,
      '> list',
      '(only the last 5000 lines are kept)',
      'y',
    ]);
  });

  it("discard a node's details when another node is opened", () => {
    const detail = { type: 'key', key: 'a', format: 'auto', scroll: 0 } as const;
    const known = { key: 'a', item: undefined, history: [] };
    const opened = played(state, { type: 'detailOpened', detail });
    const heard = arrive(opened, exampleNowMs, [{ type: 'keyDetail', value: known }]);
    expect(heard.keyDetail.latest?.value).toEqual(known);
    const other = played(heard, { type: 'detailOpened', detail: { ...detail, key: 'b' } });
    expect(other.keyDetail.latest).toBeUndefined();
  });

  it('cycle with Tab, and the interval stops at its limits', () => {
    expect(played(state, { type: 'viewStepped', by: -1 }).ui.view).toBe('clients');
    const slow = played(state, ...Array(9).fill({ type: 'intervalChanged', by: 1 }));
    expect(slow.ui.intervalMs).toBe(60_000);
    const fast = played(slow, ...Array(9).fill({ type: 'intervalChanged', by: -1 }));
    expect(fast.ui.intervalMs).toBe(500);
    expect(pageHeader(fast, 200)).toContain('⟳0.5s');
  });

  it('show the load of all nodes, then of each node in turn', () => {
    const step: Action = { type: 'loadNodeStepped' };
    const ids = [1, 2, 3].map((steps) => played(state, ...Array(steps).fill(step)).ui.loadNodeId);
    expect(ids).toEqual(['n1', 'n2', undefined]);
  });
});
