import type { Client } from '@grpc/grpc-js';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import { api } from '../../../api/gen/messages.js';
import { keysService, kvService } from '../../../api/services.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { kvMethods } from '../etcd/kv-service.ts';

const key = Buffer.from('a/over');
const range = { prefix: 'a/' };

describe('an expired key that has not been deleted yet', () => {
  let server: TestServer;
  let client: Client;

  beforeAll(async () => {
    server = await TestServer.start({ policy: 'p, app, *, consume\np, app, *, produce\n' });
    client = await server.connectAs('app');
    await call(client, kvMethods.put, { key: Buffer.from('a/stays') });
  });

  beforeEach(() => {
    const value = Buffer.from('v');
    server.node.apply({ type: 'set', key: byteStringOfText('a/over'), value, ttlMs: 1000 });
    server.node.timeMs += 1000;
  });

  afterAll(() => server.stop());

  it.each<[string, () => Promise<unknown>, unknown]>([
    ['Get', async () => (await call(client, kvService.get, { key: 'a/over' })).error?.code, 5],
    ['List', async () => (await readAll(client, kvService.list, {})).response?.length, 1],
    [
      'Range',
      async () => (await readAll(client, keysService.range, { range })).response?.[0]?.count,
      1,
    ],
    [
      'Batch',
      async () => {
        const operations = [{ get: { key: 'a/over' } }];
        const { response } = await call(client, keysService.batch, { operations });
        return response?.results[0]?.failure?.code;
      },
      'NOT_FOUND',
    ],
    [
      'the dry run of DeleteRange',
      async () =>
        (await call(client, keysService.deleteRange, { range, dryRun: true })).response?.deleted,
      1,
    ],
    ["etcd's Range", async () => (await call(client, kvMethods.range, { key })).response?.count, 0],
    [
      "a comparison of etcd's Txn",
      async () =>
        (await call(client, kvMethods.txn, { compare: [{ key, version: 0 }] })).response?.succeeded,
      true,
    ],
  ])('blocks %s until it is deleted', async (_, read, expected) => {
    const { barriers } = server.node;
    const answer = read();
    await until('the read to ask again', () => server.node.barriers > barriers + 1 || undefined);
    server.node.apply({ type: 'expire', keysMax: 100 });
    expect(await answer).toEqual(expected);
  });

  it('does not block stale reads or reads of other keys', async () => {
    const consistency = api.Consistency.CONSISTENCY_STALE;
    const stale = await call(client, kvService.get, { key: 'a/over', consistency });
    expect(stale.response).toMatchObject({ key: 'a/over', remainingMs: 0 });
    expect((await call(client, kvService.get, { key: 'a/stays' })).error).toBeUndefined();
    for (const range of [{ end: 'a/over' }, { start: 'a/over0' }]) {
      expect((await readAll(client, keysService.range, { range })).error).toBeUndefined();
    }
  });

  it('is readable under a new leader by whose clock it has not expired', async () => {
    const { barriers } = server.node;
    const answer = call(client, kvService.get, { key: 'a/over' });
    await until('the read to ask again', () => server.node.barriers > barriers + 1 || undefined);
    server.node.timeMs -= 300;
    expect((await answer).response).toMatchObject({ remainingMs: 300 });
  });

  it('fails a read when the leader is lost meanwhile', async () => {
    const { barriers } = server.node;
    const answer = call(client, kvService.get, { key: 'a/over' });
    await until('the read to ask again', () => server.node.barriers > barriers + 1 || undefined);
    server.node.hasLeader = false;
    expect((await answer).error?.details).toContain('no leader');
  });
});
