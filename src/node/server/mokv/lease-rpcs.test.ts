import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { callerNamed } from '../../../../test/support/server/fake-ports.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import type { mokv } from '../../../api/gen/messages.js';
import { keysService, kvService, type Method } from '../../../api/services.ts';
import { noOwner } from '../../kv/leases.ts';

const policy = `p, root, *, produce
p, root, *, consume
p, owner, app/*, produce
p, owner, app/*, consume
p, owner, blind/*, produce
p, other, app/*, produce
p, admin, cluster, admin
p, observer, cluster, observe
`;

describe('a lease', () => {
  let server: TestServer;
  let leaseId = 0;

  beforeEach(async () => {
    server = await TestServer.start({ policy });
    const granted = await as('owner', keysService.grantLease, { ttlMs: 5000 });
    leaseId = granted.response?.leaseId ?? 0;
  });

  afterEach(() => server.stop());

  async function as<Shape, Request, ResponseShape, Response>(
    user: string,
    method: Method<Shape, Request, ResponseShape, Response>,
    request: Shape,
  ) {
    const { code, response } = await call(await server.connectAs(user), method, request);
    return { code, response: response && { ...response } };
  }

  const set = (user: string, request: object) =>
    as(user, kvService.set, { value: Buffer.from('1'), ...request });
  const ids = ({ leases }: mokv.v1.ILeasesResponse) => (leases ?? []).map(({ id }) => id);

  it('is revoked by its owner, deleting all its keys', async () => {
    await set('owner', { key: 'app/a', leaseId });
    await set('owner', { key: 'app/b' });
    const { response } = await as('owner', keysService.revokeLease, { leaseId });
    expect(response).toMatchObject({ deleted: 1 });
    expect(server.node.status().keys).toBe(1);
    expect((await as('owner', keysService.revokeLease, { leaseId })).code).toBe('NOT_FOUND');
    expect((await as('owner', keysService.keepLease, { leaseId })).code).toBe('NOT_FOUND');
    expect((await set('owner', { key: 'app/a', leaseId })).code).toBe('NOT_FOUND');
  });

  it('is renewed by its owner', async () => {
    server.node.timeMs += 4000;
    const kept = await as('owner', keysService.keepLease, { leaseId });
    expect(kept.response).toEqual({ ttlMs: 5000, revision: 0 });
    const { response } = await as('owner', keysService.leases, { leaseId });
    expect(response?.leases).toMatchObject([{ expiresAtMs: server.node.timeMs + 5000 }]);
  });

  it('is renewed with the leases of other idle clients, which does not count as a slow request', async () => {
    const now = vi.spyOn(server.node.pacer, 'now').mockReturnValue(0);
    const holders = await Promise.all(
      Array.from({ length: 5 }, async () => {
        const client = await server.connectAs('owner');
        const { response } = await call(client, keysService.grantLease, { ttlMs: 60_000 });
        return () => call(client, keysService.keepLease, { leaseId: response?.leaseId ?? 0 });
      }),
    );
    await Promise.all(holders.map((renew) => renew()));
    now.mockReturnValue(1000);
    server.node.timeMs += 20_000;
    const started = performance.now();
    expect((await holders[0]?.())?.code).toBe('OK');
    const uncountedMs = performance.now() - started - (server.calls.at(-1)?.durationMs ?? 0);
    expect(uncountedMs).toBeGreaterThan(100);
  });

  it('is inaccessible to other users except admins', async () => {
    for (const user of ['other', 'observer']) {
      expect((await as(user, keysService.keepLease, { leaseId })).code).toBe('NOT_FOUND');
      expect((await as(user, keysService.revokeLease, { leaseId })).code).toBe('NOT_FOUND');
    }
    expect((await as('admin', keysService.keepLease, { leaseId })).code).toBe('OK');
    expect((await as('admin', keysService.revokeLease, { leaseId })).code).toBe('OK');
  });

  it('without an owner is usable by anyone who may write its keys', async () => {
    leaseId = 77;
    server.node.apply({ type: 'grantLease', leaseId, ttlMs: 5000, owner: noOwner });
    expect((await set('owner', { key: 'blind/a', leaseId })).code).toBe('OK');
    expect((await as('owner', keysService.keepLease, { leaseId })).code).toBe('OK');
    expect((await set('other', { key: 'app/a', leaseId })).code).toBe('NOT_FOUND');
    expect((await as('other', keysService.revokeLease, { leaseId })).code).toBe(
      'PERMISSION_DENIED',
    );
  });

  it('is visible to its owner and to observers', async () => {
    const seen = async (user: string) => {
      const { response } = await as(user, keysService.leases, {});
      return ids(response ?? {});
    };
    const all = await Promise.all(['owner', 'observer', 'admin', 'other', 'root'].map(seen));
    expect(all).toEqual([[leaseId], [leaseId], [leaseId], [], []]);
    expect((await as('other', keysService.leases, { leaseId })).code).toBe('NOT_FOUND');
  });

  it('shows its keys to users who may read them', async () => {
    await set('owner', { key: 'app/a', leaseId });
    await set('root', { key: 'blind/b', leaseId });
    const shown = async (user: string) =>
      (await as(user, keysService.leases, { leaseId })).response?.leases.map((lease) => ({
        ...lease,
      }));
    const expiresAtMs = server.node.timeMs + 5000;
    const lease = {
      id: leaseId,
      owner: 'owner',
      ttlMs: 5000,
      expiresAtMs,
      remainingMs: 5000,
      keysCount: 2,
    };
    expect(await shown('owner')).toEqual([{ ...lease, keys: ['app/a'] }]);
    expect(await shown('observer')).toEqual([{ ...lease, keys: [] }]);
  });

  describe('whose owner lost a permission', () => {
    beforeEach(async () => {
      await set('owner', { key: 'app/held', leaseId });
      await set('owner', { key: 'blind/b', leaseId });
      await set('root', { key: 'app/held', keepTtl: true });
      await server.authorization.replace(
        { policy: policy.replace('p, owner, app/*, produce\n', '') },
        callerNamed('admin'),
      );
    });

    it('can be revoked or renewed by an admin, but not by the owner', async () => {
      const kept = await as('owner', keysService.keepLease, { leaseId });
      expect(kept.code).toBe('PERMISSION_DENIED');
      const requestId = { client: 'c', sequence: 1 };
      const revoked = await as('owner', keysService.revokeLease, { leaseId, requestId });
      expect(revoked.code).toBe('PERMISSION_DENIED');
      expect(server.node.status().keys).toBe(2);
      const { response } = await as('admin', keysService.revokeLease, { leaseId });
      expect(response).toMatchObject({ deleted: 2 });
    });

    it('is usable by the owner again once the forbidden key is deleted', async () => {
      await as('root', kvService.delete, { key: 'app/held' });
      expect((await as('owner', keysService.keepLease, { leaseId })).code).toBe('OK');
    });
  });

  it('rejects keys that its owner may not write, and users who may not write its other keys', async () => {
    await set('owner', { key: 'blind/b', leaseId });
    expect((await set('root', { key: 'secret', leaseId })).code).toBe('NOT_FOUND');
    expect((await set('other', { key: 'app/a', leaseId })).code).toBe('NOT_FOUND');
    const operation = { set: { key: 'app/a', leaseId } };
    const txn = await as('other', keysService.txn, { success: [operation] });
    expect(txn.code).toBe('NOT_FOUND');
    const batch = await as('other', keysService.batch, { operations: [operation] });
    expect(batch.response?.results[0]?.failure?.code).toBe('NOT_FOUND');
    expect(server.node.status().keys).toBe(1);
    await as('root', kvService.delete, { key: 'blind/b' });
    expect((await set('other', { key: 'app/a', leaseId })).code).toBe('OK');
  });

  it('is granted and revoked only once per request ID', async () => {
    const grant = { ttlMs: 5000, requestId: { client: 'c', sequence: 1 } };
    const { response } = await as('owner', keysService.grantLease, grant);
    expect((await as('owner', keysService.grantLease, grant)).response).toEqual(response);
    const revoke = { leaseId, requestId: { client: 'c', sequence: 2 } };
    const revoked = await as('owner', keysService.revokeLease, revoke);
    expect(await as('owner', keysService.revokeLease, revoke)).toEqual(revoked);
  });

  it.each([0, 999, 365 * 24 * 3_600_000 + 1])('cannot have a TTL of %i ms', async (ttlMs) => {
    expect((await as('owner', keysService.grantLease, { ttlMs })).code).toBe('INVALID_ARGUMENT');
  });
});
