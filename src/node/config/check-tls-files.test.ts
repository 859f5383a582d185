import { generateKeyPairSync } from 'node:crypto';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { asOwnerOf } from '../../../test/support/processes/unprivileged.ts';
import {
  type CertificateWithKey,
  createAuthority,
  type Identity,
  issueCertificate,
  issueIdentity,
  type NewAuthority,
} from '../../pki/authority.ts';
import { toSubjectAltName } from '../../pki/certificate-names.ts';
import { builtInProfiles } from '../../pki/profiles.ts';
import type { KeyPurpose } from '../../pki/sign-certificate.ts';
import { checkTlsFiles } from './check-tls-files.ts';
import { loadConfig } from './load-config.ts';

const now = new Date('2026-06-01T00:00:00Z');
const day = 24 * 60 * 60 * 1000;
const later = new Date('2027-06-02T00:00:00Z');
let ca: NewAuthority;
let server: CertificateWithKey;
let peer: CertificateWithKey;
let home: string;

beforeAll(async () => {
  ca = await createAuthority(builtInProfiles.ca, new Date('2026-01-01T00:00:00Z'));
  server = await issue({ type: 'server', hosts: ['node1.example.com'] });
  peer = await issue({ type: 'peer', nodeId: 'n1', hosts: [] });
});

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-tls-'));
  await install('ca.pem', ca.certificatePem);
  await installPair('server', server);
  await installPair('peer', peer);
});

afterEach(() => rm(home, { recursive: true, force: true }));

function issue(identity: Identity, at = now): Promise<CertificateWithKey> {
  return issueIdentity(ca.authority, identity, {
    profile: builtInProfiles[identity.type],
    now: at,
  });
}

function issueFor(...purposes: readonly KeyPurpose[]): Promise<CertificateWithKey> {
  return issueCertificate(ca.authority, {
    subject: [{ field: 'CN', value: 'x' }],
    role: { type: 'leaf', purposes, names: [{ type: 'ip', value: '127.0.0.1' }] },
    validityMs: 100 * day,
    now,
  });
}

/** Issues a server certificate without the shared server name, as older releases did. */
function issueOldServer(): Promise<CertificateWithKey> {
  const names = ['localhost', '127.0.0.1', '::1', 'node1.example.com'].map(toSubjectAltName);
  return issueCertificate(ca.authority, {
    subject: builtInProfiles.server.subject,
    role: { type: 'leaf', purposes: ['serverAuth'], names },
    validityMs: 100 * day,
    now,
  });
}

const path = (name: string): string => join(home, name);

async function install(name: string, text: string, mode = 0o600): Promise<void> {
  await writeFile(path(name), text);
  await chmod(path(name), mode);
}

async function installPair(base: string, pair: CertificateWithKey): Promise<void> {
  await install(`${base}.pem`, pair.certificatePem);
  await install(`${base}-key.pem`, pair.keyPem);
}

async function check(
  bindAddr = '127.0.0.1:8401',
  at = now,
  clients = '',
): Promise<readonly string[]> {
  const tls = (kind: 'server' | 'peer') => ({
    [`${kind}-tls-cert-file`]: path(`${kind}.pem`),
    [`${kind}-tls-key-file`]: path(`${kind}-key.pem`),
    [`${kind}-tls-ca-file`]: path('ca.pem'),
  });
  const { config } = await loadConfig({
    flags: {
      ...tls('server'),
      ...tls('peer'),
      'node-name': 'n1',
      'bind-addr': bindAddr,
      'advertise-client-addr': clients,
    },
    env: {},
    home,
    cwd: home,
    hostname: 'n1',
  });
  return checkTlsFiles(config, at);
}

describe('checkTlsFiles', () => {
  it('returns no warnings for matching files', async () => {
    expect(await check()).toEqual([]);
  });

  it.each(['node1.example.com:1', 'localhost:1', '[::1]:1'])(
    'accepts a certificate that names the host of %s',
    async (bindAddr) => {
      expect(await check(bindAddr)).toEqual([]);
    },
  );

  it('accepts a certificate with the shared server name on any host', async () => {
    expect(await check('10.0.0.1:8401')).toEqual([]);
    expect(await check('0.0.0.0:1', now, 'kv.example.com:443')).toEqual([]);
  });

  it('warns if a legacy certificate does not cover the advertised client host', async () => {
    await installPair('server', await issueOldServer());
    expect(await check('0.0.0.0:1', now, 'localhost')).toEqual([]);
    expect(await check('0.0.0.0:1', now, '203.0.113.1:443')).toEqual([
      `${path('server.pem')} is valid for localhost, 127.0.0.1, ::1, node1.example.com, but the advertised client host is 203.0.113.1: mokv cert server --dir ${home} --name server --host localhost,127.0.0.1,::1,node1.example.com,203.0.113.1 --force`,
    ]);
  });

  it.each(['node2.example.com', '10.0.0.1'])(
    'rejects a legacy certificate that does not cover %s',
    async (host) => {
      await installPair('server', await issueOldServer());
      await expect(check(`${host}:8401`)).rejects.toMatchObject({
        code: 'CONFIG',
        message: `${path('server.pem')} is valid for localhost, 127.0.0.1, ::1, node1.example.com, but bind-addr uses ${host}`,
        hint: `mokv cert server --dir ${home} --name server --host localhost,127.0.0.1,::1,node1.example.com,${host} --force`,
      });
    },
  );

  it('rejects an expired certificate and gives both dates', async () => {
    await expect(check(undefined, new Date('2027-06-02T00:00:00Z'))).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${path('server.pem')} expired on 2027-06-01T00:00:00.000Z (current time: 2027-06-02T00:00:00.000Z)`,
      hint: `run 'mokv cert renew' on the machine with the CA key, then copy the new certificate and key to ${home}`,
    });
  });

  it('does not suggest mokv cert for externally issued certificates', async () => {
    await installPair('server', await issueFor('clientAuth'));
    await expect(check(undefined, later)).rejects.toMatchObject({
      hint: 'replace the certificate with one issued by its CA for 127.0.0.1',
    });
  });

  it('rejects a certificate that is not valid yet and reports both dates', async () => {
    await expect(check(undefined, new Date('2026-05-01T00:00:00Z'))).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${path('server.pem')} is not valid before 2026-05-31T23:00:00.000Z (current time: 2026-05-01T00:00:00.000Z)`,
    });
  });

  it('warns two weeks before a certificate expires', async () => {
    expect(await check(undefined, new Date('2027-05-20T00:00:00Z'))).toEqual([
      `${path('server.pem')} expires on 2027-06-01T00:00:00.000Z`,
      `${path('peer.pem')} expires on 2027-06-01T00:00:00.000Z`,
    ]);
  });

  it('does not warn about a three-day certificate until the last fifth of its lifetime', async () => {
    const profile = { ...builtInProfiles.server, validityMs: 3 * day };
    await installPair(
      'server',
      await issueIdentity(ca.authority, { type: 'server', hosts: [] }, { profile, now }),
    );
    expect(await check(undefined, new Date(now.getTime() + 2 * day))).toEqual([]);
    expect(await check(undefined, new Date(now.getTime() + 2.5 * day))).toHaveLength(1);
  });

  it('warns about a certificate from another CA', async () => {
    const other = await createAuthority(builtInProfiles.ca, now);
    await install('ca.pem', other.certificatePem);
    expect(await check()).toEqual([
      `${path('server.pem')} was not issued by any CA in ${path('ca.pem')}`,
      `${path('peer.pem')} was not issued by any CA in ${path('ca.pem')}`,
    ]);
  });

  it('rejects the certificate of another node', async () => {
    await installPair('peer', await issue({ type: 'peer', nodeId: 'n2', hosts: [] }));
    await expect(check()).rejects.toMatchObject({
      hint: expect.stringMatching(/^set node-name to n2 /),
    });
    await install('ca-key.pem', ca.keyPem);
    await expect(check()).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${path('peer.pem')} was issued for node n2, but node-name is n1`,
      hint: `run mokv cert peer n1 --dir ${home}, then start with --peer-tls-cert-file ${path('n1-peer.pem')} --peer-tls-key-file ${path('n1-peer-key.pem')}`,
    });
  });

  it("warns about a peer certificate without a node, such as mökv's", async () => {
    await installPair('peer', await issue({ type: 'client', user: 'root' }));
    expect(await check()).toEqual([
      `${path('peer.pem')} contains no node name: the policy must grant the certificate's user the peer action on "cluster"`,
    ]);
  });

  it('rejects certificates with the wrong key usage', async () => {
    await installPair('server', await issueFor('clientAuth'));
    await expect(check()).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${path('server.pem')} is valid for clientAuth, but serverAuth is required`,
    });
    await installPair('server', server);
    await installPair('peer', await issueFor('serverAuth'));
    await expect(check()).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${path('peer.pem')} is valid for serverAuth, but clientAuth is required`,
    });
  });

  it('accepts a byte-order mark, text around the blocks, and the CA before the certificate', async () => {
    await install('ca.pem', `\uFEFF${ca.certificatePem}`);
    await install('server.pem', `Certificate:\n${ca.certificatePem}${server.certificatePem}`);
    expect(await check()).toEqual([]);
  });

  it('accepts an EC key after its parameters', async () => {
    const parameters =
      '-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n';
    await install('server-key.pem', parameters + server.keyPem);
    expect(await check()).toEqual([]);
  });
});

describe('checkTlsFiles with corrupt files', () => {
  const certificate = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';

  it.each([
    ['server-key.pem', () => peer.keyPem, 'key FILE does not match certificate SERVER'],
    [
      'server-key.pem',
      () => server.certificatePem,
      'FILE contains no private key, only CERTIFICATE',
    ],
    ['server-key.pem', () => '', 'FILE contains no private key: the file is empty'],
    [
      'server-key.pem',
      () => '-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n',
      'FILE:1: malformed private key',
    ],
    ['server.pem', () => certificate, 'FILE:1: malformed certificate'],
    ['server.pem', () => server.keyPem, 'FILE contains no certificate, only PRIVATE KEY'],
    ['ca.pem', () => '', 'FILE contains no certificate: the file is empty'],
    ['ca.pem', () => ca.keyPem + ca.certificatePem, 'FILE:1: the CA file contains a private key'],
    ['ca.pem', () => server.certificatePem, 'FILE:1: not a CA certificate'],
    ['ca.pem', () => certificate, 'FILE:1: malformed certificate'],
  ])('rejects %s with %s', async (name, text, message) => {
    await install(name, text());
    const expected = message.replace('FILE', path(name)).replace('SERVER', path('server.pem'));
    await expect(check()).rejects.toMatchObject({
      code: 'CONFIG',
      message: expected,
    });
  });

  it.each(['pkcs8', 'sec1'] as const)('rejects an encrypted key in the form %s', async (type) => {
    const encrypted = generateKeyPairSync('ec', {
      namedCurve: 'prime256v1',
      publicKeyEncoding: { type: 'spki', format: 'pem' },
      privateKeyEncoding: { type, format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' },
    });
    await install('server-key.pem', encrypted.privateKey);
    await expect(check()).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${path('server-key.pem')} is encrypted; passphrase-protected keys are not supported`,
      hint: `decrypt it with: openssl pkey -in ${path('server-key.pem')} -out new-key.pem`,
    });
  });

  it.each([
    [0o660, '0660'],
    [0o604, '0604'],
    [0o666, '0666'],
  ])('rejects a key of mode %o', async (mode, shown) => {
    await install('peer-key.pem', peer.keyPem, mode);
    await expect(check()).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${path('peer-key.pem')} has mode ${shown}: a key must be accessible only to its owner`,
      hint: `chmod 600 ${path('peer-key.pem')}`,
    });
  });

  it('accepts a read-only key', async () => {
    await install('peer-key.pem', peer.keyPem, 0o400);
    expect(await check()).toEqual([]);
  });

  it.each(['server.pem', 'server-key.pem', 'ca.pem', 'peer.pem', 'peer-key.pem'])(
    'reports %s when it is missing',
    async (name) => {
      await rm(path(name));
      await expect(check()).rejects.toMatchObject({
        code: 'CONFIG',
        message: `cannot read ${path(name)}: no such file or directory`,
      });
    },
  );

  it('rejects an unreadable key', async () => {
    await install('server-key.pem', server.keyPem, 0o000);
    await expect(asOwnerOf(home, check)).rejects.toMatchObject({ code: 'FILE_PERMISSION' });
  });
});
