import { rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { type CommandResult, runCommand } from '../../../test/support/cli/command-run.ts';
import { freePorts } from '../../../test/support/free-port.ts';
import { createIdentities, FakeServer } from '../../../test/support/server/fake-server.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { MokvError } from '../../shared/errors.ts';
import { listenOn } from '../../shared/net/listen.ts';

stallProofClockForFile();

let home: string;
let server: FakeServer;

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  server = await new FakeServer({ home }).start();
  server.status = { nodeId: 'n1', role: 'leader', leaderId: 'n1', ready: true };
});

afterEach(() => server.stop());

afterAll(() => rm(home, { recursive: true }));

it('reports that each endpoint is ready', async () => {
  expect(await mokv('health')).toEqual({
    exit: 0,
    stdout: `n1\t${server.endpoint}\tready\tleader\t\n`,
    stderr: '',
  });
  expect(await mokv('health -q')).toEqual({ exit: 0, stdout: '', stderr: '' });
});

it.each([
  [{ ready: false, notReadyReason: 'no-leader' }, 'it has no leader'],
  [{ ready: false, notReadyReason: 'stopping' }, 'it is stopping'],
  [{ ready: false, notReadyReason: 'of-a-later-release' }, 'it is in an unknown state'],
])('exits 8 for %j', async (status, problem) => {
  server.status = { ...server.status, ...status };
  expect(await mokv('health')).toEqual({
    exit: 8,
    stdout: `n1\t${server.endpoint}\tlive\tleader\t${problem}\n`,
    stderr: "mokv: 1 node not ready: n1\nhint: run 'mokv doctor' to diagnose the problem\n",
  });
  expect(await mokv('health --live -q')).toEqual({ exit: 0, stdout: '', stderr: '' });
});

it('--all checks every node, including unreachable ones', async () => {
  const [port] = (await freePorts(1)) as [number];
  server.status = {
    ...server.status,
    peers: [{ id: 'n2' }],
    servers: [
      { id: 'n1', addr: server.endpoint, voter: true },
      { id: 'n2', addr: `127.0.0.1:${port}`, voter: true },
    ],
  };
  const { exit, stdout } = await mokv('health --all --live -j');
  expect({ exit, ...JSON.parse(stdout) }).toEqual({
    exit: 8,
    healthy: false,
    findings: expect.arrayContaining([
      expect.objectContaining({ code: 'unreachable', subjects: ['n2'] }),
    ]),
    nodes: [
      {
        id: 'n1',
        addr: server.endpoint,
        live: true,
        ready: true,
        drained: false,
        role: 'leader',
        problem: null,
        reason: null,
      },
      {
        id: 'n2',
        addr: `127.0.0.1:${port}`,
        live: false,
        ready: false,
        drained: null,
        role: null,
        problem: expect.stringContaining('connection refused'),
        reason: 'unreachable',
      },
    ],
  });
});

it('--all does not call a node unreachable that answered its check', async () => {
  const follower = await new FakeServer({ home }).start();
  onTestFinished(() => follower.stop());
  follower.status = { nodeId: 'n2', role: 'follower', leaderId: 'n1', ready: true };
  // The first call is the health check, and the second is the assessment's.
  let calls = 0;
  follower.behavior = (method) => (/status/i.test(method) && ++calls > 1 ? 'hang' : 'respond');
  server.status = {
    ...server.status,
    peers: [{ id: 'n2', lastContactMs: 10 }],
    servers: [
      { id: 'n1', addr: server.endpoint, voter: true },
      { id: 'n2', addr: follower.endpoint, voter: true },
    ],
  };
  const { exit, stderr } = await mokv('health --all');
  expect({ exit, calls }).toEqual({ exit: 0, calls: 2 });
  expect(stderr).not.toContain('not from this client');
});

it('does not report a denied request as unhealthy', async () => {
  server.behavior = () => new MokvError('PERMISSION_DENIED', 'you may not');
  expect(await mokv('health')).toEqual({ exit: 5, stdout: '', stderr: 'mokv: you may not\n' });
});

it.each([
  ['', 200, 0, 'ready\t-\t'],
  ['', 503, 8, 'live\t-\tno leader is known'],
  [' --live', 503, 0, 'live\t-\tno leader is known'],
  ['', 404, 8, 'live\t-\tit answers 404 for /readyz'],
])('probes the metrics port without a certificate%s: %i', async (flag, code, exit, state) => {
  const probes = createServer(({ url }, response) => {
    response.writeHead(url === '/livez' ? 200 : code).end('no leader is known\n');
  });
  const addr = `127.0.0.1:${await listenOn(probes, { host: '127.0.0.1', port: 0 })}`;
  const ask = () => runCommand(`health --http ${addr}${flag}`.split(' '), {});
  expect(await ask()).toMatchObject({ exit, stdout: `${addr}\t${addr}\t${state}\n` });
  probes.close();
  expect(await ask()).toMatchObject({ exit: 8, stdout: expect.stringContaining('down') });
});

it('rejects --http without a port', async () => {
  expect(await mokv('health --http localhost')).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('--http: invalid address "localhost"'),
  });
});

function mokv(line: string): Promise<CommandResult> {
  return runCommand(line.split(' '), { environment: { home, endpoints: server.endpoint } });
}
