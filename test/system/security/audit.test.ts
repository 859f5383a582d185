import { appendFile, mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../support/poll.ts';
import { CommandProcess, mokv, NodeProcess } from '../../support/processes/mokv-process.ts';
import { createAdditionalNode } from '../../support/processes/node-clusters.ts';

interface AuditLine {
  readonly actor: { readonly user?: string; readonly node?: string; readonly certificate?: object };
  readonly method: string;
  readonly object: object;
  readonly outcome: string;
}

let home: string;
let node: NodeProcess;
let auditFile: string;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-audit-'));
  node = await NodeProcess.create(home, ['--node-name', 'n1']);
  auditFile = join(home, '.mokv', 'data', 'audit.log');
});

afterEach(async () => {
  await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

async function linesIn(file: string): Promise<AuditLine[]> {
  const text = await readFile(file, 'utf8').catch(() => '');
  return text
    .split('\n')
    .slice(0, -1)
    .map((line): AuditLine => JSON.parse(line));
}

/** Waits for a method's audit record, which is written asynchronously after the response. */
function recordOf(method: string, file = auditFile): Promise<AuditLine> {
  return until(`a record of ${method}`, async () =>
    (await linesIn(file)).findLast((line) => line.method.endsWith(method)),
  );
}

async function mustRun(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await node.run(args);
  expect({ code, stderr }).toMatchObject({ code: 0 });
  return stdout;
}

describe('a node without any configuration', () => {
  it('records admin actions, and still lists them as events after a crash', async () => {
    await node.start();
    await mustRun('node', 'log-level', 'warn');
    await node.run(['gossip', 'keys', 'list'], { env: node.credentials('nobody') });
    await mustRun('set', 'a', 'value-of-a');
    expect(await recordOf('Gossip/Keys')).toMatchObject({
      actor: { user: 'nobody', certificate: { serial: expect.stringMatching(/^[0-9A-F]+$/) } },
      object: { operation: 'list' },
      outcome: 'PERMISSION_DENIED',
    });
    expect(await recordOf('SetLogLevel')).toMatchObject({ actor: { user: 'root' }, outcome: 'OK' });
    await until('the event to be kept', async () => {
      const kept = await readFile(join(home, '.mokv', 'data', 'admin-events'), 'utf8');
      return kept.includes('SetLogLevel') || undefined;
    });
    await node.end('SIGKILL');
    await node.start();
    expect(await mustRun('events')).toMatch(/admin {2}SetLogLevel level=warn: root at 127.+ asked/);
    await node.end('SIGTERM');
    const methods = (await linesIn(auditFile)).map(({ method }) => method);
    expect(methods.filter((method) => method.startsWith('node/'))).toEqual([
      'node/Start',
      'node/Start',
      'node/Stop',
    ]);
    expect(await readFile(auditFile, 'utf8')).not.toContain('value-of-a');
  });

  it('records automatic reloads and offline changes to its data', async () => {
    await node.start();
    await appendFile(join(home, '.mokv', 'policy.csv'), 'p, bob, app/*, consume\n');
    expect(await recordOf('node/ReloadPolicy')).toMatchObject({ actor: { node: 'n1' } });
    await mustRun('cert', 'server', '--force', '--host', '127.0.0.1');
    expect(await recordOf('node/ReloadCertificate')).toMatchObject({ object: { use: 'server' } });
    await node.end('SIGTERM');
    const recover = ['data', 'recover', '-y', '--data-dir', join(home, '.mokv', 'data')];
    expect(await mokv(recover, { env: { HOME: home } })).toMatchObject({ code: 0 });
    await node.start();
    expect(await recordOf('data/Recover')).toMatchObject({ outcome: 'OK' });
    expect(await mustRun('events')).toMatch(/admin {2}Recover .*without the node/);
    await node.end('SIGTERM');
    await node.start();
    const recoveries = (await linesIn(auditFile)).filter(({ method }) => method === 'data/Recover');
    expect(recoveries).toHaveLength(1);
  });

  it('records the members that it adds', async () => {
    await node.start();
    const { gossip } = node.ports;
    const joining = await createAdditionalNode(home, 'n2');
    const second = joining.with('--start-join-addrs', `127.0.0.1:${gossip}`);
    try {
      await second.start();
      expect(await recordOf('node/AddMember')).toMatchObject({
        actor: { node: 'n1' },
        object: { member: 'n2', reason: 'gossip' },
      });
    } finally {
      await second.end('SIGKILL');
    }
  });
});

it('serve --repl is audited like any other client, without writing records to its terminal', async () => {
  const { rpc, gossip } = node.ports;
  const ports = ['--rpc-port', `${rpc}`, '--bind-addr', `127.0.0.1:${gossip}`];
  const flags = ['--metrics-port', '0', '--audit-file', 'stdout', ...ports];
  const shell = new CommandProcess(['serve', '--repl', ...flags], { HOME: home });
  shell.child.stdin.end('wait --ready\nnode log-level warn\n');
  const { stdout } = await shell.end();
  expect(stdout).not.toContain('"method"');
  expect(await recordOf('SetLogLevel')).toMatchObject({ actor: { user: 'root' } });
});

describe('audit-file', () => {
  it('is reopened after a rename, with or without SIGHUP', async () => {
    const file = join(home, 'audit.json');
    node = node.with('--audit-file', file, '--audit-writes', 'app/');
    await node.start();
    await recordOf('node/Start', file);
    await rename(file, `${file}.1`);
    await mustRun('set', 'app/a', '1');
    expect(await recordOf('KV/Set', file)).toMatchObject({ object: { key: 'app/a' } });
    await rename(file, `${file}.2`);
    await node.run(['cert', 'server', '--force', '--host', '127.0.0.1']);
    node.signal('SIGHUP');
    await recordOf('node/ReloadCertificate', file);
  });

  it('may be stdout, for containers', async () => {
    node = node.with('--audit-file', '-');
    await node.start();
    await mustRun('node', 'log-level', 'warn');
    await node.logged('"method":"/mokv.v1.Cluster/SetLogLevel"');
    expect(await node.end('SIGTERM')).toBe(0);
    expect(node.log).toContain('"method":"node/Stop"');
    expect(await linesIn(auditFile)).toEqual([]);
  });

  it('raises an alarm on a full disk while the node keeps serving', async () => {
    node = node.with('--audit-file', '/dev/full');
    await node.start();
    await node.logged('audit records are not written');
    await mustRun('set', 'a', '1');
    expect(await mustRun('events')).toMatch(/alarm {2}audit records are not written: ENOSPC/);
    expect(await node.run(['doctor'])).toMatchObject({
      code: 8,
      stdout: expect.stringContaining('n1 cannot write its audit log'),
    });
    expect(await node.run(['check'])).toMatchObject({
      code: 8,
      stdout: expect.stringMatching(/warning +audit: n1 cannot write its audit log/),
    });
    expect(await node.end('SIGTERM')).toBe(0);
    expect(node.log).toMatch(/"lost":\d+,"msg":"audit records are lost"/);
  });

  it('in a missing directory fails startup with a one-line error', async () => {
    node = node.with('--audit-file', join(home, 'none', 'audit.log'));
    const child = node.spawn();
    await until('the node to end', () => child.exitCode ?? undefined);
    expect(child.exitCode).toBe(78);
    expect(node.log).toMatch(
      /audit-file: cannot write .+none\/audit.log: no such file or directory/,
    );
  });
});
