import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { HttpClient } from '../../support/server/http-client.ts';
import { type Cluster, startEtcdCluster, startMokvCluster } from './clusters.ts';
import { buildMs, hasEtcdPrograms } from './programs.ts';

const [a, b, z] = ['a', 'b', 'z'].map(btoa);
/** Odd and above 2^53, so a double cannot represent it. */
const lease = '9007199254740993001';

const setups = [
  { version: 'HTTP/1.1', security: 'plain', nodes: 1 },
  { version: 'HTTP/1.1', security: 'TLS', nodes: 3 },
  { version: 'HTTP/2', security: 'plain', nodes: 1 },
  { version: 'HTTP/2', security: 'TLS', nodes: 1 },
] as const;

// Each test depends on the state left by earlier tests, so none can be retried.
const gatewayTests = describe.runIf(hasEtcdPrograms("comparisons with etcd's gateway"));

gatewayTests.each(setups)('JSON over $version, $security', (setup) => {
  const cleanups: (() => unknown)[] = [];
  let etcd: HttpClient;
  let mokv: HttpClient;

  beforeAll(async () => {
    // Without TLS, etcd treats all HTTP/2 traffic as gRPC.
    etcd = await atFollower(
      await startEtcdCluster(setup),
      setup.security === 'TLS' ? setup.version : 'HTTP/1.1',
    );
    mokv = await atFollower(await startMokvCluster(setup), setup.version);
  }, buildMs);

  afterAll(() => Promise.all(cleanups.map((cleanup) => cleanup())));

  async function atFollower(cluster: Cluster, version: typeof setup.version): Promise<HttpClient> {
    cleanups.push(cluster.end);
    const leader = await cluster.leader();
    const { url } = cluster.nodes.find((node) => node !== leader) ?? leader;
    const tls =
      cluster.tls &&
      Object.fromEntries(
        Object.entries(cluster.tls).map(([name, file]) => [name, readFileSync(file)]),
      );
    const client = new HttpClient(version, url, tls);
    cleanups.unshift(() => client[Symbol.dispose]());
    return client;
  }

  /** Asserts that etcd and mokv respond identically. For IDs and the fields in `own`, only the types must match. */
  async function expectSameResponse(
    script: (client: HttpClient) => Promise<unknown>,
    own: readonly string[] = [],
  ): Promise<void> {
    const masked = new Set(['cluster_id', 'member_id', 'raft_term', ...own]);
    const [real, ours] = (await Promise.all([script(etcd), script(mokv)])).map((answer) =>
      JSON.parse(
        JSON.stringify(answer, (name, value) => (masked.has(name) ? typeof value : value)),
      ),
    );
    expect.soft(ours).toEqual(real);
  }

  async function post(
    path: string,
    bodies: readonly (string | object)[],
    own: readonly string[] = [],
  ): Promise<void> {
    for (const sent of bodies) {
      await expectSameResponse(
        async (client) => ({ path, sent, ...(await client.ask(path, sent)) }),
        own,
      );
    }
  }

  it('keys', async () => {
    await post('/v3/kv/put', [
      { key: a, value: b },
      { key: a, prev_kv: true },
      { key: b, value: '/w==' },
      { key: z, lease: 5 },
      '',
    ]);
    await post('/v3/kv/range', [
      { key: z },
      { key: a, range_end: z },
      { key: a, range_end: z, limit: 1 },
      { key: a, revision: 99 },
    ]);
    await post('/v3beta/kv/range?ignored', [{ key: a }]);
    const txn = {
      compare: [{ key: z, target: 'CREATE', create_revision: 0 }],
      success: [{ request_put: { key: z } }, { request_range: { key: a, range_end: z } }],
      failure: [{ requestTxn: { success: [{ requestDeleteRange: { key: z, prevKv: true } }] } }],
    };
    await post('/v3/kv/txn', [txn, txn, {}]);
    await post('/v3/kv/deleterange', [{ key: z }, { key: b, prev_kv: true }]);
    await post('/v3/kv/compaction', [{ revision: 3 }, { revision: 3 }]);
  });

  it('lenient input', async () => {
    await post('/v3/kv/range', [
      ...['YQ', '-_8', '+/8='].map((key) => ({ key })),
      ...['3', '0.3e1', '30E-1', null, -1].map((revision) => ({ key: a, revision })),
      ...['DESCEND', 2, 'unknown', 'constructor', 9].map((sortOrder) => ({ key: a, sortOrder })),
      { key: a, countOnly: true, unknown: [{}], toString: 1 },
      { Key: a },
      ` {"key":"${a}","revision":3.0} and more`,
    ]);
  });

  it('invalid input, except for the error text', async () => {
    const wrong = [
      ...['{', 'null', '[]', 'key=a', '{"key":}', '{]'],
      ...['Y', 'YQ=', 'a b!', 1, [a]].map((key) => ({ key })),
      ...[1.5, '', ' 1', '0x1', '01', true, [1], '9223372036854775808'].map((limit) => ({
        key: a,
        limit,
      })),
      { key: a, keys_only: 'true' },
      { key: a, keys_only: true, keysOnly: true },
      { key: a, sort_order: 1.5 },
    ];
    await post('/v3/kv/range', wrong, ['message']);
    await post(
      '/v3/kv/txn',
      [{ success: {} }, { success: [null] }, { compare: [{ key: a, version: 0, lease: 0 }] }],
      ['message'],
    );
    await post('/v3/cluster/member/remove', [{ ID: -1 }], ['message']);
    await expectSameResponse((client) =>
      client.ask('/v3/kv/put', { key: a, value: 'A'.repeat(2_200_000) }),
    );
    await expectSameResponse(
      (client) => client.ask('/v3/kv/put', { key: a, value: 'A'.repeat(6_000_000) }),
      ['message'],
    );
    for (const path of ['/v3/none', '/v3alpha/kv/range', '/version']) await post(path, ['']);
  });

  it('rejects invalid input in a stream, which etcd ignores', async () => {
    expect(await etcd.ask('/v3/lease/keepalive', { ID: 'x' })).toEqual({ status: 200, body: '' });
    expect(await mokv.ask('/v3/lease/keepalive', { ID: 'x' })).toEqual({
      status: 400,
      body: [{ error: { code: 3, message: 'malformed request: ID must be a 64-bit integer' } }],
    });
  });

  it('leases', async () => {
    await post('/v3/lease/grant', [`{"ID":${lease},"TTL":600}`, { ID: lease, TTL: '600' }]);
    await post('/v3/kv/put', [{ key: b, lease }]);
    await post('/v3/kv/range', [{ key: b }]);
    await post('/v3/lease/keepalive', [{ ID: lease }, `{"ID":1}\n{"ID":${lease}}{"ID":2}`, '']);
    for (const prefix of ['/v3/lease', '/v3/kv/lease']) {
      await post(`${prefix}/timetolive`, [{ ID: lease, keys: true }], ['TTL']);
      await post(`${prefix}/leases`, [{}]);
      await post(`${prefix}/revoke`, [{ ID: lease }]);
    }
  });

  it('watches', async () => {
    await expectSameResponse(async (client) => {
      const watch = client.stream('/v3/watch');
      watch.request.end(
        JSON.stringify({
          create_request: { key: a, prev_kv: true, watch_id: 7, filters: ['NOPUT'] },
        }),
      );
      const created = await watch.next();
      await client.ask('/v3/kv/put', { key: a, value: z });
      await client.ask('/v3/kv/deleterange', { key: a });
      return [created, await watch.next()];
    });
    for (const start_revision of [1, 3]) {
      await expectSameResponse(async (client) => {
        const watch = client.stream('/v3/watch');
        watch.request.end(JSON.stringify({ create_request: { key: a, start_revision } }));
        return [await watch.next(), await watch.next()];
      });
    }
    await expectSameResponse(
      (client) =>
        client
          .ask('/v3/watch', { create_request: { key: a } }, { 'grpc-timeout': '1S' })
          .then(({ body }) => body.at(-1)),
      ['message'],
    );
  });

  it('locks and elections', async () => {
    await post('/v3/lease/grant', [{ ID: 10, TTL: 600 }]);
    await post('/v3/lock/lock', [{ name: a, lease: 10 }]);
    await post('/v3/lock/unlock', [{ key: btoa('a/a') }]);
    await expectSameResponse(async (client) => {
      const won = await client.ask('/v3/election/campaign', { name: b, lease: 10, value: a });
      const { leader } = won.body;
      const observer = client.stream('/v3/election/observe');
      observer.request.end(JSON.stringify({ name: b }));
      return [
        won,
        await observer.next(),
        await client.ask('/v3/election/proclaim', { leader, value: z }),
        await observer.next(),
        await client.ask('/v3/election/leader', { name: b }),
        await client.ask('/v3/election/resign', { leader }),
        await client.ask('/v3/election/leader', { name: b }),
      ];
    });
  });

  it('members, maintenance and auth', async () => {
    await post(
      '/v3/cluster/member/list',
      [{ linearizable: true }],
      ['ID', 'name', 'peerURLs', 'clientURLs'],
    );
    for (const change of ['add', 'remove', 'update'])
      await post(`/v3/cluster/member/${change}`, [{ ID: 1 }]);
    for (const name of ['alarm', 'defragment', 'hash', 'hashkv'])
      await post(`/v3/maintenance/${name}`, [{}], ['hash']);
    for (const name of ['status', 'disable', 'authenticate', 'user/list', 'role/list'])
      await post(`/v3/auth/${name}`, [{ name: 'someone', password: 'secret' }]);
    const own = [
      'version',
      'dbSize',
      'dbSizeInUse',
      'leader',
      'raftIndex',
      'raftTerm',
      'raftAppliedIndex',
    ];
    // mokv reports no quota unless one is configured, and a new etcd has no storage version for a few seconds.
    await expectSameResponse(
      async (client) => ({
        ...(await client.ask('/v3/maintenance/status', {})).body,
        dbSizeQuota: 0,
        storageVersion: '',
      }),
      own,
    );
  });

  it('a snapshot', async () => {
    await expectSameResponse(async (client) => {
      const { body } = await client.ask('/v3/maintenance/snapshot', {});
      const blobs: Buffer[] = body.map(({ result }: { result: { blob: string } }) =>
        Buffer.from(result.blob, 'base64'),
      );
      const digest = blobs.pop();
      const data = Buffer.concat(blobs);
      return [data.length % 512, digest?.equals(createHash('sha256').update(data).digest())];
    });
  });

  it('version and health', async () => {
    await expectSameResponse(
      (client) => client.ask('/version'),
      ['etcdserver', 'etcdcluster', 'storage'],
    );
    expect((await mokv.ask('/version')).body).toMatchObject({ etcdcluster: '3.7.0' });
    for (const path of [
      '/health',
      '/livez?verbose',
      '/livez?verbose&exclude=serializable_read',
      '/readyz',
      '/readyz/non_learner?verbose',
      '/readyz/none',
      '/',
      '/v3/kv/range',
    ]) {
      await expectSameResponse((client) => client.ask(path));
    }
  });
});
