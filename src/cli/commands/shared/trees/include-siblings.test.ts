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
