import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { keysService, kvService } from '../../../src/api/services.ts';
import { statusCodes } from '../../../src/api/status.ts';
import '../../../src/grpc-js/index.ts';
import { leaseMethods } from '../../../src/node/server/etcd/lease-service.ts';
import { until } from '../../support/poll.ts';
import { KeyCluster } from '../../support/processes/key-cluster.ts';
import { RawClient } from '../../support/raw-client.ts';
import { HttpClient } from '../../support/server/http-client.ts';
import { readAll } from '../../support/server/test-server.ts';

it('completes every retryable call once when the leader freezes, and resends no other', async () => {
  const cluster = await KeyCluster.start();
  onTestFinished(() => cluster.end());
  const [leader, follower] = [await cluster.leader(), await cluster.follower()];
  const failures: string[] = [];
  const options = { timeoutMs: 600_000 };
  const single = cluster.client({
    ...options,
    trace: ({ failure }) => failure && failures.push(failure.message),
  });
  const pipelined = cluster.client(options);
  const raw = new RawClient(follower.endpoint, cluster.home);
  const balanced = new RawClient(`mokv:///${leader.endpoint}`, cluster.home);
  onTestFinished(() => [raw, balanced].forEach((client) => void client.close()));
  const [ca, cert, key] = await Promise.all(
    ['ca', 'root-client', 'root-client-key'].map((name) =>
      readFile(join(cluster.home, '.mokv', `${name}.pem`)),
    ),
  );
  using http = new HttpClient('HTTP/1.1', `https://${follower.endpoint}`, { ca, cert, key });
  const statusOf = async (method: string, path: string, headers = {}) => {
    const { request, response } = http.open(method, `/v1/keys/${path}`, headers);
    request.end();
    const { status, body } = await response;
    await text(body);
    return status;
  };
  const { id: leaseId } = await single.grantLease(600_000);
  await Promise.all([pipelined.set('read', 'v'), raw.set('read', 'v'), balanced.set('read', 'v')]);

  leader.signal('SIGSTOP');
  const increment = (sequence: number) => ({
    increment: { key: 'n', by: '1', requestId: { client: 'raw', sequence } },
  });
  const withoutId = raw.unary(kvService.set, { key: 'once', value: Buffer.from('v') }, 60_000);
  const unknown = expect(withoutId).rejects.toMatchObject({ code: statusCodes.UNKNOWN });
  const [statuses, batch, renewals] = await Promise.all([
    Promise.all([
      statusOf('PUT', 'order', { 'idempotency-key': 'order-1' }),
      statusOf('GET', 'read'),
      statusOf('GET', 're?prefix'),
    ]),
    raw.unary(keysService.batch, { operations: [increment(1), increment(2)] }, 60_000),
    readAll(raw.channel, leaseMethods.keepAlive, { ID: BigInt(leaseId) }),
    raw.unary(keysService.keepLease, { leaseId }, 60_000),
    single.increment('n'),
    ...Array.from({ length: 20 }, () => pipelined.increment('n')),
  ]);
  expect(statuses).toEqual([201, 200, 200]);
  expect(batch.results.map(({ failure }) => failure)).toEqual([null, null]);
  expect(renewals.response).toMatchObject([{ TTL: 600 }]);
  expect(failures.join()).toMatch(/is not responding|not the leader/);
  await until('grpc-js to avoid the frozen node', async () => {
    const reads = [1, 2, 3, 4].map(() => balanced.unary(kvService.get, { key: 'read' }, 500));
    return Promise.all(reads).catch(() => undefined);
  });
  await unknown;
  await expect(single.get('once')).rejects.toMatchObject({ code: 'NOT_FOUND' });

  // The old leader now reads the abandoned attempts.
  leader.signal('SIGCONT');
  await cluster.states();
  expect(await single.increment('n', 0)).toMatchObject({ counter: 23n });
});

it('starts a restore over when the leader freezes before its last message', async () => {
  const cluster = await KeyCluster.start();
  onTestFinished(() => cluster.end());
  const failures: string[] = [];
  const client = cluster.client({
    trace: ({ failure }) => failure && failures.push(failure.message),
  });
  await client.set('saved', 'v');
  const backup: Uint8Array[] = [];
  for await (const { data } of client.cluster.saveSnapshot()) if (data?.length) backup.push(data);
  await client.delete('saved');
  const leader = await cluster.leader();
  let isFrozen = false;
  async function* read() {
    yield* backup;
    if (isFrozen) return;
    isFrozen = true;
    leader.signal('SIGSTOP');
    await new Promise(() => {});
  }
  expect(await client.cluster.restoreSnapshot({ read })).toMatchObject({ keys: 1 });
  expect(failures.join()).toMatch(/is not responding|not the leader/);
});
