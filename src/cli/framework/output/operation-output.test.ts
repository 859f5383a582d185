import { expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest();

it.each([
  ['batch', 'delete a\ndelete b\n', 'mokv: line 2: key "b" did not exist\n'],
  ['txn', 'then: [{op: delete, key: a}, {op: delete, key: b}]', 'mokv: key "b" did not exist\n'],
])('%s reports that a key to delete did not exist', async (name, stdin, stderr) => {
  cluster.setKeys({ a: '1' });
  expect(await cluster.run(name, { stdin })).toMatchObject({ exit: 0, stderr });
});

it('a REPL transaction reports which operation failed', async () => {
  const { stdout } = await cluster.run('repl', {
    stdin: '.mode json; multi; ttl a --set 1m; exec',
  });
  expect(JSON.parse(stdout)).toMatchObject({ op: 'touch', error: { code: 'NOT_FOUND' } });
});
