import { describe, expect, it, onTestFinished } from 'vitest';
import { EtcdBackup } from '../../src/client/etcd/etcd-backup.ts';
import { EtcdConnection } from '../../src/client/etcd/etcd-connection.ts';
import { EtcdReader } from '../../src/client/etcd/etcd-reader.ts';
import { freePorts } from '../support/free-port.ts';
import { until } from '../support/poll.ts';
import { hasProgram } from '../support/prerequisites.ts';
import type { NodeProcess } from '../support/processes/mokv-process.ts';
import { type ClusterShape, startEtcdCluster, startMokvCluster } from './etcd/clusters.ts';
import { Etcdctl } from './etcd/etcdctl.ts';
import { buildMs, etcdProgram, hasEtcdPrograms } from './etcd/programs.ts';
import { ApiServer } from './kubernetes/api-server.ts';

const hasEtcd = hasEtcdPrograms('the tests of mokv from-etcd');
const hasKubernetes = hasProgram('kube-apiserver', 'the tests that move Kubernetes', '--version');

describe.runIf(hasEtcd)('mokv from-etcd', { timeout: buildMs }, () => {
  it('copies bytes, versions, the order of creation and leases, while one of them ends', async ({
    signal,
  }) => {
    const { old, fresh, client } = await clusters('plain');
    const grant = async () => (await old.run('lease grant 600')).split(' ')[1];
    const [held, unused, ending] = [await grant(), await grant(), await grant()];
    const puts = Array.from({ length: 100 }, (_, at) => `put "\\xff${at}" "\\x00\\xfe"\n`);
    await old.run('txn', `\n${puts.join('')}\n\n`);
    await old.run('put large', Buffer.alloc(1_500_000, 'x'));
    for (const key of ['b', 'a', 'b']) await old.run(`put queue/${key} v --lease ${held}`);
    const before = await contentsOf(old);
    expect(before).toHaveLength(103 * 5);
    await old.run(`put gone v --lease ${ending}`);

    // The steps of the command, so that the lease can end between them.
    using connection = await EtcdConnection.open({
      ...{ endpoints: [old.node.url], cacert: undefined, identity: undefined, user: undefined },
      ...{ patienceMs: 30_000, signal },
    });
    const reader = await EtcdReader.begin(connection, 'refused');
    await old.run(`lease revoke ${ending}`);
    await client.cluster.restoreSnapshot({ read: () => new EtcdBackup(reader).data(() => {}) });
    await fresh.node.kill();
    await fresh.node.start();
    await until('the lease to end', async () => (await fresh.run('get gone')) === '' || undefined);
    expect(await contentsOf(fresh)).toEqual(before);
    const { revision } = (await old.json('get a')).header;
    expect(await fresh.run(`watch a --rev ${revision + 1}`)).toContain('has been compacted');
    for (const id of [held, unused]) {
      expect(await fresh.run(`lease keep-alive --once ${id}`)).toContain('TTL(600)');
    }
    await fresh.run(`lease revoke ${held}`);
    expect(await fresh.run('get queue/ --prefix')).toBe('');
  });

  it('changes nothing without consent, under writes, for a long key or without the password', async () => {
    const { old, fresh, move } = await clusters('plain');
    await fresh.run('put busy before');
    const before = await fresh.json('get busy');
    expect(await move()).toMatchObject(refusal(2, 'the 1 key of this cluster needs a yes'));
    expect(await whileWriting(old, move('-y'))).toMatchObject(refusal(4, '"busy" has changed'));
    await old.run(`put ${'k'.repeat(5000)} v`);
    expect(await move('-y')).toMatchObject(refusal(2, 'a key of 5000 bytes'));
    for (const line of ['del k --prefix', 'user add root:a:b', 'auth enable']) await old.run(line);
    expect(await move('-y')).toMatchObject(refusal(5, 'give --etcd-user'));
    expect(await move('-y', '--etcd-user=root:x')).toMatchObject(refusal(5, 'password'));
    const { stdout } = await move('--dry-run', '--allow-writes', '--etcd-user=root:a:b');
    expect(stdout).toContain('would replace 1 key by 1 key and 0 leases');
    await old.node.kill();
    expect(await move('-y')).toMatchObject(refusal(6, 'cannot connect to etcd'));
    expect(await fresh.json('get busy')).toEqual(before);
  });

  it.runIf(hasKubernetes)('moves a kube-apiserver, whose resumed watch has expired', async () => {
    const { old, fresh, move } = await clusters('TLS');
    const path = '/api/v1/namespaces';
    type Stored = { readonly metadata: { readonly uid: string; readonly resourceVersion: string } };
    const first = await apiServerOn(old);
    const { metadata } = await first.json<Stored>('POST', path, { metadata: { name: 'moved' } });
    await first.kill();

    expect(await move()).toMatchObject({ code: 0, stderr: '' });
    const second = await apiServerOn(fresh);
    const watch = `${path}?watch=1&timeoutSeconds=10&resourceVersion=${metadata.resourceVersion}`;
    expect(await second.json('GET', watch)).toMatchObject({
      object: { code: 410, reason: 'Expired' },
    });
    const moved = await second.json<Stored>('GET', `${path}/moved`);
    expect(moved.metadata.uid).toBe(metadata.uid);
    await second.json('PUT', `${path}/moved`, {
      metadata: { ...moved.metadata, labels: { on: 'mokv' } },
    });
  });
});

/** An etcd, an empty mokv, and the command between them. */
async function clusters(security: ClusterShape['security']) {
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
  return { old, fresh: new Etcdctl(program, mokv, await mokv.leader()), move, client: mokv.client };
}

function refusal(code: number, text: string) {
  return { code, stderr: expect.stringContaining(text) };
}

async function contentsOf(etcdctl: Etcdctl): Promise<string[]> {
  const lines = (await etcdctl.run('get a --from-key -w fields')).split('\n');
  return lines.filter((line) => /^"(Key|Value|CreateRevision|Version|Lease)"/.test(line));
}

async function whileWriting<Result>(etcdctl: Etcdctl, work: Promise<Result>): Promise<Result> {
  let isOver = false;
  const result = work.finally(() => {
    isOver = true;
  });
  while (!isOver) await etcdctl.run('put busy v');
  return result;
}

async function apiServerOn({ cluster }: Etcdctl): Promise<ApiServer> {
  const [port = 0] = await freePorts(1);
  const server = new ApiServer('kube-apiserver', cluster, port);
  onTestFinished(() => server.kill());
  await server.start([]);
  return server;
}
