import { expect, it, onTestFinished } from 'vitest';
import { startMokvCluster } from '../../interop/etcd/clusters.ts';
import { freePorts } from '../../support/free-port.ts';
import { until } from '../../support/poll.ts';
import { CommandProcess, mokv } from '../../support/processes/mokv-process.ts';

const bench = 'bench --driver grpc-js --clients 2 --keys 1 --read 50% -j'.split(' ');

it('mokv bench --driver grpc-js works with a certificate and a token, and ignores proxy variables', async () => {
  const cluster = await startMokvCluster({ nodes: 1, security: 'TLS' }, [
    '--client-auth',
    'certificate,token',
  ]);
  onTestFinished(() => cluster.end());
  const [dead] = await freePorts(1);
  const env = {
    HOME: cluster.home,
    MOKV_ENDPOINTS: cluster.processes[0]?.endpoint ?? '',
    grpc_proxy: `http://127.0.0.1:${dead}`,
  };
  await mokv('user add ci --read mokv-bench/ --write mokv-bench/'.split(' '), { env });
  const token = (await mokv('token create ci --ttl 1h'.split(' '), { env })).stdout.trim();
  for (const identity of [{}, { MOKV_TOKEN: token }]) {
    const { stdout, stderr } = await mokv([...bench, '--duration', '500ms'], {
      env: { ...env, ...identity },
    });
    expect(stderr).toBe('');
    const { driver, errors, operations } = JSON.parse(stdout);
    expect([driver, errors]).toEqual(['grpc-js', {}]);
    expect(operations).not.toEqual([]);
  }
});

it('mokv bench --driver grpc-js keeps writing after the leader is killed', async () => {
  const cluster = await startMokvCluster({ nodes: 3, security: 'plain' });
  onTestFinished(() => cluster.end());
  const endpoints = cluster.processes.map(({ endpoint }) => endpoint).join();
  const flags = ['--insecure', '-e', endpoints, '--duration', '1h', '--timeout', '30s'];
  const running = new CommandProcess([...bench, ...flags], {});
  onTestFinished(() => void running.child.kill('SIGKILL'));
  const version = async (): Promise<number> => {
    const { entries } = await cluster.client.range({ prefix: 'mokv-bench/' });
    const [entry] = entries;
    return entry !== undefined && 'version' in entry ? entry.version : 0;
  };
  await until('the first writes', async () => (await version()) > 10 || undefined);
  await (await cluster.leader()).kill();
  const before = await version();
  await until('writes to the new leader', async () => (await version()) > before + 10 || undefined);
  expect(await running.end('SIGINT')).toMatchObject({ code: 130, stderr: '' });
  expect(await version()).toBe(0);
});
