import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';
import { isLongRun } from '../../../../test/support/run-length.ts';

const node = nodeForEachTest({ sharesClient: true });

// A prefix takes several revisions only above the retention limit, but a pattern does above one transaction.
const [size, selection] = isLongRun ? [10_001, '--prefix c/'] : [300, '--match c/?*'];

it('undoes a deletion of several revisions from retained versions, and then that revert', async () => {
  await node.kv.retention.set('c/', { versions: 5 });
  const items = Array.from({ length: size }, (_, at) => ({ key: `c/${at}`, value: 'old' }));
  await node.kv.import(items);
  const before = await node.kv.count({});
  const { stderr } = await node.run(`delete ${selection} -y`);
  if (isLongRun) expect(stderr).toContain('multiple revisions');
  expect((await node.kv.count({})).revision).toBeGreaterThan(before.revision + 1);
  await node.forgetHistory();
  for (const count of [size, 0]) {
    expect(await node.run('revert -yq --prefix c/')).toMatchObject({ exit: 0 });
    expect(await node.kv.count({})).toMatchObject({ count });
  }
});
