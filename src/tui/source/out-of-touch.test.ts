import { expect, it, onTestFinished } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { FakeSourceClient } from '../../../test/support/tui/fake-source-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { initialState } from '../state/state.ts';
import { createDashboardStore } from '../state/store.ts';
import { subscriptionsOf } from '../state/subscriptions.ts';
import { LiveSource } from './live-source.ts';

it.each([
  [
    'keyDetail',
    { type: 'detailOpened', detail: { type: 'key', key: 'a', format: 'auto', scroll: 0 } },
  ],
  ['changes', { type: 'changesShown', prefix: 'a', since: { type: 'revision', revision: 1 } }],
] as const)('the pane %s says so while its watch is out of touch', async (part, opening) => {
  const setup = { clusterName: 'test', isProduction: false, charset: 'unicode' } as const;
  const store = createDashboardStore(
    initialState({ setup, nowMs: Date.now(), intervalMs: 20, writes: 'off' }),
  );
  store.dispatch({ type: 'viewChosen', view: 'events' });
  store.dispatch(opening);
  const client = new FakeSourceClient();
  client.watched.push({ type: 'initialEnd', revision: 5 }, { type: 'progress', revision: 5 });
  const ending = new AbortController();
  const running = new LiveSource({ client, store, subscriptionsOf }).run(ending.signal);
  onTestFinished(() => {
    ending.abort();
    return running;
  });
  const pane = () => store.getState()[part];
  await until('the data', () => pane().latest);

  client.contacts[0]?.onOutOfTouch?.(new MokvError('NO_LEADER', 'n2 knows no leader'));
  expect((await until('the failure', () => pane().failure)).message).toBe('n2 knows no leader');

  client.contacts[0]?.onInTouch?.();
  client.watched.push({ type: 'progress', revision: 6 });
  await until('the end of the failure', () => pane().failure === undefined || undefined);
});
