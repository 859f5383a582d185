// What this release added to the key API: authors, notes, counters, range options, history and retention.
import assert from 'node:assert/strict';
import type * as mokv from 'mokv';
import { startNode } from 'mokv/node';

await using node = await startNode({ onFailure: (error: Error) => assert.fail(error) });
await using kv = await node.connect({ timeoutMs: 30_000 });
const call: mokv.CallOptions = { timeoutMs: 30_000 };
const noted: mokv.NoteOptions = { note: 'why' };
const text = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString();

async function readHistory(
  range: mokv.KeyRange,
  options?: mokv.HistoryOptions,
): Promise<mokv.WatchEvent[]> {
  const messages: mokv.HistoryMessage[] = [];
  for await (const message of kv.history(range, options)) messages.push(message);
  const [start] = messages;
  assert.ok(start?.type === 'start' && start.completeFrom <= start.revision + 1);
  assert.ok(Array.isArray(start.cutKeys));
  return messages.flatMap((message) => (message.type === 'changes' ? message.events : []));
}
const authorOf = (event: mokv.WatchEvent | undefined): mokv.Author | undefined =>
  event?.type === 'set' ? event.item.author : event?.author;

// Every kind of write accepts a note.
await kv.set('noted/a', '1', noted);
const { author } = await kv.get('noted/a');
assert.ok(author?.user === 'root' && author.note === 'why' && author.timeMs > 0);
await kv.touch('noted/a', 3_600_000, noted);
await kv.increment('noted/a', 1, noted);
await kv.delete('noted/a', noted);
await kv.txn({ success: [{ type: 'set', key: 'noted/b', value: '1' }] }, noted);
await kv.batch([{ type: 'set', key: 'noted/b', value: '2' }], noted);
await kv.import([{ key: 'noted/b', value: '3' }], noted);
await kv.deleteRange({ prefix: 'noted/' }, noted);
const view = kv.text('noted/');
await view.create('c', '1', noted);
await view.set('c', '2', noted);
await view.update('c', () => '3', noted);
await view.touch('c', 3_600_000, noted);
await view.delete('c', noted);
const notes = (await readHistory({ prefix: 'noted/' })).map((event) => authorOf(event)?.note);
assert.deepEqual(notes, Array(13).fill('why'));

const first: mokv.IncrementResult = await kv.increment('n');
assert.equal(first.counter, 1n);
const requestId: mokv.RequestId = { client: 'program', sequence: 1 };
assert.equal((await kv.increment('n', 10n, { requestId })).counter, 11n);
assert.equal((await kv.increment('n', 10n, { requestId })).counter, 11n);
const decrement: mokv.Increment = { type: 'increment', key: 'n', by: -1 };
const transaction: mokv.AnyTransaction = { compares: [], success: [decrement], failure: [] };
assert.partialDeepStrictEqual((await kv.txn(transaction)).results, [{ counter: 10n }]);
const step: mokv.AnyOperation = {
  ...decrement,
  ...noted,
  requestId: { ...requestId, sequence: 2 },
};
assert.partialDeepStrictEqual(await kv.batch([step]), [{ type: 'set', counter: 9n }]);

await kv.set('r/a:1', 'a needle');
await kv.set('r/a:2', 'hay');
await kv.set('r/b:1', 'hay');
assert.equal((await kv.count({ prefix: 'r/' }, { valueContains: 'needle' })).count, 1);
const folders = await kv.range({ prefix: 'r/' }, { delimiter: '/', softDelimiter: ':' });
assert.equal(folders.entries.length, 2);
const truncated = await kv.range({ prefix: 'r/a:1' }, { valueBytesMax: 3, authors: true });
assert.partialDeepStrictEqual(truncated.entries, [{ valueBytes: 8, author: { user: 'root' } }]);

const retention: mokv.RetentionClient = kv.retention;
const limits: mokv.RetentionLimits = { versions: 3, deletedMs: 3_600_000 };
const config: mokv.KeyRange = { prefix: 'config/' };
await retention.set('config/', limits, call);
const { revision } = await kv.set('config/a', 'old');
const latest = await kv.set('config/a', 'new');
const [rule]: readonly mokv.RetentionRule[] = await retention.list(call);
assert.partialDeepStrictEqual(rule, { ...config, ...limits });
assert.ok(rule && rule.sinceRevision <= revision && rule.sinceMs > 0 && rule.bytes > 0);
const changes = await readHistory(config, {
  ...call,
  fromRevision: latest.revision,
  previous: true,
});
assert.deepEqual(
  changes.map(({ previous }) => text(previous?.value)),
  ['old'],
);
const times: mokv.PastTime[] = [{ timeMs: authorOf(changes[0])?.timeMs ?? 0 }, { agoMs: 0 }];
for (const time of times) assert.ok((await kv.revisionAt(config, time, call)) >= latest.revision);

// Purging another key compacts the history, so that only the retained versions have the old value.
await kv.increment('n');
const purged: mokv.ForgetResult = await retention.purge({ prefix: 'n' }, call);
assert.ok(purged.compactedRevision > revision && purged.revision >= purged.compactedRevision);
await assert.rejects(kv.get('config/a', { revision }), { code: 'COMPACTED' });
assert.equal(text((await kv.get('config/a', { revision, kept: true })).value), 'old');
assert.ok((await retention.remove('config/', call)).freedBytes > 0);
