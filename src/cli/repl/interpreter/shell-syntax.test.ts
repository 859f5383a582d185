import { describe, expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import {
  joinCommands,
  joinLines,
  maskedWordsOf,
  splitText,
} from '../../../terminal/shell-words.ts';
import { checkShellSyntax } from './shell-syntax.ts';

/** Returns the check that refuses the line in strict mode, when it is typed and in a script. */
function verdicts(line: string): Promise<string[]> {
  const commands = maskedWordsOf(splitText(line).commands);
  const context = commandContext([], { environment: { strict: 'true' } });
  return Promise.all(
    (['typed', 'script'] as const).map((source) =>
      checkShellSyntax(context, commands, source).then(
        () => 'ok',
        (error) => error.metadata.check,
      ),
    ),
  );
}

const standalone = ['&&', '||', '&', '|', '>', '>>', '<', '&>', '2>'];
const attached = ['2>&1', '>out', '$(x)', '`x`'];
const operators = [...standalone, ...attached];

it.each([
  ...[
    ...standalone.map((operator) => `delete a ${operator} b`),
    'delete a&&get b',
    'delete a& get b',
    "delete 'a'&& get b",
    'delete a -m why&& get b',
    'delete | cat',
    'delete -qy a && get b',
    'delete -- a > b',
    '2 mokv -q DEL a && get b',
  ].map((line) => [line, 'shell-operator']),
  ...[
    ...attached.map((operator) => `delete a ${operator} b`),
    'delete job& other',
    'delete a|grep b',
    'delete a &',
    'delete a>out',
    'delete -y --prefix $(x)',
    'MSET a 1 > out',
    'kv put >out',
    'rename a >out',
    'incr n>/dev/null',
    'set $(cat f)',
    'set a 1 && set b 2',
    'exists a && delete b',
    'user add >out',
  ].map((line) => [line, 'shell-syntax']),
])('reports %s as %s, also as the history file joins it', async (line, check) => {
  const shown = joinLines(`get x\n${line}`);
  for (const text of [line, shown]) expect(await verdicts(text), text).toEqual([check, check]);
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
  expect(await verdicts(line)).toEqual(['shell-syntax', 'ok']);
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

it('does not quote operators in the history file', () => {
  expect(joinLines(`delete 'a\nb'&&get '>' > c`)).toBe('delete "a\\nb"&&get ">" > c');
});

describe('a script', () => {
  const node = nodeForEachTest();

  it('accepts keys that look like shell syntax, with a warning', async () => {
    const stdin = 'set job& 1\nset job| 2\nset other 3\ndelete job| other -q\n';
    const { exit, stderr } = await node.run('repl', { stdin });
    expect([exit, stderr.match(/\[shell-syntax\]/g)?.length]).toEqual([0, 3]);
    expect((await node.run('list --values')).stdout).toBe('job&\t1\n');
  });

  it('accepts them in strict mode only if they are quoted', async () => {
    const stdin = "set job& 1\nset job| 2 --strict\nset 'task&' 3\n";
    expect((await node.run('repl --strict --continue', { stdin })).exit).toBe(2);
    expect((await node.run('list --values')).stdout).toBe('task&\t3\n');
  });

  it('runs neither a rejected line nor its transaction', async () => {
    const stdin =
      'set op &&\nset a 1 > out\nset a 1; delete x && get op\nmulti\nset b 1\ndel x > op\nexec\n';
    expect((await node.run('repl --continue', { stdin })).exit).toBe(2);
    expect((await node.run('list --values')).stdout).toBe('op\t&&\n');
  });
});
