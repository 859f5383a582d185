import { describe, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../../test/support/cli/command-node.ts';

describe('apply', () => {
  const node = nodeForEachTest({ sharesClient: true });

  it('prunes a sibling tree only with --include-siblings', async () => {
    await node.kv.set('shop-eu/pool', '1');
    const run = (line: string) => node.run(`${line} - --prefix shop --prune`, { stdin: 'pool: 2' });
    const stderr = expect.stringContaining(
      'use --prefix shop/; to delete these keys, add --include-siblings',
    );
    expect(await run('apply -y')).toMatchObject({ exit: 2, stderr });
    expect(await run('diff')).toMatchObject({ exit: 4, stderr });
    expect((await run('apply -y --include-siblings')).stdout).toMatch(
      /^\+ shoppool\n- shop-eu\/pool\n/,
    );
  });

  it('keeps sibling trees after a first apply without --prune', async () => {
    for (const key of ['shop/pool', 'shop-eu/pool']) await node.kv.set(key, '1');
    await node.run('apply - --prefix shop', { stdin: 'pool: 2' });
    expect(await node.run('apply - -y --prefix shop --prune', { stdin: 'pool: 2' })).toMatchObject({
      exit: 2,
      stderr: expect.stringContaining('2 keys ("shop-eu/pool", "shop/pool") [sibling-tree]'),
    });
  });

  it.each([
    ['{db: {host: a}, web: {port: 1}}', 'db: {host: a}', 'shopweb/port'],
    ['web: {port: 1}', 'www: {port: 1}', 'shopweb/port'],
    ['old: 1', 'new: 1', 'shopold'],
  ])('after %j, %j prunes %s with a warning', async (before, stdin, key) => {
    await node.run('apply - --prefix shop', { stdin: before });
    expect(await node.run('apply - -yq --prefix shop --prune', { stdin })).toMatchObject({
      exit: 0,
      stderr: expect.stringContaining('[ambiguous-prefix]'),
    });
    expect(await node.kv.find(key)).toBeUndefined();
  });
});
