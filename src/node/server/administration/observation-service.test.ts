import { afterAll, beforeAll, expect, it } from 'vitest';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { clusterService } from '../../../api/services.ts';

const policy = `p, root, cluster, admin
p, guest, cluster, observe
`;

let server: TestServer;

beforeAll(async () => {
  server = await TestServer.start({ policy });
});

afterAll(() => server.stop());

it.each([
  ['root', ['{"level":"debug","key":"secret"}', 'three']],
  ['guest', ['one', 'three']],
])('shows the node log to %s, with keys visible only to admins', async (user, log) => {
  const client = await server.connectAs(user);
  const { response } = await call(client, clusterService.nodeInfo, { logLines: 2 });
  expect(response?.log).toEqual(log);
});
