import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';

const node = nodeForEachTest({ sharesClient: true });
const warning = 'permission to read only some of the keys';

it.each([
  ['export app/', 0],
  ['export app/ -o yaml -q', 0],
  ['count app/', 0],
  ['list app/', 0],
  ['get --prefix app/', 0],
  ['history --prefix app/', 0],
  ['delete --match app/*/x -y', 0],
  ['ttl --prefix app/ --set 1h -y', 0],
  ['revert --prefix app/ -y', 5],
])('%s reports partial permissions, even if no key is hidden', async (line, exit) => {
  await node.kv.set('app/web/port', '80');
  const options = { isTerminal: /^(list|history)/.test(line) };
  const partial = await node.runReading(['app/web/', 'qa/'], line, options);
  expect(partial).toMatchObject({ exit, stderr: expect.stringContaining(warning) });
  expect((await node.runReading(['app/', 'qa/'], line, options)).stderr).not.toContain(warning);
});
