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

/** Returns the check that refuses the line. */
function verdict(line: string): Promise<string> {
  return checkShellSyntax(commandContext(), maskedWordsOf(splitText(line).commands)).then(
    () => 'ok',
    (error) => error.metadata.check,
  );
}

const standalone = ['&&', '||', '&', '|', '>', '>>', '<', '&>', '2>'];
const attached = ['2>&1', '>out', '$(x)', '`x`'];
const operators = [...standalone, ...attached];

it.each([
  ...[
    ...standalone.map((operator) => `delete a ${operator} b`),
    'delete a&&get b',
    "delete 'a'&& get b",
    'delete a -m why&& get b',
    'delete | cat',
    'delete a &',
    'set a 1 && set b 2',
    'exists a && delete b',
    'delete -qy a && get b',
    'delete -- a > b',
    '2 mokv -q DEL a && get b',
  ].map((line) => [line, 'shell-operator']),
  ...[
    ...attached.map((operator) => `delete a ${operator} b`),
    'delete job& other',
    'delete a& get b',
    'delete a|./filter b',
    'delete user|a user|b',
    'delete a|grep b',
    'set k $(cat f)',
  ].map((line) => [line, 'shell-syntax']),
])('reports %s as %s, also as the history file joins it', async (line, check) => {
  const shown = joinLines(`get x\n${line}`);
  for (const text of [line, shown]) expect(await verdict(text), text).toBe(check);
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
  'delete user|1 user|2',
  'set a->b 1',
  'set job& 1',
  'delete job&',
  'get &&',
  'get a|b c|d',
  'set url http://h/?a=1&b=2',
  'delete /p?a=1&b=2 other',
  'set html <b>x</b>',
  'get user|7',
  'delete a # && get b',
  'delete a; get b',
  `delete '&&' ">" \\| \\$(x)`,
  joinCommands([['delete', ...operators, 'a|b']]),
])('accepts %s', async (line) => {
  expect(await verdict(line)).toBe('ok');
});

it('does not quote operators in the history file', () => {
  expect(joinLines(`delete 'a\nb'&&get '>' > c`)).toBe('delete "a\\nb"&&get ">" > c');
});

describe('a script', () => {
  const node = nodeForEachTest();

  it('writes a key that looks like shell syntax, but deletes several only if they are quoted', async () => {
    const stdin = 'set job& 1\nset other 2\ndelete job& other\n';
    expect((await node.run('repl --strict', { stdin })).stderr).toMatch(
      /^mokv: line 3: .*\[shell-syntax\]/,
    );
    expect((await node.run('list')).stdout).toBe('job&\nother\n');
    await node.run('repl', { stdin: "delete 'job&' other" });
    expect((await node.run('list')).stdout).toBe('');
  });

  it.each(['repl', 'repl --continue', 'batch'])(
    '%s refuses JSON that would lose its quotes',
    async (line) => {
      const stdin = `set a '{"a":1}'\nset b {"b":1}\n`;
      const stderr = expect.stringMatching(/line 2: .*\[lost-quotes\]/);
      expect(await node.run(line, { stdin })).toMatchObject({ exit: 2, stderr });
      expect((await node.run('list --values')).stdout).toBe('a\t{"a":1}\n');
    },
  );

  it('runs neither a rejected line nor its transaction', async () => {
    const stdin =
      'set op &&\nset a 1 > out\nset a 1; delete x && get op\nmulti\nset b 1\ndel x > op\nexec\n';
    expect((await node.run('repl --continue', { stdin })).exit).toBe(2);
    expect((await node.run('list --values')).stdout).toBe('op\t&&\n');
  });
});
