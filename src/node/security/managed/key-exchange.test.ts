import { X509Certificate } from 'node:crypto';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { TestServer } from '../../../../test/support/server/test-server.ts';
import { writeCertificateAndKey } from '../../../pki/certificate-files.ts';
import { policyText } from '../../../pki/default-acl.ts';
import { createNextAuthority } from '../../../pki/rotation.ts';
import { fingerprintOf } from '../../../shared/cluster/gossip-keys.ts';
import { ForwardedCalls } from '../../server/grpc/forwarded-calls.ts';
import type { ForwardedCall } from '../../server/grpc/leader-calls.ts';
import { fetchKeys, fetchKeysRpc, type KeyExchangeParts } from './key-exchange.ts';

const [primary, other] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
const [trusted, foreign] = await Promise.all([1, 2].map(() => createNextAuthority('', new Date())));
let server: TestServer;

beforeEach(async () => {
  server = await TestServer.start({ policy: policyText });
});

afterEach(() => server.stop());

function nodeNamed(id: string, members: string[]): KeyExchangeParts['node'] {
  const raft = { configuration: { servers: members.map((one) => ({ id: one, address: one })) } };
  return { id, leader: undefined, electionTimeoutMs: 60_000, status: () => ({ raft }) } as never;
}

it.each([
  ['a managed member', 'n2', trusted, 'n1', 'OK'],
  ['a member without the CA key', 'n2', foreign, 'n1', 'PERMISSION_DENIED'],
  ['a former member', 'n9', trusted, 'n1', 'PERMISSION_DENIED'],
  ['a request that was meant for another member', 'n2', trusted, 'n3', 'PERMISSION_DENIED'],
])('audits a request for a gossip key: %s', async (_, ...row) => {
  const [id, authority, recipient, outcome] = row;
  if (!trusted || !authority) throw new Error('no CA');
  const { directory, gate, audit } = server;
  await writeCertificateAndKey({ directory, base: 'ca' }, authority, 'replace');
  const gossip = { ownKeys: [primary, other], replaceKeys: async () => undefined };
  const holder = { node: nodeNamed('n1', ['n1', 'n2', 'n3']), gossip };
  const authorities = () => [new X509Certificate(trusted.certificatePem)];
  const rpc = fetchKeysRpc(holder, { copyOf: () => undefined }, authorities);
  const calls = new ForwardedCalls([rpc], gate);
  const leaderCalls = { execute: (call: ForwardedCall) => calls.execute(call, undefined) };

  const asker = { node: nodeNamed(id, [recipient]), managed: { directory }, gossip, leaderCalls };
  const keys = await fetchKeys(asker, [fingerprintOf(other)]);

  expect(keys.map((key) => Buffer.from(key))).toEqual(outcome === 'OK' ? [other] : []);
  const object = { fingerprints: [fingerprintOf(other)] };
  expect(audit.acts).toMatchObject([{ caller: { user: `node ${id}` }, object, outcome }]);
});
