import { Metadata } from '@grpc/grpc-js';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import { api } from '../../../api/gen/messages.js';
import { kvService } from '../../../api/services.ts';

const stale = { key: 'a', consistency: api.Consistency.CONSISTENCY_STALE };
const clusterId = '0123456789abcdef';
let server: TestServer;

beforeEach(async () => {
  server = await TestServer.start({ policy: 'p, root, *, produce\np, root, *, consume\n' });
  server.node.clusterId = clusterId;
  await call(await server.connectAs('root'), kvService.set, { key: 'a', value: Buffer.from('1') });
  await until('readiness', () => server.readiness.state().type === 'ready' || undefined);
});

afterEach(() => server.stop());

it('a node that is behind is not ready, and reports the age of stale reads', async () => {
  server.node.lagMs = 9000;
  expect(server.readiness.state()).toEqual({
    type: 'notReady',
    code: 'behind',
    reason: 'behind: it has not applied what was committed 9.0 s ago',
  });
  const client = await server.connectAs('root');
  expect((await call(client, kvService.get, stale)).response?.ageMs).toBe(9000);
  expect((await call(client, kvService.get, { ...stale, maxLagMs: 5000 })).code).toBe(
    'UNAVAILABLE',
  );
});

it('a slow node redirects linearizable reads from leader-aware clients', async () => {
  server.node.isTooSlowForReads = true;
  const client = await server.connectAs('root');
  const metadata = new Metadata();
  metadata.set('mokv-cluster-id', clusterId);
  const { path, requestSerialize, responseDeserialize } = kvService.get;
  const errorOf = (request: api.IGetRequest) =>
    new Promise((resolve) => {
      client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        metadata,
        resolve,
      );
    });
  expect(await errorOf({ key: 'a' })).toMatchObject({
    details: expect.stringContaining('is not the leader'),
  });
  expect(await errorOf(stale)).toBeNull();
  expect((await readAll(client, kvService.list, {})).code).toBe('OK');
});
