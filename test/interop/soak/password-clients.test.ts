import { createInterface } from 'node:readline';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type Program, ProgramProcess } from '../../support/processes/program-process.ts';
import { type ClusterNode, type MokvCluster, startMokvCluster } from '../etcd/clusters.ts';
import { buildMs, etcdProgram, hasEtcdPrograms } from '../etcd/programs.ts';
import { jetcdProgram } from './clients.ts';

// Each program makes 300 concurrent puts at its start and after each step, and fails if a single one does.

const [name, password] = ['shop', 'pässwörd 密码'];
const hasClientv3 = hasEtcdPrograms('logins of clientv3');
const jetcd = await jetcdProgram('logins of jetcd', 'PasswordClient.java');

const steps: Record<string, (cluster: MokvCluster) => Promise<unknown>> = {
  'restart the leader': async (cluster) => {
    const leader = await cluster.leader();
    await cluster.processes[cluster.nodes.indexOf(leader)]?.end('SIGTERM');
    await leader.start();
  },
  'lose the quorum': async (cluster) => {
    await Promise.all(majorityOf(cluster).map((node) => node.kill()));
    // The surviving node closes token-authenticated connections once it becomes stale.
    await expect.poll(() => cluster.processes[0]?.isReady()).toBe(false);
  },
  'restore the quorum': async (cluster) => {
    await Promise.all(majorityOf(cluster).map((node) => node.start()));
    await expect.poll(() => cluster.processes[0]?.isReady()).toBe(true);
  },
  'invalidate the login': ({ client }) => client.access.changeSubject({ name, password }),
};

function majorityOf({ nodes }: MokvCluster): ClusterNode[] {
  return nodes.slice(1);
}

/** Runs the client, which prints each step and waits until the test has performed it. */
async function play(programFor: (endpoints: string, ca: string) => Program) {
  const cluster = await startMokvCluster({ nodes: 3, security: 'TLS' }, [
    '--client-auth=certificate,token',
  ]);
  onTestFinished(() => cluster.end());
  const grant = ['read', 'write'].map((action) => ({ action, object: 'größe/*' }));
  await cluster.client.access.changeSubject({ name, add: true, password, grant });
  const endpoints = cluster.nodes.map(({ url }) => url).join();
  const program = new ProgramProcess(programFor(endpoints, `${cluster.tls?.ca}`));
  onTestFinished(() => program.kill());
  const child = program.spawn([]);
  const exitCode = new Promise((resolve) => child.once('close', resolve));
  const done = [];
  for await (const step of createInterface(child.stdout ?? expect.fail('no stdout'))) {
    await steps[step]?.(cluster);
    done.push(step);
    child.stdin?.write('\n');
  }
  expect(await exitCode, program.log).toBe(0);
  expect(done).toEqual(Object.keys(steps));
}

describe('a client with a password survives a restart, a lost quorum and an invalid login', () => {
  it.runIf(hasClientv3)('clientv3', { timeout: buildMs }, async () => {
    const command = await etcdProgram('clientv3');
    await play((endpoints, ca) => ({
      command,
      args: [
        `--endpoints=${endpoints}`,
        `--cacert=${ca}`,
        `--user=${name}:${password}`,
        'passwords',
      ],
    }));
  });

  it.runIf(jetcd)('jetcd', { timeout: 300_000 }, async () => {
    const { command = '', args = [] } = jetcd ?? {};
    await play((endpoints, ca) => ({ command, args: [...args, endpoints, ca] }));
  });
});
