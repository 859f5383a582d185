import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { FakeSourceClient } from '../../../test/support/tui/fake-source-client.ts';
import { mokv } from '../../api/gen/messages.js';
import { MokvError } from '../../shared/errors.ts';
import { initialState } from '../state/state.ts';
import { createDashboardStore } from '../state/store.ts';
import { subscriptionsOf } from '../state/subscriptions.ts';
import { LiveSource } from './live-source.ts';

const denied = new MokvError('PERMISSION_DENIED', 'reader may not observe the cluster');

describe('a user who may not observe the cluster', () => {
  it('sees an outage, and its end', async () => {
    const { client, store } = await startDenied(['status', 'members']);
    expect(store.getState().connection.type).toBe('live');
    client.failures.set('whoAmI', new MokvError('UNAVAILABLE', 'connection refused'));
    await vi.advanceTimersByTimeAsync(2500);
    expect(store.getState().connection.type).toBe('stale');
    client.failures.delete('whoAmI');
    await vi.advanceTimersByTimeAsync(2500);
    expect(store.getState().connection.type).toBe('live');
  });

  it.each([
    ['status', 1],
    ['members', 1],
    ['statusAt', 3],
    ['events', 3],
    ['stats', 3],
  ])(
    'does not repeat the call %s, however often the screen is refreshed',
    async (method, calls) => {
      const { client, source } = await startDenied([method]);
      for (let command = 0; command < 10; command += 1) {
        source.refresh();
        await vi.advanceTimersByTimeAsync(10_000);
      }
      expect(client.asked.filter((call) => call.split(' ')[0] === method)).toHaveLength(calls);
    },
  );

  it('sees the nodes as soon as a new rule allows it', async () => {
    const { client, store } = await startDenied(['status', 'members']);
    client.failures.clear();
    vi.spyOn(client.access, 'whoAmI').mockResolvedValue(
      mokv.v1.WhoAmIResponse.create({ nodeId: 'n1', rules: ['p, reader, *, observe'] }),
    );
    await vi.advanceTimersByTimeAsync(2500);
    expect(store.getState().cluster.latest?.value.nodes[0]?.gossip).toBe('alive');
  });
});

async function startDenied(methods: readonly string[]) {
  vi.useFakeTimers();
  const setup = { clusterName: 'test', isProduction: false, charset: 'unicode' } as const;
  const store = createDashboardStore(
    initialState({ setup, nowMs: Date.now(), intervalMs: 2000, writes: 'off' }),
  );
  const client = new FakeSourceClient();
  for (const method of methods) client.failures.set(method, denied);
  const source = new LiveSource({ client, store, subscriptionsOf });
  const ending = new AbortController();
  const running = source.run(ending.signal);
  onTestFinished(() => {
    ending.abort();
    vi.useRealTimers();
    return running;
  });
  await vi.advanceTimersByTimeAsync(500);
  return { client, store, source };
}
