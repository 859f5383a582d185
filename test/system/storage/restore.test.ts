import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { clusterService } from '../../../src/api/services.ts';
import type { KeyRange } from '../../../src/client/kv-api.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { until } from '../../support/poll.ts';
import { KeyCluster, statesMatch } from '../../support/processes/key-cluster.ts';
import { RawClient } from '../../support/raw-client.ts';
import { sendAll } from '../../support/server/grpc-streams.ts';

let cluster: KeyCluster;
let client: KvClient;
let prefixes = 0;

beforeAll(async () => {
  cluster = await KeyCluster.start();
  client = cluster.client({ timeoutMs: 30_000 });
}, 120_000);

afterAll(() => cluster.end());

/** Returns a key prefix that is unique to this test attempt. */
function uniquePrefix(): string {
  prefixes += 1;
  return `${prefixes}/`;
}

describe('a snapshot restore', () => {
  it('replaces all data on all nodes at a single revision', async () => {
    const prefix = uniquePrefix();
    await client.set(`${prefix}a`, text('before'));
    await client.set(`${prefix}ends`, text('x'), { ttlMs: 600_000 });
    const saved = await save();
    await client.set(`${prefix}a`, text('after'));
    await client.set(`${prefix}b`, text('after'));
    const { revision: before } = await client.get(`${prefix}b`);
    const watching = watchError({ prefix }, before + 1);
    const answer = await client.cluster.restoreSnapshot({ read: () => Readable.from(saved) });
    expect(answer.revision).toBeGreaterThan(before);
    expect(await contents(prefix)).toEqual([
      [`${prefix}a`, 'before', answer.revision],
      [`${prefix}ends`, 'x', answer.revision],
    ]);
    expect((await client.get(`${prefix}ends`)).expiresAtMs).toBeGreaterThan(Date.now());
    expect(await watching).toBe('COMPACTED');
    expect(statesMatch(await cluster.states())).toBe(true);
    const next = await client.set(`${prefix}c`, text('x'));
    expect(next.revision).toBe(answer.revision + 1);
  });

  it('rejects retries of earlier writes, and accepts the new writes of the same client', async () => {
    const key = `${uniquePrefix()}release`;
    const requestId = { client: 'deploy', sequence: 41 };
    await client.set(key, text('40'));
    const saved = await save();
    await client.set(key, text('41'), { requestId });
    await client.cluster.restoreSnapshot({ read: () => Readable.from(saved) });
    const error = { code: 'ALREADY_EXISTS', metadata: { reason: 'restored' } };
    const failure = { type: 'failure', error };
    // Concurrent writes share a pipeline.
    const retries = [1, 2, 3].map(() => client.set(key, text('41'), { requestId }));
    expect(await Promise.allSettled(retries)).toMatchObject(retries.map(() => ({ reason: error })));
    const batched = await client.batch([{ type: 'set', key, value: text('41'), requestId }]);
    expect(batched).toMatchObject([failure]);
    expect(await client.outcome(requestId)).toMatchObject({ known: true, result: failure });
    expect((await client.increment(key, 2)).counter).toBe(42n);
  });

  it('restores authors, counters and retained versions, which survive a full cluster crash', async () => {
    const prefix = uniquePrefix();
    const key = `${prefix}n`;
    await client.retention.set(prefix, { versions: 100 });
    // This write is forwarded by a follower.
    const unaware = new RawClient((await cluster.follower()).endpoint, cluster.home);
    await unaware.set(key, '10');
    unaware.close();
    const first = await client.get(key);
    expect(first.author?.user).toBe('root');
    const count = async () => {
      for (let times = 0; times < 10; times += 1) await client.increment(key, 1, { note: 'why' });
    };
    await Promise.all([count(), count(), cluster.changeLeader()]);
    const { author } = await client.get(key);
    const saved = await save();
    await client.retention.remove(prefix);
    await client.cluster.restoreSnapshot({ read: () => Readable.from(saved) });
    await cluster.compact(await cluster.follower());
    await cluster.restartAll();
    expect(await client.get(key)).toMatchObject({
      value: text('30'),
      author: { ...author, note: 'why' },
    });
    expect(await client.get(key, { revision: first.modRevision, kept: true })).toMatchObject({
      value: first.value,
      author: first.author,
    });
    expect(statesMatch(await cluster.states())).toBe(true);
  });

  it('brings back a removed user through a follower', async () => {
    const name = `user${Date.now()}`;
    await client.access.changeSubject({ name, add: true });
    const data = Buffer.concat(await save());
    await client.access.removeSubject({ name });
    const unaware = new RawClient((await cluster.follower()).endpoint, cluster.home);
    const requests = [
      { startWithUsers: {} },
      { data },
      { digest: createHash('sha256').update(data).digest() },
    ];
    const { code } = await sendAll(unaware.channel, clusterService.restoreSnapshot, requests);
    unaware.close();
    expect(code).toBe('OK');
    expect((await client.access.listSubjects()).subjects).toContainEqual(
      expect.objectContaining({ name }),
    );
  });

  it('revives no token that is revoked during a restore through a follower', async () => {
    const name = `user${Date.now()}`;
    await client.access.changeSubject({ name, add: true });
    await client.access.setTokenAuth({ enabled: true });
    const tokens = await Promise.all(
      Array.from({ length: 30 }, () => client.access.createToken({ user: name, ttlMs: 600_000 })),
    );
    const data = Buffer.concat(await save());
    const digest = createHash('sha256').update(data).digest();
    const unaware = new RawClient((await cluster.follower()).endpoint, cluster.home);
    const requests = [{ startWithUsers: {} }, { data }, { digest }];
    // The revocations commit one at a time, so that they span the restore.
    const [{ code }] = await Promise.all([
      sendAll(unaware.channel, clusterService.restoreSnapshot, requests),
      ...tokens.map(({ token }) => client.access.revokeToken(token?.id ?? '')),
    ]);
    unaware.close();
    expect(code).toBe('OK');
    const { subjects } = await client.access.listSubjects();
    expect(subjects.find((one) => one.name === name)?.tokens).toEqual([]);
  });

  it.each(['the leader', 'all nodes'])(
    'leaves the store unchanged and discards staged keys after killing %s midway',
    async (who) => {
      const prefix = uniquePrefix();
      await client.set(`${prefix}a`, text('before'));
      const filler = Array.from({ length: 64 }, (_, index) => ({
        key: `${prefix}filler${index}`,
        value: Buffer.alloc(64 * 1024, index),
      }));
      await client.import(filler);
      const saved = await save();
      await client.deleteRange({ prefix: `${prefix}filler` });
      const last = await client.set(`${prefix}a`, text('after'));
      const size = await snapshotBytes();
      const { index: before } = await client.cluster.hash();
      const { halfway, resume, read } = pauseHalfway(saved);
      // The client starts over after the kill. That fails here, so only the interrupted attempt could have an effect.
      const reads = [read()];
      const readOnce = () => {
        const data = reads.pop();
        if (data === undefined) throw new MokvError('DISK', 'the backup is gone');
        return data;
      };
      const restoring = codeOf(client.cluster.restoreSnapshot({ read: readOnce }));
      await halfway;
      await untilStaged(before);
      if (who === 'the leader') await cluster.changeLeader();
      else await cluster.restartAll();
      resume();
      const code = await restoring;
      expect(code).not.toBe('OK');
      expect(await contents(prefix)).toEqual([[`${prefix}a`, 'after', last.revision]]);
      expect(statesMatch(await cluster.states())).toBe(true);
      await until('the staged keys to be gone', async () => {
        await client.set(`${prefix}b`, text('x'));
        return (await snapshotBytes()) < size + 64 * 1024 || undefined;
      });
    },
  );

  it('completes even if nodes write Raft snapshots midway and one restarts from its snapshot', async () => {
    const prefix = uniquePrefix();
    await client.import(
      Array.from({ length: 64 }, (_, index) => ({
        key: `${prefix}${index}`,
        value: Buffer.alloc(64 * 1024, index),
      })),
    );
    const saved = await save();
    await client.deleteRange({ prefix });
    const { index: before } = await client.cluster.hash();
    const { halfway, resume, read } = pauseHalfway(saved);
    const restoring = client.cluster.restoreSnapshot({ read });
    await halfway;
    await untilStaged(before);
    for (const node of cluster.nodes) await cluster.compact(node);
    const follower = await cluster.follower();
    await follower.end('SIGKILL');
    await follower.start();
    resume();
    expect((await restoring).keys).toBeGreaterThanOrEqual(64);
    expect(await contents(prefix)).toHaveLength(64);
    expect(statesMatch(await cluster.states())).toBe(true);
    await cluster.restartAll();
    expect(await contents(prefix)).toHaveLength(64);
    expect(statesMatch(await cluster.states())).toBe(true);
  });

  async function save(): Promise<readonly Uint8Array[]> {
    const parts: Uint8Array[] = [];
    for await (const { data } of client.cluster.saveSnapshot()) if (data) parts.push(data);
    return parts;
  }

  async function contents(prefix: string): Promise<unknown[]> {
    const { entries } = await client.range({ prefix });
    return entries.map((entry) =>
      entry.type === 'item' ? [entry.key, textOf(entry.value), entry.modRevision] : [],
    );
  }
});

/** Yields the first half of the data, then pauses until `resume` is called. */
function pauseHalfway(data: readonly Uint8Array[]) {
  const halfway = Promise.withResolvers<void>();
  const resume = Promise.withResolvers<void>();
  async function* read(): AsyncGenerator<Uint8Array> {
    yield* data.slice(0, data.length / 2);
    halfway.resolve();
    await resume.promise;
    yield* data.slice(data.length / 2);
  }
  return { halfway: halfway.promise, resume: resume.resolve, read };
}

/** Waits until several restore commands are in the log. */
function untilStaged(indexBefore: number): Promise<unknown> {
  return until('staged keys', async () => {
    const { index } = await client.cluster.hash();
    return index >= indexBefore + 4 || undefined;
  });
}

/** Snapshots every node and returns the largest snapshot size. */
async function snapshotBytes(): Promise<number> {
  const sizes = await Promise.all(
    cluster.nodes.map(async (node) => {
      await cluster.compact(node);
      return cluster.snapshotBytes(node);
    }),
  );
  return Math.max(...sizes);
}

async function watchError(range: KeyRange, fromRevision: number): Promise<unknown> {
  const end = AbortSignal.timeout(60_000);
  return codeOf(
    (async () => {
      for await (const _ of client.watch(range, { fromRevision, signal: end }));
    })(),
  );
}

async function codeOf(promise: Promise<unknown>): Promise<string> {
  try {
    await promise;
    return 'OK';
  } catch (error) {
    if (error instanceof MokvError) return error.code;
    throw error;
  }
}

function text(value: string): Uint8Array {
  return Buffer.from(value);
}

function textOf(value: Uint8Array): string {
  return Buffer.from(value).toString();
}
