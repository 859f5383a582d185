import { expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { messagesOf, openStream } from '../../../../test/support/server/grpc-streams.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { leaseMethods } from './lease-service.ts';
import { SharedRenewals } from './shared-renewals.ts';

/** Starts a renewal that is applied at once, but is not answered until it is slow and has been retried. */
async function startSlowRenewal(ID: bigint) {
  const server = await TestServer.start({ policy: 'p, app, app/*, produce\n' });
  onTestFinished(() => server.stop());
  const { node } = server;
  const client = await server.connectAs('app');
  await call(client, leaseMethods.grant, { ID, TTL: 600 });
  const answer = Promise.withResolvers<void>();
  node.proposal = async (command) => {
    const outcome = node.apply(command);
    if (command.type === 'keepLease') await answer.promise;
    return outcome;
  };
  const renewals = () => node.commands.filter(({ type }) => type === 'keepLease').length;
  const received = vi.spyOn(SharedRenewals.prototype, 'renew');
  onTestFinished(() => received.mockRestore());
  const stream = openStream(client, leaseMethods.keepAlive);
  stream.write({ ID });
  await until('the renewal', () => renewals() === 1 || undefined);
  const slowAtMs = node.pacer.now() + 300;

  /** Resolves to the TTLs in both responses. */
  const retry = async () => {
    stream.write({ ID });
    await until('the retry', () => received.mock.calls.length === 2 || undefined);
    await until('the renewal to be slow', () => node.pacer.now() > slowAtMs || undefined);
    answer.resolve();
    return (await messagesOf(stream, 2)).map(({ TTL }) => TTL);
  };
  return { client, renewals, retry };
}

// A negative ID is stored as an alias.
const ids = [7n, -7n];

it.each(ids)('answers the retry of a slow renewal of lease %s without a write', async (ID) => {
  const { renewals, retry } = await startSlowRenewal(ID);
  const [first, second] = await retry();
  expect(first).toBe(600);
  expect(second).toBeGreaterThanOrEqual(450);
  expect(second).toBeLessThan(600);
  expect(renewals()).toBe(1);
});

it.each(ids)('reports lease %s as gone if it is revoked during a slow renewal', async (ID) => {
  const { client, retry } = await startSlowRenewal(ID);
  await call(client, leaseMethods.revoke, { ID });
  expect(await retry()).toEqual([600, 0]);
});

it.each(ids)('renews lease %s if it is granted again during a slow renewal', async (ID) => {
  const { client, renewals, retry } = await startSlowRenewal(ID);
  await call(client, leaseMethods.revoke, { ID });
  await call(client, leaseMethods.grant, { ID, TTL: 60 });
  expect(await retry()).toEqual([600, 60]);
  expect(renewals()).toBe(2);
});
