import { execFileSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { goTool } from '../../interop/go-program.ts';
import { freePorts } from '../../support/free-port.ts';
import { NatsConnection, natsBucket } from '../scenarios/nats-loads.ts';
import { NodeProgram } from './node-program.ts';
import {
  type Contender,
  onLoopback,
  type System,
  type SystemRequest,
  untilFound,
} from './system.ts';

/** A separate Go module, so that the tests don't have to build NATS. */
const goDirectory = fileURLToPath(new URL('./nats', import.meta.url));
const replyMs = 2000;

export async function natsContender(): Promise<Contender> {
  const program = await goTool(goDirectory, 'nats-server');
  const version = /v(\d\S+)/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' }))?.[1];
  return {
    name: 'NATS',
    description:
      `${version}, a key-value bucket with a replica on every node and \`sync_interval: always\`. ` +
      'A write is acknowledged once a majority has synced it. Reads use the default direct gets: ' +
      'a single replica serves them, so they may be stale.',
    start: (request) => startNats(request, program),
  };
}

async function startNats({ nodes, directory }: SystemRequest, program: string): Promise<System> {
  await mkdir(directory, { recursive: true });
  const free = await freePorts(nodes * 2);
  const [ports, routePorts] = [free.slice(0, nodes), free.slice(nodes)];
  const routes = routePorts.map((port) => `nats://127.0.0.1:${port}`);
  const programs: NodeProgram[] = [];
  for (const [at, port] of ports.entries()) {
    const cluster = { name: 'bench', listen: `127.0.0.1:${routePorts[at]}`, routes };
    const configuration = {
      server_name: `${port}`,
      listen: `127.0.0.1:${port}`,
      jetstream: { store_dir: join(directory, `${port}`), sync_interval: 'always' },
      ...(nodes > 1 ? { cluster } : {}),
    };
    const file = join(directory, `${port}.conf`);
    await writeFile(file, JSON.stringify(configuration, undefined, 2));
    programs.push(new NodeProgram(program, ['-c', file], join(directory, `${port}.log`)));
  }
  const [first = 0] = ports;
  await untilFound(programs, 'a bucket of NATS', () => ask(first, 'CREATE', bucketOf(nodes)));
  const leader = () =>
    untilFound(programs, 'a leader of NATS, and current replicas', async () => {
      const { cluster } = await ask(first, 'INFO', {});
      if (nodes === 1) return onLoopback(first);
      const isCurrent = cluster?.replicas?.every(({ current }) => current);
      return isCurrent && cluster?.leader ? onLoopback(Number(cluster.leader)) : undefined;
    });
  await leader();
  return { name: 'NATS', nodes, security: 'plain', programs, ports, leader };
}

/** The stream config that NATS clients create by default for a key-value bucket. */
function bucketOf(replicas: number): object {
  return {
    name: natsBucket.name,
    subjects: [`${natsBucket.subjectPrefix}>`],
    storage: 'file',
    num_replicas: replicas,
    max_msgs_per_subject: 1,
    discard: 'new',
    allow_rollup_hdrs: true,
    deny_delete: true,
    allow_direct: true,
  };
}

interface StreamInfo {
  readonly error?: { readonly description: string };
  readonly cluster?: { readonly leader?: string; readonly replicas?: { current: boolean }[] };
}

async function ask(port: number, verb: 'CREATE' | 'INFO', request: object): Promise<StreamInfo> {
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const connection = new NatsConnection(onLoopback(port), reject);
  const inbox = connection.inbox((bytes, start, end) =>
    resolve(bytes.toString('utf8', start, end)),
  );
  const body = JSON.stringify(request);
  const head = `PUB $JS.API.STREAM.${verb}.${natsBucket.name} ${inbox} ${body.length}`;
  connection.wire.send(Buffer.from(`${head}\r\n${body}\r\n`));
  connection.wire.flush();
  setTimeout(() => reject(new Error('no reply')), replyMs).unref();
  const info = JSON.parse(await promise.finally(() => connection.wire.close())) as StreamInfo;
  if (info.error !== undefined) throw new Error(info.error.description);
  return info;
}
