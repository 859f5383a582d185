// Every export of the library, and every method of the client that works on keys.
import assert from 'node:assert/strict';
import type * as mokv from 'mokv';
import { campaign, connect, lock, MokvError, observe } from 'mokv';
import { type EmbeddedNode, type EmbeddedNodeOptions, startNode } from 'mokv/node';

const [home = '', rpc = '', gossip = ''] = process.argv.slice(2);
const options: EmbeddedNodeOptions = {
  home,
  config: {
    ...{ 'rpc-port': rpc, 'bind-addr': `127.0.0.1:${gossip}`, 'metrics-port': '0' },
    ...{ 'log-level': 'error', insecure: true },
  },
  logFileDescriptor: 2,
  onFailure: assert.ifError,
  onLeft: () => assert.fail('it has left'),
};
const node: EmbeddedNode = await startNode(options);
const address: mokv.HostPort = node.address;
const attempts: mokv.AttemptTrace[] = [];
const kv: mokv.KvClient = await connect(`mokv:///${address.host}:${address.port}`, {
  ...{ tls: false, clientId: 'program', pipeline: true, home: address, timeoutMs: 30_000 },
  trace: (attempt) => attempts.push(attempt),
});
const [one, two] = [Buffer.from('1'), Buffer.from('2')];
const call: mokv.CallOptions = {
  deadline: Date.now() + 60_000,
  signal: AbortSignal.timeout(60_000),
};

const requestId: mokv.RequestId = { client: 'once', sequence: 1 };
const first = await kv.set('k/a', one, { ...call, requestId, condition: { type: 'absent' } });
assert.deepEqual(first, { revision: 1, created: true, previous: undefined });
assert.deepEqual(await kv.outcome(requestId, call), {
  known: true,
  result: { type: 'set', ...first },
});
const condition: mokv.Condition = { type: 'value', value: one };
const second = await kv.set('k/a', two, { condition, ttlMs: 60_000, returnPrevious: true });
assert.equal(text(second.previous), '1');
await kv.set('k/a', two, { condition: { type: 'revision', revision: 2 }, keepTtl: true });
const item: mokv.ItemRead = await kv.get('k/a', { consistency: 'stale', maxLagMs: 60_000 });
assert.partialDeepStrictEqual(item, { createRevision: 1, modRevision: 3, version: 3, leaseId: 0 });
assert.ok(item.expiresAtMs !== undefined && item.ageMs !== undefined);
assert.equal(text(await kv.get('k/a', { revision: 1 })), '1');
const touched = await kv.touch('k/a', 0, { condition: { type: 'exists' } });
assert.equal(touched.expiresAtMs, undefined);
await assert.rejects(kv.get('none'), (error) => isError(error, 'NOT_FOUND'));
const made = new MokvError('USAGE', 'wrong', { hint: 'mend it', cause: 1, metadata: { a: 'b' } });
assert.deepEqual([made.hint, made.cause, made.metadata], ['mend it', 1, { a: 'b' }]);

const items: mokv.ImportedItem[] = ['k/a', 'k/b/1', 'k/b/2'].map((key) => ({ key, value: one }));
const imported = await kv.import(items, { ifAbsent: true, dryRun: false });
assert.partialDeepStrictEqual(imported, { written: 2, skipped: 1 });
const page = await kv.range({ prefix: 'k/' }, { limit: 1, reverse: true, delimiter: '/' });
assert.deepEqual([page.entries, page.more], [[{ type: 'group', prefix: 'k/b/', keys: 2 }], true]);
const entries = await all(kv.rangeAll({ start: 'k/b', end: 'k/b/2' }, { keysOnly: true }));
assert.partialDeepStrictEqual(entries, [{ type: 'item', key: 'k/b/1' }]);
assert.deepEqual(await kv.count({}), { count: 3, revision: imported.revision });
assert.deepEqual((await all(kv.list({ consistency: 'linearizable' }))).map(text), ['2', '1', '1']);

const operations: mokv.Operation[] = [
  { type: 'set', key: 'o/a', value: one },
  { type: 'get', key: 'k/a' },
  { type: 'touch', key: 'k/a', ttlMs: 0 },
  { type: 'delete', key: 'o/b' },
  { type: 'deleteRange', range: { prefix: 'o/c' } },
];
const types = operations.map(({ type }) => ({ type }));
assert.partialDeepStrictEqual(await kv.batch(operations, call), types);
const compares: mokv.Compare[] = [
  { key: 'k/a', relation: 'equal', target: { type: 'value', value: two } },
  { key: 'k/a', relation: 'notEqual', target: { type: 'version', number: 0 } },
  { key: 'k/a', relation: 'less', target: { type: 'createRevision', number: 2 } },
  { key: 'k/a', relation: 'greater', target: { type: 'modRevision', number: 1 } },
];
const done = await kv.txn({ compares, success: operations, failure: [] }, call);
assert.partialDeepStrictEqual(done, { succeeded: true, results: types });

const from = { fromRevision: 2, previous: true, keysOnly: false, progressIntervalMs: 1000 };
for await (const message of kv.watch({ prefix: 'k/' }, from)) {
  if (message.type !== 'changes') continue;
  assert.deepEqual(
    message.events.map(({ previous }) => text(previous)),
    ['1'],
  );
  break;
}
assert.equal((await kv.deleteRange({ prefix: 'k/b/' }, { dryRun: true })).deleted, 2);
assert.equal((await kv.deleteRange({ prefix: 'k/b/' })).deleted, 2);
assert.equal(text((await kv.delete('k/a', { returnPrevious: true })).previous), '2');

const lease: mokv.GrantedLease = await kv.grantLease(60_000, call);
await kv.set('leased', one, { leaseId: lease.id });
assert.equal(await kv.keepLease(lease.id, call), 60_000);
await kv.keepLeaseAlive(lease.id, AbortSignal.abort());
assert.partialDeepStrictEqual(await kv.leases({ leaseId: lease.id }), [
  { id: lease.id, ttlMs: 60_000, keysCount: 1, keys: ['leased'] },
]);
assert.equal((await kv.revokeLease(lease.id, call)).deleted, 1);

const held: mokv.HeldLock = await lock(kv, 'lock', { ttlMs: 60_000, signal: call.signal });
assert.equal((await kv.get(held.key)).createRevision, held.fencingToken);
await held.release();
const leadership: mokv.Leadership = await campaign(kv, { name: 'vote', value: one });
await leadership.proclaim(two);
for await (const leader of observe(kv, 'vote', { signal: leadership.lost })) {
  assert.deepEqual([text(leader), leader?.fencingToken], ['2', leadership.fencingToken]);
  break;
}
await leadership.resign();

assert.partialDeepStrictEqual(await kv.getServers(call), [{ isLeader: true }]);
assert.ok(attempts.some(({ server, ms, failure }) => server.endsWith(rpc) && ms > 0 && !failure));
kv.close();
await node.stop();

function text(found: { readonly value: Uint8Array } | undefined): string | undefined {
  return found && Buffer.from(found.value).toString();
}

function isError(error: unknown, code: mokv.ErrorCode): boolean {
  return error instanceof MokvError && error.code === code;
}

async function all<Item>(stream: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const next of stream) found.push(next);
  return found;
}
