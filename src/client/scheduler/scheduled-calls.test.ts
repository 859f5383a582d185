import { describe, expect, it, onTestFinished } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { PortForward } from '../../../test/support/processes/port-forward.ts';
import { scaledRuns } from '../../../test/support/run-length.ts';
import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import type { KvClient } from '../kv-client.ts';
import { limits } from './core/scheduler.ts';

const context = clusterForEachTest(1);
const set = (key: string, value: string) => ({ type: 'set', key, value }) as const;
const times = <Item>(length: number, item: (at: number) => Item) =>
  Array.from({ length }, (_, at) => item(at));
const callsTo = (method: string) =>
  context.server(0).calls.filter((call) => call === method).length;

describe('many concurrent calls', () => {
  it.each<[string, (client: KvClient, at: number) => Promise<unknown>]>([
    ['txn', (client, at) => client.txn({ success: [set(`${at}`, 'v')] })],
    ['grantLease', (client) => client.grantLease(60_000)],
    ['count', (client) => client.count({ prefix: 'a' })],
  ])('of %s all succeed', async (_, call) => {
    const client = context.client();
    const results = await Promise.allSettled(times(scaledRuns(6000), (at) => call(client, at)));
    expect(results.filter(({ status }) => status === 'rejected')).toEqual([]);
  });

  it('keep the order of a key beyond the calls that are sorted by key', async () => {
    const client = context.client();
    const results = await Promise.all(times(10_000, () => client.increment('n')));
    expect(results.map(({ counter }) => Number(counter))).toEqual(times(10_000, (at) => at + 1));
  });

  it('do not hold up a lease renewal, and are not sent once cancelled', async () => {
    const client = context.client([0], { timeoutMs: 60_000 });
    const { id } = await client.grantLease(60_000);
    context.server(0).behavior = (method) => (method === 'grantLease' ? 'hang' : 'respond');
    const end = new AbortController();
    const { signal } = end;
    const grants = Promise.allSettled(times(1000, () => client.grantLease(60_000, { signal })));
    await expect.poll(() => callsTo('grantLease')).toBe(1 + limits.aloneMax);
    expect(await client.keepLease(id)).toBe(60_000);
    end.abort();
    const codes = (await grants).map((grant) => grant.status === 'rejected' && grant.reason.code);
    expect(codes).toEqual(
      times(1000, (at) => (at < limits.aloneMax ? 'OUTCOME_UNKNOWN' : 'CANCELLED')),
    );
  });

  it('let a renewal pass the renewals that are waiting', async () => {
    const client = context.client();
    const { id } = await client.grantLease(60_000);
    const earlier = Promise.all(times(1000, () => client.keepLease(id)));
    await client.keepLease(id);
    expect(callsTo('keepLease')).toBeLessThan(500);
    await earlier;
  });

  it('time out together when none gets a response', async () => {
    const client = context.client([0], { timeoutMs: 200 });
    await client.count({});
    context.server(0).behavior = () => 'hang';
    const results = await Promise.allSettled(times(2000, () => client.count({})));
    expect(results.filter(({ status }) => status === 'rejected')).toHaveLength(2000);
    expect(callsTo('range')).toBeLessThan(4 * limits.aloneMax);
  });
});

it('orders every kind of write with the other calls on its keys', async () => {
  const client = context.client();
  const value = async () => `${(await client.find('a/k'))?.value}`;
  const large = 'x'.repeat(limits.rpcBytesMax);
  const calls = [
    [client.set('a/k', '1'), value()],
    [client.txn({ success: [set('b', '2'), set('a/k', '2')] }), value()],
    [client.batch([set('a/k', '3')]), value()],
    [client.deleteRange({ prefix: 'a/' }), value()],
    [client.set('a/k', large), client.set('a/k', '4'), value()],
  ];
  const results = await Promise.all(calls.map((group) => Promise.all(group)));
  expect(results.map((group) => group.at(-1))).toEqual(['1', '2', '3', 'undefined', '4']);
});

describe('3 MB of small writes', () => {
  const value = 'x'.repeat(10_000);

  it('use several streams', async () => {
    const client = context.client();
    await Promise.all(times(300, (at) => client.set(`${at}`, value)));
    expect(callsTo('pipeline')).toBeGreaterThanOrEqual(3);
    expect(context.cluster.store.applied).toHaveLength(300);
  });

  it('use several messages of a batch, in order', async () => {
    const results = await context.client().batch(times(300, (at) => set(`${at}`, value)));
    expect(results).toMatchObject(times(300, (at) => ({ revision: at + 1 })));
    expect(callsTo('batch')).toBe(4);
  });
});

it('splits a batch with more operations than a message may have', async () => {
  const results = await context.client().batch(times(1001, (at) => set(`${at}`, 'v')));
  expect(results.at(-1)).toMatchObject({ revision: 1001 });
});

it('retries on a new connection when the only server has gone silent on the old one', async () => {
  const firewall = await PortForward.to(parseEndpoint(context.server(0).endpoint));
  onTestFinished(() => firewall.close());
  // Without a server list, the client knows no other address.
  context.server(0).behavior = (method) =>
    method === 'getServers' ? new MokvError('PERMISSION_DENIED', 'denied') : 'respond';
  const client = context.clientAt(firewall.endpoint);
  await client.increment('n');
  firewall.freeze(1);
  expect(await client.increment('n', 1, { timeoutMs: 12_000 })).toMatchObject({ counter: 2n });
});
