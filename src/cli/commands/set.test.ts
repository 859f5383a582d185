import { createReadStream, openSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { commandsForEachTest } from '../../../test/support/cli/command-cluster.ts';
import { commandContext, runCommand } from '../../../test/support/cli/command-run.ts';
import { run } from '../dispatch.ts';

const cluster = commandsForEachTest();

it.each(['', 'terminal'])('set k=v with stdin %j suggests the correct syntax', async (stdin) => {
  expect(await cluster.run('set k=v', { stdin })).toEqual({
    exit: 2,
    stdout: '',
    stderr: `mokv: missing value for key "k=v"\nhint: mokv set k v; for an empty value: mokv set 'k=v' ''\n`,
  });
  expect(cluster.calls).toEqual([]);
});

it.each(['set db/password=hunter2', 'set db/password hunter2 more', 'set url one a://u:hunter2@h'])(
  '%s does not repeat the secret',
  async (line) => {
    const { exit, stderr } = await cluster.run(line, { stdin: '' });
    expect([exit, stderr]).toEqual([2, expect.stringContaining("'THE VALUE'")]);
    expect(stderr).not.toContain('hunter2');
  },
);

it.each([
  ['set db/url postgres://u:••••@h2', 2],
  ['set db/password ••••', 2],
  ['set -- db/password ••••', 0],
  ['set card ••••1234', 0],
])('%s exits with %d, because a pasted mask would replace a secret', async (line, exit) => {
  expect((await cluster.run(line)).exit).toBe(exit);
});

it('/dev/null is not accepted as a value', async () => {
  const context = commandContext(['set', 'a']);
  const stdin = createReadStream('', { fd: openSync('/dev/null', 'r'), autoClose: false });
  onTestFinished(() => void stdin.close());
  expect(await run({ ...context, stdin })).toBe(2);
  expect(context.stderr.text).toContain('missing value for key "a"');
});

it('an empty pipe is accepted as the value of a new key', async () => {
  expect((await cluster.run('set a', { stdin: '' })).stderr).toBe('');
  expect((await cluster.run('set b - --allow-empty', { stdin: '' })).stderr).toBe('');
  expect((await cluster.run(['set', 'c=d', ''])).stderr).toBe('');
  expect((await cluster.run('set e=f', { stdin: 'g' })).stderr).toBe('');
  expect(cluster.store.applied).toEqual(['set a ', 'set b ', 'set c=d ', 'set e=f g']);
});

it('an empty pipe erases no value on a mökv server, which ignores conditions', async () => {
  cluster.setKeys({ a: '1' });
  cluster.server.isMoekv = true;
  expect(await cluster.run('set a', { stdin: '' })).toMatchObject({ exit: 2 });
  expect((await cluster.run('get a')).stdout).toBe('1');
  expect(await cluster.run('set b', { stdin: '' })).toMatchObject({ exit: 0 });
});

it('a REPL command reports a missing value if stdin was already consumed', async () => {
  expect(await cluster.run(['repl', '-c', 'set a; set b'], { stdin: '1' })).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('missing value for key "b"'),
  });
  expect(cluster.store.applied).toEqual(['set a 1']);
});

it('keeps the flags in a suggested command', async () => {
  const { stderr } = await runCommand('-c adm set pw a b --if-absent --ttl 1h'.split(' '));
  expect(stderr).toContain("mokv set --if-absent --ttl 1h --context adm pw 'a b'");
});
