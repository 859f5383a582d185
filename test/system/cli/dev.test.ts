import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { freePorts } from '../../support/free-port.ts';
import { until } from '../../support/poll.ts';
import { compileCache, mokv } from '../../support/processes/mokv-process.ts';

const binary = fileURLToPath(new URL('../../../dist/mokv.js', import.meta.url));

let home: string;
let running: DevRun | undefined;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-dev-test-'));
});

afterEach(async () => {
  await running?.end('SIGTERM');
  await rm(home, { recursive: true });
});

it('a temporary three-node cluster enforces permissions, reports a dead node and cleans up', async () => {
  const dev = await start([]);
  const run = (...args: string[]) => mokv(args, { env: { HOME: home } });
  expect(dev.stderr()).toContain("in another terminal, try 'mokv status'");
  expect(await mokv(['status'], { env: dev.variables })).toMatchObject({ code: 0 });
  expect(JSON.parse((await run('member', 'list', '-j')).stdout).quorum).toEqual({
    voters: 3,
    needed: 2,
    can_lose: 1,
  });
  expect(await run('set', 'a', '1')).toMatchObject({ code: 0 });
  const nobody = [
    '--cert',
    dev.file('nobody-client.pem'),
    '--key',
    dev.file('nobody-client-key.pem'),
  ];
  expect(await run('get', 'a', ...nobody)).toMatchObject({ code: 5 });

  const pids = [...dev.stderr().matchAll(/\(pid (\d+)\)/g)].map(([, pid]) => Number(pid));
  expect(pids).toHaveLength(3);
  if (process.platform === 'linux') {
    expect(await readFile(`/proc/${pids[0]}/comm`, 'utf8')).toBe('mokv\n');
  }
  process.kill(pids[1] ?? expect.unreachable(), 'SIGKILL');
  await until('the report', () => dev.stderr().includes('n2 was killed by SIGKILL') || undefined);
  expect(await run('get', 'a')).toMatchObject({ code: 0, stdout: '1' });

  expect(await dev.end('SIGINT')).toBe(0);
  expect(existsSync(dev.directory)).toBe(false);
  for (const pid of pids) expect(() => process.kill(pid, 0)).toThrow('ESRCH');
  expect(await readdir(join(home, '.config/mokv'))).toEqual([]);
});

it('a manually restarted node keeps its data after all other nodes exit', async () => {
  const dev = await start(['--nodes', '2']);
  const pids = [...dev.stderr().matchAll(/\(pid (\d+)\)/g)].map(([, pid]) => Number(pid));
  process.kill(pids[0] ?? expect.unreachable(), 'SIGKILL');
  const again = await until(
    'what starts it again',
    () => /n1 was killed.*--config-file (.*)\n/.exec(dev.stderr()) ?? undefined,
  );
  const env = { PATH: process.env.PATH, HOME: home };
  const byHand = spawn(process.execPath, [binary, 'serve', '--config-file', again[1] ?? ''], {
    env,
  });
  const { MOKV_ENDPOINTS = '', ...rest } = dev.variables;
  const first = { ...rest, MOKV_ENDPOINTS: MOKV_ENDPOINTS.split(',')[0] ?? '' };
  try {
    await until('n1', async () => (await mokv(['status'], { env: first })).code === 0 || undefined);
    process.kill(pids[1] ?? expect.unreachable(), 'SIGKILL');
    await until('the end', () => dev.stderr().includes('keeping its data in') || undefined);
    expect(
      await mokv(['dev', '--repl', '--nodes=1'], { env: { HOME: home, TMPDIR: home } }),
    ).toMatchObject({ code: 0 });
    expect(existsSync(dev.directory)).toBe(true);
  } finally {
    await ended(byHand, 'SIGKILL');
  }
});

it('the data of a node that the user was told to restart survives a killed dev', async () => {
  const dev = await start(['--nodes', '2']);
  const pid = Number(/\(pid (\d+)\)/.exec(dev.stderr())?.[1] ?? expect.unreachable());
  process.kill(pid, 'SIGKILL');
  await until('the hint', () => dev.stderr().includes('start it again with') || undefined);
  await dev.end('SIGKILL');
  const next = await mokv(['dev', '--repl', '--nodes=1'], { env: { HOME: home, TMPDIR: home } });
  expect([next.code, existsSync(dev.directory)]).toEqual([0, true]);
});

it('closing the terminal stops all nodes', async () => {
  const dev = await start(['--nodes', '1']);
  const [, pid] = /\(pid (\d+)\)/.exec(dev.stderr()) ?? [];
  expect(await dev.end('SIGHUP')).toBe(0);
  expect(existsSync(dev.directory)).toBe(false);
  expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH');
});

it('--keep reuses the data and rejects a different node count', async () => {
  const keep = join(home, 'kept cluster');
  const flags = ['--nodes', '1', '--keep', keep];
  const first = await start(flags);
  expect(await mokv(['set', 'a', '1'], { env: first.variables })).toMatchObject({ code: 0 });
  const config = await readFile(join(keep, 'n1.yaml'), 'utf8');
  expect(await mokv(['dev', ...flags, '--tokens'], { env: { HOME: home } })).toMatchObject({
    code: 6,
    stderr: expect.stringContaining(`the cluster in ${keep} are in use`),
  });
  expect(await readFile(join(keep, 'n1.yaml'), 'utf8')).toBe(config);
  expect(await first.end('SIGTERM')).toBe(0);
  const second = await start(flags);
  expect(second.variables).toEqual(first.variables);
  expect(await mokv(['get', 'a'], { env: second.variables })).toMatchObject({ stdout: '1' });
  expect(await second.end('SIGTERM')).toBe(0);
  expect(await mokv(['dev', '--nodes', '3', '--keep', keep])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('contains a cluster of 1'),
  });
});

it('the first-run hints lead to a working cluster, even after mokv cert init', async () => {
  const run = (line: string, env = {}) => mokv(line.split(' '), { env: { HOME: home, ...env } });
  const { code, stderr } = await run('get a');
  expect(code).toBe(2);
  expect(stderr).toMatch(/no cluster found.*\nhint: .*'mokv dev'.*'mokv serve'.*context import/);
  const waiting = run('wait --ready --timeout 60s');
  const dev = await start(['--nodes', '1']);
  expect(await waiting).toMatchObject({ code: 0 });
  expect(await run('set a 1')).toMatchObject({ code: 0 });

  // A context that is in use stays the default, like the user's own node after `cert init`.
  const [port] = await freePorts(1);
  await run('cert init');
  await run(`context add mine -e 127.0.0.1:${port}`);
  await run('context use mine');
  const refused = await run('set a 2');
  expect(refused.code).toBe(6);
  const variables = await evaluated(/export .*/.exec(refused.stderr)?.[0] ?? '');
  expect(await run('get a', variables)).toMatchObject({ code: 0, stdout: '1' });

  await dev.end('SIGTERM');
  expect((await run('get a', variables)).stderr).toContain(
    'unset MOKV_ENDPOINTS MOKV_CACERT MOKV_CERT MOKV_KEY',
  );
});

it('reports which node exited and why when a port is in use', async () => {
  const first = await start(['--nodes', '1']);
  const port = first.variables.MOKV_ENDPOINTS?.split(':')[1] ?? '';
  const env = { HOME: home, TMPDIR: home };
  const second = await mokv(['dev', '--nodes', '1', '--port', port], { env });
  expect(second).toMatchObject({ code: 6, stdout: '' });
  expect(second.stderr).toMatch(/n1 exited with code 78: .*address already in use/);
  expect(await clusterDirectories()).toHaveLength(1);
});

it('cleans up silently when interrupted during startup', async () => {
  const child = spawnDev([]);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  }
  await until('its directory', async () => (await clusterDirectories()).length > 0 || undefined);
  expect({ code: await ended(child, 'SIGINT'), output }).toEqual({ code: 130, output: '' });
  expect(await clusterDirectories()).toEqual([]);
});

it('--sample adds keys, authors, leases and traffic, and stops silently without a quorum', async () => {
  const dev = await start(['--sample']);
  const run = async (line: string) => (await mokv(line.split(' '), { env: dev.variables })).stdout;
  const authors = jsonLines(await run('history config/prod/api/deploy.yaml -j'));
  expect(authors).toMatchObject([{ user: 'deploy' }, { user: 'oncall' }, { user: 'deploy' }]);
  expect(await run('count locks/db-migration/')).toBe('2\n');
  expect(await run('count services/')).toBe('3\n');
  expect(await run('guard list -o name')).toMatch(/^(config\/.*\n){3}\*/);
  const { rev } = JSON.parse(await run('set rates/eur mine -j'));
  await until('traffic from each service', async () => {
    const clients = await run('top --once --view clients');
    return ['gateway', 'checkout', 'billing'].every((name) => clients.includes(name)) || undefined;
  });
  // The traffic changed no key in the meantime.
  expect(JSON.parse(await run('set a 1 -j'))).toMatchObject({ rev: rev + 1 });

  const ready = dev.stderr();
  const pids = [...ready.matchAll(/\(pid (\d+)\)/g)].map(([, pid]) => Number(pid));
  for (const pid of pids.slice(0, 2)) process.kill(pid, 'SIGKILL');
  await until('both reports', () => dev.stderr().match(/was killed/g)?.[1]);
  expect(await dev.end('SIGINT')).toBe(0);
  expect(dev.stderr().replace(/^n\d was killed.*\n/gm, '')).toBe(ready);
});

it('--sample writes its data to a kept directory once, and restores a deleted lock', async () => {
  const flags = ['--sample', '--nodes', '1', '--keep', join(home, 'kept')];
  const edit = 'set config/prod/db/pool-size 7\ndelete flags/one-click-pay\n';
  const first = await mokv(['dev', '--repl', ...flags], { env: { HOME: home }, stdin: edit });
  expect(first).toMatchObject({ code: 0 });
  const dev = await start(flags);
  const run = (line: string) => mokv(line.split(' '), { env: dev.variables });
  expect(await run('get config/prod/db/pool-size')).toMatchObject({ stdout: '7' });
  expect(await run('get flags/one-click-pay')).toMatchObject({ code: 3 });
  expect(await run('delete --prefix locks/ --yes')).toMatchObject({ code: 0 });
  await until('the lock', async () => (await run('list locks/')).stdout || undefined);
});

it('--sample rejects a kept directory that contains other data', async () => {
  const dev = ['dev', '--repl', '--nodes', '1', '--keep', join(home, 'kept')];
  const env = { HOME: home };
  expect(await mokv(dev, { env, stdin: 'set a 1\n' })).toMatchObject({ code: 0 });
  expect(await mokv([...dev, '--sample'], { env })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('kept already contains data'),
  });
  expect(await mokv(dev, { env, stdin: 'list\nuser list\n' })).toMatchObject({ stdout: 'a\n' });
});

function jsonLines(text: string): readonly unknown[] {
  const lines = text.trim().split('\n');
  return lines.map((line) => JSON.parse(line));
}

async function clusterDirectories(): Promise<readonly string[]> {
  return (await readdir(home)).filter((name) => name.startsWith('mokv-dev-'));
}

interface DevRun {
  readonly variables: Record<string, string>;
  readonly directory: string;
  file(name: string): string;
  stderr(): string;
  end(signal: NodeJS.Signals): Promise<number | null>;
}

async function start(flags: readonly string[]): Promise<DevRun> {
  const child = spawnDev(flags);
  let [stdout, stderr] = ['', ''];
  child.stdout.on('data', (chunk: Buffer) => (stdout += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  await until('the cluster to be ready', () => {
    if (child.exitCode !== null) throw new Error(stderr);
    return stderr.includes('Ctrl-C') || undefined;
  });
  const variables = await evaluated(stdout);
  const directory = dirname(variables.MOKV_CACERT ?? '');
  running = {
    variables,
    directory,
    file: (name) => join(directory, name),
    stderr: () => stderr,
    end: (signal) => ended(child, signal),
  };
  return running;
}

function spawnDev(flags: readonly string[]): ChildProcessWithoutNullStreams {
  const env = {
    PATH: process.env.PATH,
    HOME: home,
    TMPDIR: home,
    NODE_COMPILE_CACHE: compileCache,
  };
  return spawn(process.execPath, [binary, 'dev', ...flags], { env });
}

async function ended(child: ChildProcess, signal: NodeJS.Signals): Promise<number | null> {
  if (child.exitCode !== null || child.signalCode !== null) return child.exitCode;
  const closed = once(child, 'close');
  child.kill(signal);
  const [code] = (await closed) as [number | null];
  return code;
}

/** Evaluates the lines in a shell and returns the resulting MOKV_* variables. */
async function evaluated(lines: string): Promise<Record<string, string>> {
  const shell = spawn('sh', ['-c', `${lines}\nenv`], { env: { PATH: process.env.PATH } });
  let text = '';
  shell.stdout.on('data', (chunk: Buffer) => (text += chunk.toString()));
  await once(shell, 'close');
  const found = text.matchAll(/^(MOKV_\w+)=(.*)$/gm);
  return Object.fromEntries([...found].map(([, name = '', value = '']) => [name, value]));
}
