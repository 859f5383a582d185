import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../../test/support/cli/command-node.ts';

const node = nodeForEachTest({ sharesClient: true });
const hourMs = 3_600_000;

/** Sets a key with a TTL of `hours`, or a permanent one for 0. */
const set = (key: string, hours: number) =>
  node.kv.set(key, 'v', hours ? { ttlMs: hours * hourMs } : {});
const hoursOf = async (key: string) =>
  Math.round(((await node.kv.get(key)).remainingMs ?? 0) / hourMs);
const exported = async () => ({ stdin: (await node.run('export a/')).stdout });

it.each([
  ['copy -r a b/a', 2],
  ['copy -r a b/a --no-ttl', 0],
  ['rename -r a b/a -y', 2],
  ['apply - --prefix b/', 2],
  ['apply - --prefix b/ --no-ttl', 0],
])('%s gives a new key a TTL of %i hours', async (line, hours) => {
  await set('a/k', 2);
  await set('a/permanent', 0);
  expect(await node.run(line, await exported())).toMatchObject({ exit: 0, stderr: '' });
  expect([await hoursOf('b/a/k'), await hoursOf('b/a/permanent')]).toEqual([hours, 0]);
});

it.each([
  [2, 0, 4],
  [0, 2, 4],
  [2, 3, 4],
  [2, 2, 0],
  [2, 1, 0],
])('a TTL of %i hours replaces one of %i on the same value', async (source, target, copyExit) => {
  await set('a/k', source);
  for (const key of ['b/k', 'c/a/k']) await set(key, target);
  const input = await exported();
  expect((await node.run('diff -r a b')).exit).toBe(0);
  expect((await node.run('diff - --prefix c/', input)).stdout).toMatch(/^0 to .* 1 unchanged/);
  expect((await node.run('copy -r a b')).exit).toBe(copyExit);
  await node.run('copy -r a b --overwrite -y');
  await node.run('apply - --prefix c/', input);
  expect([await hoursOf('b/k'), await hoursOf('c/a/k')]).toEqual([source, source]);
});

it('apply leaves an unchanged key its lease, or its TTL if the file is not an export', async () => {
  await set('a/k', 2);
  await node.kv.set('b/a/k', 'v', { leaseId: (await node.kv.grantLease(hourMs)).id });
  const stdout = '0 created, 0 updated, 0 deleted, 1 unchanged\n';
  expect(await node.run('apply - --prefix b/', await exported())).toMatchObject({ stdout });
  expect(await node.run('apply -', { stdin: 'a/k: v' })).toMatchObject({ stdout });
});
