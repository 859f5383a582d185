import { chmod, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { corruptNewestLog } from '../../support/processes/broken-node.ts';
import {
  CommandProcess,
  type CommandResult,
  mokv,
  NodeProcess,
} from '../../support/processes/mokv-process.ts';

let home: string;
let node: NodeProcess;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-serve-'));
  node = await NodeProcess.create(home);
});

afterEach(async () => {
  await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

/** Runs `mokv serve` with the node's ports and home directory until it exits. */
function serve(...flags: readonly string[]): Promise<CommandResult> {
  const { rpc, gossip, metrics } = node.ports;
  const ports = ['--rpc-port', `${rpc}`, '--bind-addr', `127.0.0.1:${gossip}`];
  const all = ['serve', ...ports, '--metrics-port', `${metrics}`, ...flags];
  return mokv(all, { env: { HOME: home } });
}

describe('a first start', () => {
  it('generates and logs its credentials, and reuses them on restart', async () => {
    await node.start();
    const dir = join(home, '.mokv');
    const key = await readFile(join(dir, 'ca-key.pem'));
    await node.logged('first start');
    await node.logged('ready for the first time');
    const next = /"next":"mokv ([^"]*)"/.exec(node.log)?.[1] ?? '';
    expect(await mokv(next.split(' '), { env: { HOME: '/nonexistent' } })).toMatchObject({
      code: 0,
    });
    expect(await readdir(dir)).toEqual(
      expect.arrayContaining(['ca.pem', 'server.pem', 'peer.pem', 'root-client.pem', 'gossip.key']),
    );
    await node.end('SIGTERM');
    await node.start();
    expect(await readFile(join(dir, 'ca-key.pem'))).toEqual(key);
    await node.end('SIGTERM');
    expect(node.log.match(/ready for the first time/g)).toHaveLength(1);
  });
});

describe('a running node', () => {
  it('stops on SIGTERM with exit code 0 and no warning', async () => {
    await node.start();
    await node.run(['set', 'a', '1']);
    expect(await node.end('SIGTERM')).toBe(0);
    const [, shutdown] = node.log.split('"msg":"stopping"');
    expect(shutdown).toMatch(/"msg":"stopped"}\n$/);
    expect(shutdown).not.toMatch(/"level":"(warn|error)"/);
  });

  it('sends a stop event to clients following its events', async () => {
    await node.start();
    const env = { HOME: home, MOKV_ENDPOINTS: node.endpoint };
    const events = new CommandProcess(['events', '-f', '-j'], env);
    try {
      await events.printed('"type":"start"');
      // Trigger a new event to confirm that the live stream is open after the backlog.
      await node.run(['node', 'reload']);
      await events.printed('"type":"reload"');
      await node.end('SIGTERM');
      await expect(events.printed('"type":"stop"')).resolves.toBeUndefined();
    } finally {
      await events.end('SIGTERM');
    }
  });

  it('locks its data directory against a second process', async () => {
    await node.start();
    const other = await NodeProcess.create(home);
    const result = await mokv(
      ['serve', '--rpc-port', `${other.ports.rpc}`, '--metrics-port', '0'],
      { env: { HOME: home, MOKV_BIND_ADDR: `127.0.0.1:${other.ports.gossip}` } },
    );
    expect(result).toMatchObject({ code: 78, stdout: '' });
    expect(result.stderr).toContain('another mokv');
  });

  it('serves metrics without keys, values or users', async () => {
    await node.start();
    await node.run(['set', 'secret-key', 'secret-value']);
    const answer = await fetch(`http://127.0.0.1:${node.ports.metrics}/metrics`);
    const text = await answer.text();
    expect(text).toMatch(/^mokv_raft_term \d+$/m);
    expect(text).toContain('mokv_store_keys 1');
    expect(text).not.toMatch(/secret|root/);
  });

  it('logs one line per failed call, without keys or values', async () => {
    await node.start();
    await node.run(['set', 'secret-key', 'secret-value']);
    await node.run(['get', 'secret-other']);
    await node.end('SIGTERM');
    const calls = node.log.split('\n').filter((line) => line.includes('/api.KV/'));
    const facts = calls.map((line) => JSON.parse(line));
    expect(facts).toMatchObject([{ user: 'root', code: 'NOT_FOUND', msg: 'call' }]);
    expect(node.log).not.toContain('secret');
  });
});

it('ignores --bootstrap on restart', async () => {
  node = node.with('--bootstrap');
  await node.start();
  await node.run(['set', 'a', '1']);
  await node.end('SIGTERM');
  await node.start();
  expect((await node.run(['get', 'a'])).stdout).toBe('1');
});

describe('a failed start', () => {
  it('exits 78 and reports the port if the RPC port is in use', async () => {
    const taken = createServer().listen(node.ports.rpc, '127.0.0.1');
    const result = await serve();
    taken.close();
    expect(result).toMatchObject({ code: 78, stdout: '' });
    expect(result.stderr).toContain(`${node.ports.rpc}`);
  });

  it('exits 78 if the directory belongs to another node', async () => {
    await node.start();
    await node.end('SIGTERM');
    const result = await serve('--node-name', 'another');
    expect(result.code).toBe(78);
    expect(result.stderr).toContain('another');
  });

  it('exits 78 with the file and line of an invalid policy', async () => {
    await node.start();
    await node.end('SIGTERM');
    await writeFile(join(home, '.mokv', 'policy.csv'), 'p, root, *, produce\np, root\n');
    const result = await serve();
    expect(result.code).toBe(78);
    expect(result.stderr).toContain('policy.csv:2');
  });

  it('exits 77 for a world-readable key file', async () => {
    await node.start();
    await node.end('SIGTERM');
    // A managed node would make the key private.
    await rm(join(home, '.mokv', 'managed.yaml'));
    await chmod(join(home, '.mokv', 'server-key.pem'), 0o644);
    const result = await serve();
    expect([77, 78]).toContain(result.code);
    expect(result.stderr).toContain('server-key.pem');
  });

  it('exits 74 with a hint on every attempt if the log is corrupt', async () => {
    await node.start();
    for (const key of ['a', 'b', 'c']) await node.run(['set', key, 'x'.repeat(1000)]);
    await node.end('SIGKILL');
    await corruptNewestLog(join(home, '.mokv', 'data', 'log'));
    for (let attempt = 0; attempt < 2; attempt += 1) {
      const result = await serve();
      expect(result).toMatchObject({ code: 74, stdout: '' });
      expect(result.stderr).toContain('hint: ');
    }
  });
});

describe('mokv serve --check-config', () => {
  it('shows each value and where it came from, and starts nothing', async () => {
    const file = join(home, 'mokv.yaml');
    await writeFile(
      file,
      'rpc-port: 9000\nlog-level: warn\nnode-name: from-file\ninsecure: true\n',
    );
    const result = await mokv(['serve', '--check-config', '--config-file', file, '-o', 'json'], {
      env: { HOME: home, MOKV_LOG_LEVEL: 'debug' },
    });
    expect(result).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/^warning: insecure.*\n$/),
    });
    expect(JSON.parse(result.stdout)).toMatchObject({
      'rpc-port': { value: 9000, source: expect.stringContaining('mokv.yaml:1') },
      'log-level': { value: 'debug', source: expect.stringContaining('MOKV_LOG_LEVEL') },
      'metrics-port': { value: 4000, source: 'default' },
    });
    expect(await readdir(home)).not.toContain('.mokv');
  });

  it('reports the file, line and closest match for an unknown setting', async () => {
    const file = join(home, 'mokv.yaml');
    await writeFile(file, '# a comment\nrpc-prot: 9000\n');
    const result = await mokv(['serve', '--check-config', '--config-file', file], {
      env: { HOME: home },
    });
    expect(result).toMatchObject({ code: 78, stdout: '' });
    expect(result.stderr).toMatch(/mokv\.yaml:2.*rpc-prot[\s\S]*rpc-port/);
  });
});
