import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';

const node = nodeForEachTest({ sharesClient: true });
const warning = 'permission to read only some of the keys';

it.each([
  ['export app/', 5],
  ['export app/ -o yaml -q --allow-partial', 0],
  ['exists --match app/*/url', 5],
  ['exists --match app/*/url --allow-partial', 3],
  ['count app/', 0],
  ['list app/', 0],
  ['ls app/', 0],
  ['ttl --prefix app/', 0],
  ['lock --list app/', 0],
  ['watch app/ --initial --count 1', 0],
  ['get --prefix app/', 0],
  ['history --prefix app/', 0],
  ['delete --match app/*/x -y', 5],
  ['ttl --prefix app/ --set 1h -y', 5],
  ['revert --prefix app/ -y', 5],
])('%s reports partial permissions, even if no key is hidden', async (line, exit) => {
  await node.kv.set('app/web/port', '80');
  const partial = await node.runReading(['app/web/', 'qa/'], line);
  expect(partial).toMatchObject({ exit, stderr: expect.stringContaining(warning) });
  expect((await node.runReading(['app/', 'qa/'], line)).stderr).not.toContain(warning);
});

it('a partial export can be imported, but not used for pruning', async () => {
  for (const key of ['app/web/port', 'app/db', 'qa/app/db']) await node.kv.set(key, '1');
  const { stdout: stdin } = await node.runReading(['app/web/'], 'export app/ --allow-partial');
  expect(await node.run('apply - --prefix qa/ --prune -y', { stdin })).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('[partial-export]'),
  });
  expect(await node.run('import - --prefix qa/', { stdin })).toMatchObject({ exit: 0 });
  expect((await node.run('list qa/')).stdout).toBe('qa/app/db\nqa/app/web/port\n');
});

it('exists succeeds silently if a readable key matches', async () => {
  await node.kv.set('app/web/port', '80');
  const result = await node.runReading(['app/web/'], 'exists --prefix app/');
  expect(result).toMatchObject({ exit: 0, stderr: '' });
});
