import { afterEach, beforeEach, expect, it } from 'vitest';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import { type EmbeddedNode, startNode } from '../../../node/embed.ts';
import { formatHostPort } from '../../../shared/net/host-port.ts';
import type { CommandShell } from '../../../terminal/command-shell.ts';
import { textOf } from '../../../terminal/styled-text.ts';
import { openCommandShell } from '../dashboard-shell.ts';

let node: EmbeddedNode;
let shell: CommandShell;

beforeEach(async () => {
  node = await startNode();
  const { ca: cacert, cert, key } = node.certificates ?? {};
  const environment = { endpoints: formatHostPort(node.address), cacert, cert, key };
  shell = await openCommandShell(commandContext([], { environment }));
});

afterEach(async () => {
  await shell.close();
  await node.stop();
});

/** Returns the output of a typed line, including the last line of each question. */
async function type(line: string, answer = ''): Promise<string[]> {
  const lines: string[] = [];
  await shell.run(line, {
    columns: 80,
    signal: new AbortController().signal,
    readOnlyHint: undefined,
    onLine: (one) => lines.push(textOf(one)),
    ask: async (question) => {
      lines.push(...question.split('\n').slice(-1));
      return answer;
    },
  });
  return lines;
}

const question = 'A command was rejected. Commit 1 queued operation anyway? [y/N] ';

it.each(['sett b 2', 'set b', 'set b {"a":1}', 'set b 2 --ttl soon'])(
  'asks before it commits without the rejected %j, and stays open after no',
  async (rejected) => {
    await type(`multi; set a 1`);
    await type(rejected);
    expect((await type('exec')).slice(0, 2)).toEqual([question, 'mokv: nothing was changed']);
    expect(shell.isInTransaction()).toBe(true);
    expect(await type('exec', 'y')).toEqual([question, 'set  a  OK rev 1']);
    expect(shell.isInTransaction()).toBe(false);
  },
);

it('does not ask about an earlier transaction, or one that only reads', async () => {
  await type('multi; set a 1; sett');
  await type('discard; multi; set a 2');
  expect(await type('exec')).toEqual(['set  a  OK rev 1']);
  await type('multi; get a; sett');
  expect(await type('exec')).toEqual(['get  a  2']);
});

it('labels each result with its command and key', async () => {
  await type('multi; set "a\\n" 1; incr n; get n; get none; delete gone');
  expect(await type('exec')).toEqual([
    'set     a\\x0a  OK rev 1',
    'incr    n      1',
    'get     n      1',
    'get     none   key "none" not found',
    'delete  gone   key "gone" did not exist',
  ]);
});

it("puts a write's full key on the line of its result", async () => {
  expect(await type('cd -f app; set a 1')).toEqual(['OK rev 1  key "app/a"']);
  expect(await type('set a 2 --prev')).toEqual(['1', 'key "app/a"']);
  expect(await type('set a 3 -q')).toEqual([]);
  expect((await type('delete --all -y'))[0]).toBe('prefix "app/"');
  expect(await type('multi; set b 1; discard')).toEqual(['queued  key "app/b"']);
});

it('suggests a transaction without the repl command that it needs in a shell', async () => {
  expect(await type('redis-cli mset a 1 b 2')).toContain(
    'hint: write it as: multi; set a 1; set b 2; exec',
  );
});

it('shows all of a value that the transaction deletes', async () => {
  const value = 'x'.repeat(200);
  await type(`set tok ${value}`);
  expect(await type('multi; get tok; delete tok; exec')).toContain(value);
});
