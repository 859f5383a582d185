import { join } from 'node:path';
import { expect } from 'vitest';
import { connect, type KvClient } from '../../../src/client/index.ts';
import { authMethods } from '../../../src/node/server/etcd/auth-service.ts';
import { parseEndpoint } from '../../../src/shared/net/host-port.ts';
import type { KeyCluster } from '../processes/key-cluster.ts';
import { RawClient } from '../raw-client.ts';

const timeoutMs = 30_000;
const password = 'correct horse battery';

/**
 * Creates replicated state other than keys: a role, a user with a password and tokens, a retention rule, and a
 * counter with authors. Returns a function that checks all of it on every node, and increments the counter as the user.
 */
export async function createUserState(
  cluster: KeyCluster,
  user: string,
): Promise<() => Promise<void>> {
  const admin = cluster.client({ timeoutMs });
  const { access, retention } = admin;
  const prefix = `${user}/`;
  const key = `${prefix}counter`;
  const role = `${user}-readers`;
  const object = `${prefix}*`;
  await access.changeSubject({
    name: role,
    isRole: true,
    add: true,
    grant: [{ action: 'read', object }],
  });
  await access.changeSubject({
    name: user,
    add: true,
    grant: [{ action: 'write', object }],
    grantRoles: [role],
    password,
  });
  const valid = await access.createToken({ user, ttlMs: 3_600_000 });
  const revoked = await access.createToken({ user, ttlMs: 0 });
  await access.revokeToken(revoked.token?.id ?? '');
  const rule = { versions: 100, deletedMs: 3_600_000 };
  await retention.set(prefix, rule);
  const { revision } = await admin.set(key, '0', { note: 'initial' });
  const { author } = await admin.get(key);
  expect(author).toMatchObject({ user: 'root', note: 'initial' });
  let { counter } = await admin.increment(key);
  // Purging another key compacts the history, so that only the retained versions have the initial value.
  for (const value of ['1', '2']) await admin.set('purged', value);
  await retention.purge({ prefix: 'purged' });
  const ca = join(cluster.home, '.mokv/ca.pem');

  return async () => {
    expect((await retention.list()).find((one) => one.prefix === prefix)).toMatchObject(rule);
    for (const { endpoint } of cluster.nodes) {
      const home = parseEndpoint(endpoint);
      const connectWith = (token: string): Promise<KvClient> =>
        connect(endpoint, { ca, token, home, timeoutMs });
      // A linearizable read waits until this node has applied the changes to the user.
      await cluster.client({ home, timeoutMs }).get(key);
      await using client = await connectWith(valid.secret);
      expect(await client.access.whoAmI({ at: home })).toMatchObject({ user });
      counter += 1n;
      expect(await client.increment(key, 1, { note: endpoint })).toMatchObject({ counter });
      expect((await client.get(key)).author).toMatchObject({ user, note: endpoint });
      await expect(client.get(key, { revision })).rejects.toMatchObject({ code: 'COMPACTED' });
      expect(await client.get(key, { revision, kept: true })).toMatchObject({
        value: Buffer.from('0'),
        author,
      });
      await expect(client.get('purged')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
      await expect(async () => {
        await using rejected = await connectWith(revoked.secret);
        await rejected.access.whoAmI({ at: home });
      }).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
    }
    await expectLogin(cluster, user);
  };
}

/** Checks password login on the leader only, because password hashing is slow by design. */
async function expectLogin(cluster: KeyCluster, name: string): Promise<void> {
  const client = new RawClient((await cluster.leader()).endpoint, cluster.home);
  try {
    const { token } = await client.unary(authMethods.authenticate, { name, password }, timeoutMs);
    expect(token).toBeTruthy();
  } finally {
    client.close();
  }
}
