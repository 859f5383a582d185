import { expect, it } from 'vitest';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { clusterMethods } from './cluster-service.ts';
import { maintenanceMethods } from './maintenance-service.ts';
import { memberIdOf } from './member.ts';

const policy = 'p, root, cluster, admin\np, app, *, consume\n';

it('returns a different hash for a different key or value at the same revision', async () => {
  const hashes: unknown[] = [];
  for (const [key, value] of [
    ['a', 'bc'],
    ['a', 'bc'],
    ['a', 'bd'],
    ['b', 'bc'],
    ['ab', 'c'],
  ] as const) {
    await using server = await TestServer.start({ policy });
    server.node.put(key, value);
    const { response } = await call(await server.connectAs('root'), maintenanceMethods.hashKv, {});
    hashes.push(response?.hash);
  }
  expect(hashes.map((hash) => hashes.indexOf(hash))).toEqual([0, 0, 2, 3, 4]);
});

it('audits cluster changes but not reads', async () => {
  await using server = await TestServer.start({ policy });
  const [root, app] = [await server.connectAs('root'), await server.connectAs('app')];
  const ID = memberIdOf(server.node.id);
  await call(app, maintenanceMethods.alarm, {});
  await call(app, maintenanceMethods.alarm, { action: 2 });
  await call(app, clusterMethods.remove, { ID: 0xabn });
  await call(root, clusterMethods.remove, { ID });
  await call(root, clusterMethods.add, { peerURLs: ['https://n9@[::1]:9'] });
  await call(root, maintenanceMethods.moveLeader, { targetID: ID });
  expect(server.audit.lines).toEqual([
    'app admin Alarm {"action":"DEACTIVATE"} PERMISSION_DENIED',
    'app admin MemberRemove {"member":"ab"} PERMISSION_DENIED',
    'root admin MemberRemove {"member":"n1"} OK',
    'root admin MemberAdd {"member":"n9","address":"[::1]:9","non_voter":false} OK',
    'root admin MoveLeader {"member":"n1"} OK',
  ]);
});
