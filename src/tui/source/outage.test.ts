import { expect, it, onTestFinished } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { FakeSourceClient } from '../../../test/support/tui/fake-source-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { screenText } from '../screen/dashboard.tsx';
import { initialState } from '../state/state.ts';
import { createDashboardStore } from '../state/store.ts';
import { subscriptionsOf } from '../state/subscriptions.ts';
import { LiveSource } from './live-source.ts';

stallProofClockForFile();

it('opens without a quorum on stale reads, and recovers by itself', async () => {
  const { client, store, shows, start } = dashboard();
  const leaderless = {
    role: 'candidate',
    leaderId: '',
    peers: [],
    ready: false,
    notReadyReason: 'no-leader',
  };
  const healthy = new Map(client.statuses);
  for (const [id, status] of healthy) client.statuses.set(id, { ...status, ...leaderless });
  client.failures.set('range', 'hang');
  client.ageMs = 180_000;
  start();
  await shows(/Keys .*STALE 3m.*cfg\/ .*STALE 3m.*\n.*cfg\/.* port +8080/);

  // The key's watch cannot start without a quorum.
  const detail = { type: 'key', key: 'cfg/port', format: 'auto', scroll: 0 } as const;
  store.dispatch({ type: 'detailOpened', detail });
  await shows(/cfg\/port .*STALE 3m.*\n.*version 1[\s\S]*8080/);

  store.dispatch({ type: 'dismissed' });
  client.put('cfg/port', '9090');
  client.failures.clear();
  for (const [id, status] of healthy) client.statuses.set(id, status);
  expect(await shows(/^(?![\s\S]*STALE)[\s\S]*port +9090/)).toContain('leader n1');
});

it('keeps the visited folders and their values when no node responds', async () => {
  const { client, store, shows, start } = dashboard();
  start();
  await shows(/leader n1[\s\S]*port +8080/);
  store.dispatch({ type: 'prefixEntered', prefix: 'cfg/' });
  await shows(/─ cfg\/port /);

  for (const method of ['range', 'staleRange', 'watch']) client.failures.set(method, 'hang');
  client.failures.set('status', new MokvError('UNAVAILABLE', 'cannot connect to 10.0.0.1:8400'));
  const [header] = (await shows(/Keys .*STALE \d+s.*cfg\/port .*STALE.*\n.*8080/)).split('\n');
  expect(header).toMatch(/^ 3fa9c1d2 +STALE/);
  expect(header).not.toContain('10.0.0.1');

  store.dispatch({ type: 'prefixLeft' });
  await shows(/Keys .*STALE[^▸]*8080[^▸]*▸cfg\//);
  store.dispatch({ type: 'valuesToggled' });
  expect(screenText(store.getState())).not.toContain('8080');
});

it('says why a running node refuses the user, instead of calling it unreachable', async () => {
  const { client, shows, start } = dashboard();
  start();
  await shows(/leader n1/);
  const down = new MokvError('UNAVAILABLE', 'cannot connect');
  for (const call of ['status', 'statusAt n1', 'statusAt n2']) client.failures.set(call, down);
  const details = { hint: 'use a policy file user', metadata: { reason: 'behind' } } as const;
  client.failures.set('statusAt n3', new MokvError('UNAVAILABLE', 'n3 has no leader', details));
  const screen = await shows(
    /✗ +n1[\s\S]*critical: n3 has no leader.*\n.*do: use a policy file user/,
  );
  expect(screen).toMatch(/\(refused\)[\s\S]*! +n3/);
});

it('keeps newer data when only a lagging node responds', async () => {
  const { client, store, shows, start } = dashboard();
  client.put('cfg/port', '9090', 5);
  client.put('cfg/new', 'fresh', 4);
  client.put('other/a', 'unseen');
  client.revision = 5;
  start();
  await shows(/leader n1[\s\S]*port +9090/);
  store.dispatch({ type: 'prefixEntered', prefix: 'cfg/' });
  await shows(/─ cfg\/new /);

  const setStatuses = (clusterId: string): void => {
    for (const [id, status] of client.statuses)
      client.statuses.set(id, {
        ...status,
        clusterId,
        role: 'follower',
        leaderId: '',
        peers: [],
        term: 1,
      });
  };
  setStatuses('3fa9c1d27b40e865');
  await shows(/NO LEADER/);
  client.keys.delete('cfg/new');
  client.put('cfg/port', '8080');
  client.revision = 3;
  client.asked.length = 0;
  await until(
    'stale reads',
    () => client.asked.filter((one) => one.startsWith('staleRange')).length > 4 || undefined,
  );
  expect(await shows(/STALE/)).toMatch(/new +fresh[\s\S]*port +9090/);
  expect(store.getState().newest).toMatchObject({ term: 2, revision: 5 });

  store.dispatch({ type: 'prefixEntered', prefix: 'other/' });
  await shows(/unseen[\s\S]*node is behind: rev 3[\s\S]*seen 5/);

  store.dispatch({ type: 'prefixEntered', prefix: 'cfg/' });
  await shows(/port +9090/);
  setStatuses('0123456789abcdef');
  expect(await shows(/port +8080/)).not.toContain('last seen');
});

function dashboard() {
  const setup = { clusterName: '', isProduction: false, charset: 'unicode' } as const;
  const store = createDashboardStore(
    initialState({ setup, nowMs: Date.now(), intervalMs: 50, writes: 'off' }),
  );
  const client = new FakeSourceClient();
  client.put('cfg/port', '8080');
  for (const [id, status] of client.statuses)
    client.statuses.set(id, { ...status, clusterId: '3fa9c1d27b40e865' });
  const start = (): void => {
    const ending = new AbortController();
    const running = new LiveSource({ client, store, subscriptionsOf }).run(ending.signal);
    onTestFinished(() => {
      ending.abort();
      return running;
    });
  };
  const shows = (wanted: RegExp): Promise<string> =>
    until(`${wanted}`, () => {
      const text = screenText(store.getState());
      return wanted.test(text) ? text : undefined;
    });
  return { client, store, shows, start };
}
