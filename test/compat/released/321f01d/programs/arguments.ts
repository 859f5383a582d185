// Arguments that the types allow, and that a check by name or by number could refuse.
import assert from 'node:assert/strict';
import { connect, type KeyRange, lock, type RangeResult, type WatchEvent } from 'mokv';
import { startNode } from 'mokv/node';

const [home = '', rpc = '', gossip = ''] = process.argv.slice(2);

// The settings of a service, some of whose names are near those of options by accident.
const settings = {
  ...{ host: 'web', db: 'shop', env: 'test', ttl: 60, cluster: 'eu', context: { id: 1 } },
  ...{ tracer: {}, servers: `127.0.0.1:${rpc}`, tls: false as const },
};
const flags = { 'rpc-port': rpc, 'bind-addr': `127.0.0.1:${gossip}`, 'metrics-port': '0' };
await using node = await startNode({
  ...settings,
  home,
  config: { ...flags, 'log-level': 'error', insecure: true, region: 'eu' },
  onFailure: (error: Error) => assert.fail(error),
});
assert.equal(`${node.address.port}`, rpc);
const kv = await connect(settings.servers, { ...settings, timeoutMs: 30_000 });
const value = Buffer.from('1');
for (const key of ['app/a', 'app/b', 'app/c']) await kv.set(key, value);
const keysOf = ({ entries }: RangeResult): string[] =>
  entries.map((entry) => (entry.type === 'item' ? entry.key : entry.prefix));

// Bounds that are undefined.
const pages: string[][] = [];
for (let after: string | undefined, more = true; more;) {
  const page = await kv.range({ prefix: 'app/', start: after }, { limit: 2 });
  pages.push(keysOf(page));
  after = `${keysOf(page).at(-1)}\0`;
  more = page.more;
}
assert.deepEqual(pages, [['app/a', 'app/b'], ['app/c']]);
const open: KeyRange = { prefix: undefined, start: 'app/b', end: undefined };
assert.equal((await kv.count(open)).count, 2);
assert.partialDeepStrictEqual((await kv.rangeAll(open).next()).value, { key: 'app/b' });
for await (const message of kv.watch({ start: 'app/c', end: undefined }, { initial: true })) {
  if (message.type !== 'initial') continue;
  assert.deepEqual(
    message.items.map(({ key }) => key),
    ['app/c'],
  );
  break;
}

// Numbers that are not whole.
for (const limit of [Infinity, Number.MAX_VALUE, Number.MAX_SAFE_INTEGER]) {
  assert.equal((await kv.range({}, { limit })).entries.length, 3);
  let count = 0;
  for await (const _ of kv.rangeAll({}, { limit })) count += 1;
  assert.equal(count, 3);
}
assert.deepEqual(keysOf(await kv.range({}, { limit: 3 / 2 })), ['app/a']);
await kv.set('app/a', value, { ttlMs: 100_000 / 3 });
assert.equal((await kv.touch('app/a', Infinity)).expiresAtMs, undefined);
await kv.set('app/a', value, { ttlMs: Infinity, deadline: Infinity });
await kv.batch([{ type: 'set', key: 'app/b', value, ttlMs: Infinity }]);
await kv.import([{ key: 'app/c', value, ttlMs: Infinity }]);
for (const key of ['app/a', 'app/b', 'app/c']) {
  const latest = await kv.get(key, {
    consistency: 'stale',
    maxLagMs: Infinity,
    revision: Infinity,
  });
  assert.equal(latest.expiresAtMs, undefined);
}
for await (const message of kv.watch({}, { progressIntervalMs: Infinity })) {
  assert.equal(message.type, 'created');
  break;
}

// What was read is given back.
const item = await kv.get('app/a');
const event: WatchEvent = {
  ...{ type: 'delete', key: 'app/c', revision: 1 },
  ...{ previous: undefined, expired: false },
};
assert.partialDeepStrictEqual(
  await kv.batch([{ ...item, type: 'set', key: 'copy/a' }, { ...item, type: 'get' }, event]),
  [{ type: 'set', created: true }, { type: 'get' }, { type: 'delete', deleted: true }],
);
const transaction = {
  name: 'move',
  compares: [{ ...item, relation: 'equal', target: { ...item, type: 'value' } } as const],
  success: [{ ...item, type: 'delete' } as const],
  failure: [],
};
assert.equal((await kv.txn(transaction)).succeeded, true);
await kv.set('copy/b', item.value, item);
await kv.set('copy/b', item.value, { condition: { ...item, type: 'value' } });
const row = { ...item, key: 'copy/c', ttl: 60, ttlMs: 60_000 };
assert.equal((await kv.import([row])).written, 1);
const job = { client: 'jobs', sequence: 1, title: 'report' };
await kv.set('job', value, { requestId: job });
assert.equal((await kv.outcome(job)).known, true);

// One object serves several calls.
const shared = {
  ...{ signal: AbortSignal.timeout(60_000), deadline: Date.now() + 60_000, ttlMs: 60_000 },
  ...{ keysOnly: true, dryRun: false, user: 'ann', at: undefined, batch: 100, version: 2 },
};
await kv.set('job', value, shared);
await kv.get('job', shared);
await kv.range({}, shared);
await kv.batch([{ type: 'get', key: 'job' }], shared);
await kv.txn({ compares: [], success: [{ type: 'get', key: 'job' }], failure: [] }, shared);
await kv.revokeLease((await kv.grantLease(60_000, shared)).id, shared);
await (await lock(kv, 'lock', shared)).release();
await kv.cluster.status(shared);
assert.equal((await kv.delete('job', shared)).deleted, true);
const request = { requestId: 'of HTTP', signal: shared.signal };
assert.equal((await kv.count({ prefix: 'copy/' }, request)).count, 3);
const aborted = new AbortController();
aborted.abort();
await assert.rejects(kv.get('copy/a', aborted), { code: 'CANCELLED' });

// A range that is part of something else, or whose type allows undefined.
const query = { prefix: 'copy/', limit: 1 };
assert.deepEqual(keysOf(await kv.range(query, query)), ['copy/a']);
const trial = { prefix: 'copy/', dryRun: true };
assert.equal((await kv.deleteRange(trial, trial)).deleted, 3);
const tenant = { name: 'copies', prefix: 'copy/' };
assert.equal((await kv.deleteRange(tenant, shared)).deleted, 3);
assert.equal((await kv.deleteRange({ prefix: ['app/'].at(0) })).deleted, 1);
kv.close();
