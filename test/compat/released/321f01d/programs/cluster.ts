// Every method of `cluster`, `access` and `gossip`.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type AccessClient, type ClusterClient, connect, type GossipClient, MokvError } from 'mokv';
import { type EmbeddedNode, startNode } from 'mokv/node';

const [home = '', ...ports] = process.argv.slice(2);
const call = { deadline: Date.now() + 60_000 };

{
  await using node = await start('alone', 0, {});
  const file = (name: string): string => join(home, 'alone', '.mokv', `${name}.pem`);
  const kv = await connect(addressOf(node), {
    ...{ tls: true, ca: file('ca'), cert: file('root-client'), key: file('root-client-key') },
    serverName: 'localhost',
  });
  await kv.set('a', Buffer.from('1'), call);
  await askForAccess(kv.access, node);
  await askOneNode(kv.cluster, node);
  const answers = await kv.gossip.keys('install', randomBytes(32), call);
  assert.partialDeepStrictEqual(answers, [{ name: 'alone', ok: true }]);
  kv.close();
}

{
  await using n1 = await start('n1', 2, { insecure: true });
  const joining = { 'start-join-addrs': `127.0.0.1:${ports[3]}`, 'non-voter': true };
  await using n2 = await start('n2', 4, { insecure: true, ...joining });
  const [kv, atSecond] = await Promise.all([
    connect(addressOf(n1), { tls: false }),
    connect(addressOf(n2), { tls: false }),
  ]);
  await askThePool(kv.gossip);
  await changeMembers(kv.cluster, addressOf(n2));
  await atSecond.gossip.leave(call);
  await kv.gossip.forceLeave('n2', true, call);
  await assert.rejects(kv.cluster.removeMember('n3', call), { code: 'NOT_FOUND' });
  for (const client of [kv, atSecond]) client.close();
}

async function askForAccess(access: AccessClient, { address: at }: EmbeddedNode): Promise<void> {
  assert.equal((await access.whoAmI({ at })).user, 'root');
  const question = { action: 'produce', object: 'a' };
  assert.equal((await access.explain({ ...question, user: 'nobody' })).allowed, false);
  assert.deepEqual(await access.whoCan(question), ['root']);
  const { policy, digest } = await access.getPolicy();
  const change = { policy, validateOnly: true, expectedDigest: digest };
  assert.equal((await access.setPolicy(change, { at })).digest, digest);
}

async function askOneNode(cluster: ClusterClient, node: EmbeddedNode): Promise<void> {
  assert.deepEqual([cluster.endpoints, cluster.only], [[node.address], node.address]);
  await untilDone(() => cluster.checkReady(call));
  for (const status of [
    await cluster.status({ at: node.address }),
    await cluster.leaderStatus(call),
    await cluster.statusOfOnly(call),
    await cluster.statusAt(addressOf(node), call),
    await cluster.statusOf('alone', call),
  ]) {
    assert.deepEqual([status.nodeId, status.role], ['alone', 'leader']);
  }
  assert.partialDeepStrictEqual((await cluster.members()).members, [{ id: 'alone' }]);
  assert.ok((await firstOf(cluster.events({ after: 0, last: 1, follow: false }))).timeMs > 0);
  assert.ok((await firstOf(cluster.stats({ seconds: 1, follow: true }))).second > 0);
  assert.ok((await cluster.hash({ index: 0, contents: true })).contentsHash.length > 0);
  assert.equal((await cluster.raftLog(1)).entries.length, 1);
  assert.equal((await cluster.nodeInfo(1)).pid, process.pid);
  assert.equal((await cluster.okToStop(['alone'])).ok, false);
  assert.ok((await cluster.compact()) > 0);
  await cluster.reload();
  assert.equal(await cluster.setLogLevel(undefined), 'error');
  await cluster.drain(false);
  const data: Uint8Array[] = [];
  for await (const part of cluster.saveSnapshot()) if (part.data) data.push(part.data);
  const read = async function* (): AsyncIterable<Uint8Array> {
    yield* data;
  };
  assert.equal((await cluster.restoreSnapshot({ read }, { dryRun: true })).keys, 1);
}

async function askThePool(gossip: GossipClient): Promise<void> {
  assert.equal((await gossip.join([`127.0.0.1:${ports[5]}`], call)).length, 1);
  assert.equal((await gossip.members(call)).members.length, 2);
  assert.ok((await untilDone(() => gossip.rttMs('n1', 'n1', call))) >= 0);
  let event: { readonly name: string } | undefined;
  const heard = firstOf(gossip.events(call)).then((found) => {
    event = found;
  });
  while (event === undefined) {
    await gossip.sendEvent('deploy', Buffer.from('1'), call);
    await Promise.race([heard, delay(20)]);
  }
  assert.match((await firstOf(gossip.query('ping', Buffer.alloc(0), call))).name, /^n[12]$/);
}

async function changeMembers(cluster: ClusterClient, addr: string): Promise<void> {
  await cluster.addMember({ id: 'n2', addr, nonVoter: true }, call);
  await cluster.promoteMember('n2', call);
  assert.equal(await cluster.transferLeadership('n2', call), 'n2');
  await cluster.stepDown(call);
  await cluster.demoteMember('n2', call);
}

function start(
  name: string,
  port: number,
  config: Readonly<Record<string, string | boolean>>,
): Promise<EmbeddedNode> {
  return startNode({
    home: join(home, name),
    config: {
      ...{ 'node-name': name, 'rpc-port': `${ports[port]}`, 'metrics-port': '0' },
      ...{ 'bind-addr': `127.0.0.1:${ports[port + 1]}`, 'log-level': 'error', ...config },
    },
    onFailure: assert.ifError,
  });
}

function addressOf({ address }: EmbeddedNode): string {
  return `${address.host}:${address.port}`;
}

/** Asks again while the answer is UNAVAILABLE, as it is right after a start. */
async function untilDone<Result>(ask: () => Promise<Result>): Promise<Result> {
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      const isEarly = error instanceof MokvError && error.code === 'UNAVAILABLE';
      if (!isEarly || Date.now() > call.deadline) throw error;
      await delay(20);
    }
  }
}

async function firstOf<Item>(stream: AsyncIterable<Item>): Promise<Item> {
  for await (const item of stream) return item;
  assert.fail('the stream is empty');
}
