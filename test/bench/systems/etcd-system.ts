import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { prepareDevCluster } from '../../../src/cli/commands/dev/prepare-cluster.ts';
import { maintenanceMethods } from '../../../src/node/server/etcd/maintenance-service.ts';
import { etcdTlsFlags } from '../../interop/etcd/clusters.ts';
import { etcdProgram } from '../../interop/etcd/programs.ts';
import { freePorts } from '../../support/free-port.ts';
import { clientFilesIn } from './client-files.ts';
import { withEtcdApi } from './etcd-api.ts';
import { NodeProgram } from './node-program.ts';
import {
  type Contender,
  onLoopback,
  type System,
  type SystemRequest,
  untilFound,
} from './system.ts';

/** etcd keeps every revision; its default of 2 GiB could fill up during a run. */
const storeBytes = 8 * 1024 ** 3;
/** With TLS, etcd is much faster when gRPC has a dedicated port. Old versions don't have this flag. */
const httpFlag = '--listen-client-http-urls';

/** Builds the program from the Go module in test/interop/etcd, or uses the one on PATH if Go is unavailable. */
export async function etcdCommand(name: 'etcd' | 'etcdctl'): Promise<string> {
  return spawnSync('go', ['version']).status === 0 ? etcdProgram(name) : name;
}

export async function etcdContender(): Promise<Contender> {
  const etcd = await etcdCommand('etcd');
  const version = /Version: (\S+)/.exec(
    execFileSync(etcd, ['--version'], { encoding: 'utf8' }),
  )?.[1];
  const hasHttpFlag = spawnSync(etcd, ['--help']).output.join().includes(httpFlag);
  const origin =
    etcd === 'etcd'
      ? '**as installed, because Go could not build the newest**'
      : 'built from its Go modules';
  const port = hasHttpFlag ? 'gRPC on a port of its own' : 'gRPC through its HTTP server';
  return {
    name: 'etcd',
    description: `${version}, ${origin}, with ${port} and no compaction. It provides the same guarantees as mokv.`,
    start: (request) => startEtcd(request, etcd, hasHttpFlag),
  };
}

/** With TLS, both clients and peers present certificates, as they do for mokv. */
async function startEtcd(
  request: SystemRequest,
  etcd: string,
  hasHttpFlag: boolean,
): Promise<System> {
  const { nodes, directory, security } = request;
  await prepareDevCluster({ directory, count: 1, basePort: undefined });
  const tls = security === 'TLS' ? clientFilesIn(directory) : undefined;
  const free = await freePorts(nodes * 3);
  const ports = free.slice(0, nodes);
  const url = (at: number): string => `${tls ? 'https' : 'http'}://127.0.0.1:${free[at]}`;
  const initial = ports.map((_, at) => `e${at}=${url(nodes + at)}`).join();
  const programs = ports.map((_, at) => {
    const args = [
      ...['--name', `e${at}`, '--data-dir', join(directory, `e${at}`)],
      ...['--listen-client-urls', url(at), '--advertise-client-urls', url(at)],
      ...['--listen-peer-urls', url(nodes + at), '--initial-advertise-peer-urls', url(nodes + at)],
      ...(hasHttpFlag ? [httpFlag, url(2 * nodes + at)] : []),
      ...['--initial-cluster', initial, '--quota-backend-bytes', `${storeBytes}`],
      ...['--logger', 'zap', '--log-level', 'error', '--enable-grpc-gateway=false'],
      ...(tls ? etcdTlsFlags(directory) : []),
    ];
    return new NodeProgram(etcd, args, join(directory, `e${at}.log`));
  });
  const leader = () =>
    untilFound(programs, 'a leader of etcd', async () => {
      for (const target of ports.map((port) => onLoopback(port, tls))) {
        const status = await withEtcdApi(target, (ask) => ask(maintenanceMethods.status, {}));
        if (status.leader === status.header?.memberId) return target;
      }
      return undefined;
    });
  await leader();
  return { name: 'etcd', nodes, security, programs, ports, leader };
}
