import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';
import { runCommand } from '../../../../test/support/cli/command-run.ts';
import { splitText, wordsOf } from '../../../terminal/shell-words.ts';

const node = nodeForEachTest();
const stored = async () => (await node.run('list --values --null')).stdout;
const hintIn = (stderr: string) => /^hint: to undo this write,[^:]* run: (.*)$/m.exec(stderr)?.[1];

/** Runs the suggested pipeline without the environment of the command that printed it. */
async function undo(stderr: string): Promise<void> {
  let stdin: string | undefined;
  for (const line of hintIn(stderr)?.split(' | ') ?? ['no hint']) {
    const [[, ...words] = []] = wordsOf(splitText(line).commands);
    const result = await runCommand(words, stdin === undefined ? { typed: 'y\n' } : { stdin });
    expect(result, line).toMatchObject({ exit: 0 });
    stdin = result.stdout;
  }
}

const etcdExport = JSON.stringify({ kvs: [{ key: btoa('a'), value: btoa('new') }], more: true });

it.each<[string | string[], string]>([
  ['set app/a -q', ''],
  ['set app/a {user:42} -j', ''],
  [['set', 'app/my key', '@/dev/null'], ''],
  [['set', '--', '-a'], ''],
  [['set', 'app/two\nlines/a', '@/dev/null'], ''],
  ['set app/a 2 -m --json', ''],
  ['set app/a @/dev/null --ttl 1h', ''],
  ['copy app/a app/ --overwrite', ''],
  ['rename app/a app/ --overwrite', ''],
  ['apply - --prefix app/', 'a: &Co Ltd\nnew: 1\n'],
  ['apply - --prefix app/ --prune -y', etcdExport],
  ['import - -m --json', '{"key":"app/a","value":"new"}\n'],
  ['txn', 'then:\n- op: set\n  key: app/a\n  value: &Co Ltd\n- op: delete\n  key: app/b\n'],
  ['batch', 'set app/a {"n":1}\nset app/b {"n":2}\n'],
  [['repl', '-c', 'cd app; set a {n:1}'], ''],
])('names the command that undoes "%s"', async (line, stdin) => {
  for (const key of ['-a', 'app/', 'app/a', 'app/b', 'app/my key', 'app/two\nlines/a'])
    await node.kv.set(key, `old ${key}`);
  const before = await stored();
  const { exit, stderr } = await node.run(line, { stdin });
  expect(exit, stderr).toBe(0);
  expect(await stored()).not.toBe(before);
  await node.kv.set('app/later', '1');
  await undo(stderr);
  await node.kv.delete('app/later');
  expect(await stored()).toBe(before);
});

it.each(['old', ''])('restores the value %j of a key that expires', async (value) => {
  await node.kv.set('a', value, { ttlMs: 3_600_000 });
  await undo((await node.run('set a {n:1} --keep-ttl')).stderr);
  const item = await node.kv.get('a');
  expect([Buffer.from(item.value).toString(), item.expiresAtMs]).toEqual([
    value,
    expect.any(Number),
  ]);
});

it.each([
  ['', '--ttl 1h'],
  ['', '--lease LEASE'],
  ['--ttl 30d', ''],
  ['--ttl 30d', '--ttl 1h'],
  ['--lease LEASE', '--ttl 1h'],
  ['--lease LEASE --ttl 30d', ''],
])('restores the expiry of a key that was set with %j, and then with %j', async (first, second) => {
  const lease = (await node.run('lease grant 1h')).stdout.trim();
  const set = (value: string, flags: string) =>
    node.run(`set a ${value} ${flags.replace('LEASE', lease)}`.trim());
  const expiry = async () => {
    const { leaseId, remainingMs = Number.NaN } = await node.kv.get('a');
    return { leaseId, days: Math.round(remainingMs / 86_400_000) };
  };
  await set('old', first);
  const before = await expiry();
  const { stderr } = await set('{n:1}', second);
  expect(await expiry()).not.toEqual(before);
  await undo(stderr);
  expect(await expiry()).toEqual(before);
});

it('says which keys a revert would skip', async () => {
  await node.kv.set('app/a', 'old', { ttlMs: 3_600_000 });
  const { stderr } = await node.run('apply - --prefix app/', { stdin: 'a: &Co Ltd\n' });
  expect(stderr).toContain('except for keys with a TTL or lease, run: mokv revert');
});

it('undoes the earlier lines of a batch that fails', async () => {
  await node.kv.set('a', 'old');
  const { exit, stderr } = await node.run('batch', { stdin: 'set a {"n":1}\nbogus\n' });
  expect(exit).toBe(2);
  await undo(stderr);
  expect((await node.run('get a')).stdout).toBe('old');
});

it('works for a user who can read only the folder', async () => {
  await node.kv.set('app/a', 'old');
  await node.permitReading(['app/']);
  await undo((await node.run('batch', { stdin: 'set app/a {"n":1}\n' })).stderr);
  expect((await node.run('get app/a')).stdout).toBe('old');
});

it.each([
  ['there is no warning', 'set a 2'],
  ['the key is new', 'set b {n:1}'],
  ['the value is the same', 'set a {n:0}'],
  ['-q hides the warning', 'set a {n:1} -q'],
  ['nothing is written', 'apply - --dry-run'],
])('is omitted if %s', async (_, line) => {
  await node.kv.set('a', '{n:0}');
  const { exit, stderr } = await node.run(line, { stdin: 'a: &Co Ltd\n' });
  expect([exit, hintIn(stderr)]).toEqual([0, undefined]);
});

it('does not fail a write whose previous value the user cannot read', async () => {
  await node.kv.set('a', 'old');
  const { exit, stderr } = await node.runReading([], 'set a {n:1}');
  expect([exit, hintIn(stderr)]).toEqual([0, undefined]);
});
