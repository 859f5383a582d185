import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterService } from '../../../src/api/services.ts';
import { statusCodes } from '../../../src/api/status.ts';
import type { NodeProcess } from '../processes/mokv-process.ts';
import { createThreeNodes } from '../processes/node-clusters.ts';
import { RawClient } from '../raw-client.ts';
import { httpOperations, load, protobufs } from './declared-lists.ts';
import type { Fact } from './list.ts';

/** These endpoints are not in any route table, so each is probed on both ports. */
const pages = [
  ...['/health', '/livez', '/metrics', '/readyz', '/version', '/livez/serializable_read'],
  ...['data_corruption', 'linearizable_read', 'non_learner', 'serializable_read'].map(
    (check) => `/readyz/${check}`,
  ),
];

/** HTTP statuses that mean the route does not exist. A gRPC-only server returns 415. */
const noRoute = [404, 405, 415, 501];

/** Lists the metrics and routes that a checkout serves, using a leader with one peer and all relevant features on. */
export async function servedLists(checkout: string): Promise<Record<string, Fact[]>> {
  const program = join(checkout, 'dist/mokv.js');
  const home = await mkdtemp(join(tmpdir(), 'mokv-lists-'));
  let nodes: readonly NodeProcess[] = [];
  try {
    const [first, peer] = await createThreeNodes(home, program);
    const leader = first.with(...(await featureFlags(checkout, first)));
    nodes = [leader, peer];
    peer.spawn();
    await leader.start();
    await peer.logged('"msg":"serving"');
    const client = new RawClient(leader.endpoint, home);
    const member = { id: 'n2', addr: peer.endpoint, nonVoter: true };
    await client.unary(clusterService.addMember, member, 30_000);
    await client.set('a', '1');
    client.close();
    return { metrics: await metrics(leader), routes: await routes(checkout, leader) };
  } finally {
    await Promise.all(nodes.map((node) => node.end('SIGKILL')));
    await rm(home, { recursive: true });
  }
}

/** Returns flags that enable the optional features the checkout supports. */
async function featureFlags(checkout: string, node: NodeProcess): Promise<string[]> {
  const { configKeys } = await load(checkout, 'node/config/config-keys');
  if ('tls-crl-file' in configKeys) await node.run(['cert', 'revoke'], { program: node.program });
  const features = {
    'backup-dir': join(node.home, 'backups'),
    'store-bytes-max': 2 ** 30,
    'tls-crl-file': join(node.home, '.mokv/crl.pem'),
    reflection: existsSync(join(checkout, 'proto/grpc/reflection')),
  };
  return Object.entries(features)
    .filter(([key]) => key in configKeys)
    .map(([key, value]) => `--${key}=${value}`);
}

/**
 * Lists each metric's type, and the labels of `mokv_` metrics. Process metric labels vary with GC activity and open
 * handles.
 */
async function metrics({ ports }: NodeProcess): Promise<Fact[]> {
  const page = await (await fetch(`http://127.0.0.1:${ports.metrics}/metrics`)).text();
  return page
    .split(/^# TYPE /m)
    .slice(1)
    .flatMap((family) => {
      const [name = '', type = ''] = family.split(/\s/, 2);
      const labels = name.startsWith('mokv_') ? (family.match(/(?<=[{,])\w+(?==")/g) ?? []) : [];
      return [type, ...labels.map((label) => `{${label}}`)].map((item): Fact => [name, item]);
    });
}

/** Lists the RPCs and routes that the node serves. Calls are made as the user `nobody`, so they change nothing. */
async function routes(checkout: string, node: NodeProcess): Promise<Fact[]> {
  const pem = (name: string): Buffer => readFileSync(join(node.home, '.mokv', `${name}.pem`));
  const identity = { ca: pem('ca'), cert: pem('nobody-client'), key: pem('nobody-client-key') };
  const session = connect(`https://localhost:${node.ports.rpc}`, {
    ...identity,
    host: '127.0.0.1',
  });
  const facts: Fact[] = [];
  try {
    for (const [subject, signature] of protobufs(checkout)) {
      const [, service] = subject.split(/^service /);
      if (service === undefined) continue;
      const [method = ''] = signature.split('(');
      const headers = await ask(session, 'gRPC', `/${service}/${method}`);
      if (Number(headers['grpc-status']) !== statusCodes.UNIMPLEMENTED)
        facts.push([`gRPC ${service}`, method]);
    }
    const requests = [
      ...pages.map((path) => ['GET', path] as const),
      ...httpOperations(checkout).map(({ method, path }) => [method, path] as const),
      ...(await etcdPaths(checkout)).map((path) => ['POST', path] as const),
    ];
    for (const [method, path] of requests) {
      const headers = await ask(session, method, encodeURI(path));
      if (!noRoute.includes(Number(headers[':status']))) facts.push([`rpc-port ${path}`, method]);
    }
  } finally {
    session.destroy();
  }
  for (const path of pages) {
    for (const method of ['GET', 'HEAD']) {
      const answer = await fetch(`http://127.0.0.1:${node.ports.metrics}${path}`, { method });
      await answer.body?.cancel();
      if (answer.ok) facts.push([`metrics-port ${path}`, method]);
    }
  }
  return facts;
}

async function etcdPaths(checkout: string): Promise<string[]> {
  if (!existsSync(join(checkout, 'proto/etcd'))) return [];
  const { routes: services } = await load(checkout, 'node/server/gateway/routes');
  return Object.values(services)
    .flatMap((methods) => Object.keys(methods))
    .flatMap((path) => [`/v3/${path}`, `/v3beta/${path}`]);
}

/** Sends an empty request and returns the response headers. `method` is an HTTP method or `gRPC`. */
async function ask(
  session: ClientHttp2Session,
  method: string,
  path: string,
): Promise<IncomingHttpHeaders> {
  const grpc = { ':method': 'POST', 'content-type': 'application/grpc', te: 'trailers' };
  const head = method === 'gRPC' ? grpc : { ':method': method };
  const stream = session.request({ ...head, ':path': path });
  if (!stream.writableEnded) stream.end(method === 'gRPC' ? Buffer.alloc(5) : '{}');
  const [headers] = await once(stream, 'response');
  stream.resume().close();
  return headers;
}
