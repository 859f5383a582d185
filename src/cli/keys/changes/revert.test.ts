import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';

const node = nodeForEachTest();

/** Makes one revision. null deletes a key. */
async function change(values: Readonly<Record<string, string | null>>): Promise<number> {
  const success = Object.entries(values).map(([key, value]) =>
    value === null ? ({ type: 'delete', key } as const) : ({ type: 'set', key, value } as const),
  );
  return (await node.kv.txn({ success })).revision;
}

async function values(): Promise<Record<string, string>> {
  const all: Record<string, string> = {};
  for await (const [key, value] of node.kv.text().entries()) all[key] = value;
  return all;
}

async function expectRefusal(line: string, reason: string): Promise<void> {
  const before = await node.kv.count({});
  const { exit, stderr } = await node.run(line);
  expect(stderr, line).toContain(reason);
  expect(exit, line).not.toBe(0);
  expect(await node.kv.count({})).toEqual(before);
}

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

  it('puts a prefix back at one revision, which can be undone', async () => {
    const bad = await badChange();
    await change({ other: 'x' });
    await revert(`--prefix c/ --to ${bad - 1} -m sorry`);
    expect(await values()).toEqual({ 'c/a': '1', 'c/b': '1', other: 'x' });
    expect((await node.kv.get('c/b')).author?.note).toBe('sorry');
    await revert('--prefix c/');
    expect(await values()).toEqual({ 'c/a': '2', 'c/c': '2', other: 'x' });
  });

  it('discards later changes only by force', async () => {
    const bad = await badChange();
    await change({ 'c/a': '3', 'c/d': '3' });
    expect(await revert(`--prefix c/ --undo ${bad}`)).toMatchObject({
      exit: 4,
      stdout: '',
      stderr: expect.stringContaining('would discard later changes of "c/a"'),
    });
    await revert(`--prefix c/ --undo ${bad} --force`);
    expect(await values()).toEqual({ 'c/a': '1', 'c/b': '1', 'c/d': '3' });
  });

  it('neither revives, overwrites nor deletes a key that expires', async () => {
    await badChange();
    const { id: leaseId } = await node.kv.grantLease(60_000);
    await node.kv.set('c/lock', '', { leaseId });
    const { revision } = await node.kv.set('c/ttl', '', { ttlMs: 60_000 });
    await change({ 'c/lock': null, 'c/ttl': null, 'c/c': '3' });
    await node.kv.set('c/a', 'alive', { ttlMs: 60_000 });
    await node.kv.set('c/new', 'alive', { leaseId });
    const { stderr } = await revert(`--prefix c/ --to ${revision} -q`);
    expect(await values()).toEqual({ 'c/a': 'alive', 'c/c': '2', 'c/new': 'alive' });
    expect(stderr).toMatch(/"c\/a" has a time to live.*"c\/new" has a lease.*"c\/ttl" had a time/s);
    await expectRefusal('revert -y c/a', 'has a time to live');
  });
});

it('asks, and undoes a revision that wrote a key twice', async () => {
  await change({ a: '1' });
  const sets = ['a', 'a', 'b'].map((key, at) => ({ type: 'set', key, value: `x${at}` }) as const);
  const { revision } = await node.kv.txn({ success: sets });
  const line = `revert --undo ${revision}`;
  expect(await node.run(line, { typed: 'n\n' })).toMatchObject({ exit: 9, stdout: '~ a\n- b\n' });
  await node.run(line, { typed: 'y\n' });
  expect(await values()).toEqual({ a: '1' });
});

it('refuses to undo what it knows only a part of', async () => {
  await node.kv.retention.set('c/', { versions: 2 });
  await change({ 'c/a': '1', 'c/b': '1', x: '1' });
  const bad = await change({ 'c/a': '2', 'c/b': '2', x: '2' });
  for (const value of '345') await change({ 'c/b': value });
  await node.forgetHistory();
  await expectRefusal(`revert -y --undo ${bad}`, 'no longer known which keys');
  await expectRefusal(`revert -y --undo ${bad} --prefix c/ --force`, '"c/b"');
  await expectRefusal(`revert -y --to ${bad} --prefix c/`, '"c/b"');
  await expectRefusal('revert -y x', 'no change of "x" is known');
});

it('refuses a range with keys that the user may not read', async () => {
  const bad = await change({ 'c,d/a': '1', secret: '1' });
  const stdin =
    'p, root, cluster, admin\np, root, cluster, observe\np, root, *, produce\np, root, "c,d/*", consume\n';
  expect(await node.run('acl policy set -', { stdin })).toMatchObject({ exit: 0 });
  await expectRefusal(`revert -y --undo ${bad}`, 'read only part of the keys');
  await expectRefusal('revert -y --prefix c', 'read only part of the keys');
  await node.run(`revert -y --undo ${bad} --prefix c,d/`);
  expect(await values()).toEqual({});
});

it('does not delete a key that kept versions lack because it had a lease', async () => {
  await node.kv.retention.set('c/', { versions: 5 });
  const { id: leaseId } = await node.kv.grantLease(60_000);
  const { revision } = await node.kv.set('c/a', 'leased', { leaseId });
  await change({ 'c/a': 'lasting' });
  await node.forgetHistory();
  expect((await node.run(`revert -y --prefix c/ --to ${revision}`)).stderr).toContain(
    'had a lease',
  );
  expect(await values()).toEqual({ 'c/a': 'lasting' });
});

it('goes back to the versions of a backup, and does not take its restore for a creation', async () => {
  const directory = mkdtempSync(`${tmpdir()}/mokv-`);
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await node.kv.retention.set('c/', { versions: 5 });
  await change({ 'c/a': '1', 'c/b': '1' });
  await change({ 'c/a': '2' });
  await node.run(`snapshot save ${directory}/backup`);
  expect((await node.run(`snapshot inspect ${directory}/backup`)).stdout).toContain('kept:');
  await node.run(`snapshot restore ${directory}/backup -y`);
  await expectRefusal('revert -y c/b', 'it is not known');
  await node.run('revert -y c/a');
  expect(await values()).toEqual({ 'c/a': '1', 'c/b': '1' });
});

it('refuses bad input', async () => {
  await change({ a: '1' });
  await change({ a: '2' });
  await expectRefusal('revert a', 'needs a yes');
  await expectRefusal('revert -y', 'there is no key');
  await expectRefusal('revert -y --prefix= --to 1', 'the prefix is empty');
  await expectRefusal('revert -y a --to 2024-02-30', 'a revision, or a time');
  await expectRefusal('revert -y a --to 2999-01-01', 'future');
  await expectRefusal('revert -y a --to 99', '99');
  await expectRefusal('revert -y a --to 1 --if-rev 1', 'was not at revision 1');
});
