import type { Client } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { messagesOf, openStream } from '../../../../test/support/server/grpc-streams.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { MokvError } from '../../../shared/errors.ts';
import { leaseMethods } from './lease-service.ts';
import { lockMethods } from './lock-service.ts';

const name = Buffer.from('job');

describe("the locks and elections of etcd's API", () => {
  let server: TestServer;
  let client: Client;

  beforeEach(async () => {
    server = await TestServer.start({ policy: 'p, app, job/*, consume\np, app, job/*, produce\n' });
    client = await server.connectAs('app');
    for (const ID of [10n, 11n, 12n]) await call(client, leaseMethods.grant, { ID, TTL: 60 });
  });

  afterEach(() => server.stop());

  const keys = () => [...server.node.view().entries()].map(([key]) => key);
  const cancelled = () =>
    until('the call to end', () => server.calls.find(({ code }) => code === 1));

  async function queue(lease: bigint) {
    const { revision } = server.node;
    const stream = openStream(client, lockMethods.lock, { name, lease });
    await until('its key', () => server.node.revision > revision || undefined);
    return stream;
  }

  it('are granted in arrival order, and not early when another waiter cancels', async () => {
    const [first, second, third] = [await queue(12n), await queue(11n), await queue(10n)];
    expect(`${(await messagesOf(first, 1))[0]?.key}`).toBe('job/c');
    second.cancel();
    await cancelled();
    expect(keys()).toEqual(['job/a', 'job/c']);
    const { response } = await call(client, lockMethods.unlock, { key: Buffer.from('job/c') });
    expect((await messagesOf(third, 1))[0]?.header?.revision).toBe(response?.header?.revision);
  });

  it('are not granted to a waiter whose lease has expired', async () => {
    await queue(10n);
    const waiting = await queue(11n);
    for (const ID of [11n, 10n]) await call(client, leaseMethods.revoke, { ID });
    expect((await waiting.ended).error?.details).toBe('mutex: session is expired');
  });

  it('keep the key of a caller that has retried', async () => {
    await queue(10n);
    const [earlier] = [await queue(11n), await queue(11n)];
    earlier.cancel();
    await cancelled();
    expect(keys()).toEqual(['job/a', 'job/b']);
  });

  it('stay with the holder when its repeated call fails', async () => {
    await messagesOf(await queue(10n), 1);
    server.node.readBarrier = () => Promise.reject(new MokvError('UNAVAILABLE', 'no quorum'));
    expect((await call(client, lockMethods.lock, { name, lease: 10n })).code).toBe('UNAVAILABLE');
    expect((await call(client, lockMethods.lock, { name, lease: 11n })).code).toBe('UNAVAILABLE');
    expect(keys()).toEqual(['job/a']);
  });

  it('report each leader and its values, and reject Proclaim from a former leader', async () => {
    expect((await call(client, lockMethods.leader, { name })).details).toBe('election: no leader');
    const observer = openStream(client, lockMethods.observe, { name });
    const campaign = (lease: bigint) =>
      call(client, lockMethods.campaign, { name, lease, value: Buffer.from(`${lease}`) });
    const leader = (await campaign(10n)).response?.leader ?? null;
    const next = campaign(11n);
    await messagesOf(observer, 1);
    await call(client, lockMethods.proclaim, { leader, value: Buffer.from('new') });
    await messagesOf(observer, 2);
    await call(client, lockMethods.resign, { leader });
    expect((await next).response?.leader?.lease).toBe(11n);
    expect((await messagesOf(observer, 3)).map(({ kv }) => `${kv?.value}`)).toEqual([
      '10',
      'new',
      '11',
    ]);
    expect((await call(client, lockMethods.proclaim, { leader })).details).toBe(
      'election: not leader',
    );
  });
});
