// What this release added for monitoring: status fields, `onAbsent`, and listeners for a lost connection.
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import type * as mokv from 'mokv';
import { campaign, connect, lock, MokvError, observe } from 'mokv';
import { startNode } from 'mokv/node';

const [home = '', port = '', unusedPort = ''] = process.argv.slice(2);
const settings = { port: Number(port), dataDir: join(home, 'data') };
const node = await startNode(settings);
const attempts: mokv.AttemptTrace[] = [];
await using kv = await connect(`127.0.0.1:${port}`, {
  ...node.certificates,
  timeoutMs: 30_000,
  trace: (attempt) => attempts.push(attempt),
});

await kv.set('flags/a', 'on');
const status = await kv.cluster.status();
assert.ok(Array.isArray(status.alarms) && status.electionTimeoutMs > 0);
assert.equal(status.ownElectionTimeoutMs, status.electionTimeoutMs);
assert.deepEqual([typeof status.behind, typeof (status.lagMs ?? 0)], ['boolean', 'number']);
assert.equal((await kv.cluster.nodeInfo(0)).commit, status.commit);
const [member] = (await kv.cluster.members()).members;
assert.ok(member?.behind !== undefined && (member.commit ?? '') === status.commit);

const adding = new AbortController();
const absent = { id: 'absent', addr: `127.0.0.1:${unusedPort}`, waitMs: 1 };
const call: mokv.CallOptions = { timeoutMs: 30_000, signal: adding.signal };
await assert.rejects(kv.cluster.addMember(absent, call, (reason) => adding.abort(reason)));
assert.ok(adding.signal.reason instanceof MokvError);

const contact = new EventEmitter();
const listeners: mokv.ContactListeners = {
  onOutOfTouch: (reason) => contact.emit('lost', reason),
  onInTouch: () => contact.emit('regained'),
};
{
  await using _lock = await lock(kv, 'lock', listeners);
  await using _leadership = await campaign(kv, { name: 'vote', value: 'me' }, listeners);
  for (const stream of [
    observe(kv, 'vote', listeners),
    kv.watch({}, listeners),
    kv.history({}, listeners),
  ]) {
    assert.equal((await stream.next()).done, false);
    await stream.return();
  }
}
assert.ok(attempts.some(({ nodeId }) => nodeId === status.nodeId));

const flags = await kv.text('flags/').follow(listeners);
const [[reason]] = await Promise.all([once(contact, 'lost'), node.stop()]);
assert.deepEqual([reason instanceof MokvError, flags.isInTouch], [true, false]);
const regained = once(contact, 'regained');
await using _restarted = await startNode(settings);
await regained;
assert.equal(flags.isInTouch, true);
flags.close();
