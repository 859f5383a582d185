// What this release added to the key API: changesets, `ifEmpty`, outcomes, leased spans and `onRestricted`.
import assert from 'node:assert/strict';
import type * as mokv from 'mokv';
import { connect } from 'mokv';
import { startNode } from 'mokv/node';

await using node = await startNode();
await using kv = await node.connect({ timeoutMs: 30_000 });
const call: mokv.CallOptions = { timeoutMs: 30_000 };

async function readHistory(
  client: mokv.KvClient,
  range: mokv.KeyRange,
  options?: mokv.HistoryOptions,
): Promise<mokv.HistoryMessage[]> {
  const messages: mokv.HistoryMessage[] = [];
  for await (const message of client.history(range, options)) messages.push(message);
  return messages;
}

// Every kind of write accepts a changeset.
const changeset: string = await kv.newChangeset(call);
assert.notEqual(await kv.newChangeset(), changeset);
const grouped: mokv.NoteOptions = { changeset };
await kv.set('grouped/a', '1', grouped);
assert.equal((await kv.get('grouped/a')).author?.changeset, changeset);
await kv.touch('grouped/a', 3_600_000, grouped);
await kv.increment('grouped/a', 1, grouped);
await kv.delete('grouped/a', grouped);
await kv.txn({ success: [{ type: 'set', key: 'grouped/b', value: '1' }] }, grouped);
await kv.batch([{ type: 'set', key: 'grouped/b', value: '2' }], grouped);
await kv.import([{ key: 'grouped/b', value: '3' }], grouped);
await kv.deleteRange({ prefix: 'grouped/' }, grouped);
const view = kv.text('grouped/');
await view.create('c', '1', grouped);
await view.set('c', '2', grouped);
await view.update('c', () => '3', { changeset } satisfies mokv.UpdateOptions);
await view.touch('c', 3_600_000, grouped);
await view.delete('c', grouped);
const changesets = (await readHistory(kv, { prefix: 'grouped/' }))
  .flatMap((message) => (message.type === 'changes' ? message.events : []))
  .map((event) => (event.type === 'set' ? event.item.author : event.author)?.changeset);
assert.deepEqual(changesets, Array(13).fill(changeset));

const ifEmpty: mokv.SetOptions = { ifEmpty: true };
await kv.set('marker', '', ifEmpty);
await kv.set('marker', 'full', ifEmpty);
await assert.rejects(kv.set('marker', '', ifEmpty), { code: 'CONDITION_FAILED' });
await assert.rejects(
  kv.txn({ success: [{ type: 'set', key: 'marker', value: '', ifEmpty: true }] }),
  { code: 'CONDITION_FAILED' },
);

const txnId: mokv.RequestId = { client: 'program', sequence: 1 };
const txn = await kv.txn(
  { success: [{ type: 'set', key: 'a', value: '1' }] },
  { requestId: txnId },
);
const txnOutcome: mokv.Outcome = await kv.outcome(txnId);
assert.ok(txnOutcome.known);
assert.partialDeepStrictEqual(txnOutcome.txn, { succeeded: true, revision: txn.revision });
const grantId: mokv.RequestId = { client: 'program', sequence: 2 };
const lease = await kv.grantLease(3_600_000, { requestId: grantId });
const grantOutcome = await kv.outcome(grantId);
assert.ok(grantOutcome.known);
assert.partialDeepStrictEqual(grantOutcome.lease, { id: lease.id, ttlMs: 3_600_000 });

await kv.retention.set('config/', { versions: 3, deletedMs: 3_600_000 });
for (const value of ['1', '2']) await kv.set('config/a', value);
const created = await kv.set('config/leased', '1', { leaseId: lease.id });
const deleted = await kv.delete('config/leased');
// Purging another key compacts the history, so that the changes are read from the retained versions.
await kv.set('a', '2');
await kv.retention.purge({ prefix: 'a' });
const [start] = await readHistory(kv, { prefix: 'config/' });
assert.ok(start?.type === 'start' && start.leased);
const leased: mokv.LeasedSpans = start.leased;
assert.ok(leased.completeFrom <= created.revision);
assert.deepEqual(leased.spans, [
  { key: 'config/leased', createRevision: created.revision, deleteRevision: deleted.revision },
]);

await kv.access.setTokenAuth({ enabled: true });
const grant = [{ action: 'read', object: 'config/*' }];
await kv.access.changeSubject({ name: 'ann', add: true, grant });
const { secret } = await kv.access.createToken({ user: 'ann', ttlMs: 0 });
await using ann = await connect(`${node.address.host}:${node.address.port}`, {
  ca: node.certificates.ca,
  token: secret,
  timeoutMs: 30_000,
});
let restrictions = 0;
const listener: mokv.RestrictionListener = {
  onRestricted: () => {
    restrictions += 1;
  },
};
await ann.range({ prefix: 'config/' }, listener);
assert.equal(restrictions, 0);
await ann.range({}, listener);
assert.equal((await ann.count({}, listener)).count, 1);
await readHistory(ann, {}, listener);
assert.equal(restrictions, 3);

const question = { action: 'read', object: 'con*' };
const { isPrefix, partial } = await kv.access.whoCanAndWhy(question);
assert.ok(isPrefix);
assert.partialDeepStrictEqual(partial, [
  { user: 'ann', origin: 'cluster', allowed: ['config/*'], denied: [] },
]);
assert.equal((await kv.access.explain({ ...question, user: 'ann' })).partialRules.length, 1);
assert.equal((await ann.access.whoAmI()).hasClientAuth, false);
await kv.access.setTokenAuth({ enabled: false, force: true }, call);
await assert.rejects(ann.get('config/a'), { code: 'UNAUTHENTICATED' });
