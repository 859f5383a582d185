// Runs kube-apiserver against three nodes with mutual TLS. Without --apiserver, it is built with Go, which takes up to
// half an hour the first time. --etcd uses etcd instead, for comparison.
//   npm run test:kubernetes -- [--apiserver FILE] [--etcd] [--log FILE]
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { freePorts } from '../../support/free-port.ts';
import { until } from '../../support/poll.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import { startEtcdCluster, startMokvCluster } from '../etcd/clusters.ts';
import { goTool, hasGo } from '../go-program.ts';
import { ApiServer } from './api-server.ts';
import { ConfigMaps, namespace, path } from './config-maps.ts';

const names = Array.from({ length: 10_000 }, (_, at) => `map-${`${at}`.padStart(5, '0')}`);
const lastName = names.at(-1) ?? '';
const inFlight = 16;

const { values } = parseArgs({
  options: { apiserver: { type: 'string' }, etcd: { type: 'boolean' }, log: { type: 'string' } },
});
const what = 'the checks with Kubernetes';
if (!(values.apiserver ? hasProgram(values.apiserver, what, '--version') : hasGo(what))) {
  process.exit(1);
}
const goDirectory = fileURLToPath(new URL('./go', import.meta.url));
const command =
  values.apiserver ?? (await step('build', () => goTool(goDirectory, 'kube-apiserver')));
const [port = 0] = await freePorts(1);
const startCluster = values.etcd ? startEtcdCluster : startMokvCluster;
const cluster = await startCluster({ nodes: 3, security: 'TLS' });
const server = new ApiServer(command, cluster, port);
const maps = new ConfigMaps(server);
let log = '';
try {
  await withWatchCache();
  await withoutWatchCache();
  process.stdout.write(`All checks passed. ${maps.repeated} writes were retried.\n`);
} finally {
  await stopServer();
  await cluster.end();
  if (values.log !== undefined) writeFileSync(values.log, log);
}

/** The default mode: lists and watches are served from a cache fed by a single watch on the store. */
async function withWatchCache(): Promise<void> {
  await step('start', () => server.start([]));
  await server.json('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
  await watchedStep(`create ${names.length} objects`, () =>
    forEach(names, (name) => maps.create(name)),
  );
  await lists();
  await watchedStep('update one object with conflicts', updateWithConflicts);
  await watchedStep('update 2000 objects, and kill the leader meanwhile', loseLeader);
  await step('list', () => maps.checkList(0));
}

/** Restarts everything from disk and sends every list and watch directly to the store. */
async function withoutWatchCache(): Promise<void> {
  await step('kill everything, start without the watch cache', async () => {
    await stopServer();
    await Promise.all(cluster.nodes.map((node) => node.kill()));
    await Promise.all(cluster.nodes.map((node) => node.start()));
    await server.start(['--watch-cache=false', '--etcd-compaction-interval=30s', '--event-ttl=2s']);
  });
  const early = await maps.resourceVersion();
  await lists();
  await watchedStep('update 2000 objects, and kill the leader meanwhile', loseLeader);
  await watchedStep('delete all', () => forEach(names, (name) => maps.delete(name)));
  await maps.checkList(0);
  await step('see an event expire', async () => {
    const events = `/api/v1/namespaces/${namespace}/events`;
    await server.json('POST', events, { metadata: { name: 'e' }, involvedObject: { namespace } });
    await untilStatus(`${events}/e`, 404);
  });
  await step('see an old version compacted', () =>
    untilStatus(`${path}?limit=1&resourceVersion=${early}&resourceVersionMatch=Exact`, 410),
  );
}

async function lists(): Promise<void> {
  await step('list', () => maps.checkList(0));
  await step('list in pages of 500 while an object changes', () =>
    maps.checkList(500, async () => assert(await maps.tryIncrement(lastName))),
  );
}

async function updateWithConflicts(): Promise<void> {
  const [name = ''] = names;
  let conflicts = 0;
  await forEach(Array(100).fill(name), async () => {
    while (!(await maps.tryIncrement(name))) conflicts += 1;
  });
  assert(conflicts > 0, 'expected at least one update conflict');
  assert.equal(maps.stored.get(name)?.data.count, '100');
  assert.equal((await server.call('POST', path, { metadata: { name } })).status, 409);
}

async function loseLeader(): Promise<void> {
  const leader = await cluster.leader();
  await forEach(names.slice(0, 2000), async (name) => {
    if (name === names[500]) await leader.kill();
    await maps.incrementThroughFailures(name);
  });
  await server.ready();
  await leader.start();
}

async function untilStatus(url: string, wanted: number): Promise<void> {
  const hasIt = async () => (await server.call('GET', url)).status === wanted || undefined;
  await until(`${wanted} from ${url}`, hasIt, 180_000);
}

async function stopServer(): Promise<void> {
  await server.kill();
  log += server.log;
}

async function forEach(all: readonly string[], work: (name: string) => Promise<void>) {
  const left = all.values();
  const worker = async () => {
    for (const name of left) await work(name);
  };
  await Promise.all(Array.from({ length: inFlight }, worker));
}

function watchedStep(title: string, work: () => Promise<void>): Promise<void> {
  return step(`${title}, watched`, () => maps.watching(work));
}

async function step<Result>(title: string, work: () => Promise<Result>): Promise<Result> {
  process.stdout.write(title.padEnd(62));
  const startedMs = performance.now();
  const result = await work();
  process.stdout.write(`${((performance.now() - startedMs) / 1000).toFixed(1).padStart(6)} s\n`);
  return result;
}
