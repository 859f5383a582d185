import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { freePorts } from '../../../src/shared/net/listen.ts';
import { until } from '../../support/poll.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import { CommandProcess, currentProgram, mokv } from '../../support/processes/mokv-process.ts';
import { Terminal } from '../../support/processes/terminal.ts';

const hasTmux = hasProgram('tmux', 'tests of an embedded node at a terminal', '-V');

let home: string;
let env: Record<string, string>;
let ports: string[];
let endpoint: string;
let terminal: Terminal | undefined;
let background: CommandProcess | undefined;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-embedded-'));
  env = { HOME: home, TMPDIR: home };
  const [rpc, gossip] = await freePorts(2);
  ports = [`--rpc-port=${rpc}`, `--bind-addr=127.0.0.1:${gossip}`, '--metrics-port=0'];
  endpoint = `127.0.0.1:${rpc}`;
});

afterEach(async () => {
  await terminal?.close();
  await background?.end('SIGTERM');
  [terminal, background] = [undefined, undefined];
  await rm(home, { recursive: true, maxRetries: 20 });
});

async function open(words: string[], variables = {}) {
  const command = [process.execPath, currentProgram, ...words].join(' ');
  terminal = await Terminal.start(command, {
    columns: 80,
    rows: 24,
    env: { ...env, ...variables },
  });
  return terminal;
}

const log = () => readFile(join(home, '.mokv/data/mokv.log'), 'utf8');
const leftovers = async () => (await readdir(home)).filter((name) => name.startsWith('mokv-'));

async function childrenOf(pid: number | undefined) {
  const text = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8');
  return text.split(' ').filter(Boolean).map(Number);
}

/** A zombie counts as exited, because an orphan is reaped only if init does so. */
async function hasExited(pid: number) {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => ') Z');
  return stat.includes(') Z');
}

const untilExited = (pids: number[]) =>
  until('the nodes to exit', async () =>
    (await Promise.all(pids.map(hasExited))).every(Boolean) ? true : undefined,
  );

describe.skipIf(!hasTmux)('on a terminal', () => {
  it('dev --top shows a failover, restarts nodes and cleans up, ignoring the environment', async () => {
    const at = await open(['dev', '--top'], { MOKV_ENDPOINTS: '127.0.0.1:1', MOKV_TOKEN: 'x' });
    await at.shows(/leader n\d .*quorum 3\/3/);
    await at.shows('In other terminals, first run: . ');
    await at.type(':set greeting hello\r');
    await at.shows('OK rev 1');
    await at.keys('Escape');
    await at.shows('K kill leader');
    await at.type('K');
    await at.shows(/leader n\d .*quorum 2\/3/);
    await at.type('U');
    await at.shows('quorum 3/3');

    await at.type(':kill n9\r');
    await at.shows('unknown node "n9": this cluster runs n1, n2, n3');
    await at.type('kill n1 n2 n3\r');
    await at.shows(/killed n\d/);
    const pid = await at.pid();
    await until(
      'all nodes to be down',
      async () => (await childrenOf(pid)).length === 0 || undefined,
    );
    await at.type('start\r');
    await at.shows(/started n1; started n2; started n3/);
    await at.shows(/leader n\d .*quorum 3\/3/);
    await at.type('clear\rget greeting -o json\r');
    await at.shows(/"value": ?"hello"/);

    const nodes = await childrenOf(pid);
    expect(nodes).toHaveLength(3);
    await at.type('quit\r');
    await at.showsAtEnd('ended with 0');
    expect(await at.flags()).toBe('0 1');
    for (const node of nodes) expect(await hasExited(node)).toBe(true);
    expect(await leftovers()).toEqual([]);
  });

  it('serve --top keeps serving while the dashboard is frozen, and keeps its data', async () => {
    const at = await open(['serve', '--top', ...ports, '--log-level=debug']);
    await at.shows('quorum 1/1');
    await at.shows('q stop node');
    const pid = await at.pid();
    process.kill(pid, 'SIGSTOP');
    try {
      expect(await mokv(['set', 'kept', 'yes', '-e', endpoint], { env })).toMatchObject({
        code: 0,
      });
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    expect(await at.shows(/kept +yes/)).not.toContain('"level"');
    await at.type('q');
    expect(await at.showsAtEnd('ended with 0')).toBe('ended with 0');
    expect(await log()).toContain('"msg":"stopped"');
    const stdin = 'wait --ready -q; get kept';
    expect(await mokv(['serve', '--repl', ...ports], { env, stdin })).toMatchObject({
      stdout: 'yes',
    });
  });

  it('serve --top restores the terminal and reports it when the node is killed', async () => {
    const at = await open(['serve', '--top', ...ports]);
    await at.shows('quorum 1/1');
    const [node = 0] = await childrenOf(await at.pid());
    expect(node).toBeGreaterThan(1);
    process.kill(node, 'SIGKILL');
    await at.showsAtEnd('mokv: the node was killed by SIGKILL\nended with 69');
    expect(await at.flags()).toBe('0 1');
  });

  it('serve --top --strict applies to typed commands', async () => {
    const at = await open(['serve', '--top', '--strict', ...ports]);
    await at.shows('quorum 1/1');
    await at.type(':set a=1 b=2\r');
    await at.shows('[assignment]');
    await at.type('count\r');
    await at.shows(/^\W*0\W*$/m);
  });

  it('top returns to the REPL without leaking keystrokes into it', async () => {
    const at = await open(['serve', '--repl', '--node-name=n1', ...ports]);
    await at.shows('n1 is listening on');
    await at.type('wait --ready -q\r');
    for (const value of ['one', 'twö']) {
      await at.type(`set a ${value}\rtop\r`);
      await at.shows(new RegExp(`a +${value}`));
      await at.shows('q back');
      await at.type('1');
      await at.shows('x actions');
      await at.type('q');
      await at.showsAtEnd('> top\nn1*>');
      expect(await at.flags()).toBe('0 1');
    }
    await at.type('.readonly on\rtop\r');
    await at.shows('q back');
    await at.type(':delete a\r');
    await at.shows('read-only');
    await at.type('top\r');
    await at.shows(/"top" is not available/);
    await at.type('quit\r');
    await at.showsAtEnd('RO>');
    await at.type('get a\rexit\r');
    await at.shows(/twö\n.*exit\nended with 0/);
  });
});

describe('serve --repl', () => {
  it('shuts its node down gracefully after kill -9', async () => {
    background = new CommandProcess(['serve', '--repl', ...ports], env);
    background.child.stdin.write('wait --ready; set a 1\n');
    await background.printed('OK rev');
    const nodes = await childrenOf(background.child.pid);
    expect(nodes).toHaveLength(1);
    await background.end('SIGKILL');
    await untilExited(nodes);
    expect(await log()).toMatch(/the parent process has exited.*\n(.*\n)*.*"msg":"stopped"/);
  });

  it('rotates its log while the node runs', async () => {
    background = new CommandProcess(['serve', '--repl', ...ports], env);
    background.child.stdin.write('wait --ready; set a 1\n');
    await background.printed('OK rev');
    const path = join(home, '.mokv/data/mokv.log');
    await expect.poll(log).toContain('"msg":"starting"');
    await truncate(path, 10 * 1024 * 1024);
    background.child.stdin.end();
    expect(await background.end()).toMatchObject({ code: 0 });
    expect(await readFile(`${path}.1`, 'utf8')).toContain('"msg":"starting"');
    expect(await log()).toMatch(/^(\{.*\}\n)*\{.*"msg":"stopped"\}\n$/);
  });

  it("connects as the node's root, unless a variable names other credentials", async () => {
    expect(await mokv(['cert', 'init'], { env })).toMatchObject({ code: 0 });
    const words = [
      'serve',
      '--repl',
      ...ports,
      `--cert-dir=${home}/other`,
      `--data-dir=${home}/data`,
    ];
    const stdin = 'wait --ready -q --timeout 20s; set a 1';
    expect(await mokv(words, { env, stdin })).toMatchObject({ code: 0, stdout: 'OK rev 1\n' });
    const nobody = {
      MOKV_CACERT: `${home}/other/ca.pem`,
      MOKV_CERT: `${home}/other/nobody-client.pem`,
      MOKV_KEY: `${home}/other/nobody-client-key.pem`,
    };
    expect(await mokv(words, { env: { ...env, ...nobody }, stdin: 'set a 2' })).toMatchObject({
      code: 5,
    });
  });

  it('reports a bad configuration exactly as serve does', async () => {
    await writeFile(join(home, 'bad.yaml'), 'rpc-port: x\n');
    for (const format of ['plain', 'json']) {
      const words = ['serve', `--config-file=${home}/bad.yaml`, '-o', format];
      const alone = await mokv(words, { env });
      expect(alone.stderr).toContain('rpc-port');
      expect(await mokv([...words, '--repl'], { env })).toEqual(alone);
    }
  });
});

it('dev --repl runs a script, exits with its code and cleans up', async () => {
  const result = await mokv(['dev', '--repl', '--nodes=1'], {
    env,
    stdin: 'set a 1 -q; get a; get b',
  });
  expect(result).toMatchObject({ code: 3, stdout: '1' });
  expect(await leftovers()).toEqual([]);
});

it.each(['serve', 'dev'])('%s --repl --strict applies to the script', async (name) => {
  const words = [name, '--repl', '--strict', ...(name === 'serve' ? ports : [])];
  expect(await mokv(words, { env, stdin: 'set a=1 b=2\n' })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('[assignment]'),
  });
});

it('repl --join in a script immediately reports an unreachable member, and waits for it to start', async () => {
  const gossip = ports[1]?.replace('--bind-addr=', '') ?? '';
  const join = new CommandProcess(['repl', '--insecure', '--join', gossip, '-c', 'set a 1'], env);
  background = join;
  await until(
    'the note',
    () => join.stderr.includes('connection refused; retrying for 1m') || undefined,
  );
  background = new CommandProcess(['serve', '--insecure', ...ports], env);
  expect(await join.end()).toMatchObject({ code: 0, stdout: 'OK rev 1\n' });
});

it.each(['serve', 'dev'])('%s --top without a terminal starts nothing', async (name) => {
  const result = await mokv([name, '--top'], { env });
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining('needs a terminal') });
  expect(await readdir(home)).toEqual([]);
});

describe('with mokv dev running', () => {
  let dev: CommandProcess;
  let member: { gossipPort: number; rpcPort: number };

  beforeEach(async () => {
    dev = new CommandProcess(['dev', '--nodes=1', '-j'], env);
    background = dev;
    await until('the cluster', () => dev.stderr.includes('Ctrl-C') || undefined);
    expect(await mokv(['set', 'greeting', 'hello'], { env })).toMatchObject({ code: 0 });
    const [directory = ''] = await leftovers();
    [member] = JSON.parse(await readFile(join(home, directory, 'cluster.json'), 'utf8')).nodes;
  });

  it('repl finds its credentials with and without --join, for any of its addresses', async () => {
    const gossip = `127.0.0.1:${member.gossipPort}`;
    const rpc = `127.0.0.1:${member.rpcPort}`;
    for (const words of [
      ['--join'],
      ['--join', gossip],
      ['--join', rpc],
      ['-e', `localhost:${member.rpcPort}`],
    ]) {
      const result = await mokv(['repl', ...words, '-c', 'get greeting'], { env });
      expect(result, words.join(' ')).toEqual({ code: 0, stdout: 'hello', stderr: '' });
    }
    const { members } = JSON.parse((await mokv(['member', 'list', '-j'], { env })).stdout);
    expect(members).toHaveLength(1);
    expect(await leftovers()).toHaveLength(1);
  });

  it('repl --join reports why it cannot join, and cleans up', async () => {
    const attempt = (address: string, variables = {}) =>
      mokv(['repl', '--join', address, '--timeout=2s', '-c', 'get greeting'], {
        env: { ...env, ...variables },
      });
    expect(await attempt(endpoint)).toMatchObject({
      code: 8,
      stderr: expect.stringContaining(`cannot join ${endpoint}: connection refused`),
    });
    await mokv(['cert', 'init', `--dir=${home}/other`], { env });
    const wrongKey = { MOKV_GOSSIP_KEY_FILE: `${home}/other/gossip.key` };
    expect(await attempt(`127.0.0.1:${member.gossipPort}`, wrongKey)).toMatchObject({
      code: 8,
      stderr: expect.stringMatching(/could not join within 2s: \S.*\nhint: .*gossip key/),
    });
    expect(await leftovers()).toHaveLength(1);
    expect(existsSync(join(home, '.mokv'))).toBe(false);
  });

  it('its nodes stop after kill -9, and the next run deletes their data', async () => {
    const nodes = await childrenOf(dev.child.pid);
    expect(nodes).toHaveLength(1);
    await dev.end('SIGKILL');
    await untilExited(nodes);
    expect(await leftovers()).toHaveLength(1);
    expect(await mokv(['dev', '--repl', '--nodes=1'], { env })).toMatchObject({ code: 0 });
    expect(await leftovers()).toEqual([]);
  });
});
