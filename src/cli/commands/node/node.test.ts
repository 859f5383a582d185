import { rm } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type CommandResult, runCommand } from '../../../../test/support/cli/command-run.ts';
import { createIdentities, FakeServer } from '../../../../test/support/server/fake-server.ts';
import { stallProofClockForFile } from '../../../../test/support/stall-proof-clock.ts';
import { MokvError } from '../../../shared/errors.ts';

stallProofClockForFile();

let home: string;
let server: FakeServer;
let second: FakeServer;

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  server = await new FakeServer({ home }).start();
  second = await new FakeServer({ home }).start();
  server.status = {
    nodeId: 'n1',
    role: 'leader',
    leaderId: 'n1',
    servers: [
      { id: 'n1', addr: server.endpoint, voter: true },
      { id: 'n2', addr: second.endpoint, voter: true },
    ],
  };
});

afterEach(() => {
  server.stop();
  second.stop();
});

afterAll(() => rm(home, { recursive: true }));

describe('node ok-to-stop', () => {
  const verdict = { ok: true, reason: 'two are left', voters: 3, healthy: 2, quorum: 2 };

  beforeEach(() => {
    const ids = ['n1', 'n2', 'n3'];
    const servers = ids.map((id) => ({ id, addr: second.endpoint, voter: true, state: 'healthy' }));
    server.status = { ...server.status, ready: true, servers };
    server.pool = { encrypted: true, members: ids.map((name) => ({ name, status: 'alive' })) };
  });

  it('does not count a replaying voter as healthy, although the leader cannot detect the replay', async () => {
    server.answers.okToStop = () => verdict;
    second.status = { nodeId: 'n3', notReadyReason: 'replaying' };
    expect(await mokv('node ok-to-stop n2')).toMatchObject({
      exit: 8,
      stderr: expect.stringMatching(/n3, a voter, is replaying.*without n2 1 of 3/s),
    });
    expect(await mokv('node ok-to-stop n3')).toMatchObject({ exit: 0 });
  });

  it("reports the leader's voter counts", async () => {
    server.answers.okToStop = () => verdict;
    expect(await mokv('node ok-to-stop n2')).toEqual({
      exit: 0,
      stdout: 'OK: two are left\n',
      stderr: '',
    });
    expect(JSON.parse((await mokv('node ok-to-stop n2 -j')).stdout)).toEqual({
      ...verdict,
      findings: [],
    });
    await mokv('node ok-to-stop n2 n1');
    expect(server.changes.at(-1)).toEqual(['okToStop', { nodeIds: ['n2', 'n1'] }]);
  });

  it('exits with 8 if the cluster would lose quorum', async () => {
    server.answers.okToStop = () => ({ ...verdict, ok: false, reason: 'one is left' });
    expect(await mokv('node ok-to-stop n2 n1')).toEqual({
      exit: 8,
      stdout: '',
      stderr:
        'mokv: do not stop n2, n1: one is left\n' +
        "hint: run 'mokv member list' to see which members are unhealthy\n",
    });
    const { exit, stdout } = await mokv('node ok-to-stop n2 -j');
    expect({ exit, ok: JSON.parse(stdout).ok }).toEqual({ exit: 8, ok: false });
  });
});

describe('node drain and undrain', () => {
  it('targets the specified node', async () => {
    expect(await mokv('node drain n2')).toEqual({ exit: 0, stdout: 'n2: drained\n', stderr: '' });
    expect([server.changes, second.changes]).toEqual([[], [['drain', { drained: true }]]]);
    expect((await mokv('node undrain n2 -j')).stdout).toBe(
      '{"nodes":[{"id":"n2","error":null,"drained":false}]}\n',
    );
  });

  it('defaults to the only endpoint, but does not choose among several', async () => {
    expect((await mokv('node drain')).stdout).toBe('n1: drained\n');
    expect(await mokv(`node drain -e ${server.endpoint},${second.endpoint}`)).toMatchObject({
      exit: 2,
    });
    expect(await mokv('node drain n9')).toMatchObject({ exit: 3 });
    expect(await mokv('node undrain n2 --all')).toMatchObject({ exit: 2 });
  });

  it('reports the nodes that failed', async () => {
    second.behavior = () => new MokvError('PERMISSION_DENIED', 'you may not');
    expect(await mokv('node undrain --all')).toEqual({
      exit: 5,
      stdout: 'n1: no longer drained\n',
      stderr: 'mokv: n2: you may not\n',
    });
    expect((await mokv('node undrain --all -o ndjson')).stdout).toBe(
      '{"id":"n1","error":null,"drained":false}\n' +
        '{"id":"n2","error":{"code":"PERMISSION_DENIED","message":"you may not"}}\n',
    );
  });
});

describe('node drain of the last undrained voter', () => {
  const consequence = 'a drained node keeps leading, and load balancers see no ready voter';
  const drained = { drained: true, notReadyReason: 'drained' };
  const silent = { exit: 0, stdout: 'n1: drained\n', stderr: '' };

  function setSecondAtLeader(fields: { state?: string; voter?: boolean }): void {
    const [n1 = {}, n2] = server.status.servers ?? [];
    server.status = { ...server.status, servers: [n1, { ...n2, ...fields }] };
  }

  beforeEach(() => {
    server.status = { ...server.status, ...drained };
    second.status = { nodeId: 'n2', leaderId: 'n1', ...drained };
  });

  it('only warns, even in strict mode and with JSON output', async () => {
    const stderr = `mokv: every voter is drained: ${consequence}\nhint: run 'mokv node undrain n1'\n`;
    expect(await mokv('node drain n1 --strict')).toEqual({ ...silent, stderr });
    expect(await mokv('node drain n1 -j')).toEqual({
      exit: 0,
      stdout: '{"nodes":[{"id":"n1","error":null,"drained":true}]}\n',
      stderr,
    });
    expect(await mokv('node drain n1 -q')).toEqual({ ...silent, stdout: '' });
  });

  it('names the undrained voters that are down', async () => {
    second.stop();
    setSecondAtLeader({ state: 'unreachable' });
    expect((await mokv('node drain n1')).stderr).toBe(
      `mokv: no undrained voter is available (n2 is unreachable): ${consequence}\n` +
        "hint: run 'mokv node undrain n1', or bring back n2\n",
    );
  });

  it('does not count a non-voter', async () => {
    second.status = { nodeId: 'n2', ready: true };
    setSecondAtLeader({ voter: false });
    expect((await mokv('node drain n1')).stderr).toContain('every voter is drained');
  });

  it.each([{ ready: true }, { notReadyReason: 'no-leader' }])(
    'is silent if a voter that a new leader has not reached yet reports %o',
    async (own) => {
      second.status = { nodeId: 'n2', ...own };
      setSecondAtLeader({ state: 'unreachable' });
      expect(await mokv('node drain n1')).toEqual(silent);
    },
  );

  it('is silent if only the leader gets a response from a voter', async () => {
    second.behavior = () => 'hang';
    setSecondAtLeader({ state: 'healthy' });
    expect(await mokv('node drain n1')).toEqual(silent);
  });

  it('is silent if the check is denied', async () => {
    server.behavior = () =>
      server.changes.length > 0 ? new MokvError('PERMISSION_DENIED', 'you may not') : 'respond';
    expect(await mokv('node drain n1')).toEqual(silent);
  });
});

it('node reload and log-level target every node', async () => {
  expect((await mokv('node reload --all')).stdout).toBe('n1: reloaded\nn2: reloaded\n');
  server.answers.setLogLevel = ({ level }: { level: string }) => ({ level: level || 'info' });
  second.answers.setLogLevel = () => ({ level: 'debug' });
  expect((await mokv('node log-level --all')).stdout).toBe('n1: info\nn2: debug\n');
  expect((await mokv('node log-level warn')).stdout).toBe('n1: warn\n');
  expect((await mokv('node log-level warn --node n2 -o ndjson')).stdout).toBe(
    '{"id":"n2","error":null,"log_level":"debug"}\n',
  );
});

it('node info shows node details, configuration and log', async () => {
  server.answers.nodeInfo = () => ({
    nodeId: 'n1',
    version: '1.0.0',
    nodeVersion: 'v24.0.0',
    pid: 12,
    rssBytes: 1024,
    heapBytes: 512,
    loopDelayP99Us: 1500,
    logLevel: 'info',
    configuration: { 'rpc-port': '8400', 'data-dir': '/d\u001b[2J' },
    certificates: [{ use: 'server', subject: 'CN=a', expiryMs: Date.now() + 3.5 * 86_400_000 }],
    log: ['a line'],
  });
  expect((await mokv('node info --log 1')).stdout.split('\n')).toEqual([
    'node:        n1, mokv 1.0.0, Node.js v24.0.0, process 12',
    'memory:      1.0 KiB, heap 512 B',
    'event loop:  late by 1.5ms at most',
    'log level:   info',
    'certificate: server, CN=a, 3d',
    '  data-dir = /d\\x1b[2J',
    '  rpc-port = 8400',
    'a line',
    '',
  ]);
  expect(server.changes).toEqual([['nodeInfo', { logLines: 1 }]]);
  expect(JSON.parse((await mokv('node info -j')).stdout)).toMatchObject({ id: 'n1', pid: 12 });
});

function mokv(line: string): Promise<CommandResult> {
  return runCommand(line.split(' '), { environment: { home, endpoints: server.endpoint } });
}
