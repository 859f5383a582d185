import { onTestFinished } from 'vitest';
import { LiveSource } from '../../../src/tui/source/live-source.ts';
import type { Action } from '../../../src/tui/state/actions.ts';
import { initialState } from '../../../src/tui/state/state.ts';
import { createDashboardStore } from '../../../src/tui/state/store.ts';
import { subscriptionsOf } from '../../../src/tui/state/subscriptions.ts';
import { FakeSourceClient } from './fake-source-client.ts';

/** Applies the actions to a new dashboard, and feeds it from a fake client until the test ends. */
export function startSource(...actions: Action[]) {
  const setup = { clusterName: 'test', isProduction: false, charset: 'unicode' } as const;
  const store = createDashboardStore(
    initialState({ setup, nowMs: Date.now(), intervalMs: 200, writes: 'off' }),
  );
  for (const action of actions) store.dispatch(action);
  const client = new FakeSourceClient();
  client.watched.push({ type: 'initialEnd', revision: 5 }, { type: 'progress', revision: 5 });
  const ending = new AbortController();
  const running = new LiveSource({ client, store, subscriptionsOf }).run(ending.signal);
  onTestFinished(() => {
    ending.abort();
    return running;
  });
  return { store, client };
}
