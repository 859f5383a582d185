import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { startNodeToRollBack } from '../../../test/support/client/rolled-back-node.ts';
import type { FakeStore } from '../../../test/support/server/fake-store.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { api, mokv } from '../../api/gen/messages.js';
import { keysService, kvService } from '../../api/services.ts';
import { MokvError } from '../../shared/errors.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import type { KvClient } from '../kv-client.ts';
import { campaign, observe } from '../locks/election.ts';
import { lock } from '../locks/lock.ts';
import { reportRevisions } from './response-revisions.ts';
import { RollbackDetector } from './rollback-detector.ts';

stallProofClockForFile();

type Call = (client: KvClient) => Promise<unknown>;

const lostLease = { code: 'NOT_FOUND', metadata: { reason: 'rolled-back' } };
const longTtl = { ttlMs: 600_000 };

/** Gives lease 1 and the key `job/1` to another client. */
function grantToOther(store: FakeStore): void {
  store.apply({ type: 'grantLease', owner: byteStringOfText('anonymous'), ...longTtl });
  store.apply({
    type: 'set',
    key: byteStringOfText('job/1'),
    value: Buffer.from('other'),
    leaseId: 1,
  });
}

/** Whether `after` reveals a rollback to a client that made the call `before` at a later revision. */
async function detects(before: Call, after: Call, options?: { hasId: boolean }): Promise<boolean> {
  const node = await startNodeToRollBack(options);
  const client = node.client();
  const { rolledBack } = client;
  node.server.store.put('job/1', '');
  node.advance();
  await before(client);
  await node.rollBack(grantToOther);
  await after(client).catch((error) => expect(error).toMatchObject(lostLease));
  return rolledBack.aborted;
}

const write: Call = (client) => client.set('a', '');
const read: Call = (client) => client.get('job/1');
const staleRead: Call = (client) => client.get('job/1', { consistency: 'stale' });
const twice =
  (call: Call): Call =>
  (client) =>
    Promise.all([call(client), call(client)]);

describe('a rollback', () => {
  it.for<[string, Call]>([
    ['a get', read],
    ['a get of a missing key', (client) => client.find('none')],
    ['pipelined gets', twice(read)],
    ['pipelined gets of a missing key', twice((client) => client.find('none'))],
    ['a get in a batch', (client) => client.batch([{ type: 'get', key: 'job/1' }])],
    ['a range', (client) => Array.fromAsync(client.rangeAll({}))],
    ['a count', (client) => client.count({})],
    ['a renewal', (client) => client.keepLease(1)],
  ])('is revealed by %s', async ([, call]) => {
    expect(await detects(write, call)).toBe(true);
  });

  it.for<[string, Call]>([
    ['a write', write],
    ['pipelined writes', twice(write)],
    ['a transaction', (client) => client.txn({ success: [{ type: 'get', key: 'job/1' }] })],
    ['a stale get', staleRead],
    ['a stale get of a missing key', (client) => client.find('none', { consistency: 'stale' })],
    ['a stale range', (client) => client.range({}, { consistency: 'stale' })],
    ['a past get', (client) => client.get('job/1', { revision: 1 })],
    ['a past range', (client) => client.range({}, { revision: 1 })],
    ['a watch of the past', (client) => client.watch({}, { fromRevision: 1 }).next()],
  ])('is not inferred from %s', async ([, call]) => {
    expect(await detects(read, call)).toBe(false);
  });

  it.for<[string, Call]>([
    ['pipelined writes', twice(write)],
    ['a grant', (client) => client.grantLease(60_000)],
    ['a transaction', (client) => client.txn({})],
  ])('is measured against %s', async ([, call]) => {
    expect(await detects(call, read)).toBe(true);
  });

  it('is not measured against a stale read, or in a cluster without an ID', async () => {
    expect(await detects(staleRead, read)).toBe(false);
    expect(await detects(write, read, { hasId: false })).toBe(false);
  });

  it('is not inferred from the start of a watch of the future', async () => {
    const client = (await startNodeToRollBack()).client();
    const { rolledBack } = client;
    await client.watch({}, { fromRevision: 1000 }).next();
    await client.count({});
    expect(rolledBack.aborted).toBe(false);
  });

  it("is not inferred from a 0.6.0 renewal or Go mökv's get, which have no revision", () => {
    const onRevision = vi.fn();
    const report = (path: string, response: unknown) =>
      reportRevisions(path, {}, response, onRevision);
    report(keysService.keepLease.path, mokv.v1.KeepLeaseResponse.decode(Buffer.of(8, 1)));
    report(kvService.get.path, api.GetResponse.decode(Buffer.alloc(0)));
    expect(onRevision).not.toHaveBeenCalled();
  });
});

describe('after a rollback', () => {
  it('a client works at the new revision, and leaves a reused lease ID alone', async () => {
    const node = await startNodeToRollBack();
    const client = node.client();
    node.advance();
    const { id } = await client.grantLease(longTtl.ttlMs);
    const keeping = client.keepLeaseAlive(id).catch((error: unknown) => error);
    await node.rollBack(grantToOther);
    expect(await client.get('job/1')).toMatchObject({ revision: 1, leaseId: id });
    expect(await keeping).toMatchObject(lostLease);
    await expect(client.keepLease(id)).rejects.toMatchObject(lostLease);
    await expect(client.revokeLease(id)).rejects.toMatchObject(lostLease);
    await expect(client.set('a', '', { leaseId: id })).rejects.toMatchObject(lostLease);
    expect([...node.server.store.items.keys()]).toEqual(['job/1']);
    const { rolledBack } = client;
    await client.keepLease((await client.grantLease(1000)).id);
    expect(rolledBack.aborted).toBe(false);
  });

  it('the renewal of a lease that no longer exists names the rollback', async () => {
    const node = await startNodeToRollBack();
    const client = node.client();
    node.advance();
    const { id } = await client.grantLease(60_000);
    await node.rollBack();
    await expect(client.keepLease(id)).rejects.toMatchObject(lostLease);
  });

  it('a client can use a lost lease ID that it is granted again', async () => {
    const node = await startNodeToRollBack();
    const client = node.client();
    node.advance();
    const { id } = await client.grantLease(60_000);
    await node.rollBack();
    await client.count({});
    expect(await client.grantLease(60_000)).toMatchObject({ id });
    expect(await client.keepLease(id)).toBe(60_000);
  });

  it('a leader is deposed without waiting for a renewal, and spares its successor', async () => {
    const node = await startNodeToRollBack();
    node.advance();
    const leadership = await campaign(node.client(), { name: 'job', value: 'own' }, longTtl);
    await node.rollBack(grantToOther);
    await expect.poll(() => leadership.lost.reason).toMatchObject(lostLease);
    await expect(leadership.proclaim('again')).rejects.toMatchObject(lostLease);
    await leadership.resign();
    expect(node.server.store.applied).toEqual(['set job/1 other']);
  });

  it('a waiter queues again with a new lease', async () => {
    const node = await startNodeToRollBack();
    grantToOther(node.server.store);
    node.advance();
    const waiting = lock(node.client(), 'job', longTtl);
    await expect.poll(() => node.server.calls).toContain('watch');
    await node.rollBack();
    await using held = await waiting;
    expect(held).toMatchObject({ key: 'job/1', fencingToken: 1 });
  });

  it('a watch fails, although its client makes no other call', async () => {
    const node = await startNodeToRollBack();
    node.advance();
    const watch = node.client().watch({});
    await watch.next();
    await node.rollBack(grantToOther);
    await expect(watch.next()).rejects.toMatchObject({
      code: 'COMPACTED',
      message: 'the cluster was rolled back from revision 20 to 1',
      metadata: { reason: 'rolled-back', revision: '1' },
    });
  });

  it('a watch fails, although the node is at first too busy for a read', async () => {
    const node = await startNodeToRollBack();
    node.advance();
    const watch = node.client().watch({});
    await watch.next();
    await node.rollBack(grantToOther);
    const failures = [new MokvError('RESOURCE_EXHAUSTED', 'busy')];
    node.server.behavior = (method) => (method === 'range' && failures.pop()) || 'respond';
    await expect(watch.next()).rejects.toMatchObject({ metadata: { reason: 'rolled-back' } });
    expect(failures).toEqual([]);
  });

  it('a live map and an observer reload a key that has another value at the same revision', async () => {
    const node = await startNodeToRollBack();
    const client = node.client();
    const fill = (value: string) => (store: FakeStore) => {
      store.put('job/1', value);
      store.put('job/2', 'same');
    };
    fill('lost')(node.server.store);
    node.advance();
    const map = await client.text('job/').follow();
    onTestFinished(() => map.close());
    const changes: unknown[] = [];
    map.on('change', (...change) => changes.push(change));
    await using leaders = observe(client, 'job');
    await leaders.next();
    await node.rollBack(fill('new'));
    expect(`${(await leaders.next()).value?.value}`).toBe('new');
    await expect.poll(() => changes).toEqual([['1', 'new', 'lost']]);
  });
});

describe('RollbackDetector', () => {
  it('ignores a call that overlapped the higher revision, and a late response from the lost past', () => {
    const detector = new RollbackDetector();
    const early = detector.seen;
    detector.observe(early, 9, false);
    detector.observe(early, 5, true);
    expect(early.rolledBack.aborted).toBe(false);
    const late = detector.seen;
    detector.observe(late, 5, true);
    detector.observe(late, 10, false);
    expect([late.rolledBack.aborted, detector.seen.revision]).toEqual([true, 5]);
  });

  it('forgets the least recently used of more than 10,000 leases', () => {
    const detector = new RollbackDetector();
    for (let id = 1; id <= 10_000; id += 1) detector.setLease(id, AbortSignal.abort());
    detector.signalOf(1);
    detector.signalOf(10_001);
    expect([1, 2].map((id) => detector.signalOf(id).aborted)).toEqual([true, false]);
  });
});
