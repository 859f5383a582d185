import { X509Certificate } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { leaderStatus } from '../../../../test/support/raft/leader-status.ts';
import {
  expire,
  invite,
  joinerRequest,
  type TestInvitation,
} from '../../../../test/support/server/invitations.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import type { mokv } from '../../../api/gen/messages.js';
import { redeemMethod } from '../../../api/redeem-method.ts';
import { invitationService } from '../../../api/services.ts';
import { ConnectionUsers } from '../../server/access/users/connection-users.ts';

let server: TestServer;

beforeEach(async () => {
  server = await TestServer.start({
    policy: 'p, admin, cluster, admin\np, root, cluster, admin\n',
  });
});

afterEach(() => server.stop());

/** Resolves with OK or the error message. */
async function redeem(
  { identity }: TestInvitation,
  request: mokv.v1.IRedeemInvitationRequest,
): Promise<string> {
  const { code, details } = await call(server.connect(identity), redeemMethod, request);
  return details || code;
}

/** Puts the node on a network with a running member "up", a stopped member "down" and a removed member "gone". */
function addMembers(): void {
  const { node, gossip } = server;
  const raft = leaderStatus('n1', ['n1', 'up', 'down'], {
    up: { lastContactMs: 1 },
    down: { lastContactMs: 60_000 },
  });
  const status = node.status.bind(node);
  node.status = () => ({ ...status(), raft: { ...raft, expelled: new Set(['gone']) } });
  node.electionTimeoutMs = 20;
  gossip.members = () => [];
}

function remoteRequest(name: string, machine = name): mokv.v1.IRedeemInvitationRequest {
  return { ...joinerRequest(name, machine), rpcAddr: 'new:8400', gossipAddr: 'new:8401' };
}

describe('creating an invitation', () => {
  it.each([
    [{ ttlMs: 25 * 3600_000 }, 'between 1s and 24h'],
    [{ addrs: [] }, 'other machines cannot reach n1'],
    [{ addrs: ['kv.example.com:8400'] }, 'other machines cannot reach n1'],
    [{ addrs: ['0.0.0.0:8400'] }, 'is a listen address'],
    [{ addrs: ['127.0.0.1:2'] }, 'is the gossip address of n1'],
    [{ replaces: 'n 2' }, 'invalid node name'],
    [{ replaces: 'n1' }, 'n1 is running'],
  ])('rejects %j', async (request, message) => {
    await expect(invite(server, request)).rejects.toThrow(message);
    expect(server.node.commands).toEqual([]);
  });

  it('replaces only a member that is not running, and lists the others in the token', async () => {
    addMembers();
    await expect(invite(server, { replaces: 'up' })).rejects.toThrow('up is running');
    const { token } = await invite(server, { addrs: [], replaces: 'down' });
    expect(token.addresses.map(({ host }) => host)).toEqual(['n1', 'up']);
  });

  it('works during a CA rotation, unless the leader has missed the issue step', async () => {
    const { node, authority } = server;
    const oldFingerprint = new X509Certificate(authority.certificatePem).fingerprint256;
    const commit = (step: string) =>
      node.apply({
        type: 'setSubject',
        version: node.subjects.version,
        name: '',
        subject: undefined,
        loginKey: '',
        trust: { rotation: { step, certificate: 'new', trustedMs: 1, oldFingerprint } },
      });
    commit('trust');
    await invite(server);
    commit('issue');
    await expect(invite(server)).rejects.toThrow('n1 has not switched to the new CA');
  });

  it('hides and then prunes expired invitations', async () => {
    expire(server, await invite(server));
    const { response } = await call(await server.connectAs('admin'), invitationService.list, {});
    expect(response?.invitations).toEqual([]);
    await invite(server);
    expect(server.node.subjects.trust.invitations.size).toBe(1);
  });
});

describe('redeeming an invitation', () => {
  it('admits one of two racing joiners, and lets only that one retry', async () => {
    const invitation = await invite(server);
    const race = () =>
      Promise.all(['a', 'b'].map((name) => redeem(invitation, joinerRequest(name))));
    const results = await race();
    const winner = results[0] === 'OK' ? 'a' : 'b';
    expect(results.toSorted()).toEqual([
      'OK',
      expect.stringContaining(`already used by ${winner}`),
    ]);
    expect(await race()).toEqual(results);
    expect(await redeem(invitation, joinerRequest('c', winner))).toContain(
      `is for ${winner}, not c`,
    );
    expect(server.node.subjects.trust.pendingVoters).toEqual([winner]);
  });

  it.each(['', 'n2'])(
    'gives a name to one of two racing invitations (replacing "%s")',
    async (replaces) => {
      const invitations = [await invite(server, { replaces }), await invite(server, { replaces })];
      const results = await Promise.all(
        invitations.map((one) => redeem(one, joinerRequest('n2', one.id))),
      );
      expect(results.toSorted()).toEqual(['OK', expect.stringContaining('the name n2 was taken')]);
    },
  );

  it('passes a claimed name on to the same machine, or to a later replacement', async () => {
    expect(await redeem(await invite(server), joinerRequest('n2'))).toBe('OK');
    const second = await invite(server);
    expect(await redeem(second, joinerRequest('n2'))).toBe('OK');
    expect(
      await redeem(await invite(server, { replaces: 'n2' }), joinerRequest('n2', 'other')),
    ).toBe('OK');
    expect(await redeem(second, joinerRequest('n2'))).toContain('was revoked');
  });

  it.each([
    [{ name: 'down' }, 'already has a member named down'],
    [{ name: 'gone' }, 'was removed from the cluster'],
    [{ name: '' }, 'invalid node name'],
    [{ attempt: '' }, 'attempt secret'],
    [{ clusterVersion: 11 }, 'supports cluster version 11'],
    [{ timeMs: 0 }, 'the clock of n2 reads 1970'],
    [{ gossipAddr: '127.0.0.1:8401' }, 'other machines cannot reach'],
    [{ rpcAddr: 'down:1' }, 'is the address of member down'],
  ])('rejects %j without using up the invitation', async (mistake, message) => {
    addMembers();
    const invitation = await invite(server);
    expect(await redeem(invitation, { ...remoteRequest('n2'), ...mistake })).toContain(message);
    expect(await redeem(invitation, remoteRequest('n3'))).toBe('OK');
  });

  it.each(['down', 'gone'])(
    'lets a replacement take the name "%s" and no other',
    async (replaces) => {
      addMembers();
      const invitation = await invite(server, { replaces });
      expect(await redeem(invitation, remoteRequest('up'))).toContain(`is for ${replaces}, not up`);
      expect(await redeem(invitation, remoteRequest(replaces))).toBe('OK');
      // A current member keeps its role, so a demoted one is not promoted.
      expect(server.node.subjects.trust.pendingVoters).toEqual(replaces === 'gone' ? ['gone'] : []);
    },
  );

  it('is not cut off like other connections without a user while tokens are disabled', async () => {
    const sslPeerCertificate = (await invite(server)).token.certificate.toLegacyObject();
    expect(new ConnectionUsers(server.users, {}).reasonToClose()).toBeDefined();
    expect(
      new ConnectionUsers(server.users, { sslPeerCertificate }).reasonToClose(),
    ).toBeUndefined();
  });

  it('requires the creator to still be an administrator', async () => {
    const invitation = await invite(server);
    await server.replacePolicy('p, root, cluster, admin\n');
    expect(await redeem(invitation, joinerRequest('n2'))).toContain('no longer an administrator');
  });

  it('audits every success, and a limited number of rejections', async () => {
    const invitation = await invite(server);
    const client = server.connect(invitation.identity);
    for (let count = 0; count < 25; count += 1)
      await call(client, redeemMethod, joinerRequest('n1'));
    await redeem(invitation, joinerRequest('n2'));
    const acts = server.audit.acts.filter(({ method }) => method === redeemMethod.path);
    expect(acts).toHaveLength(21);
    expect(acts.at(-1)).toMatchObject({
      caller: { user: `invitation ${invitation.id}` },
      object: { member: 'n2' },
      outcome: 'OK',
    });
  });
});
