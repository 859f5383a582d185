import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { clusterService } from '../../../api/services.ts';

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
