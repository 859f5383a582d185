import { rm } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import {
  type CommandResult,
  type CommandRun,
  runCommand,
} from '../../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../../test/support/server/fake-server.ts';
import { runScript } from './run-script.ts';

describe('runScript', () => {
  it.each([
    ['split at arbitrary positions', ['get a\nge', 't b\n', 'get "c', '\nd"\n', 'get e'], []],
    ['with Windows line endings', ['get a\r\nget b\r\nget "c\nd"\r\nget e'], []],
    ['with CR, after a comment', ['get a # mine\rget b\rget "c\nd"\rget e'], []],
    ['with a backslash before CRLF', ['get \\\r\na\r\nget b\r\nget "c\nd"\r\nget e'], []],
  ])('accepts a script %s', async (_, chunks) => {
    expect(await linesRun(chunks)).toEqual([
      [['get', 'a']],
      [['get', 'b']],
      [['get', 'c\nd']],
      [['get', 'e']],
    ]);
  });

  it('accepts UTF-16 and preserves line endings in quotes', async () => {
    const bytes = Buffer.from("\uFEFFset é '1\r2\r\n3'\r\n", 'utf16le');
    expect(await linesRun(Readable.from([bytes]))).toEqual([[['set', 'é', '1\r2\r\n3']]]);
  });

  it('accepts chunks that split a character', async () => {
    const bytes = Buffer.from('get ü\n');
    async function* pieces(): AsyncGenerator<Uint8Array> {
      yield bytes.subarray(0, 5);
      yield bytes.subarray(5);
    }
    expect(await linesRun(pieces())).toEqual([[['get', 'ü']]]);
  });
});

async function linesRun(chunks: Parameters<typeof runScript>[0]): Promise<unknown[]> {
  const ran: unknown[] = [];
  await runScript(chunks, {
    run: async ({ commands }) => {
      ran.push(commands);
      return 0;
    },
    runConcurrently: async () => 0,
    keyOf: () => undefined,
    report: async () => 2,
    stopped: async () => undefined,
    isExiting: () => false,
    continueOnError: false,
  });
  return ran;
}

describe('a script', () => {
  let home: string;
  let server: FakeServer;

  beforeAll(async () => {
    home = await createIdentities();
  });

  beforeEach(async () => {
    server = await new FakeServer({ home }).start();
    server.isMoekv = true;
    server.store.put('a', '1');
  });

  afterEach(() => server.stop());

  afterAll(() => rm(home, { recursive: true }));

  it.each<[script: string, result: CommandResult]>([
    ['', { exit: 0, stdout: '', stderr: '' }],
    ['# nothing\n\n', { exit: 0, stdout: '', stderr: '' }],
    ['get a', { exit: 0, stdout: '1', stderr: '' }],
    ['set -q b "two\nlines"\nget b; get a', { exit: 0, stdout: 'two\nlines\n1', stderr: '' }],
    ['mokv get a\n2 get a', { exit: 0, stdout: '1\n1\n1', stderr: '' }],
    ['get a -o raw; get a --raw; get a; get a', { exit: 0, stdout: '111\n1', stderr: '' }],
    ['get a\nquit\nget a', { exit: 0, stdout: '1', stderr: '' }],
    ['.mode json\nget a', { exit: 0, stdout: '{"key":"a","value":"1"}\n', stderr: '' }],
    [
      'get a; get none; get a\nget a',
      { exit: 3, stdout: '1', stderr: 'mokv: key "none" not found\nstopped at line 1\n' },
    ],
    [
      "get a\n\nset b 'c",
      {
        exit: 2,
        stdout: '1',
        stderr:
          "mokv: unexpected end of input: unterminated quote '\n" +
          'hint: complete the command, or put a backslash before a literal quote or backslash\n' +
          'stopped at line 3\n',
      },
    ],
    [
      'set b\nget a',
      {
        exit: 2,
        stdout: '',
        stderr:
          'mokv: line 1: cannot read a value from stdin: the script is being read from it\n' +
          "hint: use 'set KEY VALUE' or 'set KEY @file'\n" +
          'stopped at line 1\n',
      },
    ],
    [
      'serve',
      {
        exit: 2,
        stdout: '',
        stderr:
          'mokv: line 1: command "serve" is not available in the REPL\n' +
          "hint: run 'mokv serve' from your shell\n" +
          'stopped at line 1\n',
      },
    ],
    [
      '.readonly on\nget a\nset a 2',
      {
        exit: 2,
        stdout: '1',
        stderr:
          'mokv: line 3: cannot run "set" in read-only mode\n' +
          "hint: run '.readonly off' to allow writes\n" +
          'stopped at line 3\n',
      },
    ],
  ])('%j', async (stdin, result) => {
    expect(await repl([], { stdin })).toEqual(result);
  });

  it.each<[script: string, stdout: string, stderr: string]>([
    ['SET -q K V; Get K; .MODE JSON; GET a; QUIT; get a', 'V\n{"key":"a","value":"1"}\n', ''],
    ['2 kv get a', '1\n1', '= get a\n'],
    ['kv put k @@x -q; get k', '@x', '= set k @@x -q\n'],
    ['.readonly on; kv get a; multi; discard', '1', '= get a\n'],
    ['list a -0; get a', 'a\u00001', ''],
  ])('runs %j', async (stdin, stdout, stderr) => {
    expect(await repl(['-c', stdin], {})).toEqual({ exit: 0, stdout, stderr });
    expect(await repl([], { stdin })).toEqual({ exit: 0, stdout, stderr: '' });
  });

  it.each<[script: string, stderr: string]>([
    ['FLUSHALL', 'hint: write it as: delete --all\n'],
    ['DEL a --prefix -y', 'hint: write it as: delete --prefix a -y\n'],
    ['getdel a', 'hint: write it as: multi; get a; delete a; exec\n'],
    ['.readonly on; SETEX a 1 2', 'read-only'],
    ['.readonly on; MSET a 2', 'read-only'],
    ['.readonly on; persist a', 'read-only'],
    ['.readonly on; set a -- -h', 'read-only'],
    ['.readonly on; set a 2 --request-id -h', 'read-only'],
    ['.readonly on; --server-name get set a 2', 'read-only'],
    ['multi; set a 2; .readonly on; EXEC', 'read-only'],
    ['multi\nset a 2\nSETNX b 1\nexec', 'transaction discarded'],
    ['mset a 2 --if-absent', 'is not allowed in a transaction'],
    ['mset a 2 --dry-run', "unknown option '--dry-run'"],
    ['multi\nsett a 2\nexec', 'unknown command "sett"'],
  ])('rejects %j and sends nothing', async (script, stderr) => {
    expect(await repl(['--continue', '-c', script], {})).toEqual({
      exit: 2,
      stdout: '',
      stderr: expect.stringContaining(stderr),
    });
    expect(server.calls).toEqual([]);
  });

  it('puts nothing between values under MOKV_OUTPUT=raw', async () => {
    const environment = { home, endpoints: server.endpoint, output: 'raw' };
    expect((await runCommand(['repl', '-c', 'get a; get a'], { environment })).stdout).toBe('11');
  });

  it('prints yes or no for exists only on a terminal', async () => {
    const stdin = 'exists a; EXISTS none';
    expect(await repl([], { stdin, isTerminal: true })).toMatchObject({
      exit: 3,
      stderr: 'yes\nno\nstopped at line 1\n',
    });
    expect((await repl([], { stdin })).stderr).toBe('stopped at line 1\n');
  });

  it('fails the command whose output does not fit into its file', async () => {
    expect(await repl(['--continue'], { stdin: '.output /dev/full\nget a\nget a' })).toEqual({
      exit: 1,
      stdout: '1',
      stderr: expect.stringMatching(/^mokv: cannot write \/dev\/full: ENOSPC.*\n$/),
    });
  });

  it.each(['help', '.help'])('has a %s that fits one screen', async (stdin) => {
    const { stdout } = await repl([], { stdin });
    expect(stdout).toMatch(/^(.{0,79}\n){10,23}$/);
    for (const word of ['multi', 'exec', '.readonly', 'Ctrl-R']) expect(stdout).toContain(word);
  });

  it('continues after errors with --continue and exits with the first error code', async () => {
    expect(await repl(['--continue'], { stdin: 'get none\nget a\nnonsense\nget a' })).toEqual({
      exit: 3,
      stdout: '1\n1',
      stderr:
        'mokv: key "none" not found\n' +
        'mokv: line 3: unknown command\n' +
        "hint: run 'mokv --help' to list the commands\n",
    });
  });

  it('runs commands on different keys concurrently with --continue, and prints in order', async () => {
    const script = ['set b 1', 'get none', 'get a', 'set b 2', 'get b'].join('\n');
    expect(await repl(['--continue'], { stdin: script })).toEqual({
      exit: 3,
      stdout: expect.stringMatching(/^OK.*\n1\nOK.*\n2$/),
      stderr: 'mokv: key "none" not found\n',
    });
  });

  it('comes from -c too, and leaves stdin to its commands', async () => {
    expect(await repl(['-c', 'set -q b -; get b'], { stdin: 'in' })).toEqual({
      exit: 0,
      stdout: 'in',
      stderr: '',
    });
  });

  it('writes escape sequences only to a terminal', async () => {
    server.store.put('bin', Buffer.from([0x1b, 255]));
    expect((await repl([], { stdin: 'get bin' })).stdout).toBe('\x1b\xff');
  });

  it('stops immediately when interrupted', async () => {
    const interruption = new AbortController();
    server.behavior = () => {
      interruption.abort('SIGINT');
      return 'hang';
    };
    const result = await repl([], { stdin: 'get a\nget a', signal: interruption.signal });
    expect(result).toMatchObject({ exit: 130, stdout: '' });
    expect(server.calls).toHaveLength(1);
  });

  function repl(flags: readonly string[], run: CommandRun): Promise<CommandResult> {
    const environment = { home, endpoints: server.endpoint };
    return runCommand(['repl', ...flags], { ...run, environment });
  }
});
