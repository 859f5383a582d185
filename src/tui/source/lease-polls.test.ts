import { expect, it, vi } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { startSource } from '../../../test/support/tui/start-source.ts';
import { steadyTimeMs } from '../../shared/time/steady-time.ts';

it('knows the owner of a lease that joins a lock queue during the poll', async () => {
  const { store, client } = startSource({ type: 'viewChosen', view: 'events' });
  const join = (id: number, owner: string) => {
    const key = `job/${id}`;
    client.keys.set(key, { ...client.put(key, ''), leaseId: id, createRevision: id });
    const times = { ttlMs: 9000, expiresAtMs: 1, remainingMs: 5000 };
    client.granted.push({ id, owner, keysCount: 1, keys: [key], ...times });
  };
  join(1, 'first');
  const range = client.range.bind(client);
  vi.spyOn(client, 'range').mockImplementationOnce((...words) => {
    join(2, 'second');
    return range(...words);
  });
  const polls: unknown[] = [];
  const unsubscribe = store.subscribe(() => {
    const locks = store.getState().leases.latest?.value.locks;
    if (locks) polls.push(locks.map(({ lease }) => lease?.owner));
  });
  store.dispatch({ type: 'viewChosen', view: 'locks' });
  expect(await until('the locks', () => polls[0])).toEqual(['first', 'second']);
  unsubscribe();
});

it('finds locks through mokv and etcd leases, each held by its oldest key', async () => {
  const { store, client } = startSource({ type: 'viewChosen', view: 'events' });
  const places = [
    { key: 'job/26', leaseId: 26, createRevision: 9, isVisible: true },
    { key: 'job/3', leaseId: 3, createRevision: 5, isVisible: false },
    { key: 'etcd/ff', leaseId: 255, createRevision: 7, isVisible: true },
    { key: 'service/a', leaseId: 4, createRevision: 8, isVisible: true },
  ];
  for (const { key, leaseId, createRevision, isVisible } of places) {
    client.keys.set(key, { ...client.put(key, ''), leaseId, createRevision });
    const times = { ttlMs: 9000, expiresAtMs: 1, remainingMs: 5000 };
    if (isVisible)
      client.granted.push({ id: leaseId, owner: 'ops', keysCount: 1, keys: [key], ...times });
  }
  const startedMs = steadyTimeMs();
  store.dispatch({ type: 'viewChosen', view: 'locks' });
  const { locks, leases } = await until('the locks', () => store.getState().leases.latest?.value);
  expect(locks.map(({ key, place, lease }) => [key, place, lease?.owner])).toEqual([
    ['etcd/ff', 0, 'ops'],
    ['job/3', 0, undefined],
    ['job/26', 1, 'ops'],
  ]);
  expect(leases[0]?.expiresAtMs).toBeGreaterThanOrEqual(startedMs + 5000);
});

it('cuts a long queue after its oldest keys, and says so', async () => {
  const { store, client } = startSource({ type: 'viewChosen', view: 'events' });
  for (let leaseId = 1000; leaseId <= 2100; leaseId += 1) {
    const key = `job/${leaseId}`;
    client.keys.set(key, { ...client.put(key, ''), leaseId, createRevision: 3000 - leaseId });
  }
  const times = { ttlMs: 9000, expiresAtMs: 1, remainingMs: 5000 };
  client.granted.push({ id: 1000, owner: 'ops', keysCount: 1, keys: ['job/1000'], ...times });
  store.dispatch({ type: 'viewChosen', view: 'locks' });
  const found = await until('the locks', () => store.getState().leases.latest?.value);
  expect([found.locks[0]?.key, found.locks.length, found.hasMoreLocks]).toEqual([
    'job/2100',
    1000,
    true,
  ]);
});
