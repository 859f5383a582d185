import { beforeEach, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';

const node = nodeForEachTest({ sharesClient: true });

beforeEach(async () => {
  const sizes = { 'a/1': 7, 'pay/x/1': 93, 'pay/x/2': 93, 'pay/y': 45, payroll: 13 };
  for (const [key, bytes] of Object.entries(sizes)) await node.kv.set(key, 'v'.repeat(bytes));
});

it('lists the folders, largest first, with their quotas and a total', async () => {
  await node.kv.guards.set('pay/', { quotaBytes: 1024 });
  expect((await node.run('du -o table')).stdout).toBe(
    `FOLDER         KEYS  SIZE   RETAINED  QUOTA    USED
pay/           3     250 B  0 B       1.0 KiB  24%
(direct keys)  1     20 B   0 B       -        -
a/             1     10 B   0 B       -        -
(total)        5     280 B  0 B       -        -
`,
  );
  expect((await node.run('du -o name')).stdout).toBe('pay/\na/\n');
  const sizes = { prefix: 'pay/', retained_bytes: 0 };
  expect(JSON.parse((await node.run('du pay -j')).stdout).usage).toEqual([
    { ...sizes, type: 'folder', prefix: 'pay/x/', keys: 2, bytes: 200 },
    { ...sizes, type: 'direct', keys: 1, bytes: 50 },
    { ...sizes, type: 'total', keys: 3, bytes: 250, quota_bytes: 1024, quota_used_bytes: 250 },
  ]);
});

it('sums up the folders beyond the limit', async () => {
  for (const name of 'bcd') await node.kv.set(`${name}/1`, '');
  expect((await node.run('du --limit 1')).stdout).toMatch(
    /^pay\/\t3\t250\t.*\n\(direct keys\)\t1\t20\t.*\n\(4 other folders\)\t4\t19\t.*\n\(total\)\t8\t289\t/,
  );
});

it('shows a folder that has only retained versions', async () => {
  await node.kv.retention.set('a/', { versions: 2 });
  await node.kv.delete('a/1');
  const [{ bytes = 0 } = {}] = await node.kv.retention.list();
  expect((await node.run('du')).stdout).toContain(`a/\t0\t0\t${bytes}\t`);
  expect((await node.run('du a')).stdout).toContain(`(direct keys)\t0\t0\t${bytes}\t`);
  const { entries } = await node.kv.range({}, { delimiter: '/', retainedSizes: true, limit: 1 });
  expect(entries).toEqual([
    { type: 'group', prefix: 'a/', keys: 0, bytes: 0, retainedBytes: bytes },
  ]);
});

it('counts only what the user may read, and says so', async () => {
  expect(await node.runReading(['pay/x/1'], 'du')).toEqual({
    exit: 0,
    stdout: 'pay/\t1\t100\t0\t-\t-\n(total)\t1\t100\t0\t-\t-\n',
    stderr: expect.stringContaining('the sizes may be too low'),
  });
});

it('fails for a name that is not a folder', async () => {
  const stderr = expect.stringContaining('"payroll" is a key, not a folder');
  expect(await node.run('du payroll')).toEqual({ exit: 3, stdout: '', stderr });
});
