import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { clusterService } from '../../../src/api/services.ts';
import { until } from '../../support/poll.ts';
import { RawClient } from '../../support/raw-client.ts';
import { buildGoProgram, hasGo } from '../go-program.ts';
import { goDirectory } from './mixed-cluster.ts';
import { MovingCluster, type Wire } from './moving-cluster.ts';
import type { RaftProcess } from './raft-process.ts';

const votes = 'this node votes from now on';

describe.runIf(hasGo())('a cluster of Go nodes', () => {
  let program: ReturnType<typeof buildGoProgram>;
  beforeAll(() => {
    program = buildGoProgram(goDirectory);
  });
  afterAll(() => program.remove());

  describe.each<Wire>(['TLS', 'plain text'])('with %s', (wire) => {
    it('is replaced node by node under steady writes, and loses none', async () => {
      const cluster = clusterWith(wire);
      const go1 = await cluster.bootstrap();
      const followers = [await cluster.goNode('go2'), await cluster.goNode('go3')];
      for (const follower of followers) await go1.addVoter(follower);
      const load = new Load(go1);
      await load.progress();
      const add = async (id: string) => {
        const node = await cluster.mokvNode(id);
        node.spawn();
        await node.logged('serving');
        await go1.addVoter({ id, address: node.endpoint });
        await node.logged(votes);
        return node;
      };

      for (const follower of followers) {
        await add(`for-${follower.id}`);
        await go1.remove(follower);
        await follower.kill();
        await load.progress();
      }
      const last = await add('for-go1');
      const client = new RawClient(last.endpoint, wire === 'TLS' ? cluster.home : undefined);
      onTestFinished(() => client.close());
      await go1.remove(go1);
      await go1.kill();
      load.target = client;
      await load.progress();
      await load.stop();

      const stored = await client.list();
      expect(load.acknowledged.filter((key) => stored.get(key) !== key)).toEqual([]);
      const { servers } = await client.unary(clusterService.status, {});
      expect(servers.map(({ id }) => id).sort()).toEqual(['for-go1', 'for-go2', 'for-go3']);
    });

    it('readmits a voter that lost its disk during a sudden burst of writes', async () => {
      const cluster = clusterWith(wire);
      const go1 = await cluster.bootstrap();
      const go2 = await cluster.goNode('go2');
      await go1.addVoter(go2);
      const node = await cluster.mokvNode('n3');
      node.spawn();
      await go1.addVoter({ id: 'n3', address: node.endpoint });
      await node.logged(votes);
      await go1.set('before', Buffer.from('x'));
      await node.end('SIGKILL');
      await rm(join(cluster.home, 'n3'), { recursive: true });

      const pipelines = () => go1.log.match(/pipelining replication.* n3 /g)?.length ?? 0;
      const before = pipelines();
      node.spawn();
      await until('a new pipeline', () => pipelines() > before || undefined);
      const timesVoting = () => node.log.split(votes).length - 1;
      expect(timesVoting()).toBe(1);
      const load = new Load(go1);
      await until('n3 to vote again', () => timesVoting() === 2 || undefined);
      await go2.kill();
      await load.progress();
    });
  });

  it('cannot be joined if its log contains a mökv batch', async () => {
    const cluster = clusterWith('plain text');
    const go1 = await cluster.bootstrap();
    await go1.append(Buffer.from('\x01\0\0\0\0\x01\0\0\0k\x01\0\0\0v'));
    expect(await expectJoinFailure(cluster, go1)).toContain(
      'entry 3 has the batch format that mökv used',
    );
  });

  it.each(['some text', '\0'.repeat(8), ''])(
    'cannot be joined if its snapshot is the bare value %j',
    async (value) => {
      const cluster = clusterWith('plain text');
      const go1 = await cluster.bootstrap(
        ...['--values-only', '--trailing-logs', '0', '--snapshot-threshold', '3'],
        ...['--snapshot-interval', '20ms'],
      );
      await go1.set('k', Buffer.from(value));
      await go1.until('has a snapshot', ({ snapshotIndex }) => snapshotIndex > 0);
      expect(await expectJoinFailure(cluster, go1)).toContain('values without keys');
    },
  );

  it('can be joined, with an error logged for each write that mokv cannot apply', async () => {
    const cluster = clusterWith('plain text');
    const go1 = await cluster.bootstrap();
    await go1.set('', Buffer.from('x'));
    await go1.set('large', Buffer.alloc(1024 * 1024 + 1));
    const node = await cluster.mokvNode('n2');
    node.spawn();
    await go1.addNonvoter({ id: 'n2', address: node.endpoint });
    await expect.poll(() => node.log).toMatch(/"error".*"index":4.*a write of mökv is left out/);
    expect(node.log).toMatch(/"error".*"index":3.*a write of mökv is left out/);
  });

  function clusterWith(wire: Wire): MovingCluster {
    const cluster = new MovingCluster(program.path, wire);
    onTestFinished(() => cluster.close());
    return cluster;
  }
});

/** Adds a mokv node, expects it to exit with a config error, and returns the error message. */
async function expectJoinFailure(cluster: MovingCluster, leader: RaftProcess): Promise<string> {
  const node = await cluster.mokvNode('n2');
  const ended = once(node.spawn(), 'close');
  await leader.addNonvoter({ id: 'n2', address: node.endpoint });
  expect(await ended).toEqual([78, null]);
  const errorOutput = node.log.slice(node.log.lastIndexOf('\nmokv: '));
  expect(errorOutput).toContain('mokv export --keys-from');
  return errorOutput;
}

/**
 * Sixteen writers that set new keys (with the key as the value), fast enough that the leader always has entries to
 * send.
 */
class Load {
  readonly acknowledged: string[] = [];
  target: { set(key: string, value: Uint8Array): Promise<unknown> };
  readonly #writers: readonly Promise<void>[];
  #isStopped = false;

  constructor(target: Load['target']) {
    this.target = target;
    this.#writers = Array.from({ length: 16 }, (_, writer) => this.#write(writer));
    // Not awaited: after a failure, writes may hang until the nodes are killed.
    onTestFinished(() => void this.stop());
  }

  /** Waits for more acknowledgments than there can be writes in flight. */
  async progress(): Promise<void> {
    const goal = this.acknowledged.length + 200;
    await until('writes to be acknowledged', () => this.acknowledged.length >= goal || undefined);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#writers);
  }

  async #write(writer: number): Promise<void> {
    for (let count = 0; !this.#isStopped; count += 1) {
      const key = `${writer}/${count}`;
      await this.target.set(key, Buffer.from(key)).then(
        () => this.acknowledged.push(key),
        () => undefined, // the write's outcome is unknown
      );
      await delay(20);
    }
  }
}
