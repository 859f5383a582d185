import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { freePorts } from '../../support/free-port.ts';
import { type CommandResult, mokv, NodeProcess } from '../../support/processes/mokv-process.ts';

let home: string;
let node: NodeProcess;

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-repl-'));
  node = await NodeProcess.create(home, ['--node-name', 'n1']);
  await node.start();
});

afterAll(async () => {
  await node.end('SIGTERM');
  await rm(home, { recursive: true });
});

function repl(stdin: string, ...flags: readonly string[]): Promise<CommandResult> {
  return node.run(['repl', ...flags], { stdin });
}

it('runs a thousand sets in order over one connection', async () => {
  const sets = Array.from({ length: 1000 }, (_, index) => `set many/${index % 10} ${index}\n`);
  expect(await repl(`.output ${join(home, 'out')}\n${sets.join('')}`)).toEqual({
    code: 0,
    stdout: '',
    stderr: '',
  });
  const { stdout } = await repl('get many/0; get many/9');
  expect(stdout).toBe('990\n999');
});

it('does not interpret pipes or format values in a script', async () => {
  expect(await repl('set -q | [1,2]; get |')).toEqual({ code: 0, stdout: '[1,2]', stderr: '' });
});

it('creates output files as private, and keeps the mode of existing ones', async () => {
  const [made, present] = [join(home, 'made'), join(home, 'present')];
  await writeFile(present, '', { mode: 0o644 });
  await repl(`set o 1\n.output ${made}\nget o\n.output ${present}\nget o`);
  const modes = await Promise.all([made, present].map(async (path) => (await stat(path)).mode));
  expect(modes.map((mode) => mode & 0o777)).toEqual([0o600, 0o644]);
});

it('exits with the code of the first failed command', async () => {
  const script = 'set -q e 1\nget none\nset -q e 2\n';
  expect(await repl(script)).toMatchObject({ code: 3, stdout: '' });
  expect(await repl('get e')).toMatchObject({ code: 0, stdout: '1' });
  expect(await repl(script, '--continue')).toMatchObject({ code: 3 });
  expect(await repl('get e')).toMatchObject({ code: 0, stdout: '2' });
});

it('runs a nested script with .read', async () => {
  const path = join(home, 'commands');
  await writeFile(path, 'set f 1\nget none\nset f 2\n');
  expect(await repl(`.read ${path}\nget f`)).toMatchObject({ code: 3 });
  expect(await repl('get f')).toMatchObject({ stdout: '1' });
});

it('refuses a script that reads itself through another, but not one that is read twice', async () => {
  const [first, second] = [join(home, 'first'), join(home, 'second')];
  await writeFile(first, `.read ${second}\n`);
  await writeFile(second, `.read ${first}\n`);
  const { code, stderr } = await repl(`.read ${first}`);
  expect(code).toBe(2);
  expect(stderr.match(/reads itself/g)).toHaveLength(1);
  await writeFile(second, 'incr twice\n');
  expect(await repl(`.read ${first}\n.read ${first}`)).toMatchObject({ code: 0, stdout: '1\n2\n' });
});

it('applies a transaction atomically', async () => {
  expect(await repl('multi\nset t/a 1; set t/b 2\nget t/a; delete t/b\nexec')).toEqual({
    code: 0,
    stdout: 'OK\nOK\n1\nOK\n',
    stderr: '',
  });
  expect(await repl('multi; set t/a 2; discard; get t/a')).toMatchObject({ code: 0, stdout: '1' });
  expect(await repl('multi; set t/a 2')).toEqual({
    code: 2,
    stdout: '',
    stderr:
      'mokv: the script ended with an open transaction\n' +
      "hint: finish with 'exec' to commit or 'discard' to abort\n",
  });
  expect(await repl('multi; list')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('"list" is not allowed in a transaction'),
  });
  expect(await repl('exec')).toMatchObject({ code: 2 });
  expect(await repl('get t/a')).toMatchObject({ stdout: '1' });
});

it("accepts other tools' commands in a transaction", async () => {
  const script = 'MSET o/a 1 o/b -2; MULTI; SETEX o/c 900 @x; EXPIRE o/a 3600; MGET o/b o/c; EXEC';
  expect(await repl(script)).toMatchObject({ code: 0, stdout: 'OK\nOK\nOK\nOK\n-2\n@x\n' });
  const { stdout } = await repl('.readonly on; TTL o/a; TTL o/b; TTL o/c');
  expect(stdout).toMatch(/^3\d{3}\nnever\n\d{3}\n$/);
});

/** Runs the CLI with a bash redirection, where $gone is a pipe with no reader. */
function redirected(redirection: string, words: string[], stdin = ''): Promise<CommandResult> {
  const script = `exec {gone}> >(true); wait $!; exec "$@" ${redirection}`;
  return node.run(words, { stdin, prefix: ['bash', '-c', script, 'bash'] });
}

it.each<[redirection: string, line: string, code: number, stderr: RegExp, stdin?: string]>([
  ['>/dev/full', 'get --help', 1, /^mokv: cannot write to stdout: ENOSPC.{1,50}\n$/],
  ['2>&$gone', 'get none -v', 3, /^$/],
  ['>&$gone', 'repl', 0, /^$/, 'member list'],
  ['>&$gone', 'repl', 1, /^mokv: stdout was closed/, 'member list\nset never 1'],
  ['>&2', 'repl', 3, /^1\nmokv: key "none"/, 'set -q m 1; get m; get none'],
  ['>&$gone', 'batch', 7, /^mokv: stdout was closed/m, '{"op":"delete","key":"none"}'],
])('reports the outcome with %s in %s', async (...[redirection, line, code, stderr, stdin]) => {
  expect(await redirected(redirection, line.split(' '), stdin)).toMatchObject({
    code,
    stderr: expect.stringMatching(stderr),
  });
});

it('reports an unhandled rejection in one line', async () => {
  const bug = "process.stdout.write = () => void Promise.reject(new Error('boom'))";
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(bug)}` };
  expect(await mokv(['--help'], { env })).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/^mokv: internal error: boom\nhint: .*\n$/),
  });
});

it('starts no line editor and writes no escape sequence without a terminal', async () => {
  const { stdout, stderr } = await repl('member list\nnonsense\n');
  expect(stdout + stderr).not.toContain('\x1b');
  expect(stdout).toContain('n1*');
});

it('joins as a non-voter, reads locally, and leaves when the REPL exits', async () => {
  const commands = 'set joined yes; get joined -v; member list -o json';
  const { code, stdout, stderr } = await node.run([
    ...['repl', '--join', `127.0.0.1:${node.ports.gossip}`, '-c', commands],
  ]);
  expect(code).toBe(0);
  expect(stderr).toMatch(/^127\.0\.0\.1:\d+: OK \(.*\)\n$/);
  expect(stderr).not.toContain(node.endpoint);
  const members: { readonly members: readonly { readonly id: string; readonly raft: string }[] } =
    JSON.parse(stdout.slice(stdout.indexOf('{')));
  expect(members.members.map(({ raft }) => raft).sort()).toEqual(['leader', 'non-voter']);
  const left = JSON.parse((await node.run(['member', 'list', '-o', 'json'])).stdout);
  expect(left.members).toMatchObject([{ id: 'n1', raft: 'leader' }]);
});

it('runs inside a node and stops it on exit', async () => {
  const inside = join(home, 'inside');
  const [rpc, gossip] = await freePorts(2);
  const flags = ['--rpc-port', `${rpc}`, '--bind-addr', `127.0.0.1:${gossip}`];
  const { code, stdout } = await mokv(['serve', '--repl', ...flags, '--metrics-port', '0'], {
    env: { HOME: inside },
    stdin: 'wait --ready -q; set k v -q; get k',
  });
  expect({ code, stdout }).toEqual({ code: 0, stdout: 'v' });
});
