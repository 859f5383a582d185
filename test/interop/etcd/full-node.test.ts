// The scenario and its assertions are in etcd/go/clientv3/full-node.go.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { clientFlags, startMokvCluster } from './clusters.ts';
import { buildMs, etcdProgram, hasEtcdPrograms } from './programs.ts';

describe.runIf(hasEtcdPrograms('tests with a full node'))("etcd's client", () => {
  let program: string;

  beforeAll(async () => {
    program = await etcdProgram('clientv3');
  }, buildMs);

  it('keeps its reads, writes and watches when one of three nodes is at a limit', async () => {
    const limits = ['connections', 'connections-per-addr', 'watches', 'watches-per-user'];
    const flags = limits.flatMap((limit) => [`--${limit}-max`, '64']);
    const cluster = await startMokvCluster({ nodes: 3, security: 'plain' }, flags);
    onTestFinished(cluster.end);
    const { stderr } = await promisify(execFile)(program, [...clientFlags(cluster), 'full-node']);
    expect(stderr).toBe('');
  });
});
