import { describe, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';
import { siblingKeys } from '../../../trees/plan/sibling-trees.ts';

it.each([
  // Columns: prefix, intended keys, the prefix's own keys, sibling keys.
  [
    'c/shop',
    'c/shop/',
    'c/shop c/shop/a c/shop/b:c',
    'c/shop-eu/a c/shopping c/shop.bak/a c/shop:eu/a',
  ],
  [
    'c/shop',
    'c/shoppool c/shopdb/host',
    'c/shopold c/shopdb/port',
    'c/shop/a c/shop-eu/a c/shop.a c/shop-eu.a c/shop_eu_db',
  ],
  ['app', 'app:', 'app:a app:b/c', 'apple:a app2'],
  ['app', 'app.', 'app.a', 'apple.a'],
  ['größe', '', '', 'größer/a'],
  ['flag', '', 'flag_a flagB flag1.json', ''],
  ['app:', '', 'app:a/b app:c:d', ''],
  ['flag_', '', 'flag_a/b', ''],
])('the prefix %s with "%s" owns "%s" but not "%s"', (prefix, ...lists) => {
  const [intended = [], own = [], siblings = []] = lists.map((list) =>
    list.split(' ').filter(Boolean),
  );
  expect(siblingKeys({ prefix, intended, affected: [...own, ...siblings] })).toEqual(siblings);
});

it("owns a key in one of the file's folders, even if no key of the file is stored", () => {
  const reach = { prefix: 'shop', intended: ['shopdb/port'], isFirstUse: true };
  expect(siblingKeys({ ...reach, affected: ['shopdb/host', 'shopping'] })).toEqual(['shopping']);
});

describe('apply', () => {
  const node = nodeForEachTest();

  it('prunes a sibling tree only with --include-siblings', async () => {
    await node.kv.set('shop-eu/pool', '1');
    const run = (line: string) => node.run(`${line} - --prefix shop --prune`, { stdin: 'pool: 2' });
    const stderr = expect.stringContaining(
      'use --prefix shop/; to delete these keys, add --include-siblings',
    );
    expect(await run('apply -y')).toEqual({ exit: 2, stdout: '', stderr });
    expect(await run('diff')).toMatchObject({ exit: 4, stderr });
    expect((await run('apply -y --include-siblings')).stdout).toMatch(
      /^\+ shoppool\n- shop-eu\/pool\n/,
    );
  });

  it('prunes a key that continues the prefix only if the file was applied that way before', async () => {
    const apply = (stdin: string) => node.run('apply - -y --prefix shop --prune', { stdin });
    await node.kv.set('shopping', '1');
    expect(await apply('pool: 2')).toMatchObject({
      exit: 2,
      stderr: expect.stringContaining('would also delete 1 key ("shopping")'),
    });
    await node.kv.delete('shopping');
    await apply('{pool: 2, old: 1}');
    expect((await apply('pool: 3')).stdout).toMatch(/^~ shoppool\n- shopold\n/);
  });
});
