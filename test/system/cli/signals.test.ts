import { appendFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CommandProcess, NodeProcess } from '../../support/processes/mokv-process.ts';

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

describe('SIGHUP to a node', () => {
  it('applies reloadable settings, logs the others, and ignores invalid files', async () => {
    await node.start();
    await node.end('SIGTERM');
    const file = join(home, 'config.yaml');
    await writeFile(file, 'log-level: info\n');
    node = node.with('--config-file', file);
    await node.start();
    await writeFile(file, 'log-level: debug\nwatches-max: 7\n');
    await node.run(['cert', 'server', '--force', '--host', '127.0.0.1']);
    node.signal('SIGHUP');
    await node.logged('"logLevel":"debug","msg":"reloaded"');
    await node.logged('"keys":["watches-max"],"msg":"changed, and in force after');
    await node.logged('server certificate reloaded');
    await node.logged('access control reloaded');

    await appendFile(file, 'no-such-key: 1\n');
    await appendFile(join(home, '.mokv', 'policy.csv'), 'nonsense\n');
    node.signal('SIGHUP');
    await node.logged('"msg":"not reloaded, the old one stays"');
    await node.logged(/config\.yaml:3.*"configuration not reloaded, the old one stays"/);
    await node.logged(/policy\.csv:\d+.*"not reloaded, the old one stays"/);
    expect(await node.run(['set', 'a', '1'])).toMatchObject({ code: 0 });
  });

  it('is deferred until startup completes', async () => {
    node.spawn();
    await node.logged('"msg":"starting"');
    node.signal('SIGHUP');
    await node.logged('"msg":"reloaded"');
    expect(await node.end('SIGTERM')).toBe(0);
  });
});

it('SIGTERM immediately stops a node that is waiting for its hostname to resolve', async () => {
  node = node.with('--advertise-addr', 'nobody.invalid');
  node.spawn();
  await node.logged('has no address yet');
  expect(await node.end('SIGTERM')).toBe(0);
  expect(node.log).toContain('stopped before it had started');
});

it('SIGUSR1 does not start the debugger, and SIGUSR2 is ignored', async () => {
  await node.start();
  node.signal('SIGUSR1');
  node.signal('SIGUSR2');
  // Signal delivery is unordered, so make a request to confirm that the node has handled both.
  expect(await node.run(['set', 'a', '1'])).toMatchObject({ code: 0 });
  expect(await node.end('SIGTERM')).toBe(0);
  expect(node.log).not.toMatch(/debugger|inspector/i);
});

describe('SIGHUP, when a terminal is closed', () => {
  it('terminates a command', async () => {
    await node.start();
    const env = { HOME: home, MOKV_ENDPOINTS: node.endpoint };
    const events = new CommandProcess(['events', '-f', '-j'], env);
    await events.printed('"type":"start"');
    expect(await events.end('SIGHUP')).toMatchObject({ code: 129 });
  });

  it('shuts down serve --repl gracefully', async () => {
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
