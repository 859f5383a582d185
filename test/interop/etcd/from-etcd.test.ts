import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { EtcdBackup } from '../../../src/client/etcd/etcd-backup.ts';
import { EtcdClient } from '../../../src/client/etcd/etcd-client.ts';
import { EtcdReader } from '../../../src/client/etcd/etcd-reader.ts';
import { freePorts } from '../../support/free-port.ts';
import { until } from '../../support/poll.ts';
import { ProgramProcess } from '../../support/processes/program-process.ts';
import { startEtcdCluster } from './clusters.ts';
import { Etcdctl } from './etcdctl.ts';
import { prepareMigration } from './migration.ts';
import { buildMs, etcdProgram, hasEtcdPrograms } from './programs.ts';

const hasEtcd = hasEtcdPrograms('the tests of mokv from-etcd');

describe.runIf(hasEtcd)('mokv from-etcd', { timeout: buildMs }, () => {
  it('copies binary data, versions, creation order and leases, even if a lease is revoked midway', async ({
    signal,
  }) => {
    const { old, fresh, client } = await prepareMigration('plain');
    const grant = async () => (await old.run('lease grant 600')).split(' ')[1];
    const [held, unused, ending] = [await grant(), await grant(), await grant()];
    const puts = Array.from({ length: 100 }, (_, at) => `put "\\xff${at}" "\\x00\\xfe"\n`);
    await old.run('txn', `\n${puts.join('')}\n\n`);
    await old.run('put large', Buffer.alloc(1_500_000, 'x'));
    for (const key of ['b', 'a', 'b']) await old.run(`put queue/${key} v --lease ${held}`);
    const before = await contentsOf(old);
    expect(before).toHaveLength(103 * 5);
    await old.run(`put gone v --lease ${ending}`);

    // Run the command's steps individually so that the lease can be revoked between them.
    using connection = await EtcdClient.open({
      ...{ endpoints: [old.node.url], cacert: undefined, identity: undefined, user: undefined },
      ...{ idleTimeoutMs: 30_000, signal },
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

  it('changes nothing on missing confirmation, concurrent writes, an oversized key or a bad password', async () => {
    const { old, fresh, move } = await prepareMigration('plain');
    await fresh.run('put busy before');
    const before = await fresh.json('get busy');
    expect(await move()).toMatchObject(
      failureWith(2, 'the 1 key in this cluster requires confirmation'),
    );
    expect(await move('-y')).toMatchObject(failureWith(2, '[empty-backup]'));
    await old.run('put busy 0');
    expect(await whileWriting(old, move('-y'))).toMatchObject(failureWith(4, '"busy" has changed'));
    await old.run(`put ${'k'.repeat(5000)} v`);
    expect(await move('-y')).toMatchObject(failureWith(2, 'a key of 5000 bytes'));
    for (const line of ['del k --prefix', 'user add root:a:b', 'auth enable']) await old.run(line);
    expect(await move('-y')).toMatchObject(failureWith(5, 'using --etcd-user'));
    expect(await move('-y', '--etcd-user=root:x')).toMatchObject(failureWith(5, 'password'));
    const { stdout } = await move('--dry-run', '--allow-writes', '--etcd-user=root:a:b');
    expect(stdout).toContain('would replace 1 key by 1 key and 0 leases');
    await old.node.kill();
    expect(await move('-y')).toMatchObject(failureWith(6, 'cannot connect to etcd'));
    expect(await fresh.json('get busy')).toEqual(before);
  });

  it('skips a learner', async () => {
    const { old, fresh, node } = await prepareMigration('plain');
    await old.run('put a 1');
    const learner = await addLearner(old);
    const moveFrom = (...urls: string[]) => node.run(['from-etcd', urls.join(), '--insecure']);
    expect(await moveFrom(learner)).toMatchObject(failureWith(6, 'it is a learner'));
    expect(await moveFrom(learner, old.node.url)).toMatchObject({ code: 0, stderr: '' });
    expect(await fresh.run('get a --print-value-only')).toBe('1\n');
  });

  it('finishes the copy if the leader that it reads from dies', async ({ signal }) => {
    const etcd = await startEtcdCluster({ nodes: 3, security: 'plain' });
    onTestFinished(() => etcd.end());
    const leader = await etcd.leader();
    const puts = Array.from({ length: 100 }, (_, at) => `put k${at} v\n`);
    await new Etcdctl(await etcdProgram('etcdctl'), etcd, leader).run(
      'txn',
      `\n${puts.join('')}\n\n`,
    );
    using connection = await EtcdClient.open({
      endpoints: [...new Set([leader, ...etcd.nodes])].map(({ url }) => url),
      ...{ cacert: undefined, identity: undefined, user: undefined, idleTimeoutMs: 30_000, signal },
    });
    const reader = await EtcdReader.begin(connection, 'refused');
    let keys = 0;
    for await (const page of reader.pages()) {
      if (keys === 0) await leader.kill();
      keys += page.length;
    }
    await reader.checkNoWrites();
    expect([keys, await reader.leaseIds()]).toEqual([100, []]);
  });

  it('copies pages larger than 4 MiB over TLS, and reports missing certificates', async () => {
    const { old, fresh, move, node, tls } = await prepareMigration('TLS');
    for (const key of 'abcd') await old.run(`put ${key}`, Buffer.alloc(1_400_000, key));
    expect(await move()).toMatchObject({ code: 0, stderr: '' });
    expect(await fresh.run('get d --print-value-only')).toHaveLength(1_400_001);
    const moveWith = (...flags: string[]) => node.run(['from-etcd', old.node.url, ...flags]);
    expect(await moveWith()).toMatchObject(failureWith(6, 'certificate'));
    expect(await moveWith(`--etcd-cacert=${tls?.ca}`)).toMatchObject(
      failureWith(6, 'certificate required'),
    );
  });
});

/** Starts a learner in the cluster of this node, and returns its client URL. */
async function addLearner(etcdctl: Etcdctl): Promise<string> {
  const [url = '', peer = ''] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const added = await etcdctl.run(`member add learner --learner --peer-urls ${peer}`);
  const directory = await mkdtemp(join(tmpdir(), 'mokv-etcd-'));
  const args = [
    ...['--name', 'learner', '--data-dir', directory, '--initial-cluster-state', 'existing'],
    ...['--initial-cluster', /ETCD_INITIAL_CLUSTER="(.*)"/.exec(added)?.[1] ?? ''],
    ...['--listen-client-urls', url, '--advertise-client-urls', url],
    ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
  ];
  const program = new ProgramProcess({ command: await etcdProgram('etcd'), args });
  program.spawn([]);
  onTestFinished(() => program.kill().then(() => rm(directory, { recursive: true })));
  await until('the learner', () => program.log.includes('serving client traffic') || undefined);
  return url;
}

function failureWith(code: number, text: string) {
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
