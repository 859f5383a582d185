import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { clusterService, keysService, kvService } from '../../../src/api/services.ts';
import { errorFromStatus, type GrpcStatusError, statusCodes } from '../../../src/api/status.ts';
import { until } from '../../support/poll.ts';
import { KeyCluster, statesMatch } from '../../support/processes/key-cluster.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import { RawClient } from '../../support/raw-client.ts';
import { openStream, sendAll } from '../../support/server/grpc-streams.ts';

/** The status codes that a leader-unaware client may receive when the leader dies. */
const failoverCodes: readonly number[] = [statusCodes.UNAVAILABLE, statusCodes.UNKNOWN];

// The tests run in order, and each leaves three voters running.
describe('a leader-unaware client', () => {
  let cluster: KeyCluster;

  beforeAll(async () => {
    cluster = await KeyCluster.start();
  });

  afterAll(() => cluster.end());

  it("writes through any node and gets the leader's responses", async () => {
    const client = new RawClient((await cluster.follower()).endpoint, cluster.home);
    await client.set('a', '1');
    const condition = { absent: true };
    const twice = { key: 'a', value: Buffer.from('2'), condition };
    const refusal = errorFromStatus(
      await client.unary(kvService.set, twice).then(
        () => expect.fail(),
        (error) => error,
      ),
    );
    expect(refusal).toMatchObject({ code: 'CONDITION_FAILED' });
    const { results } = await client.unary(keysService.batch, {
      operations: [{ set: { key: 'b', value: Buffer.from('3') } }, { get: { key: 'b' } }],
    });
    expect(results.map(({ failure }) => failure ?? 'done')).toEqual(['done', 'done']);
    const { leaseId } = await client.unary(keysService.grantLease, { ttlMs: 60_000 });
    await client.unary(keysService.keepLease, { leaseId });
    expect(await client.unary(kvService.delete, { key: 'b' })).toMatchObject({ deleted: true });
    client.close();
  });

  it('loses no writes across repeated leadership transfers', async () => {
    const writers = cluster.nodes.map((node) => new Writer(node, cluster.home));
    for (const node of [...cluster.nodes, ...cluster.nodes]) {
      await untilMore(writers);
      await cluster.makeLeader(node);
    }
    await untilMore(writers);
    await Promise.all(writers.map((writer) => writer.stop()));
    expect(writers.flatMap(({ failures }) => failures)).toEqual([]);
  });

  it('has batches, pipelines and imports applied once and in order during transfers', async ({
    task,
  }) => {
    const clients = cluster.nodes.map(({ endpoint }) => new RawClient(endpoint, cluster.home));
    let isMoving = true;
    const move = async () => {
      for (const node of [...cluster.nodes, ...cluster.nodes]) await cluster.makeLeader(node);
      isMoving = false;
    };
    const counting = clients.flatMap((client, index) =>
      [countInBatch, countInPipeline, countInImport].map(async (count) => {
        for (let round = 0; isMoving; round += 1)
          await count(client, `${task.result?.retryCount}/${count.name}/${index}/${round}`);
      }),
    );
    const work = [move(), ...counting];
    // Wait for all tasks even if one fails, so that none runs into the next test.
    await Promise.allSettled(work);
    for (const client of clients) client.close();
    await Promise.all(work);
  });

  it('streams more through a follower than one message can hold', async () => {
    const client = new RawClient((await cluster.follower()).endpoint, cluster.home);
    const value = Buffer.alloc(1_000_000);
    const pipeline = openStream(client.channel, keysService.pipeline);
    const set = { operation: { set: { key: 'large', value } } };
    const get = { operation: { get: { key: 'large' } } };
    for (const operations of [
      [set],
      [set, set, set],
      [set, set, set, get, get, get, get, get, get],
    ])
      pipeline.write({ operations });
    pipeline.end();
    await pipeline.ended;
    const results = pipeline.messages.flatMap(({ results }) => results);
    expect(results.map(({ result }) => result?.failure ?? 'done')).toEqual(Array(13).fill('done'));

    const items = Array.from({ length: 3000 }, (_, index) => ({ key: `imported/${index}` }));
    const { response } = await sendAll(client.channel, keysService.import, [
      { items, ifAbsent: true },
      { items: [{ key: 'large' }] },
    ]);
    const { revision } = await client.unary(kvService.get, { key: 'imported/2999' });
    expect(response).toMatchObject({ written: 3000, skipped: 1, revision });
    client.close();
  });

  it('loses no writes when the leader shuts down gracefully', async () => {
    const leader = await cluster.leader();
    const others = cluster.nodes.filter((node) => node !== leader);
    const writers = others.map((node) => new Writer(node, cluster.home));
    await untilMore(writers);
    expect(await leader.end('SIGTERM')).toBe(0);
    await leader.start();
    await Promise.all(writers.map((writer) => writer.stop()));
    expect(writers.flatMap(({ failures }) => failures)).toEqual([]);
  });

  it('sees errors only for in-flight writes when the leader is killed', async () => {
    const leader = await cluster.leader();
    const others = cluster.nodes.filter((node) => node !== leader);
    const writers = others.map((node) => new Writer(node, cluster.home));
    await untilMore(writers);
    await cluster.changeLeader();
    await untilMore(writers);
    await Promise.all(writers.map((writer) => writer.stop()));
    const codes = writers.flatMap(({ failures }) => failures.map(({ code }) => code));
    expect(codes.filter((code) => !failoverCodes.includes(code))).toEqual([]);
    // Each writer has at most one write in flight.
    expect(codes.length).toBeLessThanOrEqual(writers.length);
    expect(await cluster.states()).toSatisfy(statesMatch);
  });

  it("keeps its own permissions and identity in the leader's audit log", async () => {
    const follower = await cluster.follower();
    const client = new RawClient(follower.endpoint, cluster.home, 'nobody');
    await expect(client.set('a', '4')).rejects.toMatchObject({
      code: statusCodes.PERMISSION_DENIED,
      details: expect.stringContaining('"nobody"'),
    });
    const operator = new RawClient(follower.endpoint, cluster.home);
    await operator.unary(clusterService.promoteMember, { id: 'n1' });
    const auditLog = join(cluster.home, cluster.nameOf(await cluster.leader()), 'audit.log');
    const record = await until('the record of the leader', async () => {
      const lines = (await readFile(auditLog, 'utf8')).split('\n');
      return lines.findLast((line) => line.includes('PromoteMember'));
    });
    expect(JSON.parse(record)).toMatchObject({
      actor: {
        user: 'root',
        address: expect.stringMatching(/^127\.0\.0\.1:\d+$/),
        certificate: { serial: expect.stringMatching(/^[0-9A-F]+$/) },
      },
      outcome: 'OK',
    });
    client.close();
    operator.close();
  });
});

/** If these values are written to a new key exactly once and in order, its value always equals its version. */
const counts = Array.from({ length: 20 }, (_, index) => ({
  version: index + 1,
  value: Buffer.from(`${index + 1}`),
}));

function setsAndGets(key: string) {
  return counts.flatMap(({ value }) => [{ set: { key, value } }, { get: { key } }]);
}

async function countInBatch(client: RawClient, key: string): Promise<void> {
  const { results } = await client.unary(
    keysService.batch,
    { operations: setsAndGets(key) },
    30_000,
  );
  expect(results.flatMap(({ failure, get }) => failure ?? get ?? [])).toMatchObject(counts);
}

async function countInPipeline({ channel }: RawClient, key: string): Promise<void> {
  const pipeline = openStream(channel, keysService.pipeline);
  for (const operation of setsAndGets(key)) pipeline.write({ operations: [{ operation }] });
  pipeline.end();
  await pipeline.ended;
  const results = pipeline.messages.flatMap(({ results }) => results);
  expect(results.flatMap(({ result }) => result?.failure ?? result?.get ?? [])).toMatchObject(
    counts,
  );
}

async function countInImport(client: RawClient, key: string): Promise<void> {
  const items = counts.map(({ value }) => ({ key, value }));
  expect(await sendAll(client.channel, keysService.import, [{ items }])).toMatchObject({
    code: 'OK',
  });
  expect([await client.unary(kvService.get, { key })]).toMatchObject(counts.slice(-1));
}

/** Waits until every writer has written a few more keys. */
async function untilMore(writers: readonly Writer[]): Promise<void> {
  const enough = writers.map(({ written }) => written + 5);
  await until('more writes', () => {
    return writers.every(({ written }, at) => written >= (enough[at] ?? 0)) || undefined;
  });
}

/** Sequentially writes keys through one node and reads each one back. */
class Writer {
  written = 0;
  readonly failures: GrpcStatusError[] = [];
  readonly #client: RawClient;
  readonly #done: Promise<void>;
  #isStopped = false;

  constructor(node: NodeProcess, home: string) {
    this.#client = new RawClient(node.endpoint, home);
    this.#done = this.#write(node.endpoint);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#done;
    this.#client.close();
  }

  async #write(name: string): Promise<void> {
    while (!this.#isStopped) {
      try {
        const key = `${name}/${this.written}`;
        await this.#client.set(key, 'value');
        this.written += 1;
        await this.#client.unary(kvService.get, { key });
      } catch (error) {
        this.failures.push(error as GrpcStatusError);
      }
    }
  }
}
