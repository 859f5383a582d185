import { onTestFinished } from 'vitest';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import { type ClusterShape, startEtcdCluster, startMokvCluster } from './clusters.ts';
import { Etcdctl } from './etcdctl.ts';
import { etcdProgram } from './programs.ts';

/** Starts etcd and an empty mokv cluster, and returns them with a function that runs `mokv from-etcd`. */
export async function prepareMigration(security: ClusterShape['security']) {
  const program = await etcdProgram('etcdctl');
  const etcd = await startEtcdCluster({ nodes: 1, security }, ['--bcrypt-cost=4']);
  onTestFinished(() => etcd.end());
  const mokv = await startMokvCluster({ nodes: 1, security });
  onTestFinished(() => mokv.end());
  const old = new Etcdctl(program, etcd, await etcd.leader());
  const { tls } = etcd;
  const access = tls
    ? [`--etcd-cacert=${tls.ca}`, `--etcd-cert=${tls.cert}`, `--etcd-key=${tls.key}`]
    : ['--insecure'];
  const [node] = mokv.processes as [NodeProcess];
  const move = (...flags: string[]) => node.run(['from-etcd', old.node.url, ...access, ...flags]);
  return {
    old,
    fresh: new Etcdctl(program, mokv, await mokv.leader()),
    move,
    node,
    tls,
    client: mokv.client,
  };
}
