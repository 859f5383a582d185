import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../support/free-port.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import type { Etcdctl } from '../etcd/etcdctl.ts';
import { prepareMigration } from '../etcd/migration.ts';
import { buildMs, hasEtcdPrograms } from '../etcd/programs.ts';
import { ApiServer } from './api-server.ts';

const what = 'the tests that migrate Kubernetes';
const isPossible = hasEtcdPrograms(what) && hasProgram('kube-apiserver', what, '--version');

describe.runIf(isPossible)('mokv from-etcd', { timeout: buildMs }, () => {
  it('migrates a kube-apiserver, and expires its resumed watch', async () => {
    const { old, fresh, move } = await prepareMigration('TLS');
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

async function apiServerOn({ cluster }: Etcdctl): Promise<ApiServer> {
  const [port = 0] = await freePorts(1);
  const server = new ApiServer('kube-apiserver', cluster, port);
  onTestFinished(() => server.kill());
  await server.start([]);
  return server;
}
