import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { fixedBudget } from '../../../../test/support/server/quota.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import { clusterService, keysService, kvService } from '../../../api/services.ts';
import { encodeSnapshot } from '../../kv/snapshot/snapshot-writer.ts';
import { StoreQuota } from '../../runtime/memory/store-quota.ts';
import { kvMethods } from '../etcd/kv-service.ts';

const policy = `p, root, *, produce
p, root, *, consume
p, root, cluster, admin
p, reader, app/open*, consume
`;

const app = { prefix: 'app/' };
let server: TestServer;
let root: Awaited<ReturnType<TestServer['connectAs']>>;

beforeEach(async () => {
  server = await TestServer.start({ policy });
  root = await server.connectAs('root');
  await call(root, keysService.setRetention, { ...app, versions: 2 });
});
afterEach(() => server.stop());

/** Writes each value, advancing the clock by a second after each. */
async function write(key: string, ...values: string[]) {
  for (const value of values) {
    await call(root, kvService.set, { key, value: Buffer.from(value) });
    server.node.timeMs += 1000;
  }
}

async function forgetHistory() {
  await write('other', '1', '2');
  server.node.apply({ type: 'compact', revision: server.node.revision });
}

const get = async (key: string) => (await call(root, kvService.get, { key })).response;

describe('an author', () => {
  it('is recorded by every write method', async () => {
    const note = 'für den Verkauf';
    await call(root, kvService.set, { key: 'a', note });
    await call(root, keysService.txn, { success: [{ set: { key: 'b' } }], note });
    await call(root, keysService.batch, { operations: [{ increment: { key: 'c', note } }] });
    await call(root, kvMethods.put, { key: Buffer.from('d') });
    const author = { user: 'root', timeMs: server.node.timeMs };
    for (const key of 'abc') expect((await get(key))?.author).toEqual({ ...author, note });
    expect((await get('d'))?.author).toEqual(author);
  });

  it('is included in a range on request', async () => {
    await write('a', '1');
    const userOf = async (authors: boolean) =>
      (await readAll(root, keysService.range, { authors })).response?.[0]?.items[0]?.author?.user;
    expect([await userOf(true), await userOf(false)]).toEqual(['root', undefined]);
  });

  it('has a note of at most 256 bytes', async () => {
    const { code } = await call(root, kvService.set, { key: 'a', note: 'ä'.repeat(129) });
    expect([code, server.node.revision]).toEqual(['INVALID_ARGUMENT', 0]);
  });
});

describe('retained versions', () => {
  it('serve reads of compacted history on request', async () => {
    await write('app/a', 'good', 'bad');
    await forgetHistory();
    const { response } = await call(root, keysService.revisionAt, { range: app, agoMs: 3500 });
    const past = { key: 'app/a', revision: response?.revision ?? 0 };
    expect((await call(root, kvService.get, past)).code).toBe('OUT_OF_RANGE');
    expect(`${(await call(root, kvService.get, { ...past, kept: true })).response?.value}`).toBe(
      'good',
    );
  });

  it('name the key with missing history only to users who may read it', async () => {
    await write('app/open', '1');
    await write('app/secret', '1', '2', '3');
    await forgetHistory();
    const past = { range: app, revision: 2, kept: true };
    expect(await readAll(root, keysService.range, past)).toMatchObject({
      code: 'OUT_OF_RANGE',
      details: 'no history for "app/secret" at revision 2',
    });
    const reader = await server.connectAs('reader');
    expect((await readAll(reader, keysService.range, past)).response).toMatchObject([{ count: 1 }]);
    expect((await readAll(reader, keysService.versions, { range: app })).response).toMatchObject([
      { events: [{ item: { key: 'app/open' } }], cutKeys: [] },
    ]);
  });

  it('let a full store delete and purge, but not grow by a touch', async () => {
    await write('app/a', 'x'.repeat(1000));
    const held = () => ({
      bytes: server.node.storeBytes,
      footprint: { bytes: 0, heapBytes: 0 },
    });
    server.node.quota = new StoreQuota(held, fixedBudget('n1', { bytes: 1, heapBytes: 1 }), 1000);
    const request = { key: 'app/a' };
    expect((await call(root, keysService.touch, request)).code).toBe('RESOURCE_EXHAUSTED');
    expect((await call(root, kvService.delete, request)).code).toBe('OK');
    expect((await call(root, kvService.set, request)).code).toBe('RESOURCE_EXHAUSTED');
    expect((await call(root, keysService.purge, { range: app })).code).toBe('OK');
    expect((await call(root, kvService.set, request)).code).toBe('OK');
  });

  it('are limited to 10,000 deleted keys per command', async () => {
    server.node.putAll(Array.from({ length: 10_001 }, (_, at) => [`app/${at}`, '']));
    expect((await call(root, keysService.deleteRange, {})).code).toBe('INVALID_ARGUMENT');
    expect(server.node.status().keys).toBe(10_001);
  });

  it('are in a backup unless its client is too old to ask for them', async () => {
    await write('app/a', 'earlier', 'later');
    const has = async (kept: boolean) => {
      const { response } = await readAll(root, clusterService.saveSnapshot, { kept });
      return response?.some(({ data }) => `${data}`.includes('earlier'));
    };
    expect([await has(true), await has(false)]).toEqual([true, false]);
  });
});

it('a purge evicts the cached responses that have a value, and no write is applied twice', async () => {
  await write('k', 'hunter2');
  const set = (client: string, more: object) =>
    call(root, kvService.set, { key: 'k', requestId: { client, sequence: 1 }, ...more });
  const failed = () => set('a', { condition: { absent: true } });
  const replaced = () => set('b', { value: Buffer.from('new'), returnPrevious: true });
  const plain = () => set('c', { key: 'other' });
  for (const send of [failed, replaced, plain]) await send();
  const isInSnapshot = () =>
    Buffer.concat([...encodeSnapshot(server.node.summary.state())]).includes('hunter2');
  expect(isInSnapshot()).toBe(true);
  await call(root, keysService.purge, { range: { prefix: 'k' } });
  expect(isInSnapshot()).toBe(false);
  const { revision } = server.node;
  expect([(await replaced()).code, (await plain()).code]).toEqual(['UNKNOWN', 'OK']);
  expect(server.node.revision).toBe(revision);
});

describe('an increment', () => {
  const increment = (by: string, more = {}) =>
    call(root, keysService.increment, { key: 'n', by, ...more });

  it('uses 64 bits, applies once per request ID, and keeps the TTL', async () => {
    await call(root, kvService.set, { key: 'n', value: Buffer.from('-1'), ttlMs: 5000 });
    const once = () =>
      increment('9223372036854775807', { requestId: { client: 'c', sequence: 1 } });
    for (const { response } of [await once(), await once()]) {
      expect(response).toMatchObject({ counter: '9223372036854775806', revision: 2 });
    }
    expect((await increment('2')).code).toBe('FAILED_PRECONDITION');
    expect((await increment('1.5')).code).toBe('INVALID_ARGUMENT');
    expect(await get('n')).toMatchObject({ modRevision: 2, remainingMs: 5000 });
  });

  it.each(['', 'x', '1\n', ' 1', '1e3', '0x10', '9223372036854775808'])(
    'rejects the value %j',
    async (value) => {
      await write('n', value);
      expect((await increment('-1')).code).toBe('FAILED_PRECONDITION');
    },
  );

  it('sees the operations before it in a transaction, and fails all of them', async () => {
    const afterSet = (value: string) =>
      call(root, keysService.txn, {
        success: [{ set: { key: 'n', value: Buffer.from(value) } }, { increment: { key: 'n' } }],
      });
    expect([(await afterSet('x')).code, server.node.revision]).toEqual(['FAILED_PRECONDITION', 0]);
    expect((await afterSet('4')).response?.results[1]?.set?.counter).toBe('5');
  });
});
