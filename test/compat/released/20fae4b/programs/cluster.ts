// What this release added for monitoring and recovery: status fields, member states, restore options and cluster IDs.
import assert from 'node:assert/strict';
import type * as mokv from 'mokv';
import { connect, MokvError } from 'mokv';
import { startNode } from 'mokv/node';

const [home = '', port = '', gossipPort = '', unusedPort = ''] = process.argv.slice(2);
const call: mokv.CallOptions = { timeoutMs: 30_000 };
await using node = await startNode({
  home,
  config: {
    'rpc-port': port,
    'bind-addr': `127.0.0.1:${gossipPort}`,
    'metrics-port': '0',
    'data-dir': `${home}/data`,
    'log-level': 'error',
  },
});
await using kv = await node.connect({ timeoutMs: 30_000, monitoring: true });
const { cluster } = kv;

await kv.set('a', '1');
const status = await cluster.status();
const { memory, clients, nodeId } = status;
assert.ok(status.wallClockMs && status.storeClockMs && status.gossipKeys?.fingerprints?.length);
assert.ok((status.clusterVersionMax ?? 0) >= status.clusterVersion);
assert.ok(!status.managed && !status.notReadyReason && status.uncoveredHost === '');
assert.ok(memory?.poolBytes && clients?.connections);
const store = memory.consumers?.find(({ name }) => name === 'store');
const queue = memory.queues?.find(({ name }) => name === 'requests');
assert.ok(store?.usedBytes && store.limitBytes && queue);
for (const count of [
  ...[memory.clientRejections, memory.cancelledReaders, memory.applyPausedMs],
  ...[queue.usedBytes, queue.waiting, queue.rejections, queue.stalls],
  ...[clients.streams, clients.watches, clients.leases, clients.pendingWrites],
])
  assert.equal(typeof count, 'number');
assert.equal((await cluster.relayedStatus(nodeId, call))?.nodeId, nodeId);

const { members, view }: mokv.MembersView<mokv.ReportedMember> = await cluster.members();
const states: mokv.MemberState[] = members.map(({ state }) => state);
assert.deepEqual([states, members[0]?.awaits_promotion], [['healthy'], undefined]);
const clock = view.clocks?.get(nodeId);
assert.ok(clock && clock.minMs <= clock.maxMs);
assert.ok(!view.failures?.size && !view.unresponsive?.length);

const control = { idleMs: 0, mayHaveEffect: false, sentBytes: 0, abandon: undefined };
const pool = await kv.gossip.members({ deadline: Date.now() + 30_000, control });
assert.equal(pool.members.length, 1);

const unused = `127.0.0.1:${unusedPort}`;
await assert.rejects(
  async () => {
    await using absent = await connect(unused, { ...node.certificates, failFast: true });
    await absent.get('a');
  },
  (error) => error instanceof MokvError && error.metadata.refused === unused,
);

// Restoring a backup with its users makes another cluster the successor of this one.
await kv.access.changeSubject({ name: 'ann', add: true });
const backup: Uint8Array[] = [];
for await (const part of cluster.saveSnapshot()) if (part.data) backup.push(part.data);
const read = async function* (): AsyncIterable<Uint8Array> {
  yield* backup;
};
const formerId: string | undefined = kv.clusterId;
assert.ok(formerId && formerId === status.clusterId);
await using successor = await startNode();
await using admin = await successor.connect({ timeoutMs: 30_000 });
const totals = (items: number) => ({ items, bytes: 2 * items, expiring: 0 });
const size = (items: number) => ({
  shortItems: totals(items),
  longItems: totals(0),
  storeBytes: 2 * items,
});
await assert.rejects(admin.cluster.restoreSnapshot({ read, size: size(2 ** 40) }), {
  code: 'RESOURCE_EXHAUSTED',
});
await admin.set('discarded', '1');
await admin.cluster.restoreSnapshot(
  { read, size: size(1) },
  { withUsers: true, discardExisting: true },
);
const recoveries: string[] = [];
await using pinned = await successor.connect({
  timeoutMs: 30_000,
  clusterId: formerId,
  onRecovered: (clusterId) => recoveries.push(clusterId),
});
assert.equal((await pinned.count({})).count, 1);
assert.equal(await pinned.text().get('a'), '1');
assert.notEqual(pinned.clusterId, formerId);
assert.deepEqual(recoveries, [pinned.clusterId]);
