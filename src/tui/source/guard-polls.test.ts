import { expect, it, onTestFinished, vi } from 'vitest';
import { FakeSourceClient } from '../../../test/support/tui/fake-source-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { noRules } from '../../shared/guards/guard.ts';
import { secretsOf } from '../state/selectors.ts';
import { initialState } from '../state/state.ts';
import { createDashboardStore } from '../state/store.ts';
import { subscriptionsOf } from '../state/subscriptions.ts';
import { LiveSource } from './live-source.ts';

function start(failure?: MokvError) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const setup = { clusterName: 'test', isProduction: false, charset: 'unicode' } as const;
  const store = createDashboardStore(
    initialState({ setup, nowMs: 0, intervalMs: 3_600_000, writes: 'off' }),
  );
  const client = new FakeSourceClient();
  client.failures.set('secrets', failure);
  const ending = new AbortController();
  const running = new LiveSource({ client, store, subscriptionsOf }).run(ending.signal);
  onTestFinished(() => {
    ending.abort();
    return running;
  });
  const secretKeysLater = async (): Promise<string[]> => {
    await vi.advanceTimersByTimeAsync(3000);
    return ['port', 'dsn', 'password'].filter((key) => secretsOf(store.getState()).hasKey(key));
  };
  return { client, secretKeysLater };
}

it('applies a new guard within seconds, and keeps it when a refresh fails', async () => {
  const { client, secretKeysLater } = start();
  expect(await secretKeysLater()).toEqual(['password']);
  const usage = { builtIn: false, usedBytes: 0, retainedBytes: 0 };
  client.listedGuards.push({ ...noRules, ...usage, name: 'dsn', secret: true });
  expect(await secretKeysLater()).toEqual(['dsn', 'password']);
  for (const code of ['UNAVAILABLE', 'UNIMPLEMENTED'] as const) {
    client.failures.set('secrets', new MokvError(code, 'failed'));
    expect(await secretKeysLater()).toEqual(['dsn', 'password']);
  }
});

it('masks every value until a node answers, and then falls back to the built-in guards', async () => {
  const { client, secretKeysLater } = start(new MokvError('UNAVAILABLE', 'failed'));
  expect(await secretKeysLater()).toEqual(['port', 'dsn', 'password']);
  client.failures.set('secrets', new MokvError('UNIMPLEMENTED', 'failed'));
  expect(await secretKeysLater()).toEqual(['password']);
});
