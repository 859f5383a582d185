import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { PortForward } from '../../../test/support/processes/port-forward.ts';
import type { FakeServer } from '../../../test/support/server/fake-server.ts';
import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import type { ContactListeners } from '../kv-api.ts';
import { observe } from '../locks/election.ts';
import { lock } from '../locks/lock.ts';
import { ReconnectScheduler } from './watch-reconnect.ts';

const context = clusterForEachTest(3);
const behind = new MokvError('NO_LEADER', 'it is behind', { metadata: { reason: 'behind' } });
const patiently = { timeout: 20_000 };

describe('a watch whose server is behind', () => {
  it('fails over silently and avoids that server', async () => {
    const home = context.server(1);
    home.streamMessagesMax = 2;
    const { told, listeners } = contact();
    const onState = (state: string) => told.push(state);
    const client = context.client([1, 2, 0], { home: parseEndpoint(home.endpoint), onState });
    const watch = client.watch({}, listeners);
    await watch.next();
    for (const revision of [1, 2, 3]) {
      context.cluster.store.put('a', '');
      expect((await watch.next()).value).toMatchObject({ type: 'changes', revision });
    }
    expect(watchCalls([home])).toBe(1);
    expect(told).toEqual(['ready']);
  });

  it('fails a replay of the history that has an idle timeout', patiently, async () => {
    context.cluster.store.put('a', '');
    refuseWatches(context.cluster.servers);
    const { told, listeners } = contact();
    const history = context.client().history({}, { ...listeners, patienceMs: 1000 });
    await expect(history.next()).rejects.toMatchObject({ code: 'NO_LEADER' });
    expect(told).toEqual(['out']);
  });

  it('lets a replay wait if its idle timeout exceeds the longest timer', patiently, async () => {
    context.cluster.store.put('a', '');
    refuseWatches(context.cluster.servers);
    const onOutOfTouch = () => refuseWatches([]);
    const history = context.client().history({}, { onOutOfTouch, patienceMs: 2 ** 32 });
    expect((await history.next()).value).toMatchObject({ type: 'start' });
    await history.return();
  });

  it('discovers other servers from its only seed', async () => {
    refuseWatches([context.server(1)]);
    expect((await context.client([1]).watch({}).next()).value).toMatchObject({ type: 'created' });
  });

  it('reconnects through a load balancer to another server', async () => {
    for (const server of context.cluster.servers) {
      server.behavior = (method) => (method === 'getServers' ? behind : 'respond');
    }
    context.server(1).behavior = () => behind;
    const targets = [1, 2].map((index) => parseEndpoint(context.server(index).endpoint));
    const balancer = await PortForward.to(targets);
    onTestFinished(() => balancer.close());
    await context.clientAt(balancer.endpoint).watch({}).next();
    expect(watchCalls([context.server(2)])).toBe(1);
  });

  it('fails with COMPACTED if the other servers report it', async () => {
    context.cluster.store.compactedRevision = 9;
    refuseWatches([context.server(2)]);
    const watch = context.client([0, 1, 2]).watch({}, { fromRevision: 1 });
    await expect(watch.next()).rejects.toMatchObject({ code: 'COMPACTED' });
  });
});

describe('with no up-to-date server', () => {
  it('watches, maps, observers and candidates report it, wait, and miss nothing', async () => {
    const client = context.client([0, 1, 2]);
    const held = await lock(client, 'lock');
    const [ofWatch, ofMap, ofLeaders, ofLock] = [contact(), contact(), contact(), contact()];
    const map = await client.text('m/').follow(ofMap.listeners);
    const watch = client.watch({ prefix: 'm/' }, ofWatch.listeners);
    const leaders = observe(client, 'lock', ofLeaders.listeners);
    await Promise.all([watch.next(), leaders.next()]);
    const next = Promise.all([
      watch.next(),
      leaders.next(),
      lock(client, 'lock', ofLock.listeners),
    ]);
    await expect.poll(() => watchCalls()).toBe(4);
    const told = () => [ofWatch, ofMap, ofLeaders, ofLock].map((one) => one.told.join());

    await endWatches();
    await expect.poll(told, patiently).toEqual(Array(4).fill('out'));
    await client.set('m/a', '1');
    expect([map.isInTouch, map.size]).toEqual([false, 0]);
    await expect.poll(() => client.state, patiently).toBe('leaderless');

    refuseWatches([]);
    await expect.poll(told, patiently).toEqual(Array(4).fill('out,in'));
    expect([map.isInTouch, client.state]).toEqual([true, 'ready']);
    await held.release();
    const [change, leader, second] = await next;
    expect(change.value).toMatchObject({ events: [{ item: { key: 'm/a' } }] });
    expect(leader.value).toMatchObject({ fencingToken: second.fencingToken });
    expect(map.get('a')).toBe('1');
    await second.release();
    await client.close();
    expect(map.isInTouch).toBe(false);
  });

  it('a watch receives the available changes but stays disconnected', async () => {
    const { store, servers } = context.cluster;
    const { told, listeners } = contact();
    const client = context.client([0, 1, 2]);
    const watch = client.watch({}, listeners);
    await watch.next();
    const revisions: number[] = [];
    const reading = (async () => {
      for await (const { type, revision } of watch)
        if (type === 'changes') revisions.push(revision);
    })();
    for (const server of servers) server.isBehind = true;
    await expect.poll(() => told, patiently).toHaveLength(1);
    store.put('a', '1');
    await expect.poll(() => revisions, patiently).toEqual([1]);
    expect([told.length, client.state]).toEqual([1, 'unreachable']);
    for (const server of servers) server.isBehind = false;
    store.put('a', '2');
    await expect.poll(() => [told.at(-1), ...revisions], patiently).toEqual(['in', 1, 2]);
    await watch.return();
    await reading;
  });

  it('a map reconnects only after reloading keys whose changes were compacted', async () => {
    const { store } = context.cluster;
    const seen: unknown[] = [];
    const onInTouch = (): void => void seen.push(map.get('a'));
    const map = await context.client([0, 1, 2]).text().follow({ onInTouch });
    await endWatches();
    await expect.poll(() => map.isInTouch, patiently).toBe(false);
    store.put('a', '1');
    store.compactedRevision = 1;
    refuseWatches([]);
    await expect.poll(() => seen, patiently).toEqual(['1']);
  });

  it('a closed watch no longer affects the client state', async () => {
    const client = context.client();
    await client.set('a', '1');
    refuseWatches(context.cluster.servers);
    const watch = client.watch({});
    void watch.next();
    await expect.poll(() => client.state, patiently).toBe('leaderless');
    await watch.return();
    await client.set('a', '2');
    expect(client.state).toBe('ready');
  });
});

describe('ReconnectScheduler', () => {
  it('retries one watch at a time, about once per second, then releases all', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const turns = new ReconnectScheduler();
    const tries: number[] = [];
    let isFound = false;
    const search = async (watch: number): Promise<void> => {
      while (!isFound) {
        await turns.next(new AbortController().signal);
        tries.push(watch);
      }
    };
    const all = Promise.all(Array.from({ length: 1000 }, (_, watch) => search(watch)));
    await vi.advanceTimersByTimeAsync(60_000);
    expect(tries.slice(0, 3)).toEqual([0, 1, 2]);
    expect(tries.length).toBeGreaterThanOrEqual(60);
    expect(tries.length).toBeLessThan(130);
    isFound = true;
    turns.releaseAll();
    await all;
  });
});

function contact() {
  const told: string[] = [];
  const listeners = {
    onOutOfTouch: () => void told.push('out'),
    onInTouch: () => void told.push('in'),
  } satisfies ContactListeners;
  return { told, listeners };
}

/** Makes the given servers reject watches, and all others accept them. */
function refuseWatches(refusing: readonly FakeServer[]): void {
  for (const server of context.cluster.servers) {
    server.behavior = (method) =>
      method === 'watch' && refusing.includes(server) ? behind : 'respond';
  }
}

/** Terminates open watches and makes all servers reject new ones. */
async function endWatches(): Promise<void> {
  const { servers, leader } = context.cluster;
  refuseWatches(servers);
  for (const server of servers) server.stop();
  context.cluster.leader = leader;
  await Promise.all(servers.map((server) => server.start()));
}

function watchCalls(servers: readonly FakeServer[] = context.cluster.servers): number {
  return servers.flatMap(({ calls }) => calls).filter((method) => method === 'watch').length;
}
