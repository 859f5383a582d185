import { X509Certificate } from 'node:crypto';
import { beforeEach, expect, it } from 'vitest';
import type { KubernetesApi, ObjectName } from '../shared/net/kubernetes-api.ts';
import { createAuthority } from './authority.ts';
import { nodeIdOfCertificate } from './certificate-names.ts';
import { type CertificateSet, ensureSecrets } from './kubernetes-secrets.ts';
import { builtInProfiles } from './profiles.ts';

const dayMs = 24 * 60 * 60 * 1000;
const start = Date.UTC(2030, 0, 1);
const usual = { pods: 2, hosts: ['kv.svc'], users: ['root'], validityMs: 90 * dayMs };
const leaves = ['kv-server', 'kv-peer-0', 'kv-peer-1', 'kv-user-root'];

let secrets: Map<string, { data: Record<string, string> }>;

const api: KubernetesApi = {
  get: async <Found>({ name }: ObjectName) => secrets.get(name) as Found,
  apply: async ({ name }, fields) => void secrets.set(name, fields as never),
};

beforeEach(() => {
  secrets = new Map();
});

it('creates all Secrets once', async () => {
  expect(await made(0)).toEqual(['kv-gossip', 'kv-ca', ...leaves]);
  expect(nodeIdOfCertificate(certificateOf('kv-peer-1'))).toBe('kv-1');
  expect(certificateOf('kv-user-root').subject).toBe('CN=root');
  expect(textOf('kv-server', 'ca.crt')).toBe(textOf('kv-ca', 'tls.crt'));
  expect(await made(59)).toEqual([]);
});

it('renews certificates that are expired or in the last third of their lifetime', async () => {
  await made(0);
  expect(await made(61)).toEqual(leaves);
  expect(await made(400)).toEqual(leaves);
  expect(certificateOf('kv-server').validToDate).toEqual(new Date(start + 490 * dayMs));
});

it('replaces only certificates that are missing, corrupt or have different names', async () => {
  await made(0);
  secrets.set('kv-peer-0', { data: {} });
  const changed = { hosts: ['kv.example.com'], users: ['root', 'app'] };
  expect(await made(1, changed)).toEqual(['kv-server', 'kv-peer-0', 'kv-user-app']);
});

it('rotates the CA: trusts both, signs with the new one, then drops the old one', async () => {
  await made(0);
  const [oldCa, oldKey] = [textOf('kv-ca', 'tls.crt'), textOf('kv-ca', 'tls.key')];
  const next = await createAuthority(builtInProfiles.ca, new Date(start));
  const step = async (certificate: string, key: string): Promise<string> => {
    secrets.set('kv-ca', { data: { 'tls.crt': btoa(certificate), 'tls.key': btoa(key) } });
    expect(await made(1)).toEqual(leaves);
    expect(textOf('kv-peer-0', 'ca.crt')).toBe(certificate);
    return textOf('kv-peer-0', 'tls.crt');
  };
  const first = textOf('kv-peer-0', 'tls.crt');
  expect(await step(oldCa + next.certificatePem, oldKey)).toBe(first);
  const second = await step(next.certificatePem + oldCa, next.keyPem);
  expect(
    new X509Certificate(second).verify(new X509Certificate(next.certificatePem).publicKey),
  ).toBe(true);
  expect(await step(next.certificatePem, next.keyPem)).toBe(second);
});

it('does not create a CA if certificates from a lost one remain', async () => {
  await made(0);
  secrets.delete('kv-ca');
  await expect(made(1)).rejects.toThrow(
    'CA Secret kv-ca is missing, but kv-server was issued by that CA',
  );
  expect(secrets.has('kv-ca')).toBe(false);
});

it('creates only the gossip key if certificates are issued externally', async () => {
  await ensureSecrets(api, { name: 'kv', certificates: undefined, now: new Date(start) });
  expect([...secrets.keys()]).toEqual(['kv-gossip']);
  expect(Buffer.from(textOf('kv-gossip', 'gossip.key'), 'base64')).toHaveLength(32);
});

async function made(
  day: number,
  changed: Partial<CertificateSet> = {},
): Promise<readonly string[]> {
  const now = new Date(start + day * dayMs);
  return (await ensureSecrets(api, { name: 'kv', certificates: { ...usual, ...changed }, now }))
    .made;
}

function textOf(name: string, key: string): string {
  return atob(secrets.get(name)?.data[key] ?? '');
}

function certificateOf(name: string): X509Certificate {
  return new X509Certificate(textOf(name, 'tls.crt'));
}
