import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import type { ImportedItem } from '../kv-api.ts';

const context = clusterForEachTest(2);
const partItems = 4096;

describe('import', () => {
  it('sets all items at the leader', async () => {
    context.cluster.leader = context.server(1);
    const result = await context.client().import(numbered(5000));
    expect(result).toEqual({ written: 5000, skipped: 0, revision: 5000 });
    expect(context.cluster.store.items.size).toBe(5000);
  });

  it('follows a leadership change and sets each key once', async () => {
    const { cluster } = context;
    const onProgress = () => {
      cluster.leader = cluster.servers.find((server) => server !== cluster.leader);
    };
    const result = await context.client().import(numbered(9000), { onProgress });
    expect(result).toEqual({ written: 9000, skipped: 0, revision: 9000 });
  });

  it('resumes in the middle of a part, and applies each item once', async () => {
    const { cluster } = context;
    const { store } = cluster;
    const propose = store.propose.bind(store);
    let proposals = 0;
    store.propose = (command) => {
      proposals += 1;
      if (proposals % 300 === 0)
        cluster.leader = cluster.servers.find((one) => one !== cluster.leader);
      return propose(command);
    };
    const items = [...numbered(1000), ...numbered(500)];
    const result = await context.client().import(items, { ifAbsent: true });
    expect({ ...result, proposals }).toEqual({
      written: 1000,
      skipped: 500,
      revision: 1000,
      proposals: 1500,
    });
  });

  it('continues when the leader stops while the source is idle', async () => {
    const { cluster } = context;
    cluster.successor = context.server(1);
    const firstPart = Promise.withResolvers<unknown>();
    const items = async function* (): AsyncGenerator<ImportedItem, void, void> {
      yield* numbered(partItems);
      await firstPart.promise;
      // This round trip ensures that any call opened by the import has reached the server.
      await client.set('other', Buffer.from('v'));
      context.server(0).stop();
      await client.count({});
      yield* numbered(1);
    };
    const client = context.client([0, 1]);
    const result = await client.import(items(), { onProgress: firstPart.resolve });
    expect(result).toMatchObject({ written: partItems + 1 });
  });

  it('honors its deadline, its signal and client close while the source is idle', async () => {
    const silent = { [Symbol.asyncIterator]: () => ({ next: () => new Promise<never>(() => {}) }) };
    const client = context.client();
    const failureOf = (options: object) =>
      client.import(silent, { dryRun: true, ...options }).catch(({ code }) => code);
    expect(await failureOf({ timeoutMs: 20 })).toBe('DEADLINE_EXCEEDED');
    expect(await failureOf({ patienceMs: 1, signal: AbortSignal.timeout(20) })).toBe('CANCELLED');
    const closed = failureOf({});
    await client.close();
    expect(await closed).toBe('CANCELLED');
  });

  it('has no deadline by default', async () => {
    const clock = vi.spyOn(performance, 'now');
    onTestFinished(() => clock.mockRestore());
    const onProgress = () => clock.mockReturnValue(performance.now() + 60_000);
    const result = await context.client().import(numbered(5000), { onProgress });
    expect(result).toMatchObject({ written: 5000 });
  });

  it('counts skipped duplicates in a dry run, however far apart they are', async () => {
    const items = [...numbered(5000), ...numbered(3)];
    const result = await context.client().import(items, { ifAbsent: true, dryRun: true });
    expect(result).toEqual({ written: 5000, skipped: 3, revision: 0 });
  });

  it('does not report that nothing was written when the leader is lost midway', async () => {
    const onProgress = () => {
      context.cluster.leader = undefined;
    };
    const importing = context.client().import(numbered(5000), { onProgress, patienceMs: 2000 });
    await expect(importing).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' });
    expect(context.cluster.store.items.size).toBe(partItems);
  });

  it('prefetches one part, but only after the current part is sent', async () => {
    let read = 0;
    const items = function* () {
      for (const item of numbered(9000)) {
        read += 1;
        yield item;
      }
    };
    context.server(1).stop();
    await expect(context.client([1]).import(items(), { timeoutMs: 300 })).rejects.toThrow();
    expect(read).toBe(partItems);

    read = 0;
    const barrier = Promise.withResolvers<void>();
    context.server(0).readBarrier = () => barrier.promise;
    const importing = context.client().import(items(), { dryRun: true });
    await expect.poll(() => read).toBe(2 * partItems);
    barrier.resolve();
    expect(await importing).toMatchObject({ written: 9000 });
  });

  it('does not report that a dry run may have set keys', async () => {
    context.server(0).readBarrier = () => new Promise(() => undefined);
    const importing = context.client().import(numbered(1), { dryRun: true, timeoutMs: 200 });
    await expect(importing).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  });

  it('takes arrays and single items from an asynchronous source', async () => {
    const items = async function* () {
      yield [...numbered(5000)];
      yield [];
      yield { key: 'last', value: 'v' };
    };
    expect(await context.client().import(items())).toMatchObject({ written: 5001 });
  });

  it('imports nothing', async () => {
    expect(await context.client().import([])).toEqual({ written: 0, skipped: 0, revision: 0 });
  });

  it("fails with its source's error and keeps the keys already written", async () => {
    const broken = async function* (): AsyncGenerator<ImportedItem, void, void> {
      yield* numbered(partItems + 100);
      await expect.poll(() => context.cluster.store.items.size).toBe(partItems);
      throw new Error('the file ends in the middle of a line');
    };
    await expect(context.client().import(broken())).rejects.toThrowError('middle of a line');
    expect(context.cluster.store.items.size).toBe(partItems);
  });
});

function* numbered(count: number): Generator<ImportedItem, void, void> {
  for (let number = 0; number < count; number += 1) {
    yield { key: `k${number}`, value: Buffer.from('v') };
  }
}
