import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { clusterService, keysService } from '../../../api/services.ts';

describe('membership changes', () => {
  let server: TestServer;

  beforeAll(async () => {
    server = await TestServer.start({ policy: 'p, op, cluster, admin\n' });
  });

  afterAll(() => server.stop());

  it('are passed to the node unchanged', async () => {
    const client = await server.connectAs('op');
    const n2 = { id: 'n2', addr: '10.0.0.2:8400' };
    await call(client, clusterService.addMember, n2);
    await call(client, clusterService.addMember, { ...n2, nonVoter: true });
    await call(client, clusterService.promoteMember, { id: 'n2' });
    await call(client, clusterService.demoteMember, { id: 'n2' });
    await call(client, clusterService.removeMember, { id: 'n2' });
    const { response } = await call(client, clusterService.transferLeadership, { targetId: 'n3' });
    await call(client, clusterService.transferLeadership, {});
    await call(client, clusterService.stepDown, {});
    expect(response).toMatchObject({ leaderId: 'n3' });
    expect(server.membership.changes).toEqual([
      'add n2 10.0.0.2:8400 voter',
      'add n2 10.0.0.2:8400 nonvoter',
      'promote n2',
      'demote n2',
      'remove n2',
      'transfer n3',
      'transfer to the best',
      'step down',
    ]);
  });
});

describe('space usage in the status', () => {
  let server: TestServer;
  const spaceFor = async (user: string) =>
    (await call(await server.connectAs(user), clusterService.status, {})).response?.space;

  beforeAll(async () => {
    const policy = 'p, root, cluster, admin\np, ops, cluster, observe\np, ops, t6/*, consume\n';
    server = await TestServer.start({ policy });
    const root = await server.connectAs('root');
    for (let team = 0; team < 8; team += 1) {
      await call(root, keysService.setGuard, { name: `t${team}/`, quotaBytes: 100 });
      // From 89 to 96 bytes with the key.
      server.node.put(`t${team}/k`, 'v'.repeat(85 + team));
    }
  });

  afterAll(() => server.stop());

  it('lists the fullest quotas from 90%, with the prefixes that the user may see', async () => {
    expect(await spaceFor('root')).toMatchObject({
      fullestQuotas: [7, 6, 5, 4, 3].map((at) => ({ prefix: `t${at}/`, usedBytes: 89 + at })),
      moreQuotas: 2,
      largestFolders: [],
    });
    const quotas = (await spaceFor('ops'))?.fullestQuotas;
    expect(quotas?.map(({ prefix }) => prefix)).toEqual(['', 't6/', '', '', '']);
  });

  it('lists the largest folders during a store alarm, and hides them in the same way', async () => {
    server.node.put('t7/big', 'v'.repeat(10_000));
    server.alarms.raise({ kind: 'store-nearly-full', message: '', remedy: '' });
    expect((await spaceFor('root'))?.largestFolders?.[0]).toMatchObject({ prefix: 't7/' });
    expect(JSON.stringify(await spaceFor('ops'))).not.toContain('t7/');
  });

  it('is left out while the node has no store', async () => {
    server.node.hasStore = false;
    expect(await spaceFor('root')).toBeNull();
  });
});
