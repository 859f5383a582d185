// Every export, method and option that this release added to those of 321f01d.
import assert from 'node:assert/strict';
import { subscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Client, credentials } from '@grpc/grpc-js';
import type * as mokv from 'mokv';
import { campaign, connect, escapePattern, lock, MokvError } from 'mokv';
import 'mokv/grpc-js';
import { type ClientCertificates, type LogMethods, type LogRecord, startNode } from 'mokv/node';

const [home = '', port = ''] = process.argv.slice(2);
const log: LogRecord[] = [];
await using node = await startNode({
  port: Number(port),
  dataDir: join(home, 'data'),
  logger: (record) => log.push(record),
  onFailure: undefined,
});
const methods: string[] = [];
subscribe('tracing:mokv:call:start', (record) => methods.push((record as mokv.CallRecord).method));
const states: mokv.ClientState[] = [];
await using kv = await node.connect({ failFast: true, onState: (state) => states.push(state) });
const call: mokv.CallOptions = { timeoutMs: 30_000, patienceMs: 30_000 };

await kv.set('k/A', '1', { ...call, ttlMs: 60_000 });
assert.ok(((await kv.find('k/A'))?.remainingMs ?? 0) > 0);
assert.equal(await kv.find('none'), undefined);
assert.ok(((await kv.touch('k/A', 60_000)).remainingMs ?? 0) > 0);
const success: mokv.Operation<mokv.Bytes>[] = [{ type: 'set', key: 'k/*', value: '2' }];
assert.equal((await kv.txn({ success })).succeeded, true);
const sent: number[] = [];
await kv.import([{ key: 'i', value: '3' }], { onProgress: (now) => sent.push(now.sent) });
assert.deepEqual(sent, [1]);
const pattern: mokv.MatchOptions = { match: 'k/a', ignoreCase: true };
assert.equal((await kv.count({}, pattern)).count, 1);
assert.equal((await kv.range({}, { match: escapePattern('k/*') })).entries.length, 1);
const sessions: mokv.SessionsResult = await kv.sessions({ limit: 1 });
assert.partialDeepStrictEqual(sessions, { total: 1, sessions: [{ user: 'root' }] });
await kv.grantLease(60_000);
assert.ok(((await kv.leases({ limit: 1 }))[0]?.remainingMs ?? 0) > 0);
assert.deepEqual([kv.state, states.at(-1), methods[0]], ['ready', 'ready', 'set']);

const purge = <Range extends mokv.KeyRange>(range: mokv.Bounded<Range>) =>
  kv.deleteRange<Range>(range);
assert.equal((await purge({ prefix: 'k/' })).deleted, 2);

const names: mokv.KvView<string> = kv.text('names/');
assert.equal(await names.create('a', 'ann', { ttlMs: 60_000 }), true);
assert.deepEqual([await names.touch('a', 0), await names.get('a')], [true, 'ann']);
assert.deepEqual(
  [await kv.text().delete(`${names.prefix}a`), await names.get('a')],
  [true, undefined],
);
const counts = kv.json<number>('counts/');
await counts.set('a', 1);
await using followed: mokv.FollowedMap<number> = await counts.follow({ timeoutMs: 30_000 });
const changed = once(followed, 'change');
assert.equal(await counts.update('a', (old = 0) => old + 1, { ttlMs: 60_000 }), 2);
assert.deepEqual(await changed, ['a', 2, 1]);
assert.deepEqual([followed.get('a'), followed.has('b'), followed.size], [2, false, 1]);
assert.deepEqual(
  [...followed.keys(), ...followed.values(), ...followed.entries()],
  ['a', 2, ['a', 2]],
);
followed.forEach((count, name) => {
  assert.deepEqual([[name, count]], [...followed]);
});
followed.close();
const view: mokv.ViewOptions = { start: 'a', end: 'b', match: '?' };
for await (const entry of counts.entries(view)) assert.deepEqual(entry, ['a', 2]);

await using held = await lock(kv, 'lock', { deadline: Date.now() + 30_000 });
await assert.rejects(lock(kv, 'lock', { timeoutMs: 1 }), { code: 'DEADLINE_EXCEEDED' });
await using leadership = await campaign(kv, { name: 'vote', value: 'me' });
await leadership.proclaim('still me');
assert.ok(leadership.fencingToken > held.fencingToken);
const { policy, model } = await kv.access.getPolicy();
const change = { policy, model, validateOnly: true };
assert.equal((await kv.access.setPolicy(change, { at: node.address })).modelTaken, true);
assert.match(await node.metrics(), /^mokv_store_keys /m);
assert.ok(log.every(({ level, message }) => level !== 'error' && message !== ''));
const lines: string[] = [];
const note = (message: string): number => lines.push(message);
const logger: LogMethods = { debug: note, info: note, warn: note, error: note };
await (await startNode({ logger })).stop();
assert.ok(lines.includes('serving'));

const address = `${node.address.host}:${node.address.port}`;
const { ca, cert, key }: ClientCertificates = node.certificates;
const variables = { MOKV_ENDPOINTS: address, MOKV_CACERT: ca, MOKV_CERT: cert, MOKV_KEY: key };
Object.assign(process.env, { HOME: home, ...variables });
const { clusterId } = await kv.cluster.status();
for (const client of await Promise.all([connect(), connect(address), connect({ clusterId })])) {
  assert.equal(await client.text().get('i'), '3');
  client.close();
}
await assert.rejects(connect({ context: 'none' }), { code: 'NOT_FOUND' });

const require = createRequire(import.meta.url);
const metadata = { request_client: 'a', request_sequence: '1' };
const unknown = new (require('mokv').MokvError)('OUTCOME_UNKNOWN', 'lost', { metadata });
assert.ok(unknown instanceof MokvError);
assert.deepEqual(unknown.requestId, { client: 'a', sequence: 1 });
assert.equal(typeof require('mokv/node').startNode, 'function');
for (const entry of ['grpc-js', 'package.json', 'proto/kv.proto']) require.resolve(`mokv/${entry}`);
const stub = new Client(`mokv:///${address}`, credentials.createInsecure());
assert.equal(stub.getChannel().getTarget(), `mokv:///${address}`);
stub.close();
