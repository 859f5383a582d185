import { rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { type CommandResult, runCommand } from '../../../test/support/cli/command-run.ts';
import { freePorts } from '../../../test/support/free-port.ts';
import { createIdentities, FakeServer } from '../../../test/support/server/fake-server.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { MokvError } from '../../shared/errors.ts';
import { replaceFiles } from '../../shared/files/replace-files.ts';

stallProofClockForFile();

let home: string;
let server: FakeServer;

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  server = await new FakeServer({ home }).start();
  server.status = { nodeId: 'n1', role: 'candidate', term: 1, notReadyReason: 'no-leader' };
});

afterEach(() => server.stop());

afterAll(() => rm(home, { recursive: true }));

it('--leader returns when a leader responds', async () => {
  const waiting = mokv('wait --leader');
  await expect.poll(() => server.calls.length).toBeGreaterThan(0);
  server.status = { nodeId: 'n1', role: 'leader', leaderId: 'n1', term: 2 };
  expect(await waiting).toEqual({ exit: 0, stdout: 'OK\n', stderr: '' });
});

it('--ready returns when all endpoints are ready, including one that starts late', async () => {
  const [port] = (await freePorts(1)) as [number];
  const waiting = mokv(`wait --ready -e ${server.endpoint},127.0.0.1:${port} -j`);
  await expect.poll(() => server.calls.length).toBeGreaterThan(1);
  const late = await new FakeServer({ home, port }).start();
  const { exit, stdout } = await waiting;
  late.stop();
  expect({ exit, ...JSON.parse(stdout) }).toEqual({ exit: 0, waited_ms: expect.any(Number) });
});

it('waits for the certificates generated on first start, and reports their paths', async () => {
  const fresh = join(home, 'fresh');
  const waiting = mokv('wait --ready', fresh);
  expect(await mokv('wait --ready --timeout 300ms', fresh)).toMatchObject({
    exit: 8,
    stderr: expect.stringContaining(`waiting for --ready: ${fresh}/.mokv/ca.pem does not exist`),
  });
  await symlink(home, fresh);
  expect(await waiting).toMatchObject({ exit: 0 });
});

it('finds a local node that does not listen on the usual endpoint', async () => {
  server.status = { nodeId: 'n1', role: 'leader', ready: true };
  await recordEndpoints(`127.0.0.1:1,${server.endpoint}`);
  for (const line of ['wait --ready --timeout 5s', 'health'])
    expect(await runCommand(line.split(' '), { environment: { home } })).toMatchObject({ exit: 0 });
});

it('follows a local node that records its endpoint during the wait', async () => {
  const previous = await new FakeServer({ home }).start();
  onTestFinished(() => previous.stop());
  previous.status = { nodeId: 'n1', role: 'candidate', term: 1 };
  server.status = { nodeId: 'n1', role: 'leader', leaderId: 'n1', term: 2 };
  await recordEndpoints(previous.endpoint);
  const waiting = runCommand(['wait', '--leader', '--timeout', '10s'], { environment: { home } });
  await expect.poll(() => previous.calls.length).toBeGreaterThan(0);
  await recordEndpoints(server.endpoint);
  expect(await waiting).toMatchObject({ exit: 0 });
});

it('does not wait for a certificate that is mistyped or broken', async () => {
  const file = join(home, 'typo.pem');
  const refused = { exit: 2, stderr: expect.stringContaining(file) };
  expect(await mokv(`wait --ready --cacert ${file}`)).toMatchObject(refused);
  expect(await mokv(`wait --ready --cacert ${file}`, join(home, 'none'))).toMatchObject(refused);
  await writeFile(file, 'no PEM');
  expect(await mokv(`wait --ready --cacert ${file}`)).toMatchObject(refused);
});

it('--nodes returns when enough voters are reachable and alive in gossip', async () => {
  const servers = ['n1', 'n2', 'n3'].map((id) => ({ id, addr: '127.0.0.1:9', voter: true }));
  const peers = ['n2', 'n3'].map((id) => ({ id, state: 'pipeline', lastContactMs: 5 }));
  server.status = { nodeId: 'n1', role: 'leader', leaderId: 'n1', ready: true, servers, peers };
  const pool = (...statuses: string[]) => ({
    members: statuses.map((status, index) => ({ name: `n${index + 1}`, status })),
  });
  server.pool = pool('alive', 'alive', 'failed');
  expect(await mokv('wait --nodes 3 --timeout 300ms')).toEqual({
    exit: 8,
    stdout: '',
    stderr:
      'mokv: timed out after 0.3s waiting for --nodes 3: 2 of 3 voters are alive: n1, n2; n3 is marked as failed by gossip but is reachable over Raft\n' +
      "hint: run 'mokv member list' to see all members\n",
  });
  const waiting = mokv('wait --nodes 3');
  await expect.poll(() => server.calls.length).toBeGreaterThan(4);
  server.pool = pool('alive', 'alive', 'alive');
  expect(await waiting).toEqual({ exit: 0, stdout: 'OK\n', stderr: '' });
});

it.each([
  ['responds but cannot vote yet', { withholdsVote: true }],
  ['responds but does not accept entries yet', { state: 'probe' }],
  ['has not been up to date since its restart', { state: 'probe', lagMs: 2900, behind: false }],
  [
    'last responded to a previous leader, before its restart',
    { state: 'probe', lastContactMs: 1900 },
  ],
])('--nodes does not count a voter that %s', async (_, flaw) => {
  const servers = ['n1', 'n2'].map((id) => ({ id, addr: '127.0.0.1:9', voter: true }));
  const peer = { id: 'n2', state: 'pipeline', lastContactMs: 5 };
  const peers = [{ ...peer, ...flaw }];
  server.status = { nodeId: 'n1', role: 'leader', leaderId: 'n1', ready: true, servers, peers };
  server.pool = { members: servers.map(({ id }) => ({ name: id, status: 'alive' })) };
  expect(await mokv('wait --nodes 2 --timeout 300ms')).toMatchObject({ exit: 8 });
  server.status = { ...server.status, peers: [peer] };
  expect(await mokv('wait --nodes 2')).toMatchObject({ exit: 0 });
});

it('--nodes immediately counts a voter with a slow disk if it is up to date', async () => {
  const servers = ['n1', 'n2'].map((id) => ({ id, addr: '127.0.0.1:9', voter: true }));
  const peers = [{ id: 'n2', state: 'pipeline', lastContactMs: 5, lagMs: 2500, behind: false }];
  server.status = { nodeId: 'n1', role: 'leader', leaderId: 'n1', ready: true, servers, peers };
  server.pool = { members: servers.map(({ id }) => ({ name: id, status: 'alive' })) };
  expect(await mokv('wait --nodes 2 --timeout 1s')).toMatchObject({ exit: 0 });
});

it('--applied returns when each endpoint has applied the revision', async () => {
  server.status = { nodeId: 'n1', revision: 4 };
  expect((await mokv('wait --applied 5 --timeout 300ms')).stderr).toBe(
    'mokv: timed out after 0.3s waiting for --applied 5: n1 is at revision 4, expected at least 5\n' +
      "hint: run 'mokv status' to check its progress\n",
  );
  const waiting = mokv('wait --applied 5');
  server.status = { nodeId: 'n1', revision: 5 };
  expect(await waiting).toEqual({ exit: 0, stdout: 'OK\n', stderr: '' });
});

it('--exists returns when the key exists', async () => {
  expect(await mokv('wait --exists k --timeout 300ms')).toMatchObject({ exit: 8, stdout: '' });
  const waiting = mokv('wait --exists k');
  server.store.put('k', 'v');
  expect(await waiting).toEqual({ exit: 0, stdout: 'OK\n', stderr: '' });
});

it('exits 8 with the reason on timeout', async () => {
  expect(await mokv('wait --leader --timeout 300ms')).toEqual({
    exit: 8,
    stdout: '',
    stderr:
      'mokv: timed out after 0.3s waiting for --leader: n1 has no leader in term 1\n' +
      "hint: retry in a second; if this persists, the cluster has lost quorum: run 'mokv status' on each server, and 'mokv data recover' if the loss is permanent\n",
  });
  server.isReady = false;
  const { exit, stderr } = await mokv('wait --ready --timeout 300ms');
  expect({ exit, line: stderr.split('\n')[0] }).toEqual({
    exit: 8,
    line: `mokv: timed out after 0.3s waiting for --ready: ${server.endpoint} is not ready; n1 has no leader`,
  });
});

it('keeps the reason if the timeout interrupts the last attempt', async () => {
  server.status = { nodeId: 'n1', revision: 4 };
  let attempts = 0;
  server.behavior = () => {
    attempts += 1;
    return attempts > 1 ? new MokvError('DEADLINE_EXCEEDED', 'too late') : 'respond';
  };
  expect((await mokv('wait --applied 5 --timeout 1s')).stderr).toContain(
    'at revision 4, expected at least 5',
  );
});

it('does not retry permanent errors', async () => {
  server.behavior = () => new MokvError('PERMISSION_DENIED', 'user "nobody" may not observe');
  expect(await mokv('wait --leader')).toEqual({
    exit: 5,
    stdout: '',
    stderr: 'mokv: user "nobody" may not observe\n',
  });
});

it('requires exactly one condition', async () => {
  expect((await mokv('wait')).stderr).toContain(
    'wait requires one of --leader, --ready, --nodes, --applied, --exists',
  );
  expect(await mokv('wait --leader --ready')).toMatchObject({ exit: 2 });
  expect(await mokv('wait --leader --nodes 3')).toMatchObject({ exit: 2 });
  expect(await mokv('wait --nodes none')).toMatchObject({ exit: 2 });
});

async function recordEndpoints(endpoints: string): Promise<void> {
  const path = join(home, '.mokv', 'managed.yaml');
  await replaceFiles({ path, content: `endpoint: ${endpoints}\n`, isTemporary: true });
  onTestFinished(() => rm(path, { force: true }));
}

function mokv(line: string, ownHome = home): Promise<CommandResult> {
  return runCommand(line.split(' '), {
    environment: { home: ownHome, endpoints: server.endpoint },
  });
}
