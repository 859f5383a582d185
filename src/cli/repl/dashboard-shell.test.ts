import { rm } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { commandContext } from '../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../test/support/server/fake-server.ts';
import type { LineTerminal } from '../../terminal/command-shell.ts';
import { type Line, textOf } from '../../terminal/styled-text.ts';
import { openCommandShell } from './dashboard-shell.ts';

let home: string;
let server: FakeServer;

beforeAll(async () => {
  home = await createIdentities();
  server = await new FakeServer({ home }).start();
  server.isMoekv = true;
});

afterAll(async () => {
  server.stop();
  await rm(home, { recursive: true });
});

async function run(line: string, mayWrite = false, terminal: Partial<LineTerminal> = {}) {
  const environment = { home, endpoints: server.endpoint };
  const shell = await openCommandShell(commandContext([], { environment }));
  const lines: string[] = [];
  const exit = await shell.run(line, {
    columns: 80,
    signal: new AbortController().signal,
    readOnlyHint: mayWrite ? undefined : 'W allows changes',
    onLine: (one) => lines.push(textOf(one)),
    onAttempt: () => undefined,
    ask: async () => 'n',
    ...terminal,
  });
  await shell.close();
  return { exit, lines };
}

describe('a REPL line', () => {
  it('streams its output line by line', async () => {
    server.store.put('a', 'one\n\x1b[2Jtwo');
    expect(await run('get a')).toEqual({ exit: 0, lines: ['one', '\\x1b[2Jtwo'] });
  });

  it('asks before a probable mistake', async () => {
    const { exit, lines } = await run('retention set a* --versions 2', true);
    expect([exit, lines[0]]).toEqual([9, expect.stringContaining('[literal-wildcard]')]);
  });

  it('breaks output that never ends its line', async () => {
    const size = 1024 * 1024;
    server.store.put('a', '');
    const { lines } = await run(`get a | sh -c 'printf %0${3 * size}d 0'`, true);
    expect(lines.map(({ length }) => Math.round(length / size))).toEqual([2, 1]);
  });

  it('styles notes, values and errors', async () => {
    server.store.put('j', '{"a":1}');
    const lines: Line[] = [];
    await run('kv get j; get gone', false, { onLine: (line) => lines.push(line) });
    expect(lines.flat().filter(({ tone }) => tone !== 'normal')).toEqual([
      { text: '= get j', tone: 'dim' },
      { text: '"a"', tone: 'name' },
      { text: '1', tone: 'literal' },
      { text: 'mokv: key "gone" not found', tone: 'bad' },
    ]);
    expect((await run('get j; get j --raw; get j -o plain')).lines.join('')).toBe(
      '{ "a": 1 }{"a":1}{"a":1}',
    );
  });

  it('rejects JSON that would lose its quotes', async () => {
    expect((await run('set bare {"a":1}', true)).lines[0]).toContain('lose its double quotes');
    expect(server.store.items.has('bare')).toBe(false);
    await run(`set bare '{"a":1}'`, true);
    expect(server.store.items.get('bare')?.value).toBe('{"a":1}');
  });

  it('runs none of several lines if one is not a command', async () => {
    const { exit, lines } = await run('set yaml db:\n  host: x', true);
    expect([exit, lines[0]]).toEqual([
      2,
      'mokv: unknown command "host:", so none of the lines ran',
    ]);
    expect(server.store.items.has('yaml')).toBe(false);
    expect((await run('SET yaml 1\nmokv get yaml\n2 cat yaml\n.help', true)).exit).toBe(0);
  });

  it('has one aligned row for each key', async () => {
    server.store.put('r/a', `one\n\x1b${'x'.repeat(99)}`);
    server.store.put('r/値値', Buffer.of(0xff));
    expect((await run('get r/a r/値値', false, { columns: 26 })).lines).toEqual([
      'r/a     one \\x1bxxxxxxxxx…',
      'r/値値  1 byte (binary)',
    ]);
  });

  it('reports only its own RPC attempts', async () => {
    const attempts: string[] = [];
    await run('set t 1; get t -v', true, { onAttempt: ({ method }) => attempts.push(method) });
    expect(attempts).toEqual(['/api.KV/Set', '/api.KV/Get']);
  });

  it("pipes the exact bytes to a program, which inherits the REPL's cluster", async () => {
    server.store.put('p', Buffer.of(0xff, 0x1b));
    server.store.put('|', 'bar');
    expect(
      await run(`get '|'; get p | LC_ALL=C sed -n l; echo "$MOKV_ENDPOINTS"; exit 9`, true),
    ).toEqual({
      exit: 9,
      lines: ['bar', '\\377\\033$', server.endpoint],
    });
    expect((await run('get p | cat')).lines).toEqual([
      expect.stringContaining('read-only'),
      'hint: W allows changes',
    ]);
  });

  it('cancels reads but not writes when the reader exits', async () => {
    let calls = 0;
    await run('50 set h 1 | true', true, {
      onAttempt: () => {
        calls += 1;
      },
    });
    expect(calls).toBe(50);
    expect(await run('1000000 get h | head -1', true)).toEqual({ exit: 0, lines: ['1'] });
  });

  it('stops the program when canceled', async () => {
    const stop = new AbortController();
    const terminal = { signal: stop.signal, onLine: () => stop.abort('SIGINT') };
    expect((await run('help | head -1; sleep 600', true, terminal)).exit).toBeGreaterThan(128);
  });

  it('continues after ; until the first failure', async () => {
    server.store.put('b', '1');
    expect(await run('mokv get b; get gone; get b')).toEqual({
      exit: 3,
      lines: ['1', 'mokv: key "gone" not found'],
    });
  });

  it('changes nothing in read-only mode', async () => {
    const { exit, lines } = await run('set c 1');
    expect([exit, lines.join()]).toEqual([2, expect.stringContaining('W allows changes')]);
    expect((await run('.READONLY off; set c 1')).lines).toEqual([
      'mokv: .readonly has no effect in the dashboard',
      'hint: W allows changes',
    ]);
    expect(server.store.items.has('c')).toBe(false);
    expect((await run('set c 1', true)).exit).toBe(0);
    expect(server.store.items.has('c')).toBe(true);
  });

  it('reports that a write in a transaction has not been sent yet', async () => {
    expect((await run('multi; set e 1', true)).lines).toEqual([
      'queued',
      expect.stringContaining('transaction pending'),
    ]);
    expect(server.store.items.has('e')).toBe(false);
  });

  it.each([
    ['serve', 'not available in the REPL'],
    ['lock a -- true', 'not available in the REPL'],
    ["get 'a", "unterminated '"],
    ['.context other', 'cannot switch contexts'],
    ['watch --exec date', 'its own terminal'],
    ['edit d', 'requires its own terminal'],
    ['set d |', 'expected COMMAND | PROGRAM'],
    ['set d 1; | cat', 'expected COMMAND | PROGRAM'],
    ['set d 1\nget d | cat', 'on a single line'],
    ['set d 1; delete x && get a', '[shell-operator]'],
    ['set d', 'value'],
    ['set d -', 'no value'],
  ])('%s is rejected', async (line, said) => {
    const { exit, lines } = await run(line, true);
    expect([exit, lines.join()]).toEqual([2, expect.stringContaining(said)]);
    expect(server.store.items.has('d')).toBe(false);
  });
});
