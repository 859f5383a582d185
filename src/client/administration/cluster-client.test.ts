import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { createIdentities, FakeServer } from '../../../test/support/server/fake-server.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import { readCredentials } from '../connection/credentials.ts';
import { KvClient } from '../kv-client.ts';

stallProofClockForFile();

let home: string;
let a: FakeServer;
let b: FakeServer;
const clients: KvClient[] = [];

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  [a, b] = await Promise.all([new FakeServer({ home }).start(), new FakeServer({ home }).start()]);
});

afterEach(() => {
  for (const client of clients.splice(0)) void client.close();
  a.stop();
  b.stop();
});

afterAll(() => rm(home, { recursive: true }));

describe('a description of the cluster', () => {
  beforeEach(() => {
    for (const [server, nodeId, leaderId] of [
      [a, 'n1', ''],
      [b, 'n2', 'n2'],
    ] as const) {
      server.status = { nodeId, leaderId, role: leaderId ? 'leader' : 'candidate' };
      server.servers = [{ id: 'n2', rpcAddr: b.endpoint, isLeader: leaderId !== '' }];
      server.pool = { nodeId };
    }
  });

  it.for<[string, (client: KvClient) => Promise<unknown>, object]>([
    ['status', ({ cluster }) => cluster.status(), { nodeId: 'n2' }],
    ['servers', (client) => client.getServers(), [{ isLeader: true }]],
    ['gossip members', ({ gossip }) => gossip.members({}), { nodeId: 'n2' }],
    [
      'members',
      ({ cluster }) => cluster.members(),
      { view: { first: { nodeId: 'n2' }, pool: { nodeId: 'n2' } } },
    ],
  ])('takes the %s from an endpoint that has a leader', async ([, describe, expected]) => {
    expect(await describe(await clientOf([a.endpoint, b.endpoint]))).toMatchObject(expected);
  });

  it('comes from a member rather than an empty node if nobody has a leader', async () => {
    b.status = { nodeId: 'n2', leaderId: '', servers: [{ id: 'n2', addr: b.endpoint }] };
    const { cluster } = await clientOf([a.endpoint, b.endpoint]);
    expect(await cluster.status()).toMatchObject({ nodeId: 'n2' });
  });

  it('comes from a node that is named, or is the only endpoint', async () => {
    const { cluster } = await clientOf([a.endpoint, b.endpoint]);
    expect(await cluster.status({ at: parseEndpoint(a.endpoint) })).toMatchObject({ nodeId: 'n1' });
    expect(await (await clientOf([a.endpoint])).cluster.status()).toMatchObject({ nodeId: 'n1' });
  });

  it('does not wait for an election, or for long for a hung endpoint', async () => {
    b.behavior = () => 'hang';
    const { cluster } = await clientOf([a.endpoint, b.endpoint]);
    expect(await cluster.status({ timeoutMs: 600_000 })).toMatchObject({ nodeId: 'n1' });
  });
});

describe('a restore', () => {
  const data = Buffer.from('data');

  it('starts over at another server when its connection is lost before the digest', async () => {
    const { cluster } = await clientOf([a.endpoint, b.endpoint]);
    let survivor: FakeServer | undefined;
    async function* read(): AsyncIterable<Uint8Array> {
      yield data;
      if (survivor !== undefined) return;
      await expect.poll(() => [...a.calls, ...b.calls]).toContain('restoreSnapshot');
      survivor = a.calls.includes('restoreSnapshot') ? b : a;
      (survivor === a ? b : a).stop();
      await new Promise(() => undefined);
    }
    await cluster.restoreSnapshot({ read });
    expect(survivor?.changes).toMatchObject([['restoreSnapshot', { bytes: data.length }]]);
  });

  it('is not sent again when its connection is lost after the digest', async () => {
    for (const server of [a, b]) {
      server.answers.restoreSnapshot = () => {
        server.stop();
        return {};
      };
    }
    const { cluster } = await clientOf([a.endpoint, b.endpoint]);
    async function* read(): AsyncIterable<Uint8Array> {
      yield data;
    }
    await expect(cluster.restoreSnapshot({ read })).rejects.toMatchObject({
      code: 'OUTCOME_UNKNOWN',
    });
    expect([...a.changes, ...b.changes]).toHaveLength(1);
  });
});

describe('cluster changes', () => {
  it('follow a redirect to the leader', async () => {
    a.behavior = (method) => (method === 'check' ? 'respond' : notLeader(b.endpoint));
    const { cluster } = await clientOf([a.endpoint]);
    await cluster.addMember({ id: 'n2', addr: 'h:2', nonVoter: true }, within(5000));
    await cluster.promoteMember('n2', within(5000));
    await cluster.demoteMember('n2', within(5000));
    await cluster.removeMember('n2', within(5000));
    expect(await cluster.transferLeadership('n3', within(5000))).toBe('n3');
    expect(await cluster.transferLeadership(undefined, within(5000))).toBe('n2');
    await cluster.stepDown(within(5000));
    expect(a.calls).toEqual(['addMember']);
    expect(b.changes).toEqual([
      ['addMember', { id: 'n2', addr: 'h:2', nonVoter: true, waitMs: 1000 }],
      ['promoteMember', { id: 'n2' }],
      ['demoteMember', { id: 'n2' }],
      ['removeMember', { id: 'n2' }],
      ['stepDown', {}],
    ]);
  });

  it('have an unknown outcome without a response, and are not retried', async () => {
    a.behavior = () => 'hang';
    const { cluster } = await clientOf([a.endpoint, b.endpoint]);
    await expect(cluster.removeMember('n2', within(300))).rejects.toMatchObject({
      code: 'OUTCOME_UNKNOWN',
      message: 'no response before the deadline; the change may have been applied',
      hint: "run 'mokv member list' to check the result",
    });
    expect(b.calls).toEqual([]);
  });

  it.each(['CONDITION_FAILED', 'DEADLINE_EXCEEDED', 'NOT_FOUND'] as const)(
    'fail with %s as reported by the server',
    async (code) => {
      a.behavior = () => new MokvError(code, 'as it is', { hint: 'then this' });
      const { cluster } = await clientOf([a.endpoint]);
      await expect(cluster.promoteMember('n2', within(5000))).rejects.toMatchObject({
        code,
        message: 'as it is',
        hint: 'then this',
      });
    },
  );
});

describe('the status', () => {
  beforeEach(() => {
    const servers = [
      { id: 'n1', addr: a.endpoint, voter: true },
      { id: 'n2', addr: b.endpoint, voter: true },
    ];
    const leader = { leaderId: 'n2', leaderAddr: b.endpoint };
    a.status = { nodeId: 'n1', role: 'follower', ...leader, servers, term: 3 };
    b.status = { nodeId: 'n2', role: 'leader', ...leader, servers, term: 4 };
  });

  it('of the leader comes from the leader, whichever server is called first', async () => {
    for (const endpoint of [a.endpoint, b.endpoint]) {
      const { cluster } = await clientOf([endpoint]);
      expect(await cluster.leaderStatus(within(5000))).toMatchObject({ nodeId: 'n2' });
    }
    expect(b.calls).toEqual(['status', 'status']);
  });

  it('of the leader fails with NO_LEADER if the leader is unknown or has stepped down', async () => {
    const { cluster } = await clientOf([a.endpoint]);
    b.status = { ...b.status, role: 'follower' };
    await expect(cluster.leaderStatus(within(5000))).rejects.toMatchObject({
      code: 'NO_LEADER',
      message: 'n2 has no leader in term 4',
    });
    a.status = { ...a.status, leaderId: '', leaderAddr: '' };
    await expect(cluster.leaderStatus(within(5000))).rejects.toMatchObject({
      code: 'NO_LEADER',
      message: 'n1 has no leader in term 3',
    });
  });

  it('of a member comes from that member alone', async () => {
    const { cluster } = await clientOf([a.endpoint]);
    expect(await cluster.statusOf('n2', within(5000))).toMatchObject({ nodeId: 'n2' });
    await expect(cluster.statusOf('n9', within(5000))).rejects.toMatchObject({
      code: 'NOT_FOUND',
      message: 'member "n9" not found (members: n1, n2)',
    });
    b.stop();
    await expect(cluster.statusOf('n2', within(5000))).rejects.toMatchObject({
      code: 'UNAVAILABLE',
    });
  });
});

it('checkReady reports the first endpoint that is not ready', async () => {
  const { cluster } = await clientOf([a.endpoint, b.endpoint]);
  await cluster.checkReady(within(5000));
  b.isReady = false;
  await expect(cluster.checkReady(within(5000))).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: `${b.endpoint} is not ready`,
  });
});

async function clientOf(endpoints: string[]): Promise<KvClient> {
  const file = (name: string): string => join(home, '.mokv', name);
  const credentials = await readCredentials({
    cacert: file('ca.pem'),
    cert: file('root-client.pem'),
    key: file('root-client-key.pem'),
  });
  const client = new KvClient(endpoints.map(parseEndpoint), credentials);
  clients.push(client);
  return client;
}

function within(ms: number): { deadline: number } {
  return { deadline: Date.now() + ms };
}

function notLeader(address: string): MokvError {
  return new MokvError('NOT_LEADER', 'another server leads', {
    metadata: { leader_addr: address },
  });
}
