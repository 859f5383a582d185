import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { KvClient } from '../../src/client/kv-client.ts';
import { kvMethods } from '../../src/node/server/etcd/kv-service.ts';
import { parseEndpoint } from '../../src/shared/net/host-port.ts';
import { until } from '../support/poll.ts';
import { KeyCluster, statesMatch } from '../support/processes/key-cluster.ts';
import { KeyLoad } from '../support/processes/key-load.ts';
import { currentProgram, type NodeProcess } from '../support/processes/mokv-process.ts';
import { connectAsRoot } from '../support/processes/node-clusters.ts';
import {
  hasReleased,
  newestRelease,
  releasedProgram,
  releasedSamples,
} from '../support/processes/released-build.ts';
import { RawClient } from '../support/raw-client.ts';
import { createGuards, expectGuards, expectOnlyBuiltInGuards } from '../support/released/guards.ts';
import {
  connectWithAccess,
  handshake,
  ManagedCluster,
} from '../support/released/managed-cluster.ts';
import { createUserState } from '../support/released/user-state.ts';
import { seededRandom, testSeed } from '../support/seeded-random.ts';

/** Each test starts about a dozen nodes sequentially. */
const timeoutMs = 300_000;

const released = { path: '' };

describe.runIf(hasReleased(newestRelease, 'the upgrade tests'))(
  'a cluster of the newest release',
  () => {
    beforeAll(async () => {
      released.path = await releasedProgram(newestRelease);
    });
    describe('formed by hand', manualUpgrades);
    describe('formed by invitation', managedUpgrades);
  },
);

function manualUpgrades(): void {
  const backup = join(releasedSamples, newestRelease, 'backup.mokv');
  let cluster: KeyCluster;
  let client: KvClient;
  let load: KeyLoad;

  beforeEach(async () => {
    cluster = await KeyCluster.start(released.path, ['--client-auth=certificate,token']);
    client = cluster.client({ timeoutMs: 30_000 });
    load = new KeyLoad(cluster, {
      random: seededRandom(testSeed + 1),
      callersPerClient: 2,
      timeoutMs: 30_000,
      pauseMs: 20,
    });
  });

  afterEach(() => cluster.end());

  it(
    'upgrades one node at a time under load, without a failed or lost write',
    async () => {
      const sendOnce = () =>
        client.set('kept/once', Buffer.from('1'), {
          // The release ignores the type, and the retry must still count as the same write.
          valueType: 'string',
          requestId: { client: 'upgrade', sequence: 1 },
        });
      const once = await sendOnce();
      expect(await client.recordsValueTypes()).toBe(false);
      await client.set('kept/ends', Buffer.from('2'), { ttlMs: 3_600_000 });
      // Ignore the remaining TTL, which decreases. The expiry time must not change.
      const keptItems = async () =>
        (await client.range({ prefix: 'kept/' })).entries.map((entry) => ({
          ...entry,
          remainingMs: 0,
        }));
      const kept = await keptItems();
      const expectUserState = await createUserState(cluster, 'ann');
      await load.start();
      for (let node = await nextToUpgrade(); node !== undefined; node = await nextToUpgrade()) {
        await restart(node, currentProgram);
      }
      await untilOneCluster();
      expect(await client.recordsValueTypes()).toBe(true);
      expect(await cluster.states()).toSatisfy(statesMatch);
      await cluster.restartAll();
      await expectHealthyLoad();
      await expectUserState();
      await client.set('typed', '1', { valueType: 'string' });
      await expectOnlyBuiltInGuards(client);
      await createGuards(client);
      await expectGuards(client);
      await expectEqualHashes();
      expect(await keptItems()).toEqual(kept);
      expect(await sendOnce()).toEqual(once);
      expect(await client.get('typed')).toMatchObject({ valueType: 'string' });
      const ofRelease = { program: released.path };
      const follower = await cluster.follower();
      expect(await follower.run(['set', 'late', '3'], ofRelease)).toMatchObject({ code: 0 });
      expect(await follower.run(['get', 'late'], ofRelease)).toMatchObject({ stdout: '3' });
      expect((await client.get('kept/once')).author?.user).toBe('root');
      expect((await client.get('late')).author?.user).toBe('root');
      await client.retention.set('late', { versions: 2 });
      expect((await client.increment('late')).counter).toBe(4n);
      const save = ['snapshot', 'save', join(cluster.home, 'of-release.snap')];
      expect(await follower.run(save, ofRelease)).toMatchObject({ code: 0 });
    },
    timeoutMs,
  );

  it(
    'rolls back a node that led and wrote a snapshot on the new version, and works with mixed versions',
    async () => {
      const expectUserState = await createUserState(cluster, 'ann');
      await load.start();
      const [, node, other] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
      await restart(node, currentProgram);
      await cluster.makeLeader(node);
      await untilChanges(200);
      await cluster.compact(node);
      await restart(node, released.path);
      await restart(other, currentProgram);
      await cluster.makeLeader(node);
      await untilChanges(200);
      await expectHealthyLoad();
      // The remaining checks share this mixed cluster, because starting one takes longer than they do.
      await expectForwarding(node, other);
      await expectUserFeatures(node, other, expectUserState);
      // Old nodes must end up with the same keys, however large a transaction the upgraded leader accepts.
      await cluster.makeLeader(other);
      const long = JSON.stringify({ long: Array.from({ length: 4096 }, () => 'v') });
      await sendLongTransaction(other);
      expect(await client.recordsValueTypes()).toBe(false);
      await using ofUpgraded = await connectAsRoot(other);
      await expectOnlyBuiltInGuards(ofUpgraded);
      await expect(createGuards(ofUpgraded)).rejects.toMatchObject({
        code: 'UNIMPLEMENTED',
        message: 'not all cluster members support guards',
      });
      await client.set('typed', '1', { valueType: 'string' });
      const applied = await other.run(['apply', '-'], { stdin: long });
      expect(applied.code, applied.stderr).toBe(0);
      await expectEqualHashes();
      await expectRestore(other);
    },
    timeoutMs,
  );

  /** Followers forward mokv's and etcd's API between both versions, whichever of them leads. */
  async function expectForwarding(old: NodeProcess, upgraded: NodeProcess): Promise<void> {
    for (const [leader, follower] of [
      [old, upgraded],
      [upgraded, old],
    ] as const) {
      await cluster.makeLeader(leader);
      const unaware = new RawClient(follower.endpoint, cluster.home);
      const key = Buffer.from(`through/${cluster.nameOf(follower)}`);
      await until('a write through a follower', () =>
        unaware.set(key.toString(), '1').catch(() => undefined),
      );
      const put = { key, value: Buffer.from('2'), prevKv: true };
      const { prevKv } = await unaware.unary(kvMethods.put, put, 30_000);
      expect(prevKv?.value).toEqual(Buffer.from('1'));
      unaware.close();
    }
  }

  async function sendLongTransaction(upgradedLeader: NodeProcess): Promise<void> {
    const success = Array.from({ length: 4096 }, (_, at) => {
      const key = Buffer.from(`nested/${Math.floor((at * 2) / 3)}`);
      const write = at % 3 === 1 ? { requestDeleteRange: { key } } : { requestPut: { key } };
      return { requestTxn: { compare: [{ key }], success: [write] } };
    });
    const ofEtcd = new RawClient(upgradedLeader.endpoint, cluster.home);
    await ofEtcd.unary(kvMethods.txn, { success }, 30_000).finally(() => ofEtcd.close());
    expect((await client.range({ prefix: 'nested/' })).entries).toHaveLength(1366);
  }

  /** The state that either version created works while the other one leads. */
  async function expectUserFeatures(
    old: NodeProcess,
    upgraded: NodeProcess,
    expectOldState: () => Promise<void>,
  ): Promise<void> {
    await cluster.makeLeader(upgraded);
    await expectOldState();
    const expectNewState = await createUserState(cluster, 'bob');
    await cluster.makeLeader(old);
    await expectOldState();
    await expectNewState();
  }

  /** Another cluster's backup makes revisions jump, and keeps its key versions. */
  async function expectRestore(upgradedLeader: NodeProcess): Promise<void> {
    // A busy machine may have caused an election.
    await cluster.makeLeader(upgradedLeader);
    const result = await upgradedLeader.run(['snapshot', 'restore', backup, '-y']);
    expect(result).toMatchObject({ stdout: expect.stringMatching(/^OK rev \d{13}/) });
    expect((await client.get('config')).version).toBe(3);
    expect(await cluster.states()).toSatisfy(statesMatch);
  }

  /** Picks followers first and the leader last. */
  async function nextToUpgrade(): Promise<NodeProcess | undefined> {
    const old = cluster.nodes.filter(({ program }) => program !== currentProgram);
    const leader = await cluster.leader();
    return old.find((node) => node !== leader) ?? old[0];
  }

  /** Waits until all nodes are ready and agree on the leader and cluster ID. */
  function untilOneCluster(): Promise<unknown> {
    return until('all nodes to be ready under one leader', async () => {
      const statuses = await Promise.all(cluster.nodes.map(statusOf));
      const leaders = new Set(statuses.map(({ leader }) => leader?.id));
      const ids = new Set(statuses.map(({ cluster }) => cluster.id));
      const isNamed = ids.size === 1 && !ids.has(null);
      return (
        (statuses.every(({ node }) => node.ready) && leaders.size === 1 && isNamed) || undefined
      );
    });
  }

  function untilChanges(count: number): Promise<unknown> {
    const enough = load.changes + count;
    return until(`${count} changes`, () => load.changes >= enough || undefined);
  }

  /** Asserts that no write was lost or unexpectedly rejected, and that no read was stale. */
  async function expectHealthyLoad(): Promise<void> {
    const { wrong, outcomes } = await load.finish();
    expect(wrong).toEqual([]);
    const count = expect.any(Number);
    expect(outcomes).toEqual({
      set: count,
      'set CONDITION_FAILED': count,
      delete: count,
      txn: count,
    });
  }

  /** Call only after the load has stopped, because `mokv hash` fails under concurrent writes. */
  async function expectEqualHashes(): Promise<void> {
    const node = await cluster.leader();
    const { stdout } = await node.run(['hash', '--all', '--contents', '-j']);
    expect(JSON.parse(stdout)).toMatchObject({
      equal: true,
      nodes: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }],
    });
  }
}

function managedUpgrades(): void {
  it(
    'keeps its data, access control, settings and invitations when upgraded without flags',
    async () => {
      await using cluster = new ManagedCluster(released.path);
      const settings = ['--client-auth=certificate,token', '--tls-min-version=1.3'];
      const first = await cluster.init(settings);
      const second = await cluster.join(await cluster.invite(first));
      await cluster.join(await cluster.invite(first));
      await until('all members to vote', async () => {
        const { servers } = JSON.parse(await cluster.run(first, ['status', '-j']));
        return servers.filter(({ voter }: { voter: boolean }) => voter).length === 3 || undefined;
      });

      const ofRelease = (line: string, stdin = ''): Promise<string> =>
        cluster.run(first, line.split(' '), stdin);
      await ofRelease('set app/color blue');
      await ofRelease('set secret 1');
      const revoked = await ofRelease('user add ann --credential certificate --out -');
      const certificate = await ofRelease('user issue ann --credential certificate --out -');
      const token = await ofRelease('user issue ann --credential token --out -');
      // Only the policy file gives ann any permissions.
      const policy = await readFile(join(first.home, '.mokv/policy.csv'), 'utf8');
      await ofRelease('acl policy set -', `${policy}p, ann, app/*, read\n`);
      const lostFile = join(first.home, 'lost.mokv');
      await writeFile(lostFile, revoked, { mode: 0o600 });
      await cluster.run(first, ['cert', 'revoke', lostFile]);
      const oldInvitation = await cluster.invite(first);
      // One node then loads this state from the release's snapshot, and the others from its log.
      await ofRelease('wait --nodes 3');
      await cluster.run(second, ['raft', 'compact', 'n2']);
      const data = await ofRelease('export');
      expect(data).toContain('"app/color"');

      await cluster.install(currentProgram);
      // Tokens are accepted only because of the remembered client-auth.
      await using byToken = await connectWithAccess(token);
      for (const { endpoint } of cluster.nodes) {
        const at = parseEndpoint(endpoint);
        expect(await byToken.access.whoAmI({ at })).toMatchObject({ user: 'ann' });
      }
      const installed = join(second.home, '.mokv/installed.json');
      await expect.poll(() => readFile(installed, 'utf8')).toContain('"policy":{"version":1');
      await cluster.join(oldInvitation);
      await cluster.join(await cluster.invite(second));
      await cluster.run(first, ['wait', '--nodes', '5']);

      expect(await cluster.run(first, ['export'])).toBe(data);
      for (const node of cluster.nodes) {
        const at = parseEndpoint(node.endpoint);
        await using ann = await connectWithAccess(certificate, node);
        // Stale reads are not forwarded, so they test this node's data and policy file.
        const read = (key: string) => ann.get(key, { consistency: 'stale' });
        expect(await read('app/color')).toMatchObject({ value: Buffer.from('blue') });
        await expect(read('secret')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
        await using rejected = await connectWithAccess(revoked, node);
        await expect(rejected.access.whoAmI({ at })).rejects.toMatchObject({
          code: 'UNAUTHENTICATED',
          message: expect.stringContaining('revoked'),
        });
        await expect(handshake(node, 'TLSv1.2')).rejects.toMatchObject({
          code: 'ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION',
        });
      }
    },
    timeoutMs,
  );
}

interface Status {
  readonly node: { readonly ready: boolean };
  readonly leader: { readonly id: string } | null;
  readonly cluster: { readonly id: string | null };
}

async function statusOf(node: NodeProcess): Promise<Status> {
  return JSON.parse((await node.run(['status', '-j'])).stdout);
}

/** Shuts the node down gracefully and restarts it with `program` on the same data. */
async function restart(node: NodeProcess, program: string): Promise<void> {
  expect(await node.end('SIGTERM')).toBe(0);
  node.program = program;
  await node.start();
}
