import { mkdir, mkdtemp, readdir, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { runCommand } from '../../../test/support/cli/command-run.ts';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { FakeCluster, FakeServer } from '../../../test/support/server/fake-server.ts';
import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import { listenOn } from '../../shared/net/listen.ts';
import { connect } from '../connect.ts';
import { membersPath, readMembers, writeMembers } from '../contexts/members-file.ts';
import type { SavedContext } from '../contexts/parse-contexts.ts';

const context = clusterForEachTest(3);
const [id, otherId] = ['0123456789abcdef', 'fedcba9876543210'];
const found = { exit: 0, stdout: 'ours' };
const unavailable = { exit: 6, stdout: '' };

let configHome: string;
/** The configured endpoint, which is also a member. */
let first: FakeServer;
let file: string;

beforeEach(async () => {
  configHome = await mkdtemp(join(context.home, 'config-'));
  await mkdir(join(configHome, 'mokv'));
  first = context.server(0);
  context.cluster.leader = context.server(2);
  context.cluster.store.clusterId = id;
  context.cluster.store.put('k', 'ours');
  await saveContext({ cluster: id });
});

afterEach(() => void vi.unstubAllEnvs());

it.each([id, undefined])('outlives all original members (pinned to %s)', async (cluster) => {
  await saveContext({ cluster });
  const { servers } = context.cluster;
  for (let replaced = 0; replaced < 3; replaced += 1) {
    const added = await new FakeServer({ home: context.home, cluster: context.cluster }).start();
    servers.push(added);
    context.cluster.leader = added;
    expect(await mokv('get k')).toMatchObject(found);
    servers.shift()?.stop();
  }
  expect(await mokv('set k v')).toMatchObject({ exit: 0 });
  expect(readMembers(file)?.addresses).toEqual(servers.map(({ endpoint }) => endpoint));
});

it('uses only a working endpoint, and does not wait for its list', async () => {
  await mokv('get k');
  const { ino } = await stat(file);
  await mokv('get k');
  expect((await stat(file)).ino).toBe(ino);
  first.behavior = (method) => (method === 'getServers' ? 'hang' : 'respond');
  expect(await mokv('get k --timeout 1s')).toMatchObject(found);
  expect([context.server(1).calls, context.server(2).calls]).toEqual([[], []]);
});

it('falls back in time if several endpoints and a member never respond', async () => {
  const silent = await Promise.all([0, 0, 0, 0].map(listenSilently));
  await saveContext({ cluster: id, endpoints: silent.slice(1) });
  writeMembers(file, { cluster: id, addresses: [...silent, first.endpoint] });
  expect(await mokv('get k')).toMatchObject(found);
});

it('falls back from a removed node that is still running', async () => {
  await mokv('get k');
  context.cluster.servers.shift();
  onTestFinished(() => first.stop());
  first.behavior = () => new MokvError('NO_LEADER', 'n1 was removed');
  expect(await mokv('get k')).toMatchObject(found);
});

it('reports the error of a member that is up but has no quorum', async () => {
  await mokv('get k');
  first.stop();
  context.server(2).stop();
  const message = 'n2 has no leader and cannot authenticate cluster users';
  const metadata = { reason: 'behind' } as const;
  context.server(1).behavior = () => new MokvError('UNAVAILABLE', message, { metadata });
  expect((await mokv('get k --timeout 3s')).stderr).toContain(message);
});

it('falls back from an endpoint that now belongs to another cluster', async () => {
  await mokv('get k');
  await reuseAddress(first);
  expect(await mokv('get k')).toMatchObject(found);
});

it('prefers its running cluster to a restored copy at the endpoint', async () => {
  await mokv('get k');
  const { store } = await reuseAddress(first);
  const { subjects } = store;
  const restored = { ...subjects, trust: { ...subjects.trust, formerClusterIds: [id] } };
  vi.spyOn(store.summary, 'subjects', 'get').mockReturnValue(restored);
  expect(await mokv('get k')).toMatchObject({ ...found, stderr: '' });
  context.cluster.stop();
  expect(await mokv('get k')).toMatchObject({ stdout: 'theirs' });
  expect(readMembers(file)?.cluster).toBe(id);
});

it('never uses a remembered address in another cluster, even without a pin', async () => {
  await saveContext({});
  await mokv('get k');
  context.cluster.stop();
  await reuseAddress(context.server(1));
  expect(await mokv('get k')).toMatchObject(unavailable);
});

it('does not pin an unpinned context to the remembered cluster', async () => {
  await saveContext({});
  await mokv('get k');
  await reuseAddress(first);
  expect(await mokv('get k')).toMatchObject({ stdout: 'theirs' });
  expect(readMembers(file)).toEqual({ cluster: otherId, addresses: [first.endpoint] });
});

it('neither learns nor falls back with explicit endpoints', async () => {
  const flag = `get k -e ${first.endpoint}`;
  expect(await mokv(flag)).toMatchObject(found);
  expect(await readdir(join(configHome, 'mokv'))).toEqual(['config.yaml']);
  await mokv('get k');
  first.stop();
  expect(await mokv(flag)).toMatchObject(unavailable);
  expect(await mokv('get k', first.endpoint)).toMatchObject(unavailable);
});

it('does not fall back without TLS', async () => {
  const plain = await new FakeServer({ cluster: context.cluster }).start();
  onTestFinished(() => plain.stop());
  first.stop();
  await saveContext({ cluster: id, insecure: true });
  writeMembers(file, { cluster: id, addresses: [plain.endpoint] });
  expect(await mokv('get k')).toMatchObject(unavailable);
});

it('reports only the configured endpoint if no member is reachable', async () => {
  context.cluster.stop();
  const withoutMembers = await mokv('get k');
  writeMembers(file, { cluster: id, addresses: [context.server(1).endpoint] });
  expect(await mokv('get k')).toEqual(withoutMembers);
});

it('keeps its list while the cluster has no leader', async () => {
  await mokv('get k');
  context.cluster.servers.pop()?.stop();
  context.cluster.leader = undefined;
  await mokv('get k --stale');
  expect(readMembers(file)?.addresses).toHaveLength(3);
});

it('remembers at most 16 members', async () => {
  const { cluster } = context;
  for (let port = 1; port <= 20; port += 1) cluster.servers.push(new FakeServer({ cluster, port }));
  await mokv('get k');
  expect(readMembers(file)?.addresses).toHaveLength(16);
});

it('works if the file cannot be written, and replaces a corrupt one', async () => {
  await mkdir(file);
  expect(await mokv('get k')).toEqual({ ...found, stderr: '' });
  expect(await readdir(join(configHome, 'mokv'))).toHaveLength(2);
  await saveContext({});
  await writeFile(file, '{"cluster":', { mode: 0o600 });
  expect(await mokv('get k')).toEqual({ ...found, stderr: '' });
  expect(readMembers(file)?.cluster).toBe(id);
});

it('shows the members, keeps them through a rename and deletes them with the context', async () => {
  await mokv('get k');
  await mokv('context rename prod live');
  const members = context.cluster.servers.map(({ endpoint }) => endpoint);
  expect(JSON.parse((await mokv('context show -j')).stdout)).toMatchObject({ members });
  await mokv('context remove live');
  expect(await readdir(join(configHome, 'mokv'))).toEqual(['config.yaml']);
});

it('keeps the list current in a long-lived library client, for the next one', async () => {
  vi.stubEnv('HOME', context.home);
  vi.stubEnv('XDG_CONFIG_HOME', configHome);
  await using running = await connect({ context: 'prod' });
  await running.get('k');
  context.cluster.servers.splice(1, 1)[0]?.stop();
  await vi.advanceTimersByTimeAsync(250);
  await expect.poll(() => readMembers(file)?.addresses).toHaveLength(2);
  first.stop();
  await using next = await connect({ context: 'prod' });
  expect(await next.text().get('k')).toBe('ours');
});

async function saveContext(fields: SavedContext): Promise<void> {
  const prod = { endpoints: [first.endpoint], ...fields };
  const path = join(configHome, 'mokv', 'config.yaml');
  await writeFile(path, JSON.stringify({ current: 'prod', contexts: { prod } }), { mode: 0o600 });
  file = membersPath(path, prod);
}

function mokv(line: string, endpoints?: string) {
  const environment = { home: context.home, configHome, endpoints };
  return runCommand(line.split(' '), { environment });
}

/** Replaces the server with the only node of another cluster that has the same CA. */
async function reuseAddress(server: FakeServer): Promise<FakeCluster> {
  server.stop();
  const cluster = new FakeCluster();
  const { port } = parseEndpoint(server.endpoint);
  cluster.leader = new FakeServer({ home: context.home, cluster, port });
  cluster.servers.push(await cluster.leader.start());
  cluster.store.clusterId = otherId;
  cluster.store.put('k', 'theirs');
  onTestFinished(() => cluster.stop());
  return cluster;
}

async function listenSilently(): Promise<string> {
  const server = createServer((socket) => socket.on('error', () => undefined).resume());
  onTestFinished(() => void server.close());
  return `127.0.0.1:${await listenOn(server, { host: '127.0.0.1', port: 0 })}`;
}
