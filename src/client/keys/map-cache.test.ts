import { once } from 'node:events';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { createIdentities, FakeServer } from '../../../test/support/server/fake-server.ts';
import { MokvError } from '../../shared/errors.ts';
import type { KvClient } from '../kv-client.ts';
import { CacheFile } from './cache-file.ts';
import type { FollowOptions } from './followed-map.ts';

const context = clusterForEachTest(1);
let cacheFile: string;

const follow = (options: FollowOptions = {}, client = context.client(), prefix = 'n/') =>
  client.json<number>(prefix).follow({ cacheFile, ...options });
/** Times out long after the cache is read, but before an outage is reported. */
const briefly = { timeoutMs: 500 };
const put = (name: string, text: string) => context.cluster.store.put(`n/${name}`, text);

beforeEach(async () => {
  context.cluster.store.clusterId = 'a'.repeat(16);
  cacheFile = join(mkdtempSync(join(context.home, 'cache-')), 'file');
  for (const name of ['changed', 'gone', 'same']) put(name, '1');
  await (await follow()).close();
});

it('starts from a private cache during an outage, and catches up', async () => {
  expect(statSync(cacheFile).mode & 0o777).toBe(0o600);
  await context.server(0).stopAndWait();
  const seen: unknown[] = [];
  await using map = await follow({
    timeoutMs: Number.POSITIVE_INFINITY,
    onOutOfTouch: ({ code }) => seen.push(code),
    onInTouch: () => seen.push('in touch'),
  });
  map.on('change', (...change) => seen.push(change));
  expect([map.isInTouch, Object.fromEntries(map)]).toEqual([
    false,
    { changed: 1, gone: 1, same: 1 },
  ]);
  put('changed', '2');
  context.cluster.store.delete('n/gone');
  await context.server(0).start();
  await expect.poll(() => map.isInTouch).toBe(true);
  expect(seen).toEqual(['UNAVAILABLE', ['gone', undefined, 1], ['changed', 2, 1], 'in touch']);
});

it.each([new MokvError('NO_LEADER', 'no leader'), 'hang'] as const)(
  'starts from the cache if the server responds with %s',
  async (behavior) => {
    context.server(0).behavior = () => behavior;
    await using map = await follow({ timeoutMs: Number.POSITIVE_INFINITY });
    expect([map.isInTouch, map.size]).toEqual([false, 3]);
  },
);

it.each(['PERMISSION_DENIED', 'UNAUTHENTICATED'] as const)('does not hide %s', async (code) => {
  context.server(0).behavior = () => new MokvError(code, 'no');
  await expect(follow()).rejects.toMatchObject({ code });
});

it('does not hide a wrong cluster', async () => {
  const pinned = () => context.client([0], { clusterId: 'a'.repeat(16) });
  await (await follow({}, pinned())).close();
  context.cluster.store.clusterId = 'b'.repeat(16);
  await expect(follow({}, pinned())).rejects.toMatchObject({
    metadata: { reason: 'other-cluster' },
  });
});

it('does not hide a server with an untrusted certificate', async () => {
  await context.server(0).stopAndWait();
  const home = await createIdentities();
  const port = Number(context.server(0).endpoint.split(':')[1]);
  const other = await new FakeServer({ home, port }).start();
  onTestFinished(() => other.stopAndWait().then(() => rmSync(home, { recursive: true })));
  await expect(follow({ timeoutMs: 2000 })).rejects.toMatchObject({ code: 'UNAVAILABLE' });
});

it('keeps the last valid value across restarts, and saves pending changes on close', async () => {
  put('changed', 'oops');
  const map = await follow();
  await once(map, 'invalid');
  put('same', '5');
  await once(map, 'change');
  await map.close();
  await context.server(0).stopAndWait();
  await using next = await follow(briefly);
  expect(Object.fromEntries(next)).toEqual({ changed: 1, gone: 1, same: 5 });
});

it('ignores the values of another cluster at the same endpoints', async () => {
  context.cluster.store.clusterId = 'b'.repeat(16);
  put('changed', 'oops');
  await using map = await follow();
  await once(map, 'invalid');
  expect([...map.keys()]).toEqual(['gone', 'same']);
});

it('explains why it cannot use the cache, and never overwrites another file', async () => {
  await context.server(0).stopAndWait();
  const expectHint = (hint: string, client?: KvClient, prefix?: string) =>
    expect(follow(briefly, client, prefix)).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      hint: expect.stringContaining(hint),
    });
  await Promise.all([
    expectHint('different', undefined, 'other/'),
    expectHint('different', context.client([0], { clusterId: '0123456789abcdef' })),
  ]);
  chmodSync(cacheFile, 0o660);
  await expectHint('another user');
  writeFileSync(cacheFile, 'notes');
  await expect(follow()).rejects.toMatchObject({ code: 'USAGE' });
  expect(readFileSync(cacheFile, 'utf8')).toBe('notes');
});

it('coalesces the saves of maps that share a file', async () => {
  using save = vi.spyOn(CacheFile.prototype, 'save');
  const maps = await Promise.all([follow(), follow()]);
  const errors: unknown[] = [];
  for (const map of maps) map.on('cacheError', (error) => errors.push(error));
  for (let n = 2; n <= 100; n += 1) put('changed', `${n}`);
  await expect.poll(() => maps.map((map) => map.get('changed'))).toEqual([100, 100]);
  await Promise.all(maps.map((map) => map.close()));
  expect(save.mock.calls.length).toBeLessThan(20);
  expect(errors).toEqual([]);
  expect(readFileSync(cacheFile, 'utf8')).toContain(btoa('100'));
});

it('reports a failed save, keeps updating, and retries', async () => {
  const directory = `${cacheFile}.d`;
  const map = await follow({ cacheFile: join(directory, 'file') });
  expect(await once(map, 'cacheError')).toMatchObject([{ code: 'CONFIG' }]);
  put('changed', '100');
  await once(map, 'change');
  mkdirSync(directory);
  await map.close();
  expect(readFileSync(join(directory, 'file'), 'utf8')).toContain(btoa('100'));
});
