import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';
import { revertHelpers } from '../../../../test/support/cli/revert-helpers.ts';
import { until } from '../../../../test/support/poll.ts';
import { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';

const node = nodeForEachTest({ sharesClient: true });
const { change, values, expectRefusal, followHint } = revertHelpers(node);

describe.each(['history', 'kept versions'])('from the %s', (source) => {
  async function badChange(): Promise<number> {
    if (source !== 'history') await node.kv.retention.set('c/', { versions: 50 });
    await change({ 'c/a': '1', 'c/b': '1' });
    return change({ 'c/a': '2', 'c/b': null, 'c/c': '2' });
  }

  async function revert(words: string) {
    if (source !== 'history') await node.forgetHistory();
    return node.run(`revert -y ${words}`);
  }

  it('undoes an update, a deletion and a creation of one key', async () => {
    const bad = await badChange();
    for (const key of ['c/a', 'c/b', 'c/c']) await revert(key);
    expect(await values()).toEqual({ 'c/a': '1', 'c/b': '1' });
    expect((await node.kv.get('c/a')).author?.note).toBe(`undo revision ${bad}`);
  });

  it('reverts a prefix in one revision, which can itself be undone', async () => {
    const bad = await badChange();
    await change({ other: 'x' });
    await revert(`--prefix c/ --to ${bad - 1} -m sorry`);
    expect(await values()).toEqual({ 'c/a': '1', 'c/b': '1', other: 'x' });
    expect((await node.kv.get('c/b')).author?.note).toBe('sorry');
    await revert('--prefix c/');
    expect(await values()).toEqual({ 'c/a': '2', 'c/c': '2', other: 'x' });
  });

  it('undoes a transaction that deleted and recreated keys, and overwrote a leased one', async () => {
    await badChange();
    await node.kv.set('c/leased', '', { leaseId: (await node.kv.grantLease(60_000)).id });
    const sets = ['c/a', 'c/c', 'c/c', 'c/leased'].map(
      (key) => ({ type: 'set', key, value: 'x' }) as const,
    );
    await node.kv.txn({ success: [{ type: 'delete', key: 'c/a' }, ...sets] });
    expect((await revert('--prefix c/')).stderr).toContain(
      '"c/leased" was not reverted because it had a lease',
    );
    expect(await values()).toEqual({ 'c/a': '2', 'c/c': '2', 'c/leased': 'x' });
  });

  it('discards later changes only with --force', async () => {
    const bad = await badChange();
    await change({ 'c/a': '3', 'c/d': '3' });
    expect(await revert(`--prefix c/ --undo ${bad}`)).toMatchObject({
      exit: 4,
      stdout: '',
      stderr: expect.stringContaining('without discarding later changes to "c/a"'),
    });
    await revert(`--prefix c/ --undo ${bad} --force`);
    expect(await values()).toEqual({ 'c/a': '1', 'c/b': '1', 'c/d': '3' });
  });

  it('restores TTLs, and neither revives, overwrites nor deletes a leased key', async () => {
    await badChange();
    const { id: leaseId } = await node.kv.grantLease(60_000);
    await node.kv.set('c/lock', '', { leaseId });
    const { revision } = await node.kv.set('c/ttl', '', { ttlMs: 3_600_000 });
    const { expiresAtMs = 0 } = await node.kv.get('c/ttl');
    await change({ 'c/lock': null, 'c/ttl': null, 'c/c': '3' });
    await node.kv.set('c/a', 'alive', { ttlMs: 60_000 });
    await node.kv.set('c/new', 'alive', { leaseId });
    const { stderr } = await revert(`--prefix c/ --to ${revision} -q`);
    expect(await values()).toEqual({ 'c/a': '2', 'c/c': '2', 'c/new': 'alive', 'c/ttl': '' });
    expect((await node.kv.get('c/a')).expiresAtMs).toBeUndefined();
    expect((await node.kv.get('c/ttl')).expiresAtMs).toBeCloseTo(expiresAtMs, -4);
    expect(stderr).toContain('"c/new" was not reverted because it has a lease');
    expect((await revert(`--prefix c/ --to ${revision}`)).stdout).toContain('0 updated');
    await expectRefusal(`revert -y c/new --to ${revision}`, 'has a lease');
  });
});

it('prompts, then undoes a revision that wrote a key twice', async () => {
  await change({ a: '1' });
  const sets = ['a', 'a', 'b'].map((key, at) => ({ type: 'set', key, value: `x${at}` }) as const);
  const { revision } = await node.kv.txn({ success: sets });
  const line = `revert --undo ${revision}`;
  expect(await node.run(line, { typed: 'n\n' })).toMatchObject({ exit: 9, stdout: '~ a\n- b\n' });
  await node.run(line, { typed: 'y\n' });
  expect(await values()).toEqual({ a: '1' });
});

it('rejects an undo if only part of the change is available', async () => {
  await node.kv.retention.set('c/', { versions: 2 });
  await change({ 'c/a': '1', 'c/b': '1', x: '1' });
  const bad = await change({ 'c/a': '2', 'c/b': '2', x: '2' });
  for (const value of '345') await change({ 'c/b': value });
  await node.forgetHistory();
  await expectRefusal(`revert -y --undo ${bad}`, 'cannot determine which keys');
  await expectRefusal(`revert -y --undo ${bad} --prefix c/ --force`, '"c/b"');
  await expectRefusal(`revert -y --to ${bad} --prefix c/`, '"c/b"');
  await expectRefusal('revert -y x', 'no revertible change found for "x"');
});

it('rejects a range with keys that the user cannot read', async () => {
  const bad = await change({ 'c,d/a': '1', secret: '1' });
  const stdin =
    'p, root, cluster, admin\np, root, cluster, observe\np, root, *, produce\np, root, "c,d/*", consume\n';
  expect(await node.run('acl policy set -', { stdin })).toMatchObject({ exit: 0 });
  await expectRefusal(`revert -y --undo ${bad}`, 'read only some of the keys');
  await expectRefusal('revert -y --prefix c', 'read only some of the keys');
  await node.run(`revert -y --undo ${bad} --prefix c,d/`);
  expect(await values()).toEqual({});
});

describe('a leased key that is missing from retained versions', () => {
  it.each([
    ['was deleted and created again', [], [null, 'new']],
    ['was overwritten', [], ['new']],
    ['was overwritten, deleted and created again', [], ['x', null, 'new']],
    ['was permanent before, and was created again', ['old'], [null, 'new']],
  ])('is not deleted if it %s', async (_, before, after) => {
    await node.kv.retention.set('c/', { versions: 5 });
    await change({ 'c/other': '1' });
    for (const value of before) await change({ 'c/a': value });
    const { id: leaseId } = await node.kv.grantLease(60_000);
    const { revision } = await node.kv.set('c/a', 'leased', { leaseId });
    const time = new Date();
    await until('the next millisecond', () => Date.now() > time.getTime() || undefined);
    for (const value of after) await change({ 'c/a': value });
    await node.forgetHistory();
    for (const to of [revision, time.toISOString()]) {
      expect((await node.run(`revert -y --prefix c/ --to ${to}`)).stderr).toContain(
        '"c/a" was not reverted because it had a lease',
      );
      expect(await values()).toEqual({ 'c/a': 'new', 'c/other': '1' });
    }
  });

  it('is named in a warning once too many other leased keys were deleted', async () => {
    await node.kv.retention.set('c/', { versions: 5 });
    const { id: leaseId } = await node.kv.grantLease(60_000);
    await node.kv.set('c/a', '', { leaseId });
    for (let at = 0; at < 20; at += 1) await node.kv.set(`c/z${at}`.padEnd(4000), '', { leaseId });
    await node.kv.revokeLease(leaseId);
    const created = await change({ 'c/a': 'new' });
    await node.forgetHistory();
    const preview = (to: number) => node.run(`revert --dry-run --prefix c/ --to ${to}`);
    expect((await preview(1)).stderr).toContain('will delete "c/a", which may have existed');
    expect((await preview(created - 1)).stderr).not.toContain('lease');
  });
});

describe('a command that took several revisions', () => {
  const tree = (size: number, value: string) =>
    Object.fromEntries(Array.from({ length: size }, (_, at) => [`c/${at}`, value]));
  const itemsOf = (size: number, value: string) =>
    Object.keys(tree(size, value)).map((key) => ({ key, value }));

  it.each([
    ['delete c/1 c/2 c/3', ''],
    ['delete --match c/?* -y -m cleanup', ''],
    ['import -', JSON.stringify(itemsOf(400, 'new'))],
    ['batch', 'set c/1 2\nincr c/1\ndelete c/2\nset c/new 1\n'],
  ])('is undone as a whole: %s', async (line, stdin) => {
    await change(tree(300, 'old'));
    expect(await node.run(line, { stdin })).toMatchObject({ exit: 0 });
    expect((await node.run('revert -y --prefix c/')).stderr).toMatch(
      /this undoes revisions 2 through \d+/,
    );
    expect(await values()).toEqual(tree(300, 'old'));
  });

  it('has only one revision reverted by --undo, with a hint for the rest', async () => {
    await change(tree(3, 'old'));
    await node.run('delete c/0 c/1 c/2');
    const { stderr } = await node.run('revert -yq --undo 4');
    expect(stderr).toContain('also changed 2 keys ("c/0", "c/1")');
    expect(await values()).toEqual({ 'c/2': 'old' });
    await followHint(stderr);
    expect(await values()).toEqual(tree(3, 'old'));
  });

  it('preserves interleaved writes from other clients', async () => {
    await change({ 'c/a': '1' });
    const changeset = await node.kv.newChangeset();
    await node.kv.set('c/a', '2', { changeset });
    await change({ 'c/a': '3', 'c/other': '3' });
    await node.kv.set('c/a', '4', { changeset });
    await expectRefusal('revert -y --prefix c/', 'without discarding later changes to "c/a"');
    await node.run('revert -y --prefix c/ --force');
    expect(await values()).toEqual({ 'c/a': '1', 'c/other': '3' });
  });

  it('is not undone once its first revision has been compacted', async () => {
    await change(tree(3, 'old'));
    const changeset = await node.kv.newChangeset();
    await node.kv.delete('c/0', { changeset });
    await node.forgetHistory();
    await node.kv.delete('c/1', { changeset });
    await followHint(await expectRefusal('revert -y --prefix c/', 'began at revision 2'));
    expect(await values()).toEqual({ 'c/1': 'old', 'c/2': 'old' });
  });

  it('shows how to resume a revert interrupted in its first transaction', async () => {
    const large = (letter: string) => itemsOf(2, letter.repeat(1_100_000));
    for (const letter of 'ab') await node.run('import -', { stdin: JSON.stringify(large(letter)) });
    const { txn } = KvClient.prototype;
    using _txn = vi.spyOn(KvClient.prototype, 'txn').mockImplementationOnce(async (...given) => {
      await txn.apply(node.kv, given);
      throw new MokvError('OUTCOME_UNKNOWN', 'interrupted');
    });
    await followHint((await node.run('revert -y --prefix c/')).stderr);
    expect(Object.values(await values()).map((value) => value[0])).toEqual(['a', 'a']);
  });
});

it.each([
  ['c/a', ['c/a']],
  ['--prefix c/', ['c/a', 'c/b']],
  ['--undo 5', ['c/a']],
  ['--undo 5', ['c/a', 'c/b']],
])('points to the last different value if revert %s finds %j rewritten', async (words, keys) => {
  const write = (value: string) => change(Object.fromEntries(keys.map((key) => [key, value])));
  for (const value of ['old', 'good', '', '', '']) await write(value);
  const { exit, stderr } = await node.run(`revert -yq ${words}`);
  expect([exit, (await values())['c/a']]).toEqual([0, '']);
  await followHint(stderr, 'to restore it');
  expect(Object.values(await values())).toEqual(keys.map(() => 'good'));
});

it('reverts a sibling tree only with --include-siblings', async () => {
  await change({ 'shop/a': '1', 'shop-eu/a': '1' });
  await change({ 'shop/a': '2' });
  await node.run('revert -y --prefix shop');
  await change({ 'shop-eu/a': '2' });
  for (const to of ['', ' --to 1'])
    await expectRefusal(`revert -y --prefix shop${to}`, '--include-siblings');
  await node.run('revert -y --prefix shop --include-siblings');
  expect(await values()).toEqual({ 'shop/a': '1', 'shop-eu/a': '1' });
});

it.each([
  ['c/a', 2],
  ['c/a --to 1', 1],
  ['--prefix c/ --to 2', 2],
  ['--prefix c/ --to 1ms', 3],
  ['--undo 1 --force', 0],
])('shows the target of revert %s', async (words, revision) => {
  for (const step of [{ 'c/a': '1' }, { other: '1' }, { 'c/a': '2' }]) await change(step);
  const { stderr } = await node.run(`revert --dry-run ${words}`);
  const [, shown, time = ''] =
    /reverting to revision (\d+), the state \w+ (.* (UTC|[+-]..:..))\n/.exec(stderr) ?? [];
  const { to_rev, to_time_ms } = JSON.parse(
    (await node.run(`revert --dry-run -j ${words}`)).stdout,
  );
  expect([Number(shown), to_rev]).toEqual([revision, revision]);
  expect(Date.parse(time)).toBe(to_time_ms - (to_time_ms % 1000));
});

it('explains an empty plan', async () => {
  const why = async (words: string) =>
    /nothing to revert: (.*)/.exec((await node.run(`revert -y ${words}`)).stderr)?.[1];
  for (const value of '1211') await change({ 'c/a': value });
  expect(await why('c/a')).toBe('the change did not modify any values');
  expect(await why('c/a --to 4')).toBe('nothing has changed since revision 4');
  expect(await why('--undo 2')).toBe('the values already match revision 1');
  await change({ 'c/earlier': '1' });
  await node.kv.set('c/a', '1', { leaseId: (await node.kv.grantLease(60_000)).id });
  expect(await why('--prefix c/')).toBe('all changed keys were skipped');
  expect(await values()).toEqual({ 'c/a': '1', 'c/earlier': '1' });
});

it('reverts to versions from a backup, and does not mistake the restore for a creation', async () => {
  const directory = mkdtempSync(`${tmpdir()}/mokv-`);
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await node.kv.retention.set('c/', { versions: 5 });
  await change({ 'c/a': '1', 'c/b': '1' });
  await change({ 'c/a': '2' });
  await node.run(`snapshot save ${directory}/backup`);
  expect((await node.run(`snapshot inspect ${directory}/backup`)).stdout).toContain('kept:');
  await node.run(`snapshot restore ${directory}/backup -y`);
  await expectRefusal('revert -y c/b', 'no history for');
  await node.run('revert -y c/a');
  expect(await values()).toEqual({ 'c/a': '1', 'c/b': '1' });
});

it('rejects invalid input', async () => {
  await change({ a: '1' });
  await change({ a: '2' });
  await expectRefusal('revert a', 'requires confirmation');
  await expectRefusal('revert -y', 'missing argument: KEY');
  await expectRefusal('revert -y --prefix= --to 1', 'the prefix is empty');
  await expectRefusal('revert -y a --to 2024-02-30', 'a revision or a time');
  await expectRefusal('revert -y a --to 2999-01-01', 'future');
  await expectRefusal('revert -y a --to 99', '99');
  await expectRefusal('revert -y a --to 1 --if-rev 1', 'was not at revision 1');
});
