import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { FakeNode } from '../../../../test/support/server/fake-node.ts';
import { messagesOf, openStream } from '../../../../test/support/server/grpc-streams.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import { stallProofClockForFile } from '../../../../test/support/stall-proof-clock.ts';
import { clusterService, healthService } from '../../../api/services.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { version } from '../../../shared/version.ts';

stallProofClockForFile();

const [serviceUnknown, serving, notServing] = [3, 1, 2];

describe('grpc.health.v1.Health', () => {
  let server: TestServer;

  beforeEach(async () => {
    server = await TestServer.start({ policy: 'p, op, cluster, observe\n' });
  });

  afterEach(() => server.stop());

  it('serves only while a leader is known', async () => {
    const client = await server.connectAs('anybody');
    const check = async (service: string) =>
      (await call(client, healthService.check, { service })).response?.status;
    for (const service of ['', 'api.KV', 'mokv.v1.KV', 'mokv.v1.Access', 'grpc.health.v1.Health']) {
      await until(
        `${service} to serve`,
        async () => (await check(service)) === serving || undefined,
      );
      server.node.hasLeader = false;
      expect(await check(service)).toBe(notServing);
      server.node.hasLeader = true;
    }
  });

  it('does not serve before the node has caught up once', async () => {
    const client = await server.connectAs('anybody');
    server.node.hasLeader = false;
    const node = new FakeNode();
    let caughtUp = () => {};
    node.readBarrier = () =>
      new Promise((resolve) => {
        caughtUp = resolve;
      });
    const late = await TestServer.start({ policy: 'p, root, cluster, admin\n', node });
    const lateClient = await late.connectAs('anybody');
    const check = () => call(lateClient, healthService.check, {});
    expect((await check()).response?.status).toBe(notServing);
    expect(late.readiness.state()).toEqual({
      type: 'notReady',
      code: 'replaying',
      reason: 'catching up: applied 0 of at least 0',
    });
    await until('the node to serve', async () => {
      caughtUp();
      return (await check()).response?.status === serving || undefined;
    });
    await late.stop();
    client.close();
  });

  it('streams every change to a watcher', async () => {
    const client = await server.connectAs('anybody');
    await until('the node to serve', () => server.readiness.state().type === 'ready' || undefined);
    const seen: unknown[] = [];
    const { path, requestSerialize, responseDeserialize } = healthService.watch;
    const watch = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, {});
    watch.on('data', ({ status }) => seen.push(status));
    watch.on('error', () => {}); // it is cancelled below
    await until('the first status', () => seen.length > 0 || undefined);
    server.node.hasLeader = false;
    await until('the loss of the leader', () => seen.length > 1 || undefined);
    server.node.hasLeader = true;
    await until('the new leader', () => seen.length > 2 || undefined);
    watch.cancel();
    expect(seen).toEqual([serving, notServing, serving]);
  });

  it('reports NOT_SERVING to watchers before shutdown ends their streams', async () => {
    const client = await server.connectAs('anybody');
    await until('the node to serve', () => server.readiness.state().type === 'ready' || undefined);
    const watch = openStream(client, healthService.watch, {});
    await messagesOf(watch, 1);
    server.readiness.retire();
    expect((await messagesOf(watch, 2)).map(({ status }) => status)).toEqual([serving, notServing]);
    const closed = server.server.close({ idleMs: 60_000 });
    expect(await watch.ended).toMatchObject({ code: 'UNAVAILABLE' });
    await closed;
  });

  it('recognizes its services', async () => {
    const client = await server.connectAs('anybody');
    const request = { service: 'api.Kv' };
    expect(await call(client, healthService.check, request)).toMatchObject({
      code: 'NOT_FOUND',
      details: 'unknown service "api.Kv"',
    });
    const { response } = await readAll(client, healthService.watch, request, 300);
    expect(response?.map(({ status }) => status)).toEqual([serviceUnknown]);
  });

  it('does not grant access to cluster status', async () => {
    const client = await server.connectAs('anybody');
    expect((await call(client, clusterService.status, {})).code).toBe('PERMISSION_DENIED');
  });
});

describe('mokv.v1.Cluster', () => {
  it("reports the node's view of itself and the cluster", async () => {
    const server = await TestServer.start({ policy: 'p, op, cluster, observe\n' });
    server.node.put('a', '1');
    const client = await server.connectAs('op');
    const { response } = await call(client, clusterService.status, {});
    const { uptimeMs, rssBytes, ...rest } = JSON.parse(JSON.stringify(response));
    expect(uptimeMs).toBeGreaterThan(0);
    expect(rssBytes).toBeGreaterThan(0);
    expect(rest).toEqual({
      nodeId: 'n1',
      nodeVersion: process.version,
      // The resolver is shared with the other tests in this process.
      lookups: { failed: expect.any(Array) },
      versionHold: { members: [], release: '0.6.0' },
      clusterVersionMax: clusterVersions.current,
      gossipKeys: { fingerprints: ['0123456789abcdef'] },
      auditFailure: '',
      storeClockMs: 1_800_000_000_000,
      wallClockMs: expect.any(Number),
      behind: false,
      electionTimeoutMs: 1000,
      ownElectionTimeoutMs: 1000,
      lagMs: 0,
      alarms: [],
      diskBytes: 8e9,
      diskFreeBytes: 5e9,
      space: { fullestQuotas: [], moreQuotas: 0, largestFolders: [] },
      version,
      commit: '',
      role: 'leader',
      leaderId: 'n1',
      leaderAddr: '127.0.0.1:8400',
      term: 3,
      commitIndex: 1,
      appliedIndex: 1,
      lastIndex: 1,
      servers: [
        {
          id: 'n1',
          addr: '127.0.0.1:8400',
          voter: true,
          state: 'healthy',
          clientAddr: '127.0.0.1:8400',
        },
      ],
      revision: 1,
      keys: 1,
      certificateExpiryMs: 42,
      certificates: [],
      tlsFiles: [],
      storeBytes: 2,
      storeBytesMax: 0,
      leaderContactMs: 0,
      ready: true,
      drained: false,
      compactedRevision: 0,
      operationsPerSecond: 0,
      blank: false,
      clusterId: '',
      clusterVersion: 1,
      logBytes: 0,
      snapshotIndex: 0,
      configurationIndex: 1,
      peers: [],
      memory: expect.objectContaining({ clientRejections: 0 }),
      clients: {
        connections: expect.any(Number),
        streams: 0,
        watches: 0,
        leases: 0,
        pendingWrites: 0,
      },
      accessRules: {
        digest: expect.stringMatching(/^[0-9a-f]{64}$/),
        refusal: '',
        hasAdmin: false,
      },
    });
    await server.stop();
  });
});
