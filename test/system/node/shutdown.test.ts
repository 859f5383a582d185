import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { WatchMessage } from '../../../src/client/kv-api.ts';
import { killLoop } from '../../chaos/kill-loop.ts';
import { until } from '../../support/poll.ts';
import { KeyCluster } from '../../support/processes/key-cluster.ts';
import { startStableNodes } from '../../support/processes/node-clusters.ts';
import { SteadyWriter } from '../../support/processes/steady-writer.ts';
import { isFullRun } from '../../support/run-length.ts';
import { testSeed } from '../../support/seeded-random.ts';

describe('a graceful shutdown', () => {
  let cluster: KeyCluster;

  beforeAll(async () => {
    cluster = await KeyCluster.startWith(startStableNodes);
  });

  afterAll(() => cluster.end());

  async function termAndLeader(): Promise<[number, string]> {
    const [term, leader] = await until('a leader', async () => {
      const { term: newest, leaderId } = await cluster.client().cluster.status();
      return leaderId === '' ? undefined : ([newest, leaderId] as const);
    });
    return [term, leader];
  }

  it('of the leader transfers leadership without failing any write, read or watch', async () => {
    const client = cluster.client();
    await client.set('first', Buffer.from('x'));
    const watched = new Set<string>();
    const ending = new AbortController();
    const watch = client.watch({ prefix: 'w' }, { signal: ending.signal });
    await watch.next(); // the watch is now established
    const watching = collect(watch, watched);
    const alone = cluster.client();
    const write = (key: string) => client.set(key, Buffer.from(key));
    const writers = [
      new SteadyWriter('w1', write),
      new SteadyWriter('w2', write),
      new SteadyWriter('w3', (key) => alone.set(key, Buffer.from(key))),
      new SteadyWriter('reads', () => alone.get('first')),
    ];
    await waitForAllWriters(writers);
    const leader = await cluster.leader();
    const name = cluster.nameOf(leader);
    expect(await leader.end('SIGTERM')).toBe(0);
    await waitForAllWriters(writers);
    await Promise.all(writers.map((writer) => writer.end()));
    expect(writers.flatMap(({ failures }) => failures)).toEqual([]);
    const acknowledged = writers.slice(0, 3).flatMap((writer) => writer.acknowledged);
    const successor = await cluster.leader();
    const kept = new Set(await cluster.keysAt(successor, 'w'));
    expect(acknowledged.filter((key) => !kept.has(key))).toEqual([]);
    await until(
      'the watch to bring them all',
      () => acknowledged.every((key) => watched.has(key)) || undefined,
    );
    ending.abort();
    await expect(watching).rejects.toMatchObject({ code: 'CANCELLED' });
    await successor.logged(`"cause":"${name} hands leadership over"`);
    expect(leader.log).toContain('"msg":"leadership handed over"');
    await leader.start();
  });

  it('continues after a second signal', async () => {
    const leader = await cluster.leader();
    const code = leader.end('SIGTERM');
    leader.signal('SIGINT');
    expect(await code).toBe(0);
    expect(leader.log).toContain('"msg":"leadership handed over"');
    await leader.start();
  });

  it('of a follower does not trigger an election', async () => {
    const before = await termAndLeader();
    const follower = await cluster.follower();
    expect(await follower.end('SIGTERM')).toBe(0);
    await cluster.client().set('without it', Buffer.from('x'));
    await follower.start();
    expect(await termAndLeader()).toEqual(before);
  });
});

it('a graceful shutdown completes without a quorum', async () => {
  const cluster = await KeyCluster.start();
  onTestFinished(() => cluster.end());
  const leader = await cluster.leader();
  for (const node of cluster.nodes) if (node !== leader) await node.end('SIGKILL');
  const hopeless = cluster.client({ timeoutMs: 60_000 }).set('hopeless', Buffer.from('x'));
  hopeless.catch(() => undefined); // the client is closed with the cluster
  expect(await leader.end('SIGTERM')).toBe(0);
});

async function waitForAllWriters(writers: readonly SteadyWriter[]): Promise<void> {
  await Promise.all(writers.map((writer) => writer.waitForWrites(10)));
}

/** Adds each written key to `keys` until the watch is canceled. */
async function collect(watch: AsyncIterable<WatchMessage>, keys: Set<string>): Promise<void> {
  for await (const message of watch) {
    const events = message.type === 'changes' ? message.events : [];
    for (const event of events) if (event.type === 'set') keys.add(event.item.key);
  }
}

it('loses no acknowledged write to SIGKILL at random moments', async () => {
  const { acknowledged, lost } = await killLoop(isFullRun ? 20 : 10, testSeed + 7);
  expect(lost).toEqual([]);
  expect(acknowledged).toBeGreaterThan(0);
});
