import { expect, it, onTestFinished } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';
import { until } from '../../../test/support/poll.ts';
import { FakeSourceClient } from '../../../test/support/tui/fake-source-client.ts';
import { textOf } from '../../terminal/styled-text.ts';
import { maskingOf } from '../state/selectors.ts';
import { initialState } from '../state/state.ts';
import { createDashboardStore } from '../state/store.ts';
import { subscriptionsOf } from '../state/subscriptions.ts';
import { LiveSource } from './live-source.ts';

const node = nodeForEachTest({ sharesClient: true });

it('compares whole values, and shows creations and deletions', async () => {
  const start = 'line\n'.repeat(20_000);
  await node.kv.set('a', 'first');
  await node.kv.set('a', `${start}1`);
  await node.kv.set('a', `${start}2`);
  await node.kv.set('a', 'last');
  await node.kv.delete('a');
  expect(await diffAt(1)).toEqual(['+ first']);
  expect((await diffAt(3)).slice(-2)).toEqual(['- 1', '+ 2']);
  expect(await diffAt(5, 'deletion')).toEqual(['- last']);
});

it('says which side has been compacted', async () => {
  await node.kv.retention.set('a', { versions: 2 });
  const revisions = [];
  for (const value of '1234') revisions.push((await node.kv.set('a', value)).revision);
  await node.forgetHistory();
  const diffs = await Promise.all(revisions.slice(1).map((revision) => diffAt(revision)));
  expect(diffs).toEqual([
    ['this version has been compacted'],
    ['the previous value has been compacted', '+ 3'],
    ['- 3', '+ 4'],
  ]);
});

async function diffAt(revision: number, kind?: 'deletion'): Promise<string[]> {
  const setup = { clusterName: 'test', isProduction: false, charset: 'unicode' } as const;
  const store = createDashboardStore(
    initialState({ setup, nowMs: Date.now(), intervalMs: 20, writes: 'off' }),
  );
  const change = { key: 'a', revision, isDeletion: kind === 'deletion', back: undefined };
  store.dispatch({ type: 'viewChosen', view: 'events' });
  store.dispatch({
    type: 'detailOpened',
    detail: { type: 'key', key: 'a', format: 'auto', scroll: 0, change },
  });
  const client = Object.assign(new FakeSourceClient(), { range: node.kv.range.bind(node.kv) });
  const ending = new AbortController();
  const running = new LiveSource({ client, store, subscriptionsOf }).run(ending.signal);
  onTestFinished(() => {
    ending.abort();
    return running;
  });
  return until('the diff', () =>
    store.getState().diff.latest?.value(maskingOf(store.getState())).map(textOf),
  );
}
