import { createHash } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { setUser, someUser } from '../../../../test/support/kv/subjects.ts';
import { sendAll } from '../../../../test/support/server/grpc-streams.ts';
import { fixedBudget } from '../../../../test/support/server/quota.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import { mokv } from '../../../api/gen/messages.js';
import { accessService, clusterService } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { dropStaged } from '../../kv/staged-restore.ts';
import type { Subject } from '../../kv/subjects.ts';

type Part = mokv.v1.ISnapshotPart;

describe('a snapshot over the API', () => {
  let server: TestServer;
  beforeEach(async () => {
    server = await TestServer.start({ policy: 'p, root, cluster, admin\n' });
  });
  afterEach(() => server.stop());

  async function saved(): Promise<readonly Part[]> {
    const client = await server.connectAs('root');
    const { response } = await readAll(client, clusterService.saveSnapshot, {});
    return response ?? [];
  }

  async function restored(
    parts: readonly Part[],
    dryRun = false,
    start = 'start',
    withRevoked: boolean | null = null,
  ) {
    const client = await server.connectAs('root');
    const requests = parts.map(({ data, digest }) =>
      data ? { data } : { digest: digest ?? null },
    );
    return sendAll(client, clusterService.restoreSnapshot, [
      { [start]: { dryRun, withRevoked } },
      ...requests,
    ]);
  }

  const contents = () => [...server.node.view().entries()].map(([key, { value }]) => [key, value]);

  it('streams a summary, the data and a digest', async () => {
    server.node.putAll(Array.from({ length: 3000 }, (_, at) => [`k${at}`, 'v'.repeat(100)]));
    const [first, ...rest] = await saved();
    const last = rest.at(-1);
    expect(first?.summary).toMatchObject({ index: 1, revision: 3000, keys: 3000, nodeId: 'n1' });
    const data = Buffer.concat(rest.flatMap((part) => (part.data ? [part.data] : [])));
    expect(last?.digest).toEqual(createHash('sha256').update(data).digest());
    expect(rest.length).toBeGreaterThan(3);
  });

  it('replaces the whole store in one revision', async () => {
    // This assigns the cluster ID.
    server.node.apply({ type: 'firstRevision' });
    server.node.put('a', '0');
    server.node.putAll([
      ['a', '1'],
      ['b', '2'],
    ]);
    const [, ...parts] = await saved();
    server.node.putAll([
      ['b', 'changed'],
      ['c', 'later'],
    ]);
    const { code, response } = await restored(parts);
    expect([code, response]).toEqual(['OK', expect.objectContaining({ keys: 2, keysBefore: 3 })]);
    expect(contents()).toEqual([
      ['a', '1'],
      ['b', '2'],
    ]);
    const item = server.node.get(byteStringOfText('a'));
    expect(item).toMatchObject({ createRevision: 2, modRevision: 7, version: 2 });
    expect(server.node.revision).toBe(7);
  });

  it.each([
    ['another cluster', { clusterId: 'f'.repeat(16), revision: 1 }],
    ['a cluster without an ID', { revision: 1 }],
    [
      "a part of this cluster's history that was lost",
      { clusterId: '0123456789abcdef', revision: 2 },
    ],
  ])('advances revisions and lease IDs if it comes from %s', async (_, origin) => {
    const { node } = server;
    node.apply({ type: 'firstRevision' });
    await restored(withDigest(recordOf({ header: { format: 1, ...origin } })));
    expect(node.history.compactedRevision).toBeGreaterThan(1e12);
    const granted = node.apply({ type: 'grantLease', ttlMs: 1, owner: byteStringOfText('root') });
    expect(granted).toMatchObject({ leaseId: node.revision });
  });

  it('fits in the same memory as its source store, even with mixed value sizes', async () => {
    const { node } = server;
    node.putAll(
      Array.from({ length: 2000 }, (_, at) => [`k${at}`, 'v'.repeat(at % 500 ? 1 : 1e6)]),
    );
    const [, ...parts] = await saved();
    // With the configured limit below the memory budgets, the budgets decide.
    node.limitStore(1);
    const outcomeWith = async (bytes: number) => {
      node.quota.others = [fixedBudget('n2', { bytes, heapBytes: bytes })];
      return (await restored(parts, true)).code;
    };
    expect(await outcomeWith(4.6e6)).toBe('OK');
    expect(await outcomeWith(3e6)).toBe('RESOURCE_EXHAUSTED');
  });

  describe('that does not fit next to the existing data', () => {
    let parts: readonly Part[];
    beforeEach(async () => {
      const { node } = server;
      node.putAll(Array.from({ length: 3000 }, (_, at) => [`k${at}`, 'v'.repeat(100)]));
      [, ...parts] = await saved();
      node.put('later', 'v');
      node.limitStore(1);
      const space = { storeBytes: 800_000, withRestoreBytes: 1_100_000 };
      node.quota.own = { ...node.quota.own, present: space, max: space };
    });

    async function restoreWith(start: mokv.v1.IRestoreStart, sent = parts) {
      const requests = sent.map(({ data, digest }) =>
        data ? { data } : { digest: digest ?? null },
      );
      const client = await server.connectAs('root');
      return sendAll(client, clusterService.restoreSnapshot, [{ start }, ...requests]);
    }

    const refusal = {
      code: 'RESOURCE_EXHAUSTED',
      details: expect.stringContaining('alongside the existing data'),
    };

    it('is rejected before any data if its size is announced', async () => {
      const size = { shortItems: { items: 3000, bytes: 310_000 }, storeBytes: 310_000 };
      expect(await restoreWith({ size }, [])).toMatchObject(refusal);
      expect(server.node.commands).toEqual([]);
    });

    it('is rejected during staging otherwise, and by a dry run', async () => {
      expect(await restoreWith({ dryRun: true })).toMatchObject(refusal);
      expect(await restoreWith({})).toMatchObject(refusal);
      expect(server.node.commands.at(-1)).toEqual(dropStaged);
      expect(contents()).toHaveLength(3001);
    });

    it('is restored if the existing data is discarded first', async () => {
      expect((await restoreWith({ discardExisting: true, dryRun: true })).code).toBe('OK');
      expect(contents()).toHaveLength(3001);
      expect((await restoreWith({ discardExisting: true })).code).toBe('OK');
      expect(contents()).toHaveLength(3000);
    });

    it('discards nothing for a snapshot that is too large by itself', async () => {
      const size = { shortItems: { items: 9000, bytes: 930_000 }, storeBytes: 930_000 };
      expect((await restoreWith({ size, discardExisting: true }, [])).code).toBe(
        'RESOURCE_EXHAUSTED',
      );
      expect(contents()).toHaveLength(3001);
    });
  });

  it('stages a large message in small commands', async () => {
    server.node.putAll(Array.from({ length: 3000 }, (_, at) => [`k${at}`, 'v'.repeat(100)]));
    const parts = await saved();
    const data = Buffer.concat(parts.flatMap((part) => (part.data ? [part.data] : [])));
    const { response } = await restored([{ data }, ...parts.slice(-1)]);
    expect(response).toMatchObject({ keys: 3000 });
    const staged = server.node.commands.map((one) =>
      one.type === 'stageRestore' ? (one.records?.length ?? 0) : 0,
    );
    expect(staged.filter((bytes) => bytes > 0)).toHaveLength(3);
  });

  it.each([1, 3])('does not finish when command %i of its three fails', async (failing) => {
    const { node } = server;
    node.putAll(Array.from({ length: 3000 }, (_, at) => [`k${at}`, 'v']));
    const [, ...parts] = await saved();
    node.proposal = async (command) => {
      if (node.commands.length === failing) throw new MokvError('UNAVAILABLE', 'lost');
      return node.apply(command);
    };
    expect((await restored(parts)).code).toBe('UNAVAILABLE');
    expect(node.commands.slice(failing)).toEqual([dropStaged]);
  });

  it.each([
    { when: 'between its commands', before: 2, commands: 2 },
    { when: 'before its final command', before: 4, commands: 4 },
  ])('can start over when leadership moves $when', async ({ before, commands }) => {
    const { node } = server;
    node.putAll(Array.from({ length: 3000 }, (_, at) => [`k${at}`, 'v']));
    const [, ...parts] = await saved();
    node.proposal = async (command) => {
      if (node.commands.length === before) {
        node.term += 1;
        node.apply(dropStaged);
      }
      const outcome = node.apply(command);
      if (outcome.type === 'rejected') throw new MokvError('INVALID_ARGUMENT', outcome.reason);
      return outcome;
    };
    expect((await restored(parts)).code).toBe('UNAVAILABLE');
    expect(node.commands).toHaveLength(commands);
  });

  it.each([
    ['stageRestore', 'UNAVAILABLE'],
    ['finishRestore', 'UNKNOWN'],
  ])('reports an unknown outcome of %s as %s', async (type, code) => {
    const { node } = server;
    node.put('a', '1');
    const [, ...parts] = await saved();
    node.proposal = async (command) => {
      if (command.type === type) throw new MokvError('OUTCOME_UNKNOWN', 'lost');
      return node.apply(command);
    };
    expect((await restored(parts)).code).toBe(code);
  });

  it('includes users but not the login key, and restores them only on request', async () => {
    const { node } = server;
    node.apply(setUser(0, 'ann'));
    const [, ...parts] = await saved();
    expect(parts.map(({ data }) => data).join()).toContain('hash of ann');
    expect(parts.map(({ data }) => data).join()).not.toContain(node.subjects.loginKey);
    node.apply(setUser(1, 'bob'));
    const before = node.subjects;
    expect((await restored(parts)).code).toBe('OK');
    expect((await restored(parts, true, 'startWithUsers')).code).toBe('OK');
    expect(node.subjects).toBe(before);
    await restored(parts, false, 'startWithUsers');
    expect(node.subjects).toEqual({
      version: 3,
      trust: {
        ...before.trust,
        revocations: new Map([[' bob', expect.objectContaining({ serial: '' })]]),
      },
      loginKey: expect.stringMatching(/^[\w-]{43}$/),
      byName: new Map([['ann', someUser('ann')]]),
    });
    expect(server.audit.acts.at(-1)?.object).toEqual({ keys: 0, with_users: true });
  });

  describe('with users whose credentials were withdrawn since', () => {
    const user = (name: string) => server.node.subjects.byName.get(name);
    const ann = { ...someUser('ann'), tokens: [], passwordHash: 'new hash' };
    let parts: readonly Part[];

    beforeEach(async () => {
      const { node } = server;
      node.apply({ ...setUser(0, 'ann'), trust: { acceptsTokens: true } });
      node.apply(setUser(1, 'bob'));
      node.apply(setUser(2, 'eve'));
      [, ...parts] = await saved();
      node.apply({ ...setUser(3, 'ann'), subject: { ...ann, rules: [] } });
      node.apply({ ...setUser(4, 'eve'), subject: undefined, trust: { acceptsTokens: false } });
    });

    it('restores the users and their rules, but no withdrawn token or password', async () => {
      const { response } = await restored(parts, false, 'startWithUsers');
      expect(response?.revoked).toEqual(
        ['ann', 'eve'].flatMap((name) => [`token id of ${name}`, `password of ${name}`]),
      );
      expect(['ann', 'bob', 'eve'].map(user)).toEqual([
        ann,
        someUser('bob'),
        { ...someUser('eve'), tokens: [], passwordHash: '' },
      ]);
      expect(server.node.subjects.trust.acceptsTokens).toBe(false);
    });

    it('leaves out the token of a user whose removal commits just before the restore', async () => {
      const { node } = server;
      const { promise: committed, resolve: commit } = Promise.withResolvers<void>();
      node.proposal = async (command) => {
        if (command.type !== 'stageRestore') await committed;
        return node.apply(command);
      };
      const client = await server.connectAs('root');
      const revoking = call(client, accessService.removeSubject, { name: 'bob' });
      await expect.poll(() => node.commands.at(-1)?.type).toBe('setSubject');
      const { barriers } = node;
      const restoring = restored(parts, false, 'startWithUsers');
      // The restore waits for the log when it begins, and again when it plans the users.
      await expect.poll(() => node.barriers).toBe(barriers + 2);
      commit();
      expect((await revoking).response).toBeDefined();
      expect((await restoring).response?.revoked).toContain('token id of bob');
      expect(user('bob')?.tokens).toEqual([]);
    });

    it('reinstates them on request', async () => {
      await restored(parts, false, 'startWithUsers', true);
      expect(['ann', 'eve'].map(user)).toEqual(['ann', 'eve'].map(someUser));
      expect(server.node.subjects.trust.acceptsTokens).toBe(true);
    });

    it("refuses a related cluster's backup, in which they may be newer instead", async () => {
      const before = server.node.subjects;
      const header = { format: 1, clusterId: 'f'.repeat(16) };
      const backupOf = (one: Subject) =>
        withDigest(recordOf({ header: { ...header, subjects: { subjects: [one] } } }));
      const refused = await restored(backupOf(someUser('ann')), false, 'startWithUsers');
      expect(JSON.stringify(refused)).toContain('may have revoked: token id of ann');
      expect(server.node.subjects).toBe(before);
      await restored(backupOf(someUser('ann')), false, 'startWithUsers', false);
      expect(user('ann')).toEqual(ann);
      header.clusterId = 'e'.repeat(16);
      const namesake = { ...someUser('ann'), createdMs: 1 };
      await restored(backupOf(namesake), false, 'startWithUsers');
      expect(user('ann')).toEqual(namesake);
    });
  });

  it("revokes what the node's own CRL lists when it restores another cluster's backup", async () => {
    server.node.apply(setUser(0, 'ann'));
    const listed = [{ serial: '0B', user: '', revokedMs: 1, expiresMs: 0 }];
    server.node.listed.push(...listed);
    await restored(withDigest(recordOf({ header: { format: 1, clusterId: 'f'.repeat(16) } })));
    expect([...server.node.subjects.trust.revocations.values()]).toEqual(listed);
  });

  it.each([
    ['has no users', []],
    ['empty or duplicate name', [someUser('ann'), someUser('ann')]],
    ['too large', [someUser('a'.repeat(600_000))]],
  ])('rejects a restore with users: %s', async (words, subjects) => {
    server.node.put('a', '1');
    const parts = withDigest(recordOf({ header: { format: 1, subjects: { subjects } } }));
    expect(JSON.stringify(await restored(parts, false, 'startWithUsers'))).toContain(words);
    expect([contents().length, server.node.subjects.version]).toEqual([1, 0]);
  });

  it('changes nothing on a dry run', async () => {
    server.node.put('a', '1');
    const [, ...parts] = await saved();
    server.node.put('b', '2');
    const { response } = await restored(parts, true);
    expect(response).toMatchObject({ keys: 1, keysBefore: 2 });
    expect(contents()).toHaveLength(2);
  });

  it.each<[string, string, (parts: readonly Part[]) => readonly Part[]]>([
    [
      'a flipped bit',
      'checksum mismatch',
      (parts) => parts.map((part) => (part.data ? { data: flipped(part.data) } : part)),
    ],
    ['no digest', 'ended before the digest', (parts) => parts.slice(0, -1)],
    [
      'less data than its header declares',
      'found 1 keys, but the header declares 2',
      (parts) => withDigest(Buffer.from(parts[0]?.data ?? []).subarray(0, -lengthOfLastRecord)),
    ],
    ['data that is not a snapshot', 'record length of', () => withDigest(Buffer.alloc(64, 0xee))],
    [
      'a future format version',
      'unsupported format 5 (this version supports up to 4)',
      () => withDigest(recordOf({ header: { format: 5 } })),
    ],
    [
      'a key that would never expire',
      'a key references a missing lease',
      () => backupOf(1, { staged: { key: Buffer.from('k'), leaseId: 1 } }),
    ],
    [
      'two leases with the same name',
      'duplicate lease -1',
      () =>
        backupOf(
          0,
          ...[1, 2].map((id) => ({ stagedLease: { id, alias: '-1', ttlMs: 1, leftMs: 1 } })),
        ),
    ],
    [
      'an empty key',
      'a key is empty',
      () => backupOf(1, { key: Buffer.alloc(0), value: Buffer.alloc(1) }),
    ],
    ['nothing', 'the data is truncated', () => withDigest(Buffer.alloc(0))],
  ])('is rejected entirely with %s', async (_, message, damage) => {
    server.node.putAll([
      ['a', '1'],
      ['b', '2'],
    ]);
    const [, ...parts] = await saved();
    server.node.put('c', '3');
    const answer = await restored(damage(parts));
    expect([answer.code, answer.details]).toEqual([
      'INVALID_ARGUMENT',
      expect.stringContaining(message),
    ]);
    expect(contents()).toHaveLength(3);
  });
});

/** A record has 8 bytes of length, then the key, the value and three small numbers with their tags. */
const lengthOfLastRecord = 8 + 3 + 3 + 3 * 3;

function flipped(data: Uint8Array): Uint8Array {
  const bytes = Buffer.from(data);
  const last = bytes.length - 1;
  bytes[last] = (bytes[last] ?? 0) ^ 1;
  return bytes;
}

function recordOf(record: mokv.v1.ISnapshotRecord): Uint8Array {
  const bytes = mokv.v1.SnapshotRecord.encode(record).finish();
  const length = Buffer.alloc(8);
  length.writeBigUInt64BE(BigInt(bytes.length));
  return Buffer.concat([length, bytes]);
}

function backupOf(keys: number, ...records: mokv.v1.ISnapshotRecord[]): readonly Part[] {
  return withDigest(Buffer.concat([{ header: { format: 1, keys } }, ...records].map(recordOf)));
}

function withDigest(data: Uint8Array): readonly Part[] {
  return [{ data }, { digest: createHash('sha256').update(data).digest() }];
}
