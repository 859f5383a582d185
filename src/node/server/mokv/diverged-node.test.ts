import { expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { api } from '../../../api/gen/messages.js';
import { clusterService, keysService, kvService } from '../../../api/services.ts';
import { kvMethods } from '../etcd/kv-service.ts';
import { maintenanceMethods } from '../etcd/maintenance-service.ts';
import { memberIdOf } from '../etcd/member.ts';

const policy = 'p, root, cluster, admin\np, root, *, consume\n';

it('serves nothing from its store, and ends its watches', async () => {
  await using server = await TestServer.start({ policy });
  server.node.put('a', '1');
  const root = await server.connectAs('root');
  const range = { key: Buffer.from('a') };
  expect((await call(root, kvMethods.range, range)).code).toBe('OK');
  const watch = readAll(root, keysService.watch, { fromRevision: 1 });
  await until('the watch', () => server.node.listeners.size || undefined);
  server.node.isDiverged = true;
  const stale = api.Consistency.CONSISTENCY_STALE;
  const answers = await Promise.all([
    watch,
    call(root, kvService.get, { key: 'a' }),
    call(root, kvService.get, { key: 'a', consistency: stale }),
    call(root, kvService.get, { key: 'a', revision: 1 }),
    readAll(root, keysService.range, {}),
    readAll(root, keysService.watch, { fromRevision: 1 }),
    readAll(root, clusterService.saveSnapshot, {}),
    call(root, kvMethods.range, range),
    call(root, kvMethods.range, { ...range, serializable: true }),
  ]);
  expect(answers.map(({ code }) => code)).toEqual(answers.map(() => 'UNAVAILABLE'));
  expect(server.readiness.state().type).toBe('notReady');
  expect((await call(root, clusterService.hash, { contents: true })).code).toBe('OK');
});

it("raises etcd's CORRUPT alarm, which cannot be disarmed", async () => {
  await using server = await TestServer.start({ policy });
  const root = await server.connectAs('root');
  server.node.isDiverged = true;
  server.alarms.raise({ kind: 'contents-differ', subject: 'n1', message: '', remedy: '' });
  const { alarm, status } = maintenanceMethods;
  expect((await call(root, alarm, {})).response?.alarms).toMatchObject([
    { memberID: memberIdOf('n1'), alarm: pb.AlarmType.CORRUPT },
  ]);
  expect((await call(root, alarm, { alarm: pb.AlarmType.NOSPACE })).response?.alarms).toEqual([]);
  expect((await call(root, status, {})).response?.errors).toContain(
    `memberID:${memberIdOf('n1')} alarm:CORRUPT`,
  );
  expect((await call(root, alarm, { action: 2 })).details).toContain('still differ');
});
