import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { hasProgram } from '../../support/prerequisites.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { durationLine, Terminal } from '../../support/processes/terminal.ts';

const binary = fileURLToPath(new URL('../../../dist/mokv.js', import.meta.url));
const hasTmux = hasProgram('tmux', 'tests of the shell at a terminal', '-V');

describe.skipIf(!hasTmux)('the REPL on a terminal', () => {
  let home: string;
  let node: NodeProcess;
  let terminal: Terminal | undefined;

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-repl-'));
    node = await NodeProcess.create(home, ['--node-name', 'n1']);
    await node.start();
    for (const key of ['a', 'long/key']) {
      expect(await node.run(['set', key, '1'])).toMatchObject({ code: 0 });
    }
  });

  afterEach(async () => {
    await terminal?.close();
    terminal = undefined;
    // Retry, because the REPL may still be writing its history as it exits.
    for (const written of ['.local', '.config']) {
      await rm(join(home, written), { recursive: true, force: true, maxRetries: 5 });
    }
  });

  afterAll(async () => {
    await node.end('SIGTERM');
    await rm(home, { recursive: true });
  });

  async function shell(env = {}, { showsDurations = false } = {}): Promise<Terminal> {
    terminal = await Terminal.start(`${process.execPath} ${binary} repl`, {
      columns: 80,
      rows: 24,
      env: { HOME: home, MOKV_ENDPOINTS: node.endpoint, ...env },
      showsDurations,
    });
    await terminal.showsAtEnd('n1*> ');
    return terminal;
  }

  it('lets the editor handle Ctrl-C during mokv edit', async () => {
    const editor = join(home, 'editor');
    await writeFile(editor, '#!/bin/sh\ntrap : INT; kill -INT 0; echo 2 > "$1"\n', { mode: 0o700 });
    terminal = await Terminal.start(`${process.execPath} ${binary} edit zz`, {
      columns: 80,
      rows: 24,
      env: { HOME: home, MOKV_ENDPOINTS: node.endpoint, EDITOR: editor },
    });
    expect(await terminal.shows('OK rev')).not.toContain('interrupted');
  });

  it('runs single-line and multiline commands, and exits on Ctrl-D', async () => {
    const at = await shell();
    await at.type('get a; set -q k "two\r');
    await at.showsAtEnd('\n ...   (no closing ")');
    await at.type('lines"; get k; get none\r');
    const screen = await at.showsAtEnd('not found\nn1*> ');
    expect(screen).toBe(
      [
        ...['n1*> get a; set -q k "two', ' ... lines"; get k; get none', '1', 'two', 'lines'],
        ...['mokv: key "none" not found', 'n1*>'],
      ].join('\n'),
    );
    await at.keys('C-d');
    await at.showsAtEnd('\nended with 0');
  });

  it('suggests earlier commands until hints are turned off', async () => {
    const at = await shell();
    await at.type('cat long/key\rcat l');
    await at.showsAtEnd('\n1\nn1*> cat long/key');
    await at.keys('C-u');
    await at.type('.hints off\rcat l');
    await at.showsAtEnd('\nn1*> cat l');
  });

  it('asks before exec commits without a rejected command', async () => {
    const at = await shell();
    await at.type('multi; set part 1; sett\rexec\r');
    await at.showsAtEnd('Commit 1 queued operation anyway? [y/N] ');
    expect(await node.run(['exists', 'part'])).toMatchObject({ code: 3 });
    await at.type('y\r');
    await at.shows('set  part  OK rev');
  });

  it('shows and clears argument hints after the cursor', async () => {
    const at = await shell();
    await at.type('set');
    await at.showsAtEnd('n1*> set <key> [value]');
    await at.type(' k');
    await at.showsAtEnd('n1*> set k [value]');
    await at.keys('C-c');
    await at.showsAtEnd('n1*> set k^C\nn1*> ');
    await at.type('leader show --server-name ');
    await at.showsAtEnd('n1*> leader show --server-name <name>');
  });

  it('completes commands, flags and keys', async () => {
    const at = await shell();
    const completed = async (line: string) => {
      await at.type(line);
      await at.keys('Tab');
      await at.type('?');
      const upToMark = /n1\*> (.*)\?.*$/;
      const screen = await at.shows(upToMark);
      await at.keys('C-c');
      await at.showsAtEnd('^C\nn1*> ');
      return upToMark.exec(screen)?.[1];
    };
    // Poll, because Tab completion may time out on a busy machine.
    await expect.poll(() => completed('lead')).toBe('leader ');
    await expect.poll(() => completed('leader sh')).toBe('leader show ');
    await expect.poll(() => completed('leader show --serv')).toBe('leader show --server-name ');
    await expect.poll(() => completed('get lon')).toBe('get long/');
    await expect.poll(() => completed('get long/')).toBe('get long/key ');
    await at.type('.complete keys off\r');
    await at.showsAtEnd('off\nn1*> ');
    expect(await completed('get lon')).toBe('get lon');
  });

  it('selects from a menu that describes each choice', async () => {
    const at = await shell();
    await at.type('get \t');
    await at.shows(/\n {2}a +1 B\n.* {2}long\/ +1 key/s);
    await at.keys('Down', 'Enter');
    await at.showsAtEnd('n1*> get a');
    await at.keys('Enter');
    await at.showsAtEnd('n1*> get a\n1\nn1*> ');
  });

  it('suspends on Ctrl-Z, and resumes with the typed line', async () => {
    const env = { HOME: home, MOKV_ENDPOINTS: node.endpoint, PS1: 'sh> ' };
    terminal = await Terminal.start('bash --norc', { columns: 80, rows: 24, env });
    await terminal.type(`${process.execPath} ${binary} repl\r`);
    await terminal.showsAtEnd('n1*> ');
    await terminal.type('get ');
    await terminal.keys('C-z');
    await terminal.shows(/Stopped.*\nsh>$/s);
    await terminal.type('fg\r');
    await terminal.showsAtEnd('n1*> get [keys...]');
    await terminal.type('a\r');
    await terminal.showsAtEnd('n1*> get a\n1\nn1*> ');
  });

  it('saves history to a private file and searches it with Ctrl-R', async () => {
    const first = await shell();
    await first.type('get "a\r');
    await first.shows(' ... ');
    await first.type('"\r');
    await first.showsAtEnd('n1*> ');
    await first.type(' get a\r');
    await first.showsAtEnd('1\nn1*> ');
    await first.keys('C-d');
    await first.showsAtEnd('ended with 0');
    const path = join(home, '.local', 'state', 'mokv', 'history');
    expect((await stat(path)).mode & 0o777).toBe(0o600);
    expect(await readFile(path, 'utf8')).toBe('get "a\\n"\n');
    await first.close();
    const second = await shell();
    await second.keys('C-r');
    await second.type('get');
    await second.showsAtEnd('n1*> get "a\\n"\nsearch history: get');
    await second.keys('Enter');
    await second.showsAtEnd('not found\nn1*> ');
  });

  it('saves no history with MOKV_HISTFILE=/dev/null', async () => {
    const at = await shell({ MOKV_HISTFILE: '/dev/null' });
    await at.type('get a\r');
    await at.showsAtEnd('1\nn1*> ');
    await at.keys('Up');
    await at.showsAtEnd('n1*> get a');
    await expect(stat(join(home, '.local'))).rejects.toThrow('ENOENT');
  });

  it('remembers settings', async () => {
    const first = await shell();
    await first.type(':set mode json\r');
    await first.showsAtEnd('n1*> ');
    await first.keys('C-d');
    await first.showsAtEnd('ended with 0');
    await first.close();
    const second = await shell();
    await second.type('get a\r');
    await second.shows(/"value":"1","rev":\d+\}\nn1\*>$/);
  });

  it('cancels a command on Ctrl-C without exiting', async () => {
    const at = await shell();
    await at.type('wait --nodes 9\r');
    await at.showsAtEnd('wait --nodes 9');
    await at.keys('C-c');
    await at.showsAtEnd('^C\nn1*> ');
    await at.keys('C-c');
    await at.keys('C-c');
    await at.type('get lon\t');
    await at.shows('get long/');
    await at.type('key\r');
    await at.showsAtEnd('1\nn1*> ');
  });

  it('runs a command while the history is being saved, so that it cannot start after Ctrl-C', async () => {
    const history = join(home, 'slow-history');
    const at = await shell({ MOKV_HISTFILE: history });
    // Writing to a FIFO blocks until the test reads it.
    execFileSync('mkfifo', [history]);
    await at.type('incr prompt-counter\r');
    await at.showsAtEnd('incr prompt-counter\n1');
    expect(await readFile(history, 'utf8')).toBe('incr prompt-counter\n');
    await rm(history);
    await at.showsAtEnd('1\nn1*> ');
  });

  it('asks before a probable mistake', async () => {
    const at = await shell();
    await at.type('retention set a* --versions 2\r');
    await at.showsAtEnd('Continue? [y/N] ');
    await at.type('n\r');
    await at.showsAtEnd('nothing was changed\nn1*> ');
  });

  it('lets a prompt be declined or canceled', async () => {
    const at = await shell();
    await at.type('member remove n1\r');
    await at.showsAtEnd('[y/N] ');
    await at.type('no\r');
    await at.showsAtEnd('nothing was changed\nn1*> ');
    await at.type('member remove n1\r');
    await at.showsAtEnd('[y/N] ');
    await at.type('ye');
    await at.keys('C-c');
    await at.showsAtEnd('[y/N] ye^C\nn1*> ');
    await at.type('member remove n1\r\x04get a\r');
    await at.showsAtEnd('nothing was changed\nn1*> get a\n1\nn1*> ');
    await at.type('member remove n1\rno\rget long/key\r');
    await at.showsAtEnd('nothing was changed\nn1*> get long/key\n1\nn1*> ');
  });

  it.each(['Enter', 'C-c'])('excludes time spent at a prompt that ends with %s', async (key) => {
    const at = await shell({}, { showsDurations: true });
    await at.type(':set timing on\r');
    await at.showsAtEnd('s)\nn1*> ');
    const typedAt = performance.now();
    await at.type('member remove n1\r');
    await at.showsAtEnd('[y/N] ');
    const beforeMs = performance.now() - typedAt;
    // Let some time pass before answering.
    for (const command of ['status', 'list', 'check']) await node.run([command]);
    const answeredAt = performance.now();
    await at.keys(key);
    const screen = await at.showsAtEnd('s)\nn1*> ');
    const [, amount, unit] = durationLine.exec(screen.split('[y/N]')[1] ?? '') ?? [];
    // Subtract the maximum rounding error.
    const shownMs = unit === 's' ? Number(amount) * 1000 - 100 : Number(amount) - 1;
    expect(shownMs).toBeLessThan(beforeMs + performance.now() - answeredAt);
  });

  it('does not run pasted text until Enter', async () => {
    const at = await shell();
    await at.paste('set p 1\nget p\n');
    await at.showsAtEnd('n1*> set p 1\n ... get p');
    await at.keys('C-c');
    const lines = Array.from({ length: 1000 }, (_, index) => `get paste-${index}`);
    await at.paste(`set p 2\n${lines.join('\n')}\n`);
    await at.showsAtEnd(' ... get paste-999');
    expect(await node.run(['get', 'p'])).toMatchObject({ code: 3 });
    await at.keys('Enter');
    await at.showsAtEnd('not found\nn1*> ');
    expect(await node.run(['get', 'p'])).toMatchObject({ code: 0, stdout: '2' });
  });

  it('hands the terminal to an editor, a pager and a pipe, and restores it', async () => {
    const [editor, pager] = [join(home, 'ask'), join(home, 'pager')];
    await writeFile(editor, '#!/bin/sh\necho how many; read n; echo "[$(seq -s, $n)]" > "$1"\n', {
      mode: 0o700,
    });
    await writeFile(pager, '#!/bin/sh\necho paged $(wc -l)\n', { mode: 0o700 });
    const at = await shell({ EDITOR: editor, PAGER: pager });
    await at.type('edit numbers\r');
    await at.showsAtEnd('how many');
    await at.type('40\r');
    await at.showsAtEnd('created "numbers"\nn1*> ');
    await at.type('get numbers\r');
    await at.showsAtEnd('paged 42\nn1*> ');
    await at.type('watch a | echo $((6 * 7)) begun; cat\r');
    await at.shows('42 begun');
    await at.keys('C-c');
    await at.showsAtEnd('n1*> ');
    await rm(pager);
    await at.type('get numbers\r');
    await at.showsAtEnd('  40\n]\nn1*> ');
    await at.paste('get a\nget a | cat\n');
    await at.keys('Enter');
    await at.shows('on a single line');
  });

  it('counts the columns of wide characters', async () => {
    const at = await shell();
    await at.type('set -q w 値値');
    await at.keys('Left', 'Left');
    await at.type('ü');
    await at.showsAtEnd('n1*> set -q w ü値値');
    await at.keys('Enter');
    await at.showsAtEnd('n1*> ');
  });

  it('redraws the line when the window is resized', async () => {
    const at = await shell();
    await at.type('list some/long/prefix --limit 10 --after some/long/key');
    await at.resize(40, 10);
    await at.showsAtEnd('n1*> list some/long/prefix --limit 10 --\nafter some/long/key');
    await at.resize(80, 24);
    await at.keys('C-c');
    await at.showsAtEnd('^C\nn1*> ');
  });

  it('prints once why it cannot connect, above the first prompt', async () => {
    await node.end('SIGKILL');
    try {
      terminal = await Terminal.start(`${process.execPath} ${binary} repl`, {
        columns: 200,
        rows: 24,
        env: { HOME: home, MOKV_ENDPOINTS: node.endpoint },
      });
      await terminal.showsAtEnd('(no connection)> ');
      expect(await terminal.screen()).toMatch(/^mokv: .+\nhint: .+\n\(no connection\)>/);
    } finally {
      await node.start();
    }
  });

  it('reports a lost connection and the reconnect', async () => {
    const at = await shell();
    await node.end('SIGKILL');
    await at.showsAtEnd('(no connection)> ');
    await node.start();
    await at.showsAtEnd('reconnected to n1\nn1*> ');
  });
});
