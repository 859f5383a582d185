import { expect, it, onTestFinished } from 'vitest';
import { applyAt, newStore, restoreOf } from '../../../../test/support/kv/past-model.ts';
import { raiseVersion } from '../../../../test/support/kv/store-model.ts';
import { ReplicaHarness } from '../../../../test/support/raft/replica-harness.ts';
import { FakeNode } from '../../../../test/support/server/fake-node.ts';
import { sendAll } from '../../../../test/support/server/grpc-streams.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import { clusterService, keysService, kvService } from '../../../api/services.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { resolveRangeSpec } from '../../kv/key-range.ts';
import { decodeAuthor, type Stamp, valueTypeOf } from '../../kv/stamp.ts';
import type { PeerStatus } from '../../raft/status.ts';
import { reachesVersion } from '../local-node.ts';

const [key, user] = [byteStringOfText('pin'), byteStringOfText('ann')];
const typedSet = { type: 'set', key, value: Buffer.from('1'), valueType: 1 } as const;
/** Each cluster version, with the type that it stores for `typedSet`. */
const versions = [
  [clusterVersions.valueTypes, 1],
  [clusterVersions.sharedState, 0],
] as const;

async function serverAt(version: number) {
  const policy = 'p, root, cluster, admin\np, root, *, produce\np, root, *, consume\n';
  const server = await TestServer.start({ policy });
  onTestFinished(() => server.stop());
  server.node.holdVersion(version);
  return { node: server.node, client: await server.connectAs('root') };
}

it.each(versions)(
  'says whether version %d stores a type, and accepts it',
  async (version, type) => {
    const { client } = await serverAt(version);
    const { response } = await call(client, keysService.newChangeset, { checksValueTypes: true });
    expect(response?.recordsValueTypes).toBe(type !== 0);
    expect((await call(client, kvService.set, { key, valueType: 1 })).code).toBe('OK');
    expect((await call(client, kvService.get, { key })).response?.valueType).toBe(type);
  },
);

it.each([
  [undefined, true],
  [clusterVersions.valueTypes, true],
  [clusterVersions.sharedState, false],
])('waits for the upgrade if a peer reports version %s: %s', async (clusterVersion, waits) => {
  const node = new FakeNode();
  const status = node.status();
  const { servers } = status.raft.configuration;
  const [configuration, peers] = [
    { servers: [...servers, ...servers] },
    [{ clusterVersion } as PeerStatus],
  ];
  node.status = () => ({ ...status, raft: { ...status.raft, configuration, peers } });
  const reached = reachesVersion(node, clusterVersions.valueTypes);
  raiseVersion(node.summary);
  expect(await reached).toBe(waits);
});

it.each([6, -1])('rejects the unknown type %d', async (valueType) => {
  const { client } = await serverAt(clusterVersions.current);
  expect((await call(client, kvService.set, { key, valueType })).code).toBe('INVALID_ARGUMENT');
});

async function typedBackup() {
  const source = await serverAt(clusterVersions.current);
  source.node.apply({ type: 'setRetention', prefix: key, versions: 3, deletedMs: 1000 });
  for (const _ of [1, 2]) source.node.apply({ ...typedSet, user });
  const { response = [] } = await readAll(source.client, clusterService.saveSnapshot, {
    kept: true,
  });
  return response.slice(1).map(({ data, digest = null }) => (data ? { data } : { digest }));
}

it.each([true, false])('refuses a typed backup at version 14 (dry run: %s)', async (dryRun) => {
  const { node, client } = await serverAt(clusterVersions.sharedState);
  node.apply({ type: 'set', key, value: Buffer.from('old') });
  const requests = [{ start: { dryRun } }, ...(await typedBackup())];
  const { code } = await sendAll(client, clusterService.restoreSnapshot, requests);
  expect([code, node.get(key)?.value]).toEqual(['UNIMPLEMENTED', 'old']);
});

it('restores the types of keys and retained versions', async () => {
  const parts = await typedBackup();
  const { node, client } = await serverAt(clusterVersions.valueTypes);
  const { code } = await sendAll(client, clusterService.restoreSnapshot, [{ start: {} }, ...parts]);
  expect(code).toBe('OK');
  const kept = Array.from(node.view().retention.kept.in(resolveRangeSpec({})), ({ item }) => item);
  const stamps = [node.get(key), ...kept].map((item) => item?.stamp as Stamp);
  expect(stamps.map(valueTypeOf)).toEqual([1, 1]);
  expect(stamps.map(decodeAuthor)).toMatchObject([{ user }, { user }]);
});

it.each(versions)(
  'keeps a restored type with its value only if version %d has types',
  (version, type) => {
    const source = newStore();
    applyAt(source, 1, typedSet);
    const touch = { type: 'touch', key, ttlMs: 5 } as const;
    for (const write of [
      touch,
      { type: 'set', key, value: Buffer.alloc(0), keepValue: true } as const,
    ]) {
      const store = newStore(version);
      // This is how 0.6.0 restores: it doesn't know of types, and so it doesn't remove them.
      applyAt(store, 2, ...restoreOf(source.view()), write);
      expect(store.get(key)).toMatchObject({ value: '1', version: 2 });
      expect(valueTypeOf(store.get(key)?.stamp)).toBe(type);
    }
  },
);

it('makes a single node raise its version before the first typed write', () => {
  const harness = new ReplicaHarness(['n1'], { clusterVersion: clusterVersions.current });
  harness.lead();
  harness.replica.propose(typedSet, () => undefined);
  harness.settle();
  expect(valueTypeOf(harness.replica.store.get(key)?.stamp)).toBe(1);
});
