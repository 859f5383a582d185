import { X509Certificate } from 'node:crypto';
import type { PeerCertificate } from 'node:tls';
import { inspect } from 'node:util';
import type { Client } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { messagesOf, openStream, sendAll } from '../../../../test/support/server/grpc-streams.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import type { ClientIdentity } from '../../../../test/support/server/tls-identities.ts';
import { api } from '../../../api/gen/messages.js';
import {
  accessService,
  clusterService,
  invitationService,
  keysService,
  kvService,
} from '../../../api/services.ts';
import { modelText, policyText } from '../../../pki/default-acl.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import type { SubjectChange } from '../../kv/subjects.ts';
import { kvMethods } from '../etcd/kv-service.ts';
import { maintenanceMethods } from '../etcd/maintenance-service.ts';
import { watchMethod } from '../etcd/watch-service.ts';
import { decodeCall, encodeCall } from '../forwarding/call-messages.ts';
import { ForwardedCalls } from '../grpc/forwarded-calls.ts';

const key = 'secret';
const rules = [
  { action: 'read', object: key },
  { action: 'write', object: key },
  { action: 'admin', object: 'cluster' },
];
/** Stays, so that a call is not rejected merely because the user has no permissions. */
const otherRules = ['read', 'write'].map((action) => ({ action, object: 'other' }));

let server: TestServer;
let root: Client;

beforeEach(async () => {
  server = await TestServer.start({ policy: policyText });
  root = await server.connectAs('root');
  await call(root, accessService.setTokenAuth, { enabled: true });
  await call(root, kvMethods.range, { key: Buffer.from(key) });
  server.node.put(key, 'old');
  await server.untilCaughtUp();
});
afterEach(() => server.stop());

function apply(change: Partial<SubjectChange>): void {
  const { version } = server.node.subjects;
  const rest = { version, name: '', subject: undefined, loginKey: '' };
  server.node.apply({ type: 'setSubject', ...rest, ...change });
}

function changeBob(fields: Partial<SubjectChange['subject']>): void {
  const bob = server.node.subjects.byName.get('bob');
  apply({ name: 'bob', subject: bob && { ...bob, ...fields } });
}

function revoke(certificate: string): void {
  const { serialNumber: serial } = new X509Certificate(certificate);
  apply({ trust: { revocations: [{ serial, user: '', revokedMs: 1, expiresMs: 0 }] } });
}

async function addBob(): Promise<void> {
  const grant = [...rules, ...otherRules];
  await call(root, accessService.changeSubject, { name: 'bob', add: true, grant });
}

async function withToken(withdraw: () => void, identity?: ClientIdentity) {
  await addBob();
  const { response } = await call(root, accessService.createToken, { user: 'bob' });
  return { client: await server.connectWith(response?.secret, identity), withdraw };
}

/** Each grants access, and returns a function that withdraws it as applying a log entry does. */
const grants: Record<string, () => Promise<{ client: Client; withdraw(): void }>> = {
  'policy rule': async () => {
    const lines = (all: typeof rules) => all.map((one) => `p, bob, ${one.object}, ${one.action}\n`);
    const policy = policyText + lines(otherRules).join('');
    await server.replacePolicy(policy + lines(rules).join(''));
    const withdraw = () => server.authorization.activate({ policy, model: modelText }, 'root');
    return { client: await server.connectAs('bob'), withdraw };
  },
  'user rule': async () => {
    await addBob();
    const withdraw = () => changeBob({ rules: otherRules });
    return { client: await server.connectAs('bob'), withdraw };
  },
  certificate: async () => {
    await addBob();
    const identity = await server.authority.client('bob');
    return { client: server.connect(identity), withdraw: () => revoke(identity.cert) };
  },
  'certificate that accompanies a token': async () => {
    const identity = await server.authority.client('proxy');
    return withToken(() => revoke(identity.cert), identity);
  },
  token: () => withToken(() => changeBob({ tokens: [] })),
  'token switch': () => withToken(() => apply({ trust: { acceptsTokens: false } })),
};

const range = { prefix: key };
const etcdKey = { key: Buffer.from(key) };
const value = Buffer.from('mine');

type Attempt = (client: Client) => Promise<{ readonly code: string }>;

const callsThatWait: Record<string, Attempt> = {
  get: (client) => call(client, kvService.get, { key }),
  range: (client) => readAll(client, keysService.range, { range }),
  versions: (client) => readAll(client, keysService.versions, { range }),
  'dry run of a delete': (client) =>
    call(client, keysService.deleteRange, { range: { start: key, end: `${key}\0` }, dryRun: true }),
  'dry run of an import': (client) =>
    sendAll(client, keysService.import, [
      { dryRun: true, ifAbsent: true, items: [{ key, value }] },
    ]),
  'etcd range': (client) => call(client, kvMethods.range, etcdKey),
  'etcd range stream': (client) => readAll(client, kvMethods.rangeStream, etcdKey),
  'etcd snapshot': (client) => readAll(client, maintenanceMethods.snapshot, {}),
  backup: (client) => readAll(client, clusterService.saveSnapshot, {}),
  'list of users': (client) => call(client, accessService.listSubjects, {}),
  'new user': (client) => call(client, accessService.changeSubject, { name: 'eve', add: true }),
  'policy commit': (client) =>
    call(client, accessService.commitPolicy, { policy: `${policyText}p, bob, cluster, admin\n` }),
  invitation: (client) => call(client, invitationService.create, { addrs: ['127.0.0.1:8400'] }),
};

const stored = () => `${server.node.get(byteStringOfText(key))?.value}`;
const denied = /^(PERMISSION_DENIED|UNAVAILABLE)$/;
const leaked = Buffer.from('written later');
const leaks = (messages: unknown) =>
  inspect(messages, { depth: 9 }).includes(inspect(leaked).slice('<Buffer '.length, -1));

describe.each(Object.keys(grants))('after the withdrawal of a %s', (kind) => {
  let client: Client;
  let withdraw: () => void;

  beforeEach(async () => {
    const granted = await grants[kind]?.();
    if (granted === undefined) throw new Error(kind);
    client = granted.client;
    withdraw = () => {
      withdraw = () => undefined;
      granted.withdraw();
      server.node.put(key, leaked);
    };
  });

  it.each(Object.keys(callsThatWait))(
    'denies a call that was at its read barrier: %s',
    async (name) => {
      server.node.readBarrier = async () => withdraw();
      const commands = server.node.commands.length;
      const answer = await callsThatWait[name]?.(client);
      expect(stored()).toBe(`${leaked}`);
      expect(answer?.code).toMatch(denied);
      expect([leaks(answer), server.node.commands.length]).toEqual([false, commands]);
    },
  );

  it.each([
    ['get', callsThatWait.get],
    [
      'stale get',
      (to: Client) =>
        call(to, kvService.get, { key, consistency: api.Consistency.CONSISTENCY_STALE }),
    ],
    ['etcd range', callsThatWait['etcd range']],
  ])('denies a read that was waiting to send a large value: %s', async (_, attempt) => {
    server.node.put(key, Buffer.alloc(1024 * 1024));
    server.node.pacer.heavyStep = async () => withdraw();
    expect((await attempt?.(client))?.code).toMatch(denied);
  });

  it('serves no more operations on an open pipeline', async () => {
    const pipeline = openStream(client, keysService.pipeline);
    const operations = [{ get: { key } }, { set: { key, value } }].map((operation, id) => ({
      id,
      operation,
    }));
    pipeline.write({ operations: operations.slice(0, 1) });
    await messagesOf(pipeline, 1);
    withdraw();
    pipeline.write({ operations });
    pipeline.end();
    await pipeline.ended;
    expect([leaks(pipeline.messages), stored()]).toEqual([false, `${leaked}`]);
  });

  it('rejects a write whose headers came before', async () => {
    await call(client, kvService.get, { key });
    const stream = openStream(client, kvService.set);
    // A later call on the same connection shows that the headers have arrived.
    await call(client, kvService.get, { key });
    withdraw();
    stream.write({ key, value });
    stream.end();
    expect((await stream.ended).code).not.toBe('OK');
    expect(stored()).toBe(`${leaked}`);
  });

  it('sends no event to an open watch', async () => {
    const watch = openStream(client, keysService.watch, { range });
    const etcdWatch = openStream(client, watchMethod);
    etcdWatch.write({ createRequest: etcdKey });
    etcdWatch.end();
    await Promise.all([messagesOf(watch, 1), messagesOf(etcdWatch, 1)]);
    withdraw();
    expect((await watch.ended).code).toMatch(denied);
    await etcdWatch.ended;
    expect(leaks([watch.messages, etcdWatch.messages])).toBe(false);
  });

  it('ends a stream of cluster events', async () => {
    server.journal.record({ code: 'stalled', node: 'n1', duration_ms: 1 });
    const events = openStream(client, clusterService.events, { follow: true });
    const { length } = await messagesOf(events, 1);
    withdraw();
    server.journal.record({ code: 'stalled', node: 'n1', duration_ms: 2 });
    expect([(await events.ended).code, events.messages.length]).toEqual([
      expect.stringMatching(denied),
      length,
    ]);
  });

  it.each([
    ['acknowledges a write', { key, value }, 'OK'],
    ['withholds the previous value from a write', { key, value, returnPrevious: true }, 'UNKNOWN'],
  ])('%s if it was already proposed', async (_, request, code) => {
    server.node.proposal = async (command) => {
      withdraw();
      return server.node.apply(command);
    };
    const answer = await call(client, kvService.set, request);
    expect([answer.code, leaks(answer)]).toEqual([code, false]);
    expect(stored()).toBe(`${value}`);
  });
});

/** Executes a read that a follower has forwarded with bob's token. */
async function forwardWithToken(needsSwitch: boolean, sslPeerCertificate?: PeerCertificate) {
  const [{ id = '', hash = '' } = {}] = server.node.subjects.byName.get('bob')?.tokens ?? [];
  const forwarded = {
    method: kvService.get.path,
    request: kvService.get.requestSerialize({ key }),
    caller: {
      user: 'bob',
      peer: '',
      auth: { token: { id, hash, needsSwitch }, sslPeerCertificate },
    },
    deadline: Number.POSITIVE_INFINITY,
    isCancelled: () => false,
  };
  const received = decodeCall(Buffer.from(encodeCall(1, forwarded, undefined)), () => false);
  return (await new ForwardedCalls(server.rpcs, server.gate).execute(received, undefined)).type;
}

it('checks the certificate of a forwarded call against the revocations of its own user', async () => {
  await grants.token?.();
  const certificate = new X509Certificate((await server.authority.client('proxy')).cert);
  const revokeAll = (user: string) => {
    const revocations = [{ serial: '', user, revokedMs: Date.now() + 60_000, expiresMs: 0 }];
    apply({ trust: { revocations } });
    return forwardWithToken(false, certificate.toLegacyObject());
  };
  expect([await revokeAll('bob'), await revokeAll('proxy')]).toEqual(['response', 'failure']);
});

it.each([
  [true, 'failure'],
  [false, 'response'],
])(
  'applies the token switch to a forwarded call if needsSwitch is %s',
  async (needsSwitch, type) => {
    (await grants['token switch']?.())?.withdraw();
    expect(await forwardWithToken(needsSwitch)).toBe(type);
  },
);
