import { expect, it, vi } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { startSource } from '../../../test/support/tui/start-source.ts';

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
