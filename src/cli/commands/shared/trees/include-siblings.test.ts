import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../../test/support/cli/command-node.ts';

const node = nodeForEachTest({ sharesClient: true });

it.each([
  ['writes', 'pool: 2', '', '+ shoppool\n'],
  ['writes', ':pool: 2', '', '+ shop:pool\n'],
  ['deletes', '/pool: 1', ' --prune', '- shop-eu/pool\n'],
])('apply %s outside the folder only with --include-siblings: %j', async (_, stdin, flag, plan) => {
  for (const key of ['shop/pool', 'shop-eu/pool']) await node.kv.set(key, '1');
  const run = (line: string) => node.run(`${line} - --prefix shop${flag}`, { stdin });
  const stderr = expect.stringMatching(
    /1 key .* outside "shop\/" \[ambiguous-prefix\]\n.*its separator;.*--include-siblings/,
  );
  expect(await run('apply -yq')).toMatchObject({ exit: 2, stderr });
  expect(await run('diff')).toMatchObject({ exit: 4, stderr });
  expect((await run('apply -y --include-siblings')).stdout).toContain(plan);
});

it.each([
  ['shop', '/new: 1', ['shop', 'shop/old']],
  ['app:', 'new: 1', ['app:a/b', 'app:c']],
  ['flag_', 'new: 1', ['flag_a/b']],
])('the prefix %s needs no flag to write %j and prune %j', async (prefix, stdin, keys) => {
  for (const key of keys) await node.kv.set(key, '1');
  const { stdout } = await node.run(`apply - -y --prune --prefix ${prefix}`, { stdin });
  expect(stdout).toContain(`1 created, 0 updated, ${keys.length} deleted`);
});

it('import writes nothing if only the last key of a large file is outside the folder', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'mokv-siblings-'));
  const file = join(directory.path, 'keys.ndjson');
  const keys = [...Array.from({ length: 1500 }, (_, at) => `/${at}`), 'ping'];
  await writeFile(file, keys.map((key) => `{"key":"${key}","value":"1"}\n`).join(''));
  const stderr = expect.stringContaining('[ambiguous-prefix]');
  expect(await node.run(`import ${file} --prefix shop`)).toMatchObject({ exit: 2, stderr });
  expect((await node.run('count')).stdout).toBe('0\n');
});

it('revert changes keys outside the folder only with --include-siblings', async () => {
  for (const key of ['shop/a', 'shopping']) await node.kv.set(key, '1');
  expect((await node.run('revert -y --prefix shop')).exit).toBe(2);
  expect((await node.run('revert -y --prefix shop --include-siblings')).exit).toBe(0);
  expect((await node.run('revert -y --prefix shop --undo 1')).stdout).toContain('- shop/a\n');
});
