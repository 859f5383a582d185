import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { api } from '../../../src/api/gen/messages.js';
import { clusterService, kvService } from '../../../src/api/services.ts';
import { type EmbeddedNode, startNode } from '../../../src/node/embed.ts';
import { Replica } from '../../../src/node/replica/replica.ts';
import { PinnedViews } from '../../../src/node/runtime/memory/pinned-views.ts';
import { MemoryPool } from '../../../src/node/runtime/memory/pool.ts';
import { formatHostPort } from '../../../src/shared/net/host-port.ts';
import { freePorts } from '../../../src/shared/net/listen.ts';
import { until } from '../../support/poll.ts';
import { RawClient } from '../../support/raw-client.ts';

const stale = { consistency: api.Consistency.CONSISTENCY_STALE };
const loading = /UNAVAILABLE: this node is loading a snapshot/;

/** n1 is the only voter, so it stays the leader. */
async function startCluster() {
  const home = await mkdtemp(join(tmpdir(), 'mokv-dropped-store-'));
  const free = await freePorts(4);
  const [ports, metricsPorts] = [free.slice(0, 2), free.slice(2)];
  const nodes: EmbeddedNode[] = [];
  onTestFinished(async () => {
    vi.restoreAllMocks();
    await Promise.all(nodes.map((node) => node.stop()));
    await rm(home, { recursive: true });
  });
  for (const [place, port] of ports.entries()) {
    const config = {
      insecure: true,
      'node-name': `n${place + 1}`,
      'data-dir': join(home, `n${place + 1}`),
      'bind-addr': `127.0.0.1:${port}`,
      'memory-max': '256MiB',
      'verify-every': '1s',
      'log-level': 'error',
      bootstrap: place === 0,
      ...(place > 0 && { 'non-voter': true, 'start-join-addrs': `127.0.0.1:${ports[0]}` }),
      'metrics-port': `${metricsPorts[place]}`,
    };
    nodes.push(await startNode({ config, port: 0, home }));
  }
  const http = (path: string) => fetch(`http://127.0.0.1:${metricsPorts[1]}${path}`);
  return { n1: nodes[0] as EmbeddedNode, n2: nodes[1] as EmbeddedNode, http };
}

function rawClient({ address }: EmbeddedNode): RawClient {
  const client = new RawClient(formatHostPort(address), undefined);
  onTestFinished(() => client.close());
  return client;
}

/** Delays all Raft messages to n2 until the returned function is called. */
function delayMessages(): () => void {
  const { receive } = Replica.prototype;
  const delayed: (() => void)[] = [];
  const spy = vi.spyOn(Replica.prototype, 'receive');
  spy.mockImplementation(function (this: Replica, message) {
    if (message.to === 'n2') delayed.push(() => receive.call(this, message));
    else receive.call(this, message);
  });
  return () => {
    spy.mockRestore();
    for (const deliver of delayed) deliver();
  };
}

/** Writes and compacts until all entries currently in the leader's log are gone. */
async function replaceLog(leader: RawClient): Promise<void> {
  const { entries } = await leader.unary(clusterService.raftLog, { count: 1 });
  await until('the log is compacted', async () => {
    await leader.set('filler', Buffer.alloc(1024 * 1024));
    await leader.unary(clusterService.compact, {}).catch(() => undefined);
    const { firstIndex } = await leader.unary(clusterService.raftLog, { count: 1 });
    return firstIndex > (entries[0]?.index ?? 0) || undefined;
  });
}

function leaveNoRoomForTwoStores(): void {
  const { limitOf } = MemoryPool.prototype;
  vi.spyOn(MemoryPool.prototype, 'limitOf').mockImplementation(function (
    this: MemoryPool,
    consumer,
  ) {
    return consumer === 'incoming' ? 0 : limitOf.call(this, consumer);
  });
}

it('serves no keys between dropping its store and loading a snapshot, and misses no event', async () => {
  const { n1, n2, http } = await startCluster();
  await until('n2 is ready', async () => (await http('/readyz')).ok || undefined);
  const [kv, follower] = [await n1.connect(), rawClient(n2)];
  await kv.set('k', Buffer.from('old'));
  await follower.unary(kvService.get, { key: 'k' });
  const watch = (await n2.connect()).watch({ prefix: 'k' });
  await watch.next();

  leaveNoRoomForTwoStores();
  const pause = vi.spyOn(PinnedViews.prototype, 'whenWithinLimit').mockReturnValue();
  const deliver = delayMessages();
  // Fill the leader's window of in-flight requests.
  for (let n = 0; n < 4; n += 1) await kv.set('filler', Buffer.alloc(1));
  const { revision } = await kv.set('k', Buffer.from('new'));
  await replaceLog(rawClient(n1));
  deliver();
  const proceed = await until('n2 drops its store', () => pause.mock.calls[0]?.[0]);

  await expect(follower.unary(kvService.get, { key: 'k', ...stale })).rejects.toThrow(loading);
  await expect(follower.list(stale)).rejects.toThrow(loading);
  await expect(follower.unary(clusterService.hash, {})).rejects.toThrow(loading);
  await expect(follower.unary(clusterService.compact, {})).rejects.toThrow(loading);
  // These calls are forwarded to the leader.
  expect(`${(await follower.unary(kvService.get, { key: 'k' })).value}`).toBe('new');
  await follower.set('other', '1');
  expect(await (await http('/readyz')).text()).toContain('loading a snapshot');
  expect(await (await http('/metrics')).text()).toMatch(/^mokv_store_keys(\{.*\})? [12]$/m);
  expect((await follower.unary(clusterService.status, {})).revision).toBeGreaterThan(0);

  pause.mockRestore();
  proceed();
  await until('n2 is ready again', async () => (await http('/readyz')).ok || undefined);
  expect(`${(await follower.unary(kvService.get, { key: 'k', ...stale })).value}`).toBe('new');
  for await (const message of watch) {
    if (message.type !== 'changes') continue;
    expect(message).toMatchObject({ revision, events: [{ item: { key: 'k' } }] });
    break;
  }
});
