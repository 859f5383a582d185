import { beforeEach, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest();
const keys = (): string[] => [...cluster.store.items.keys()];
const meta = async (key: string) => JSON.parse((await cluster.run(`get ${key} --meta -j`)).stdout);

beforeEach(() => cluster.setKeys({ 'a/x': '1', 'a/y/z': '2', ab: '' }));

/** Simulates a concurrent write between planning and the transaction. */
function comeBetween(values: Readonly<Record<string, string>>): void {
  cluster.beforeEachCall(() => {
    if (cluster.calls.at(-1) === 'txn') cluster.setKeys(values);
  });
}

it('copies a folder at one revision, and is a no-op when repeated', async () => {
  expect(await cluster.run('copy -r a b')).toEqual({
    exit: 0,
    stdout: '+ b/x\n+ b/y/z\n2 created, 0 updated, 0 deleted, 0 unchanged, rev 4\n',
    stderr: '',
  });
  expect(JSON.parse((await cluster.run('copy -r a b -j')).stdout)).toMatchObject({
    changes: [],
    unchanged: 2,
  });
});

it('replaces and deletes the keys shown by diff, after confirmation', async () => {
  cluster.setKeys({ 'b/x': '0', 'b/old': '' });
  const plan = '~ b/x\t"0" -> "1"\n+ b/y/z\t"2"\n- b/old\t""\n';
  const line = 'copy -r a b --overwrite --prune --color never';
  expect(await cluster.run(line, { typed: 'n\n', isTerminal: true })).toEqual({
    exit: 9,
    stdout: plan,
    stderr: expect.stringContaining('Replace 1 key and delete 1 under "b/"?'),
  });
  expect(await cluster.run('diff -r a b')).toMatchObject({
    exit: 4,
    stdout: expect.stringContaining(plan),
  });
  await cluster.run(line, { typed: 'y\n' });
  expect((await cluster.run('diff -r a b')).exit).toBe(0);
});

it.each([
  ['copy -r a b', 4, 'would replace 1 key ("b/x")'],
  ['copy -r a c/*', 2, 'is a pattern'],
  ['copy -r a a/y', 2, 'overlap'],
  ['rename -r a/y a -y', 2, 'overlap'],
  ['copy -r  b', 2, 'prefixes cannot be empty'],
  ['copy -r none b --prune -y', 3, 'no keys found under "none/"'],
  ['diff -r none nothing', 3, 'no keys found under'],
  ['rename -r a c', 2, 'requires confirmation'],
  ['rename -r a c --dry-run', 0, ''],
  ['rename a/x c --dry-run', 2, '--dry-run requires -r'],
  ['copy a/x c --to-context prod', 2, '--to-context requires -r'],
  ['copy -r a c --if-rev 1', 2, 'cannot be used with -r'],
  ['copy a c', 3, '"a/" is a folder; try: mokv copy -r a/ c'],
])('%s writes nothing', async (line, exit, message) => {
  cluster.setKeys({ 'b/x': '0' });
  expect(await cluster.run(line)).toMatchObject({ exit, stderr: expect.stringContaining(message) });
  expect(cluster.calls).not.toContain('txn');
});

it.each(['a/x', 'b/x', 'b/y/z'])('moves nothing if %s is modified concurrently', async (key) => {
  cluster.setKeys({ 'b/x': '1' });
  comeBetween({ [key]: 'theirs' });
  expect(await cluster.run('rename -r a b -y')).toMatchObject({
    exit: 4,
    stderr: expect.stringContaining(`"${key}" was modified concurrently; no changes were applied`),
  });
  expect((await meta(key)).value).toBe('theirs');
  expect(keys()).toContain('a/y/z');
});

it('skips and reports a key created concurrently', async () => {
  comeBetween({ 'a/new': '' });
  expect((await cluster.run('rename -r a b -y')).stderr).toContain(
    '("a/new") created during the rename',
  );
  expect(keys()).toEqual(['a/new', 'ab', 'b/x', 'b/y/z']);
});

it('never moves, replaces, prunes or exports a leased key', async () => {
  const lease = (await cluster.run('lease grant 1h')).stdout.trim();
  await cluster.run(`set a/x 1 --lease ${lease}`);
  expect((await cluster.run('export a/ -o yaml')).stdout).toBe('"y":\n  z: 2\n');
  expect((await cluster.run('rename -r a b -y')).stderr).toContain('("a/x") skipped');
  await cluster.run('copy -r b a --prune -y');
  expect(keys()).toEqual(['a/x', 'a/y/z', 'ab', 'b/y/z']);
  cluster.setKeys({ 'b/x': '' });
  expect((await cluster.run('copy -r b a --overwrite -y')).stderr).toContain('attached to a lease');
});

it('warns that a large tree needs several revisions, and resumes after a conflict', async () => {
  cluster.setKeys({ 'a/x': 'x'.repeat(2 ** 20), 'a/y/z': 'z'.repeat(2 ** 20) });
  comeBetween({ 'b/y/z': 'theirs' });
  expect((await cluster.run('rename -r a b -y')).stderr).toMatch(
    /needs 2 revisions.*1 of 4 changes were applied/s,
  );
  expect(keys()).toEqual(['a/x', 'a/y/z', 'ab', 'b/x', 'b/y/z']);
  comeBetween({});
  await cluster.run('rename -r a b -y --overwrite');
  expect(keys()).toEqual(['ab', 'b/x', 'b/y/z']);
});
