import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { FakeAudit } from '../../../../test/support/server/fake-ports.ts';
import { messagesOf, openStream } from '../../../../test/support/server/grpc-streams.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import { keysService, kvService } from '../../../api/services.ts';
import { kvMethods } from '../etcd/kv-service.ts';

const policy = `p, both, app/*, consume
p, both, app/*, produce
p, writer, app/*, produce
p, reader, app/a, consume
`;
const key = Buffer.from('app/a');
const app = { key: Buffer.from('app/'), rangeEnd: Buffer.from('app0') };

let server: TestServer;

beforeAll(async () => {
  server = await TestServer.start({ policy, audit: new FakeAudit(['*'], ['*']) });
});
beforeEach(reset);
afterAll(() => server.stop());

function reset(): void {
  server.node.putAll([
    ['app/a', '1'],
    ['app/b', '2'],
  ]);
  server.audit.acts.length = 0;
}

/** Returns and clears the audit records, without method names. */
function records(): string[] {
  const lines = server.audit.lines.map((line) => line.replace(/^\w+ (\w+) \w+:/, '$1 '));
  reset();
  return lines;
}

describe.each(['both', 'writer', 'reader'])(
  'all APIs give %s the same permissions and audit records',
  (user) => {
    it.each([
      {
        record: 'write set {"key":"app/a"}',
        allowed: ['both', 'writer'],
        ours: { set: { key: 'app/a' } },
        etcd: { requestPut: { key } },
      },
      {
        record: 'write delete {"key":"app/a"}',
        allowed: ['both'],
        ours: { delete: { key: 'app/a', returnPrevious: true } },
        etcd: { requestDeleteRange: { key, prevKv: true } },
      },
      {
        record: 'read get {"key":"app/a"}',
        allowed: ['both', 'reader'],
        ours: { get: { key: 'app/a' } },
        etcd: { requestRange: { key } },
      },
      {
        record: `write deleteRange {"prefix":"app/"${user === 'reader' ? '' : ',"keys":2'}}`,
        allowed: ['both', 'writer'],
        ours: { deleteRange: { range: { prefix: 'app/' } } },
        etcd: { requestDeleteRange: app },
      },
    ])('$record', async ({ record, allowed, ours, etcd }) => {
      const client = await server.connectAs(user);
      const code = allowed.includes(user) ? 'OK' : 'PERMISSION_DENIED';
      const expected = [code, `${record} ${code}`];
      const { response } = await call(client, keysService.batch, { operations: [ours] });
      expect([response?.results[0]?.failure?.code ?? 'OK', ...records()]).toEqual(expected);
      expect([
        (await call(client, keysService.txn, { success: [ours] })).code,
        ...records(),
      ]).toEqual(expected);
      expect([(await call(client, kvMethods.txn, { success: [etcd] })).code, ...records()]).toEqual(
        expected,
      );
    });
  },
);

it('omits forbidden keys from mokv lists, but rejects the range for etcd clients', async () => {
  const client = await server.connectAs('reader');
  const { response } = await readAll(client, keysService.range, { range: { prefix: 'app/' } });
  expect(response).toMatchObject([{ items: [{ key: 'app/a' }], count: 1 }]);
  expect((await call(client, kvMethods.range, app)).code).toBe('PERMISSION_DENIED');
});

it('checks permissions before limits, and audits either rejection', async () => {
  const request = { key: 'app/a', ttlMs: 2 ** 50 };
  await call(await server.connectAs('reader'), kvService.set, request);
  await call(await server.connectAs('writer'), kvService.set, request);
  expect(records()).toEqual([
    'write set {"key":"app/a"} PERMISSION_DENIED',
    'write set {"key":"app/a"} INVALID_ARGUMENT',
  ]);
});

it('audits the key of a call that the interceptor rejects', async () => {
  await call(await server.connectAs('no, name'), kvService.get, { key: 'app/a' });
  expect(records()).toEqual(['read get {"key":"app/a"} UNAUTHENTICATED']);
});

it('writes nothing for a user without permissions, even to an empty range', async () => {
  const request = { range: { start: 'z', end: 'a' } };
  expect(
    (await call(await server.connectAs('nobody'), keysService.deleteRange, request)).code,
  ).toBe('PERMISSION_DENIED');
});

it('counts a range as of its position in a transaction, or as of its revision', async () => {
  const client = await server.connectAs('both');
  await call(client, kvMethods.put, { key });
  const { revision } = server.node;
  await call(client, kvMethods.deleteRange, { key });
  const count = (at: number) => ({ requestRange: { ...app, limit: 1, revision: at } });
  const success = [count(0), { requestDeleteRange: app }, count(0), count(revision)];
  const { response } = await call(client, kvMethods.txn, { success });
  expect(response?.responses.map(({ responseRange }) => responseRange?.count)).toEqual([
    1,
    undefined,
    0,
    2,
  ]);
});

it('audits a forbidden write as denied, regardless of its request ID', async () => {
  await call(await server.connectAs('reader'), kvService.set, {
    key: 'app/a',
    requestId: { client: 'c' },
  });
  expect(records()).toEqual(['write set {"key":"app/a"} PERMISSION_DENIED']);
});

it('rejects forbidden operations without waiting for the cluster or earlier operations', async () => {
  await using fresh = await TestServer.start({ policy });
  await fresh.untilCaughtUp();
  fresh.node.readBarrier = () => new Promise(() => {});
  const client = await fresh.connectAs('reader');
  const operations = [
    { get: { key: 'app/a' } },
    { deleteRange: {} },
    { get: { key: 'app/b' } },
  ].map((operation, id) => ({ id, operation }));
  const [answer] = await messagesOf(openStream(client, keysService.pipeline, { operations }), 1);
  const result = { failure: { code: 'PERMISSION_DENIED' } };
  expect(answer?.results).toMatchObject([
    { id: 1, result },
    { id: 2, result },
  ]);
  expect((await call(client, kvMethods.put, { key })).code).toBe('PERMISSION_DENIED');
});
