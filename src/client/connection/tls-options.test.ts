import { X509Certificate } from 'node:crypto';
import { beforeAll, expect, it } from 'vitest';
import {
  createAuthority,
  type Identity,
  issueCertificate,
  issueIdentity,
  type NewAuthority,
} from '../../pki/authority.ts';
import { builtInProfiles } from '../../pki/profiles.ts';
import { anyServerName } from '../../shared/cluster/names.ts';
import { createCredentials, tlsOptions } from './credentials.ts';

const now = new Date();
let ca: NewAuthority;

beforeAll(async () => {
  ca = await createAuthority(builtInProfiles.ca, now);
});

async function issued(identity: Identity): Promise<string> {
  const profile = builtInProfiles[identity.type];
  return (await issueIdentity(ca.authority, identity, { profile, now })).certificatePem;
}

/** Returns why the server certificate is rejected for this host, or undefined if it is accepted. */
async function faultOf(
  certificate: string,
  host: string,
  serverName?: string,
): Promise<string | undefined> {
  const { certificatePem, keyPem } = await issueIdentity(
    ca.authority,
    { type: 'client', user: 'root' },
    { profile: builtInProfiles.client, now },
  );
  const pem = { ca: ca.certificatePem, cert: certificatePem, key: keyPem };
  const credentials = createCredentials(
    { ca: Buffer.from(pem.ca), cert: Buffer.from(pem.cert), key: Buffer.from(pem.key) },
    { cacert: 'ca', cert: 'cert', key: 'key' },
    serverName,
  );
  const { checkServerIdentity } = tlsOptions({ host, port: 1 }, credentials);
  return checkServerIdentity?.(host, new X509Certificate(certificate).toLegacyObject())?.message;
}

it('accepts a server on a host that its certificate does not list', async () => {
  const server = await issued({ type: 'server', hosts: [] });
  expect(await faultOf(server, '10.1.2.3')).toBeUndefined();
  expect(await faultOf(server, 'moved.example.com')).toBeUndefined();
});

it('accepts an older server on the hosts that its certificate lists', async () => {
  const { certificatePem } = await issueCertificate(ca.authority, {
    subject: [{ field: 'CN', value: anyServerName }],
    role: { type: 'leaf', purposes: ['serverAuth'], names: [{ type: 'ip', value: '10.0.0.1' }] },
    validityMs: 60_000,
    now,
  });
  expect(await faultOf(certificatePem, '10.0.0.1')).toBeUndefined();
  expect(await faultOf(certificatePem, '10.0.0.2')).toContain('10.0.0.2');
});

it('rejects a non-server certificate from the same CA', async () => {
  const user = await issued({ type: 'client', user: anyServerName });
  expect(await faultOf(user, '10.1.2.3')).toEqual(expect.any(String));
  expect(
    await faultOf(await issued({ type: 'peer', nodeId: 'n1', hosts: [] }), '10.1.2.3'),
  ).toEqual(expect.any(String));
});

it('requires the server name that was given', async () => {
  const server = await issued({ type: 'server', hosts: ['kv.example.com'] });
  expect(await faultOf(server, '10.1.2.3', 'kv.example.com')).toBeUndefined();
  expect(await faultOf(server, '127.0.0.1', 'other.example.com')).toContain('other.example.com');
});

it('sends a server name only for a host name, and never an empty one', () => {
  const credentials = createCredentials(
    {
      ca: Buffer.from(ca.certificatePem),
      cert: Buffer.from(ca.certificatePem),
      key: Buffer.from(ca.keyPem),
    },
    { cacert: 'ca', cert: 'cert', key: 'key' },
    undefined,
  );
  const nameFor = (host: string) => tlsOptions({ host, port: 1 }, credentials).servername;
  expect(['kv.example.com', '10.1.2.3', '::1'].map(nameFor)).toEqual([
    'kv.example.com',
    undefined,
    undefined,
  ]);
});
