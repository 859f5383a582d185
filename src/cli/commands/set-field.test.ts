import { beforeEach, expect, it } from 'vitest';
import { nodeForFile } from '../../../test/support/cli/command-node.ts';

const node = nodeForFile();
const original = '# shop\ndb:\n  pool: 5 # per node\n  password: hunter2\n';
const stored = async (key = 'app'): Promise<string> =>
  Buffer.from((await node.kv.get(key)).value).toString();

beforeEach(async () => {
  await node.kv.set('app', original);
});

it('reads a field of several keys, and of an earlier revision', async () => {
  const { revision } = await node.kv.set('other', '{"db": {}}');
  await node.run('set app --field db.pool 20');
  expect((await node.run(`get app --field db.pool --rev ${revision}`)).stdout).toBe('5');
  expect(await node.run('get other app --field db.pool')).toEqual({
    exit: 3,
    stdout: 'app\t20\n',
    stderr: 'mokv: field "db.pool" of "other" not found\n',
  });
  const { stdout } = await node.run('get other --field db.pool --default 1 -j');
  expect(JSON.parse(stdout)).toMatchObject({ key: 'other', value: '1' });
});

it.each([
  ['get app --field db.pol', 3, 'did you mean --field db.pool?'],
  ['get --prefix a --field db.password', 2, '--prefix'],
  ['set app --field db.size 1', 3, '--if-absent'],
  ['set app --field cache.size 1 --if-absent', 3, 'add its parent first'],
  ['set app --field version 3.10 --if-absent', 2, 'a number or a string'],
  ['set app .db.pool 3', 2, 'mokv set app --field FIELD VALUE'],
  ['set app db.password hunter2', 2, '--field'],
  ['set none --field a 1 --if-absent', 3, 'key "none" not found'],
  ['set app --field db.pool hunter2', 2, 'mokv edit app'],
  ['set app --field db.pool 1 --if-absent', 4, 'already exists'],
  ['set app --field db.password x --if-value hunter3', 4, 'different value'],
  ['set app --field db.pool 1 --if-rev 999999', 4, 'is at revision'],
  ['set app --field db.pool 1 --request-id a', 2, '--request-id'],
  ['set app --field db.password ••••', 2, 'in place of a secret'],
  ['set app --field db.password -', 2, '--allow-empty'],
  ['set app --field db.password --base64 /w==', 2, 'UTF-8'],
  ['set app --field db.password=hunter2', 2, 'separate argument'],
  ['set app --field db.password hunter2 x --if-value hunter2', 2, "'THE VALUE'"],
])('%s exits with %d and changes nothing', async (line, code, message) => {
  const { exit, stderr } = await node.run(line, { stdin: '' });
  expect([exit, stderr]).toEqual([code, expect.stringContaining(message)]);
  expect(stderr).not.toContain('hunter');
  expect(await stored()).toBe(original);
});

it.each([
  ['a', 'x\n', 'x'],
  ['a', 'x\r\n', 'x'],
  ['a', 'x\ny\n', 'x\ny\n'],
  ['a\n', 'x\n', 'x\n'],
])('replaces %j with the piped %j as %j', async (old, stdin, stored) => {
  await node.kv.set('doc', JSON.stringify({ host: old }));
  await node.run('set doc --field host', { stdin });
  expect((await node.run('get doc --field host')).stdout).toBe(stored);
});

it('applies --if-value and --prev to the field', async () => {
  const { stdout } = await node.run('set app --field db.pool 20 --if-value 5 --prev');
  expect([stdout, await stored()]).toEqual(['5', original.replace('5', '20')]);
});

it("keeps the key's TTL, lease and type", async () => {
  const { id: leaseId } = await node.kv.grantLease(3_600_000);
  await node.kv.set('leased', 'a: 1', { leaseId });
  await node.kv.set('app', 'a: 1', { ttlMs: 3_600_000, valueType: 'binary' });
  const { expiresAtMs } = await node.kv.get('app');
  for (const key of ['app', 'leased']) await node.run(`set ${key} --field a 2`);
  const value = Buffer.from('a: 2');
  expect(await node.kv.get('app')).toMatchObject({ value, expiresAtMs, valueType: 'binary' });
  expect(await node.kv.get('leased')).toMatchObject({ value, leaseId });
});

it('loses no concurrent change', async () => {
  await node.kv.set('app', '{}');
  const entries = Array.from({ length: 25 }, (_, at) => [`f${at}`, at] as const);
  await Promise.all(
    entries.map(([name, at]) => node.run(`set app --field ${name} ${at} --if-absent --timeout 1m`)),
  );
  expect(JSON.parse(await stored())).toEqual(Object.fromEntries(entries));
});

it('lets one of several writers with the same --if-rev succeed', async () => {
  const { modRevision } = await node.kv.get('app');
  const lines = [1, 2, 3].map((pool) => `set app --field db.pool ${pool} --if-rev ${modRevision}`);
  const results = await Promise.all(lines.map((line) => node.run(line)));
  expect(results.map(({ exit }) => exit).sort()).toEqual([0, 4, 4]);
});

it.each([
  ['app', 'd', ['db.']],
  ['app', 'db.p', ['db.pool', 'db.password']],
  ['secret', 'd', []],
])('completes the fields of %s after %j', async (key, typed, words) => {
  await node.kv.set('secret', original);
  const { stdout } = await node.run(['__complete', '--', 'set', key, '--field', typed]);
  expect(stdout.match(/^db\.\w*/gm) ?? []).toEqual(words);
  expect(stdout).not.toContain('hunter');
});
