// Real launchers under `run`, `lock`, `elect` and `watch --exec`: no process outlives a stop, and no signal is doubled.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/connect.ts';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { findProcess, listProcesses } from '../../../src/shared/process/process-table.ts';
import { freePorts } from '../../support/free-port.ts';
import { canRun, hasProgram } from '../../support/prerequisites.ts';
import { compileCache, currentProgram, NodeProcess } from '../../support/processes/mokv-process.ts';
import { Terminal } from '../../support/processes/terminal.ts';

let node: NodeProcess;
let client: KvClient;
let home: string;
let env: Record<string, string>;
let name: string;
let testCount = 0;

beforeAll(async () => {
  node = await NodeProcess.create(mkdtempSync(join(tmpdir(), 'mokv-supervision-')), [
    '--bootstrap',
  ]);
  await node.run(['cert', 'init']);
  await node.start();
  client = await connect(node.endpoint, {
    ca: join(node.home, '.mokv/ca.pem'),
    cert: join(node.home, '.mokv/root-client.pem'),
    key: join(node.home, '.mokv/root-client-key.pem'),
    timeoutMs: 30_000,
  });
  env = { HOME: node.home, MOKV_ENDPOINTS: node.endpoint, NODE_COMPILE_CACHE: compileCache };
});

afterAll(async () => {
  await client.close();
  await node.end('SIGKILL');
  rmSync(node.home, { recursive: true });
});

/** Logs its PID and every signal. Delays its exit after SIGTERM to catch a duplicate signal. */
const logger = `const log = (text) => require('fs').appendFileSync(__dirname + '/log', text + '\\n');
for (const name of ['HUP', 'INT', 'QUIT', 'USR1', 'USR2', 'ALRM', 'TTIN', 'WINCH']) process.on('SIG' + name, () => log(name));
process.on('SIGTERM', () => { log('TERM'); if (!process.env.STUBBORN) setTimeout(() => { log('exit'); process.exit(9) }, 500) });
setInterval(() => {}, 1000);
log('pid ' + process.pid);`;

/** Makes mokv die inside the `spawn` call for job.sh, once the logger is running. */
const dyingInSpawn = `const { ChildProcess } = require('child_process');
const { spawn } = ChildProcess.prototype;
ChildProcess.prototype.spawn = function (options) {
  const result = spawn.call(this, options);
  if (!options.args.join().includes('job.sh')) return result;
  while (require('fs').statSync(__dirname + '/log').size === 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
  process.kill(process.pid, 'SIGKILL');
};`;

beforeEach(async () => {
  home = mkdtempSync(join(node.home, 'test-'));
  testCount += 1;
  name = `t${testCount}`;
  save('log', '');
  save('logger.cjs', logger);
  save('job.sh', '#!/bin/sh\nnode logger.cjs\necho next step >> log\n');
  save('mokv', `#!/bin/sh\nexec ${process.execPath} ${currentProgram} "$@"\n`);
  await set('1');
  onTestFinished(() => {
    for (const pid of pids().filter(isAlive)) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch {
        // Already killed by the watchdog or by closing the terminal.
      }
    }
  });
});

const save = (file: string, text: string) => writeFileSync(join(home, file), text, { mode: 0o755 });
const lines = () => readFileSync(join(home, 'log'), 'utf8').split('\n').filter(Boolean);
const events = () => lines().filter((line) => !line.startsWith('pid '));
const pids = () => lines().flatMap((line) => (/^pid \d+$/.test(line) ? Number(line.slice(4)) : []));
const isAlive = (pid: number) => pid > 1 && (findProcess(pid)?.state ?? 'zombie') !== 'zombie';
const untilStarted = (count = 1) => expect.poll(pids).toHaveLength(count);
const set = (value: string) => client.set(`${name}/v`, value);

/** Runs a shell command as a session leader without a terminal, like a service manager. */
function start(line: string, variables: Record<string, string> = {}) {
  const child = spawn('sh', ['-c', `exec ${line}`], {
    cwd: home,
    env: { PATH: process.env.PATH, ...env, ...variables },
    detached: true,
    stdio: 'ignore',
  });
  const { pid } = child;
  if (pid === undefined) throw new Error('cannot start sh');
  const exited = once(child, 'exit').then(([code]) => code);
  onTestFinished(() => void child.kill('SIGKILL'));
  return { pid, exited };
}

const commands = {
  lock: () => `./mokv lock ${name}-lock --`,
  elect: () => `./mokv elect ${name}-lock me --`,
  run: () => `./mokv run --prefix ${name}/ --`,
  watch: () => `./mokv watch ${name}/ --initial --exec`,
};

describe('a restart', () => {
  const server = `require('http').createServer((_, answer) => answer.end(process.env.V))
    .listen(process.env.PORT, '127.0.0.1', () => require('fs').appendFileSync('log', 'pid ' + process.pid + '\\n'))`;
  const preforking = `const cluster = require('cluster');
    if (cluster.isPrimary) { cluster.fork(); cluster.fork() } else { process.on('SIGTERM', () => {}); process.disconnect = () => {}; ${server} }`;

  it.each([
    ['npm start', 'npm start', 1],
    ['a script without exec', './start.sh', 1],
    ['a script with a trap', './trapping.sh', 1],
    ['a pre-forking server', 'node preforking.cjs', 2],
  ])('replaces the server of %s', async (_name, program, count) => {
    const [port] = await freePorts(1);
    save('server.cjs', server);
    save('preforking.cjs', preforking);
    save('package.json', '{ "scripts": { "start": "node server.cjs; echo done" } }');
    save('start.sh', '#!/bin/sh\nnode server.cjs\nexit $?\n');
    save('trapping.sh', '#!/bin/bash\ntrap "exit 0" TERM\nnode server.cjs\n');
    const variables = { PORT: `${port}`, npm_config_update_notifier: 'false' };
    const running = start(
      `./mokv run --prefix ${name}/ --settle 50ms --grace 1s -- ${program}`,
      variables,
    );
    await untilStarted(count);
    await set('2');
    await untilStarted(2 * count);
    expect(await (await fetch(`http://127.0.0.1:${port}`)).text()).toBe('2');
    expect(pids().filter(isAlive)).toEqual(pids().slice(count));
    process.kill(running.pid, 'SIGTERM');
    await running.exited;
    expect(pids().filter(isAlive)).toEqual([]);
  });
});

describe('a daemon', () => {
  const daemon = 'sleep 100 & echo pid $! >> log';

  it('is named when a restart stops it', async () => {
    save('job.sh', `#!/bin/sh\n${daemon}\nexec sleep 100\n`);
    start(`${commands.run()} ./job.sh 2> notes`);
    await untilStarted();
    await set('2');
    await untilStarted(2);
    expect(pids().map(isAlive)).toEqual([false, true]);
    expect(readFileSync(join(home, 'notes'), 'utf8')).toContain(`sleep (pid ${pids()[0]})`);
  });

  it.each(Object.entries(commands))(
    'outlives mokv %s with --keep-children',
    async (kind, command) => {
      save('job.sh', `#!/bin/sh\n${daemon}\necho pid $$ >> log\nexec sleep 100\n`);
      const program = kind === 'watch' ? "'exec ./job.sh'" : './job.sh';
      const mokv = start(`${command().replace(' --', ' --keep-children --')} ${program}`);
      await untilStarted(2);
      process.kill(mokv.pid, 'SIGTERM');
      await mokv.exited;
      expect(pids().map(isAlive)).toEqual([true, false]);
    },
  );
});

describe.each(Object.entries(commands))('mokv %s', (_name, command) => {
  it.each(['process', 'group'])(
    'waits for the step of a script after SIGTERM to its %s',
    async (to) => {
      const { pid, exited } = start(`${command()} ./job.sh`);
      await untilStarted();
      process.kill(to === 'group' ? -pid : pid, 'SIGTERM');
      expect([await exited, events()]).toEqual([143, ['TERM', 'exit']]);
    },
  );

  it('leaves nothing running after kill -9 of its group', async () => {
    const { pid } = start(`${command()} ./job.sh`);
    await untilStarted();
    process.kill(-pid, 'SIGKILL');
    await expect.poll(events).toEqual(['TERM', 'exit']);
  });

  it('leaves nothing running if it dies before it learns the PID of the program', async () => {
    save('die.cjs', dyingInSpawn);
    start(`${command()} ./job.sh`, { NODE_OPTIONS: `--require ${join(home, 'die.cjs')}` });
    await expect.poll(events).toEqual(['TERM', 'exit']);
  });
});

describe('a lock', () => {
  const startNext = () => {
    const probe = `grep -qs "^State:.[^Z]" /proc/${pids()[0]}/status || echo alone >> log`;
    return start(`${commands.lock()} sh -c '${probe}'`);
  };

  it('passes to the next holder only after a child that ignores SIGTERM is killed', async () => {
    const first = start(`./mokv lock ${name}-lock --grace 1s -- ./job.sh`, { STUBBORN: '1' });
    await untilStarted();
    const second = startNext();
    process.kill(first.pid, 'SIGTERM');
    await second.exited;
    expect(events().at(-1)).toBe('alone');
  });

  it('expires after kill -9 only once the watchdog has killed a child that ignores SIGTERM', async () => {
    const line = `./mokv lock ${name}-lock --ttl 9s --grace 1h -- ./job.sh`;
    const first = start(line, { STUBBORN: '1' });
    await untilStarted();
    process.kill(first.pid, 'SIGKILL');
    await startNext().exited;
    expect(events()).toEqual(['TERM', 'alone']);
  });

  it('lets a job that exits by itself leave a daemon', async () => {
    const job = `sh -c 'node logger.cjs & until test -s log; do sleep 0.05; done'`;
    expect(await start(`${commands.lock()} ${job}`).exited).toBe(0);
    expect([pids().map(isAlive), events()]).toEqual([[true], []]);
  });

  it('stops the step of a script that was killed', async () => {
    const { exited } = start(`${commands.lock()} ./job.sh`);
    await untilStarted();
    const script = findProcess(pids()[0] as number)?.parent as number;
    expect(script).toBeGreaterThan(1);
    process.kill(script, 'SIGKILL');
    expect([await exited, events()]).toEqual([137, ['TERM', 'exit']]);
  });
});

describe('without a terminal', () => {
  const signals = ['HUP', 'QUIT', 'USR1', 'USR2', 'ALRM', 'TTIN', 'WINCH', 'TERM'] as const;

  it.each(['mokv', 'its group', 'every process'])('each signal to %s arrives once', async (to) => {
    const { pid, exited } = start(`${commands.lock()} node logger.cjs`);
    await untilStarted();
    const children = (listProcesses() ?? []).filter(({ parent }) => parent === pid);
    // By default, systemd signals every process in the unit.
    const others = to === 'every process' ? children.map((one) => one.pid) : [];
    for (const signal of signals) {
      for (const target of [...others, to === 'its group' ? -pid : pid])
        process.kill(target, `SIG${signal}`);
      await expect.poll(events).toContain(signal);
    }
    expect([await exited, events()]).toEqual([9, [...signals, 'exit']]);
  });

  it.each(['sh', 'bash'])(
    'a %s script that forwards SIGTERM controls the timing',
    async (shell) => {
      const trap = 'sleep 0.2; echo deregistered >> log; kill $server; wait $server; exit';
      save('entry.sh', `trap '${trap}' TERM\nnode logger.cjs & server=$!\nwait\n`);
      const { pid, exited } = start(`${commands.run()} ${shell} entry.sh`);
      await untilStarted();
      process.kill(pid, 'SIGTERM');
      await exited;
      expect(events()).toEqual(['deregistered', 'TERM', 'exit']);
    },
  );

  it('a script with a trap does not wait for its foreground command forever', async () => {
    const script = `bash -c 'trap "echo trap >> log; exit 3" TERM; node logger.cjs; echo next >> log'`;
    const { pid, exited } = start(`${commands.lock()} ${script}`);
    await untilStarted();
    process.kill(pid, 'SIGTERM');
    expect([await exited, events()]).toEqual([3, ['TERM', 'exit', 'trap']]);
  });

  it('a reload signal goes only to the program itself', async () => {
    const script = `sh -c 'trap "echo reload >> log" HUP; node logger.cjs & while :; do wait; done'`;
    const { pid, exited } = start(`${commands.run()} ${script}`);
    await untilStarted();
    process.kill(-pid, 'SIGHUP');
    await expect.poll(events).toEqual(['reload']);
    process.kill(pid, 'SIGTERM');
    expect([await exited, events()]).toEqual([143, ['reload', 'TERM', 'exit']]);
  });

  it('a second SIGTERM ends mokv, and the watchdog stops the program', async () => {
    const line = `./mokv run --prefix ${name}/ --grace 200ms -- node logger.cjs`;
    const { pid, exited } = start(line, { STUBBORN: '1' });
    await untilStarted();
    // Signals within half a second count as one.
    await expect.poll(() => isAlive(pid) && process.kill(pid, 'SIGTERM')).toBe(false);
    expect(await exited).toBe(143);
    await expect.poll(() => pids().filter(isAlive)).toEqual([]);
  });
});

describe.runIf(hasProgram('tmux', 'programs at a terminal', '-V'))('on a terminal', () => {
  async function openShell(): Promise<Terminal> {
    const options = { columns: 100, rows: 30, env: { ...env, PS1: 'ready>' } };
    const terminal = await Terminal.start('bash --norc', options);
    onTestFinished(() => terminal.close().catch(() => undefined));
    await enter(terminal, `cd ${home}; clear`);
    return terminal;
  }

  async function enter(terminal: Terminal, line: string): Promise<void> {
    await terminal.type(line);
    await terminal.keys('Enter');
  }

  const parentOf = (pid: number | undefined): number => {
    const parent = findProcess(pid as number)?.parent ?? 0;
    expect(parent).toBeGreaterThan(1);
    return parent;
  };

  it('a program gets Ctrl-C, resizing and Ctrl-Z, each once, and still follows its keys', async () => {
    const terminal = await openShell();
    await enter(terminal, `./mokv run --prefix ${name}/ --settle 50ms -- node logger.cjs`);
    await untilStarted();
    const expected: string[] = [];
    const step = async (event: string, action: () => unknown): Promise<void> => {
      await action();
      expected.push(event);
      await expect.poll(events).toEqual(expected);
    };
    const mokv = parentOf(pids()[0]);
    await step('INT', () => terminal.keys('C-c'));
    await step('WINCH', () => terminal.resize(90, 25));
    await step('QUIT', () => terminal.keys('C-\\'));
    await step('USR1', () => process.kill(mokv, 'SIGUSR1'));
    await terminal.keys('C-z');
    await terminal.shows('Stopped');
    expect(findProcess(pids()[0] as number)?.state).toBe('stopped');
    await enter(terminal, 'fg; echo "exit $?"');
    await expect.poll(() => findProcess(mokv)?.state).toBe('running');
    await step('INT', () => terminal.keys('C-c'));
    await step('HUP', () => process.kill(mokv, 'SIGHUP'));
    process.kill(-mokv, 'SIGTERM');
    await terminal.shows('exit 9');
    expect(events()).toEqual([...expected, 'TERM', 'exit']);
  });

  it('Ctrl-C also ends the calling script', async () => {
    const terminal = await openShell();
    save('step.sh', '#!/bin/sh\necho pid $$ >> log; exec sleep 100');
    await enter(terminal, `bash -c '${commands.lock()} ./step.sh; echo next >> log'`);
    await untilStarted();
    await terminal.keys('C-c');
    await enter(terminal, 'echo "exit $?"');
    await terminal.shows('exit 130');
    expect(events()).toEqual([]);
  });

  it('a restarted program gets the original terminal settings', async () => {
    const terminal = await openShell();
    save('raw.sh', '#!/bin/sh\nstty -g >> log; stty -echo; echo pid $$ >> log; exec sleep 100');
    await enter(terminal, `./mokv run --prefix ${name}/ --settle 50ms -- ./raw.sh`);
    await untilStarted();
    await set('2');
    await untilStarted(2);
    expect(events()).toEqual([events()[0], events()[0]]);
  });

  it('SIGINT to mokv alone is forwarded', async () => {
    const terminal = await openShell();
    await enter(terminal, `${commands.lock()} node logger.cjs`);
    await untilStarted();
    process.kill(parentOf(pids()[0]), 'SIGINT');
    await expect.poll(events).toEqual(['INT']);
  });

  it('a program can prompt on /dev/tty, even with its streams redirected', async () => {
    const terminal = await openShell();
    save('ask.sh', '#!/bin/sh\necho Password: > /dev/tty; read word < /dev/tty; echo $word >> log');
    await enter(terminal, `${commands.lock()} ./ask.sh < /dev/null &> /dev/null`);
    await terminal.shows('Password:');
    await enter(terminal, 'secret');
    await expect.poll(events).toEqual(['secret']);
  });

  it('Ctrl-C also stops the background jobs of a script, which ignore it', async () => {
    const terminal = await openShell();
    save(
      'jobs.sh',
      `#!/bin/sh\ntrap 'exit 5' INT\nsh -c 'echo pid $$ >> log; exec sleep 100' &\nwait`,
    );
    await enter(terminal, `${commands.lock()} ./jobs.sh; echo "exit $?"`);
    await untilStarted();
    await terminal.keys('C-c');
    await terminal.shows('exit 5');
    expect(pids().filter(isAlive)).toEqual([]);
  });

  it('a restart and kill -9 stop the step of a script, and spare the rest of the pipeline', async () => {
    const terminal = await openShell();
    const line = `./mokv run --prefix ${name}/ --settle 50ms -- ./job.sh | { cat; echo "reader $?"; }`;
    await enter(terminal, line);
    await untilStarted();
    await set('2');
    await untilStarted(2);
    process.kill(parentOf(parentOf(pids()[1])), 'SIGKILL');
    await terminal.shows('reader 0');
    expect(events()).toEqual(['TERM', 'exit', 'TERM', 'exit']);
  });

  it.each([
    ['bash', (line: string) => `nohup ${line} < /dev/null &`],
    ['a script', (line: string) => `nohup sh -c '${line}; true' < /dev/null &`],
    ['another launcher', (line: string) => `env -u _ nohup ${line} &`],
  ])('nohup from %s protects mokv and its program from a hangup', async (_name, wrap) => {
    const terminal = await openShell();
    const line = `${process.execPath} ${currentProgram} lock ${name}-lock -- node logger.cjs`;
    await enter(terminal, wrap(line));
    await untilStarted();
    const shell = await terminal.pid();
    expect(shell).toBeGreaterThan(1);
    process.kill(shell, 'SIGHUP');
    await expect.poll(() => isAlive(shell)).toBe(false);
    process.kill(parentOf(pids()[0]), 'SIGTERM');
    await expect.poll(events).toEqual(['TERM', 'exit']);
  });
});

const asPid1 = 'unshare --map-root-user --pid --fork --kill-child';

describe.runIf(canRun('namespaces', 'mokv as PID 1', `${asPid1} --mount-proc true`.split(' ')))(
  'as PID 1',
  () => {
    const childrenOf = (pid: number) =>
      (listProcesses() ?? []).filter(({ parent }) => parent === pid);
    // Don't log PIDs, which are only valid inside the namespace.
    beforeEach(() => save('logger.cjs', logger.replace("'pid ' + process.pid", "'start'")));

    it('leaves no zombies after checks that time out', async () => {
      save('check.sh', '#!/bin/sh\necho check >> log\nsleep 100 | cat\nexit 1\n');
      const flags = `--register ${name}/me --ttl 1s --check './check.sh; exit 1'`;
      const { pid } = start(`${asPid1} --mount-proc ./mokv run ${flags} -- sleep 100`);
      await expect.poll(() => events().length).toBeGreaterThan(3);
      const [mokv] = childrenOf(pid);
      const zombies = () =>
        childrenOf(mokv?.pid as number).filter(({ state }) => state === 'zombie');
      // Any child is briefly a zombie, but one that is not reaped stays.
      await expect.poll(zombies).toEqual([]);
    });

    // Without its own /proc, mokv waits out the grace period, so the program may be killed before it logs its exit.
    it.each([
      ['--mount-proc', '1h'],
      ['', '2s'],
    ])('restarts and stops a script: unshare %s', async (flag, grace) => {
      const steps = () => events().filter((event) => event !== 'exit');
      const line = `./mokv run --prefix ${name}/ --settle 50ms --grace ${grace} -- ./job.sh`;
      const { pid, exited } = start(`${asPid1} ${flag} ${line}`);
      await expect.poll(events).toEqual(['start']);
      await set('2');
      await expect.poll(steps).toEqual(['start', 'TERM', 'start']);
      process.kill(childrenOf(pid)[0]?.pid as number, 'SIGTERM');
      expect([await exited, steps().slice(3)]).toEqual([143, ['TERM']]);
    });
  },
);
