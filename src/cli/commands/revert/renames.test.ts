import { beforeEach, describe, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';
import { revertHelpers } from '../../../../test/support/cli/revert-helpers.ts';
import { markAsRename } from '../../../shared/keys/changeset.ts';

const node = nodeForEachTest({ sharesClient: true });
const { change, values, expectRefusal, followHint } = revertHelpers(node);

const refusal = '[partial-rename]';

describe('the rename of a tree', () => {
  const shop = { 'shop/a': '1', 'shop/b': '1' };
  beforeEach(async () => {
    for (const prefix of ['shop/', 'store/']) await node.kv.retention.set(prefix, { versions: 5 });
    await change(shop);
    await node.run('rename -r shop/ store/ -y');
  });

  it('is not half undone, and the hint undoes all of it', async () => {
    await expectRefusal('revert -y store/a', refusal);
    await expectRefusal('revert -y --prefix store/ --undo 2', refusal);
    await followHint(await expectRefusal('revert -y --prefix store/', refusal));
    expect(await values()).toEqual(shop);
  });

  it.each(['', ' --to 1'])('is undone in two steps from retained versions%s', async (to) => {
    await node.forgetHistory();
    const line = `revert -y --prefix store/${to}`;
    await followHint(await expectRefusal(line, refusal), '.*first restore the original keys');
    await node.run(line);
    expect(await values()).toEqual(shop);
  });

  it('is undone key by key, even if the values are equal', async () => {
    await node.run('revert -y shop/a');
    await expectRefusal('revert -y store/b', refusal);
    await node.run('revert -y store/a');
    expect(await values()).toEqual({ 'shop/a': '1', 'store/b': '1' });
  });

  it('is half undone by --force, with a hint to restore the rest', async () => {
    const { stderr } = await node.run('revert -yq --prefix store/ --force');
    expect(await values()).toEqual({});
    await followHint(stderr);
    expect(await values()).toEqual(shop);
  });

  it('is not half undone by a user who cannot read the old names, which stay hidden', async () => {
    const { exit, stderr } = await node.runReading(['store/'], 'revert -y --prefix store/');
    expect([exit, stderr]).toEqual([2, expect.stringContaining(refusal)]);
    expect(stderr).not.toContain('shop');
  });
});

it.each([
  ['c/new', []],
  ['c/new --to 1', []],
  ['c/new --to 1', ['set c/new edited']],
  ['--prefix c/ --to 1', ['rename c/new c/newer']],
])('revert %s does not delete the only name of a key, after %j', async (words, lines) => {
  for (const line of ['set old 1', 'rename old c/new', ...lines]) await node.run(line);
  await followHint(await expectRefusal(`revert -y ${words}`, refusal));
  expect((await values()).old).toBe('1');
});

it('does not discard the value that a rename wrote over another key', async () => {
  await change({ next: '2', live: '1' });
  await node.run('rename next live --overwrite');
  await expectRefusal('revert -y live', refusal);
  await change({ live: '3' });
  expect(await node.run('revert -y live --to 1')).toMatchObject({ exit: 0 });
});

it.each(['', ' --to 1'])('reverts both halves for a user who reads only them%s', async (to) => {
  await change({ 'c/a': '1' });
  await node.run('rename c/a c/b');
  await node.runReading(['c/'], `revert -y --prefix c/${to}`);
  expect(await values()).toEqual({ 'c/a': '1' });
});

it('does not delete keys that were renamed from another cluster', async () => {
  await node.kv.set('c/a', '1', { changeset: markAsRename(await node.kv.newChangeset()) });
  await expectRefusal('revert -y --prefix c/', 'another cluster');
});

it.each([undefined, '1-x-mv'])('infers no rename from equal values (%s)', async (changeset) => {
  await change({ 'a/on': 'true' });
  const set = { type: 'set', key: 'b/on', value: 'true' } as const;
  await node.kv.txn({ success: [set, { type: 'delete', key: 'a/on' }] }, { changeset });
  expect(await node.run('revert -y --prefix b/')).toMatchObject({
    exit: 0,
    stderr: expect.stringContaining('also changed 1 key ("a/on")'),
  });
});
