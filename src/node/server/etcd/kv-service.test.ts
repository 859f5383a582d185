import type { Client } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeAudit } from '../../../../test/support/server/fake-ports.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { keysService, kvService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { Page } from '../../kv/tree/page.ts';
import { kvMethods } from './kv-service.ts';
import { leaseMethods } from './lease-service.ts';

// test/interop compares responses with real etcd. These tests cover mokv-specific behavior.

const key = Buffer.from('app/a');
const app = { key: Buffer.from('app/'), rangeEnd: Buffer.from('app0') };

describe('keys in the etcd API', () => {
  let server: TestServer;
  let client: Client;

  beforeEach(async () => {
    server = await TestServer.start({
      policy: 'p, app, app/*, consume\np, app, app/*, produce\np, other, x, produce\n',
      audit: new FakeAudit(['*'], ['app/']),
    });
    server.node.limitStore(1_000_000);
    client = await server.connectAs('app');
  });

  afterEach(() => server.stop());

  it("start at revision 1, and match the mokv API's keys and revisions", async () => {
    expect((await call(client, kvMethods.range, app)).response?.header?.revision).toBe(1);
    await call(client, kvService.set, { key: 'app/a' });
    const rawKey = Buffer.from('app/\u00ff', 'latin1');
    await call(client, kvMethods.put, { key: rawKey });
    expect((await call(client, kvMethods.range, app)).response?.kvs).toMatchObject([
      { key, modRevision: 2 },
      { key: rawKey, modRevision: 3 },
    ]);
    expect((await readAll(client, keysService.range, {})).response?.[0]?.items).toMatchObject([
      { key: 'app/a', modRevision: 2 },
      { key: 'app/\ufffd', rawKey, modRevision: 3 },
    ]);
  });

  it('are not all read for a count, or for the first or last of many', async () => {
    await call(client, kvMethods.put, { key });
    server.node.putAll(Array.from({ length: 1999 }, (_, at) => [`app/${at}`, 'v']));
    const { revision } = server.node;
    await call(client, kvMethods.put, { key });
    using copied = vi.spyOn(Page.prototype, 'at');
    using read = vi.spyOn(Page.prototype, 'read');
    const ranges = [
      { limit: 1 },
      { limit: 1, keysOnly: true },
      { limit: 1, minModRevision: 1 },
      { limit: 1, sortOrder: pb.RangeRequest.SortOrder.DESCEND },
      { countOnly: true },
    ].flatMap((options) => [
      { ...app, ...options },
      { ...app, ...options, revision },
    ]);
    for (const requestRange of ranges) {
      const success = [{ requestRange }, { requestPut: { key } }];
      const answers = [
        (await call(client, kvMethods.txn, { success })).response?.responses[0]?.responseRange,
        (await call(client, kvMethods.range, requestRange)).response,
        (await readAll(client, kvMethods.rangeStream, requestRange)).response?.[0]?.rangeResponse,
      ];
      expect(answers.map((answer) => answer?.count)).toEqual([2000, 2000, 2000]);
    }
    expect(copied.mock.calls.length + read.mock.calls.length).toBeLessThan(1000);
  });

  it('read the same individually as in a single-key range', async () => {
    await call(client, kvMethods.put, { key, value: key });
    for (const one of [key, Buffer.from('app/none')]) {
      const rangeEnd = Buffer.from(`${one}\0`);
      for (const options of [
        {},
        { keysOnly: true },
        { countOnly: true },
        { revision: 1 },
        { minModRevision: 9 },
      ]) {
        const { response } = await call(client, kvMethods.range, { key: one, ...options });
        expect(response?.header?.revision).toBe(2);
        expect(response).toEqual(
          (await call(client, kvMethods.range, { key: one, rangeEnd, ...options })).response,
        );
      }
    }
  });

  it.each([7n, 2n ** 53n, 2n ** 63n - 1n, -(2n ** 63n)])(
    'are deleted with lease %s, which the mokv API can revoke but other users cannot',
    async (ID) => {
      await call(client, leaseMethods.grant, { ID, TTL: 10 });
      await call(client, kvMethods.put, { key, lease: ID });
      server.node.elapsedMs = 2500;
      expect(
        (await call(client, leaseMethods.timeToLive, { ID, keys: true })).response,
      ).toMatchObject({ ID, TTL: 7, keys: [key] });
      const other = await server.connectAs('other');
      expect((await call(other, leaseMethods.revoke, { ID })).details).toBe(
        'etcdserver: requested lease not found',
      );
      expect(
        (
          await call(other, kvMethods.txn, {
            success: [
              { requestTxn: { success: [{ requestPut: { key: Buffer.from('x'), lease: ID } }] } },
            ],
          })
        ).code,
      ).toBe('NOT_FOUND');
      const leaseId = (await call(client, kvService.get, { key: 'app/a' })).response?.leaseId ?? 0;
      expect((await call(client, keysService.revokeLease, { leaseId })).response?.deleted).toBe(1);
      expect(
        (await call(client, kvMethods.range, { key, revision: 2 })).response?.kvs[0]?.lease,
      ).toBe(ID);
    },
  );

  it('are audited for both successful and rejected operations', async () => {
    await call(client, kvMethods.txn, {
      compare: [{ key }],
      success: [{ requestTxn: { success: [{ requestPut: { key } }, { requestRange: app }] } }],
      failure: [{ requestDeleteRange: app }],
    });
    await call(client, kvMethods.deleteRange, { key, rangeEnd: Buffer.of(0) });
    expect(server.audit.lines).toEqual([
      'app read Txn:compare {"key":"app/a"} OK',
      'app write Txn:set {"key":"app/a"} OK',
      'app read Txn:list {"prefix":"app/"} OK',
      'app write DeleteRange:deleteRange {"start":"app/a"} PERMISSION_DENIED',
    ]);
  });

  it('are read without the log, and without a leader only when serializable', async () => {
    await call(client, kvMethods.put, { key });
    await server.untilCaughtUp();
    server.node.commands.length = 0;
    server.node.hasLeader = false;
    const read = (serializable: boolean) =>
      call(client, kvMethods.txn, { success: [{ requestRange: { key, serializable } }] });
    expect([(await read(true)).code, (await read(false)).details, server.node.commands]).toEqual([
      'OK',
      'etcdserver: no leader',
      [],
    ]);
  });

  it.each([
    ['has no leader', { hasLeader: false }],
    ['is stale', { lagMs: 9000, readBarrier: () => new Promise(() => {}) }],
  ])('are read from an unwritten store, at revision 0, if the node %s', async (_, fault) => {
    await server.untilCaughtUp();
    Object.assign(server.node, fault);
    expect(await call(client, kvMethods.range, { ...app, serializable: true })).toMatchObject({
      response: { header: { revision: 0 }, count: 0 },
    });
  });

  it('start at revision 1 for a serializable read too', async () => {
    await server.untilCaughtUp();
    const { response } = await call(client, kvMethods.range, { ...app, serializable: true });
    expect(response?.header?.revision).toBe(1);
  });

  it('are sorted as a whole before the limit', async () => {
    server.node.putAll(Array.from({ length: 5000 }, (_, at) => [`app/${(at * 7919) % 5000}`, '']));
    const { SortOrder, SortTarget } = pb.RangeRequest;
    const { response } = await call(client, kvMethods.range, {
      ...app,
      limit: 2,
      sortTarget: SortTarget.MOD,
      sortOrder: SortOrder.DESCEND,
      maxModRevision: 4000,
    });
    expect(response).toMatchObject({
      count: 5000,
      more: true,
      kvs: [{ modRevision: 4000 }, { modRevision: 3999 }],
    });
  });

  it('reject a transaction nested deeper than the log can decode', async () => {
    const nested = (depth: number): pb.ITxnRequest => ({
      success: [depth === 1 ? { requestPut: { key } } : { requestTxn: nested(depth - 1) }],
    });
    expect((await call(client, kvMethods.txn, nested(32))).response?.header?.revision).toBe(2);
    expect((await call(client, kvMethods.txn, nested(33))).details).toBe(
      'etcdserver: too many operations in txn request',
    );
  });

  it('reject a transaction large enough to stall every node', async () => {
    await call(client, kvMethods.range, { key });
    server.node.putAll(Array.from({ length: 5000 }, (_, at) => [`app/${at}`, '']));
    const times = <Part>(length: number, part: (at: number) => Part) =>
      Array.from({ length }, (_, at) => part(at));
    const codeOf = async (compare: pb.ICompare[], reads: pb.IRequestOp[]) =>
      (await call(client, kvMethods.txn, { compare, success: [...reads, { requestPut: { key } }] }))
        .code;
    const exists = () => ({ ...app, result: pb.Compare.CompareResult.GREATER });
    expect(await codeOf(times(51, exists), [])).toBe('INVALID_ARGUMENT');
    expect(
      await codeOf(
        [],
        times(60, (at) => ({ requestRange: { key, revision: at + 1 } })),
      ),
    ).toBe('INVALID_ARGUMENT');
    expect(server.node.revision).toBe(5001);
    expect(
      await codeOf(
        times(50, exists),
        times(60, () => ({ requestRange: { key, revision: 1 } })),
      ),
    ).toBe('OK');
  });

  it("fail with etcd errors when the store is full or a write's outcome is unknown", async () => {
    await call(client, kvMethods.put, { key, value: Buffer.alloc(1536 * 1024) });
    expect(await call(client, kvMethods.put, { key: Buffer.from(`${key}2`) })).toMatchObject({
      code: 'RESOURCE_EXHAUSTED',
      details: 'etcdserver: mvcc: database space exceeded',
    });
    server.node.proposal = () => Promise.reject(new MokvError('OUTCOME_UNKNOWN', ''));
    expect(await call(client, kvMethods.deleteRange, { key })).toMatchObject({
      code: 'UNAVAILABLE',
      details: 'etcdserver: request timed out',
    });
  });
});
