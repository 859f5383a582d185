import { describe, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';
import { commandContext } from '../../../test/support/cli/command-run.ts';
import { PastedText } from '../../terminal/paste.ts';
import { joinCommands, maskedWordsOf, splitText } from '../../terminal/shell-words.ts';
import { History } from '../editor/history.ts';
import { rejectShellSyntax } from './shell-syntax.ts';

function verdicts(line: string): Promise<string[]> {
  const commands = maskedWordsOf(splitText(line).commands);
  return Promise.all(
    (['typed', 'script'] as const).map((source) =>
      rejectShellSyntax(commandContext(), commands, source).then(
        () => 'ok',
        (error) => error.code,
      ),
    ),
  );
}

const operators = ['&&', '||', '&', '|', '>', '>>', '<', '2>&1', '&>', '>out', '$(x)', '`x`'];

it.each([
  ...operators.map((operator) => `delete a ${operator} b`),
  'delete a&&get b',
  'delete a& get b',
  "delete 'a'&& get b",
  'delete a|grep b',
  'delete a &',
  'delete a>out',
  'delete a -m why&& get b',
  'delete | cat',
  'delete -qy a && get b',
  'delete -- a > b',
  'delete -y --prefix $(x)',
  '2 mokv -q DEL a && get b',
  'MSET a 1 > out',
  'kv put >out',
  'rename a >out',
  'incr n>/dev/null',
  'set $(cat f)',
  'set a 1 && set b 2',
  'exists a && delete b',
  'user add >out',
])('rejects %s, also when pasted', async (line) => {
  const pasted = new PastedText();
  const shown = pasted.expand(pasted.add(`get x\n${line}`));
  for (const text of [line, shown]) expect(await verdicts(text), text).toEqual(['USAGE', 'USAGE']);
});

it.each([
  'set op &&',
  'set --ttl 1m op >',
  'set k <file',
  'set k $(date)',
  'set k v --if-value || -m >',
  'SETEX op 5 &&',
  'MSET a && b ||',
  'kv put op &',
  'gossip event deploy &&',
  'delete user|a user|b',
  'set a->b 1',
  'get &&',
])('accepts %s only in a script', async (line) => {
  expect(await verdicts(line)).toEqual(['USAGE', 'ok']);
});

it.each([
  'set url http://h/?a=1&b=2',
  'delete /p?a=1&b=2 other',
  'set html <b>x</b>',
  'get user|7',
  'delete a # && get b',
  'delete a; get b',
  `delete '&&' ">" \\| \\$(x)`,
  joinCommands([['delete', ...operators, 'a|b']]),
])('accepts %s', async (line) => {
  expect(await verdicts(line)).toEqual(['ok', 'ok']);
});

it('does not quote operators in the history', async () => {
  const history = await History.open(undefined);
  await history.add(`delete 'a\nb'&&get '>' > c`);
  expect(history.entries).toEqual(['delete "a\\nb"&&get ">" > c']);
});

describe('a script', () => {
  const node = nodeForEachTest();

  it('runs neither a rejected line nor its transaction', async () => {
    const stdin =
      'set op &&\nset > out\nset a 1; delete x && get op\nmulti\nset b 1\ndel x > op\nexec\n';
    expect((await node.run('repl --continue', { stdin })).exit).toBe(2);
    expect((await node.run('list --values')).stdout).toBe('op\t&&\n');
  });
});
