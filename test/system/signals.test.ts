import { appendFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CommandProcess, NodeProcess } from '../support/processes/mokv-process.ts';

let home: string;
let node: NodeProcess;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-signals-'));
  node = await NodeProcess.create(home, ['--node-name', 'n1']);
});

afterEach(async () => {
  await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

function send(signal: NodeJS.Signals): void {
  process.kill(node.pid ?? 0, signal);
}

describe('SIGHUP at a node', () => {
  it('reloads what can change, names the rest, and keeps what is bad', async () => {
    await node.start();
    await node.end('SIGTERM');
    const file = join(home, 'config.yaml');
    await writeFile(file, 'log-level: info\n');
    node = node.with('--config-file', file);
    await node.start();
    await writeFile(file, 'log-level: debug\nwatches-max: 7\n');
    await node.run(['cert', 'server', '--force', '--host', '127.0.0.1']);
    send('SIGHUP');
    await node.logged('"logLevel":"debug","msg":"reloaded"');
    await node.logged('"keys":["watches-max"],"msg":"changed, and in force after');
    await node.logged('server certificate reloaded');
    await node.logged('access control reloaded');

    await appendFile(file, 'no-such-key: 1\n');
    await appendFile(join(home, '.mokv', 'policy.csv'), 'nonsense\n');
    send('SIGHUP');
    await node.logged('"msg":"not reloaded, the old one stays"');
    await node.logged(/config\.yaml:3.*"configuration not reloaded, the old one stays"/);
    await node.logged(/policy\.csv:\d+.*"not reloaded, the old one stays"/);
    expect(await node.run(['set', 'a', '1'])).toMatchObject({ code: 0 });
  });

  it('that is still starting is followed when it has', async () => {
    node.spawn();
    await node.logged('"msg":"starting"');
    send('SIGHUP');
    await node.logged('"msg":"reloaded"');
    expect(await node.end('SIGTERM')).toBe(0);
  });
});

it('SIGTERM ends a node at once that still waits for its name to be known', async () => {
  node = node.with('--advertise-addr', 'nobody.invalid');
  node.spawn();
  await node.logged('has no address yet');
  expect(await node.end('SIGTERM')).toBe(0);
  expect(node.log).toContain('stopped before it had started');
});

it('SIGUSR1 opens no debugger, and SIGUSR2 ends nothing', async () => {
  await node.start();
  send('SIGUSR1');
  send('SIGUSR2');
  // Signals arrive in no order: only what is asked afterwards tells that both were taken.
  expect(await node.run(['set', 'a', '1'])).toMatchObject({ code: 0 });
  expect(await node.end('SIGTERM')).toBe(0);
  expect(node.log).not.toMatch(/debugger|inspector/i);
});

describe('SIGHUP, when a terminal is closed', () => {
  it('ends a command', async () => {
    await node.start();
    const env = { HOME: home, MOKV_ENDPOINTS: node.endpoint };
    const events = new CommandProcess(['events', '-f', '-j'], env);
    await events.printed('"type":"start"');
    expect(await events.end('SIGHUP')).toMatchObject({ code: 129 });
  });

  it('ends a node with a shell in order', async () => {
    const { rpc, gossip } = node.ports;
    const ports = ['--rpc-port', `${rpc}`, '--bind-addr', `127.0.0.1:${gossip}`];
    const shell = new CommandProcess(['serve', '--repl', '--metrics-port', '0', ...ports], {
      HOME: home,
    });
    shell.child.stdin.write('wait --ready\nset a 1\n');
    await shell.printed('OK rev');
    await shell.end('SIGHUP');
    const log = await readFile(join(home, '.mokv', 'data', 'mokv.log'), 'utf8');
    expect(log).toMatch(/"msg":"stopping"}\n.*"msg":"stopped"/);
  });
});
