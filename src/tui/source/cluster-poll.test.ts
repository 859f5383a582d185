import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { FakeSourceClient } from '../../../test/support/tui/fake-source-client.ts';
import { mokv } from '../../api/gen/messages.js';
import { fetchClusterView } from '../../client/administration/fetch-cluster-view.ts';
import { assess } from '../../client/health/assess.ts';
import { MokvError } from '../../shared/errors.ts';
import { encodeEvent } from '../../shared/events/event-codec.ts';
import { isViewDenied } from '../state/permissions.ts';
import { initialState } from '../state/state.ts';
import { createDashboardStore } from '../state/store.ts';
import { subscriptionsOf } from '../state/subscriptions.ts';
import { LiveSource } from './live-source.ts';

const denied = new MokvError('PERMISSION_DENIED', 'reader may not observe the cluster');

describe('a user who may not observe the cluster', () => {
  it('sees an outage, and its end', async () => {
    const { client, store } = await start(['status', 'members']);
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
      const { client, source } = await start([method]);
      for (let command = 0; command < 10; command += 1) {
        source.refresh();
        await vi.advanceTimersByTimeAsync(10_000);
      }
      expect(client.asked.filter((call) => call.split(' ')[0] === method)).toHaveLength(calls);
    },
  );

  it('sees the nodes as soon as a new rule allows it', async () => {
    const { client, store } = await start(['status', 'members']);
    client.failures.clear();
    vi.spyOn(client.access, 'whoAmI').mockResolvedValue(
      mokv.v1.WhoAmIResponse.create({ nodeId: 'n1', rules: ['p, reader, *, observe'] }),
    );
    await vi.advanceTimersByTimeAsync(2500);
    expect(store.getState().cluster.latest?.value.nodes[0]?.gossip).toBe('alive');
  });
});

it('follows the permission to read keys from another view', async () => {
  const { client, store } = await start(['range', 'watch']);
  expect(store.getState().ui.view).toBe('nodes');
  store.dispatch({ type: 'viewChosen', view: 'raft' });
  await vi.advanceTimersByTimeAsync(2500);
  expect(isViewDenied(store.getState(), 'changes')).toBe(true);
  client.failures.clear();
  vi.spyOn(client.access, 'whoAmI').mockResolvedValue(
    mokv.v1.WhoAmIResponse.create({ nodeId: 'n1', rules: ['p, reader, *, consume'] }),
  );
  await vi.advanceTimersByTimeAsync(2500);
  expect(isViewDenied(store.getState(), 'changes')).toBe(false);
});

it('drops the cluster once the status is denied, even if other requests still succeed', async () => {
  const { client, store } = await start([]);
  client.failures.set('status', denied);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(store.getState().cluster).toMatchObject({
    latest: undefined,
    failure: { type: 'denied' },
  });
});

describe('the findings', () => {
  const skew = (client: FakeSourceClient, aheadMs: Record<string, number>): void => {
    for (const [id, status] of client.statuses) {
      const get = () => Date.now() + (aheadMs[id] ?? 0);
      Object.defineProperty(status, 'wallClockMs', { get, enumerable: true });
    }
  };
  const elect = (client: FakeSourceClient): void => {
    const events = [3, 4, 5, 6, 7, 8].map((term) => {
      const { cause: _, ...wire } = encodeEvent({ code: 'leader-elected', leader: 'n1', term });
      return mokv.v1.ClusterEvent.create({ ...wire, nodeId: 'n1', timeMs: Date.now() });
    });
    client.eventFeeds.get('n1')?.push(...events);
    const stream = client.cluster.events;
    vi.spyOn(client.cluster, 'events').mockImplementation(async function* (request, call) {
      yield* request?.follow ? stream(request, call) : events;
    });
  };
  const hide = (client: FakeSourceClient): void => {
    client.relays = true;
    client.failures.set('statusAt n3', new MokvError('UNAVAILABLE', 'connection refused'));
    const alarms = [{ kind: 'disk-slow', message: 'its disk is slow' }];
    client.statuses.set('n3', { ...client.statuses.get('n3'), alarms });
  };

  it.each<[string, (client: FakeSourceClient) => void]>([
    ['clock-skew', (client) => skew(client, { n2: 5000 })],
    ['client-clock-skew', (client) => skew(client, { n1: 7.2e6, n2: 7.2e6, n3: 7.2e6 })],
    ['rapid-elections', elect],
    ['disk-slow', hide],
  ])("are the same as doctor's: %s", async (code, prepare) => {
    const { client, store } = await start([], prepare);
    const { findings } = assess(await fetchClusterView(client, {}));
    expect(findings.map((one) => one.code)).toContain(code);
    await vi.advanceTimersByTimeAsync(1000);
    // The evidence includes ages.
    expect(store.getState().cluster.latest?.value.findings).toEqual(
      findings.map((one) => ({ ...one, evidence: expect.any(String) })),
    );
  });

  it('cost one status request per node and interval, plus one to find a node', async () => {
    const { client } = await start([]);
    client.asked.length = 0;
    await vi.advanceTimersByTimeAsync(20_000);
    expect(client.asked.filter((call) => /status|events/i.test(call))).toHaveLength(40);
  });
});

async function start(methods: readonly string[], prepare?: (client: FakeSourceClient) => void) {
  vi.useFakeTimers();
  const setup = { clusterName: 'test', isProduction: false, charset: 'unicode' } as const;
  const store = createDashboardStore(
    initialState({ setup, nowMs: Date.now(), intervalMs: 2000, writes: 'off' }),
  );
  const client = new FakeSourceClient();
  for (const method of methods) client.failures.set(method, denied);
  prepare?.(client);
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
