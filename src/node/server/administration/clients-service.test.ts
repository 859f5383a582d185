import { afterAll, beforeAll, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import type { mokv } from '../../../api/gen/messages.js';
import { clusterService, keysService, kvService } from '../../../api/services.ts';

const policy = `p, root, cluster, admin
p, root, *, consume
p, keeper, cluster, admin
p, ops, cluster, observe
p, ops, app/*, consume
p, ops, team/secret/public, consume
p, app, *, consume
p, app, *, produce
`;

const large = Buffer.alloc(200_000, 'classified');
let server: TestServer;
let leaseId: number;
const reports = new Map<string, mokv.v1.ClientsReport[]>();

/** Streams the reports of one user until the connection closes. */
async function follow(user: string) {
  const { path, requestSerialize, responseDeserialize } = clusterService.clients;
  const client = await server.connectAs(user);
  const stream = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, {});
  const received: mokv.v1.ClientsReport[] = [];
  reports.set(user, received);
  stream.on('data', (report) => received.push(report));
  await until('the first report', () => received[0]);
  return { ended: new Promise<Error>((resolve) => stream.on('error', resolve)) };
}

let ops: Awaited<ReturnType<typeof follow>>;

beforeAll(async () => {
  server = await TestServer.start({ policy });
  const app = await server.connectAs('app');
  [ops] = await Promise.all([follow('ops'), follow('root'), follow('keeper')]);
  await call(app, kvService.set, { key: 'app/a', value: large });
  await call(app, keysService.batch, {
    operations: [{ set: { key: 'secret/key', value: large } }, { get: { key: 'app/a' } }],
  });
  await readAll(app, keysService.range, { range: { prefix: 'secret/prefix' } });
  await readAll(app, keysService.range, { range: { start: 'app/a', end: 'secret/end' } });
  await readAll(app, keysService.range, { range: { start: 'a-secret', end: 'app/z' } });
  await readAll(app, keysService.range, { range: { start: 'app/a\0', end: 'team/secret' } });
  await readAll(app, keysService.range, { range: { prefix: 'team/secret' } });
  leaseId = (await call(app, keysService.grantLease, { ttlMs: 60_000 })).response?.leaseId ?? 0;
  await until(
    'every user to see the lease',
    () =>
      [...reports.values()].every((own) => own.at(-1)?.clients.some(({ leases }) => leases)) ||
      undefined,
  );
});

afterAll(() => server.stop());

const seenBy = (user: string): string => JSON.stringify(reports.get(user));

it('counts each call and each operation of a batch once', () => {
  const own = reports
    .get('root')
    ?.flatMap(({ clients }) => clients.filter(({ client }) => client?.user === 'app'));
  const sum = (field: 'requests' | 'receivedBytes') =>
    own?.reduce((total, one) => total + (one[field] ?? 0), 0);
  expect(sum('requests')).toBe(9);
  expect(sum('receivedBytes')).toBeGreaterThan(2 * large.length);
  expect(own?.at(-1)).toMatchObject({
    client: { host: '127.0.0.1', program: expect.stringContaining('grpc-node-js') },
    ...{ apis: ['mokv'], connections: 1, leases: 1 },
  });
});

it('names the keys of large requests, but never a value', () => {
  const costly = reports
    .get('root')
    ?.at(-1)
    ?.costly.filter(({ bytes }) => (bytes ?? 0) >= large.length);
  expect(costly?.map(({ target }) => `${target?.operation} ${target?.start}`)).toEqual(
    expect.arrayContaining(['set app/a', 'set secret/key', 'get app/a', 'list app/a']),
  );
  expect(seenBy('root')).not.toContain('classified');
});

it('hides the keys, prefixes and bounds that a user may not read, even from an administrator', () => {
  for (const name of ['secret/key', 'secret/prefix', 'secret/end', 'a-secret'])
    expect(seenBy('root')).toContain(name);
  expect(seenBy('ops')).toContain('app/a');
  expect(seenBy('ops')).not.toContain('secret');
  expect(seenBy('keeper')).not.toMatch(/secret|app\/a/);
});

it('names other users and their addresses only to administrators', async () => {
  const named = (user: string) =>
    new Set(
      reports
        .get(user)
        ?.flatMap(({ clients, costly }) => [...clients, ...costly])
        .map(({ client }) => client?.user),
    );
  expect(named('keeper')).toEqual(new Set(['app', 'keeper', 'ops', 'root']));
  expect(named('ops')).toEqual(new Set(['ops', undefined]));
  const others = reports
    .get('ops')
    ?.at(-1)
    ?.clients.find(({ client }) => !client);
  expect(others).toMatchObject({ busiestAddress: '', connections: 3 });
  const holderFor = async (user: string) => {
    const { response } = await call(await server.connectAs(user), keysService.leases, { leaseId });
    return response?.leases.map(({ holderAddress }) => holderAddress);
  };
  expect(await holderFor('root')).toEqual([expect.stringMatching(/^127\.0\.0\.1:\d+$/)]);
  expect([await holderFor('ops'), await holderFor('app')]).toEqual([[null], [null]]);
});

it('ends the stream of a user who loses permission', async () => {
  await server.replacePolicy(policy.replace('p, ops, cluster, observe\n', ''));
  expect((await ops.ended).message).toContain('PERMISSION_DENIED');
});
