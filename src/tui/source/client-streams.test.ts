import { afterEach, beforeEach, expect, it } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { clientsReport } from '../../../test/support/tui/example-clients.ts';
import { FakeSourceClient } from '../../../test/support/tui/fake-source-client.ts';
import type { mokv } from '../../api/gen/messages.js';
import { latencyBucket } from '../../shared/cluster/client-load.ts';
import { MokvError } from '../../shared/errors.ts';
import type { Clients } from '../lists/clients.ts';
import { initialState } from '../state/state.ts';
import { createDashboardStore, type DashboardStore } from '../state/store.ts';
import { subscriptionsOf } from '../state/subscriptions.ts';
import { clientsText } from '../text/clients-page.ts';
import { LiveSource } from './live-source.ts';

stallProofClockForFile();

let client: FakeSourceClient;
let store: DashboardStore;
let ending: AbortController;
let running: Promise<void>;

beforeEach(() => {
  client = new FakeSourceClient();
  const setup = { clusterName: 'test', isProduction: false, charset: 'unicode' } as const;
  store = createDashboardStore(
    initialState({ setup, nowMs: Date.now(), intervalMs: 20, writes: 'off' }),
  );
  store.dispatch({ type: 'viewChosen', view: 'clients' });
  ending = new AbortController();
  running = new LiveSource({ client, store, subscriptionsOf }).run(ending.signal);
});

afterEach(async () => {
  ending.abort();
  await running;
});

const app = { user: 'app', host: '10.0.0.1', program: 'curl' };

function report(id: string, fields: mokv.v1.IClientReport, intervalMs = 2000): void {
  client.clientFeeds
    .get(id)
    ?.push(clientsReport({ intervalMs, clients: [{ client: app, ...fields }] }));
}

function shown(isWanted: (clients: Clients) => boolean): Promise<Clients> {
  return until('the clients', () => {
    const clients = store.getState().clients.latest?.value;
    return clients && isWanted(clients) ? clients : undefined;
  });
}

it('shows no rates until they are measured', async () => {
  report('n1', { watches: 5 }, 0);
  const clients = await shown(() => true);
  expect(clients).toMatchObject({
    isMeasuring: true,
    rows: [{ watches: 5, perSecond: undefined }],
  });
});

it("adds up the nodes' rates over their last three reports, and their latest watches", async () => {
  for (const requests of [9000, 100, 200, 300]) report('n1', { requests, watches: requests / 100 });
  report(
    'n2',
    { receivedBytes: 4000, watches: 1, latencies: { [latencyBucket(1000)]: 198 } },
    4000,
  );
  report('n3', { latencies: { [latencyBucket(50_000)]: 2, [latencyBucket(2000)]: 1 } });
  const { rows, total } = await shown((clients) => !clients.isMeasuring);
  const sums = {
    perSecond: { requests: expect.closeTo(100), receivedBytes: 1000 },
    watches: 4,
    p99Us: 2048,
  };
  expect(rows).toMatchObject([{ name: app, ...sums }]);
  expect(total).toMatchObject(sums);
});

it('names the nodes that it leaves out, and includes one again when it returns', async () => {
  for (const id of ['n1', 'n2', 'n3']) report(id, { watches: 1 });
  await shown(({ total }) => total.watches === 3);
  client.clientFeeds.get('n2')?.fail(new MokvError('UNAVAILABLE', 'connection refused'));
  client.clientFeeds.get('n3')?.fail(new MokvError('UNIMPLEMENTED', 'no such method'));
  expect(await shown(({ missing }) => missing.length === 2)).toMatchObject({
    total: { watches: 1 },
    missing: [
      { id: 'n2', reason: 'unreachable' },
      { id: 'n3', reason: 'not supported' },
    ],
  });
  report('n2', { watches: 1 });
  expect((await shown(({ missing }) => missing.length === 1)).total.watches).toBe(2);
});

it('says why there is nothing to show if every node fails', async () => {
  for (const feed of client.clientFeeds.values())
    feed.fail(new MokvError('UNIMPLEMENTED', 'no such method'));
  const { message } = await until('the failure', () => store.getState().clients.failure);
  expect(message).toContain('no such method');
});

it('prints the text that clients supply as text', async () => {
  const text = 'a\x1b[2J\nb\u202e';
  const target = { operation: 'get', kind: 'key', start: text };
  report('n1', {
    client: { ...app, user: text, program: text },
    used: [{ target, count: 2, samples: 2 }],
  });
  await shown(() => true);
  const page = clientsText(store.getState(), 200).join(' ');
  expect(page).toContain('[2J');
  expect(page).not.toMatch(/\p{C}/u);
});

it('stops the streams, and so the measuring, when the view is closed', async () => {
  const streams = () => client.asked.filter((call) => call.startsWith('clients')).length;
  await until('the streams', () => streams() === 3 || undefined);
  const open = client.openStreams;
  store.dispatch({ type: 'viewChosen', view: 'raft' });
  await until('the streams to close', () => client.openStreams < open || undefined);
  expect(client.openStreams).toBe(open - 3);
});
