import { describe, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';
import { revertHelpers } from '../../../../test/support/cli/revert-helpers.ts';
import { until } from '../../../../test/support/poll.ts';

const node = nodeForEachTest({ sharesClient: true });
const { change, values, expectRefusal, followHint } = revertHelpers(node);

const ttlMs = 3_600_000;

async function setAndExpire(key: string): Promise<number> {
  const { revision } = await node.kv.set(key, 'brief', { ttlMs: 1 });
  await until('the expiration', async () => !(await node.kv.find(key)) || undefined);
  return revision;
}

it('leaves a key absent if it would have expired by now', async () => {
  const revision = await setAndExpire('a');
  expect((await node.run('revert -y a')).stderr).toContain('an expired key is not restored');
  await change({ a: 'new' });
  const { exit, stderr } = await node.run(`revert -yq a --to ${revision}`);
  expect([exit, stderr]).toEqual([0, 'mokv: 1 key ("a") would have expired by now\n']);
  expect(await values()).toEqual({});
});

it('undoes a change of the TTL alone, and discards a later one only with --force', async () => {
  for (const value of '12') await change({ a: value });
  await node.run('ttl a --set 1h');
  await expectRefusal('revert -y a --undo 2', 'without discarding later changes');
  await node.run('revert -y a');
  expect((await node.kv.get('a')).expiresAtMs).toBeUndefined();
});

describe('the last change under a prefix', () => {
  it('may have only keys with a TTL', async () => {
    await node.kv.set('c/a', '1', { ttlMs });
    await node.run('delete --prefix c/ -y');
    await node.run('revert -y --prefix c/');
    expect((await node.kv.get('c/a')).remainingMs).toBeGreaterThan(ttlMs / 2);
  });

  it('is not a renewal or an expiration', async () => {
    await node.kv.set('c/alive', '', { ttlMs });
    for (const value of '12') await change({ 'c/a': value });
    await node.kv.set('c/alive', '', { ttlMs: 2 * ttlMs });
    await setAndExpire('c/gone');
    await node.run('revert -y --prefix c/');
    expect(await values()).toEqual({ 'c/a': '1', 'c/alive': '' });
  });

  it('is all of a command that ended with a key with a TTL', async () => {
    await change({ 'c/a': '1' });
    await node.kv.set('c/b', '1', { ttlMs });
    await node.run('delete c/a c/b');
    await node.run('revert -y --prefix c/');
    expect(await values()).toEqual({ 'c/a': '1', 'c/b': '1' });
  });

  it('must be chosen if it could be a heartbeat', async () => {
    await change({ 'c/a': '1' });
    await node.kv.set('c/b', '1', { ttlMs });
    await followHint(await expectRefusal('revert -y --prefix c/', 'revision 2 changed only keys'));
    expect(await values()).toEqual({ 'c/b': '1' });
  });
});
