import { randomBytes, randomUUID, X509Certificate } from 'node:crypto';
import { MokvError } from '../shared/errors.ts';
import { parseCertificates } from '../shared/formats/pem.ts';
import { isDue } from '../shared/net/certificate-validity.ts';
import type { FieldManager, KubernetesApi } from '../shared/net/kubernetes-api.ts';
import {
  type CertificateWithKey,
  createAuthority,
  type Identity,
  issueIdentity,
  loadAuthority,
} from './authority.ts';
import type { GeneratedFiles } from './identity-set.ts';
import { builtInProfiles } from './profiles.ts';

export interface SecretSet {
  /** StatefulSet name, used as the prefix for Secret names. */
  readonly name: string;
  /** Undefined if certificates are issued externally, in which case only the gossip key is generated. */
  readonly certificates: CertificateSet | undefined;
  readonly now: Date;
}

export interface CertificateSet {
  /** How many pods get a peer certificate. */
  readonly pods: number;
  /** Host names that clients use to reach the servers. */
  readonly hosts: readonly string[];
  readonly users: readonly string[];
  readonly validityMs: number;
}

/** The content of a Secret, as text. */
type Data = Readonly<Record<string, string>>;

/**
 * Creates a cluster's missing Secrets and renews certificates that are due. Uses cert-manager's layout: tls.crt,
 * tls.key and ca.crt. Never replaces the gossip key or the CA.
 */
export async function ensureSecrets(api: KubernetesApi, set: SecretSet): Promise<GeneratedFiles> {
  const secrets = new Secrets(api, set.name);
  const gossip = `${set.name}-gossip`;
  if ((await secrets.read(gossip)) === undefined) {
    await secrets.create(gossip, { 'gossip.key': `${randomBytes(32).toString('base64')}\n` });
  }
  if (set.certificates !== undefined) await ensureCertificates(secrets, set, set.certificates);
  return secrets.outcome();
}

async function ensureCertificates(
  secrets: Secrets,
  { name, now }: SecretSet,
  certificates: CertificateSet,
): Promise<void> {
  const leaves = await Promise.all(
    identitiesOf(name, certificates).map(async ([secret, identity]) => ({
      secret,
      identity,
      present: await secrets.read(secret),
    })),
  );
  const issued = leaves.find(({ present }) => present !== undefined)?.secret;
  const ca = await loadOrCreateCa(secrets, `${name}-ca`, { issued, now });
  const authority = await loadAuthority(
    { name: `tls.crt in Secret ${name}-ca`, content: ca.certificatePem },
    { name: `tls.key in Secret ${name}-ca`, content: ca.keyPem },
  );
  for (const { secret, identity, present } of leaves) {
    const profile = { ...builtInProfiles[identity.type], validityMs: certificates.validityMs };
    const next = await issueIdentity(authority, identity, { profile, now });
    const pair =
      present === undefined || isOutdated(present, next, now) ? toSecretData(next) : present;
    if (pair === present && present['ca.crt'] === ca.certificatePem) continue;
    await secrets.replace(secret, { ...pair, 'ca.crt': ca.certificatePem });
  }
}

function identitiesOf(name: string, { pods, hosts, users }: CertificateSet): [string, Identity][] {
  return [
    [`${name}-server`, { type: 'server', hosts }],
    ...Array.from({ length: pods }, (_, ordinal): [string, Identity] => [
      `${name}-peer-${ordinal}`,
      { type: 'peer', nodeId: `${name}-${ordinal}`, hosts: [] },
    ]),
    ...users.map((user): [string, Identity] => [`${name}-user-${user}`, { type: 'client', user }]),
  ];
}

/**
 * Loads the CA from its Secret, or creates a new CA. Fails if the CA Secret is missing but certificates issued by that
 * CA still exist, because switching to a new CA would lock out all clients and temporarily partition the nodes.
 */
async function loadOrCreateCa(
  secrets: Secrets,
  secret: string,
  { issued, now }: { readonly issued: string | undefined; readonly now: Date },
): Promise<CertificateWithKey> {
  const data = await secrets.read(secret);
  if (data !== undefined) {
    return { certificatePem: data['tls.crt'] ?? '', keyPem: data['tls.key'] ?? '' };
  }
  if (issued !== undefined) {
    throw new MokvError(
      'CONFIG',
      `CA Secret ${secret} is missing, but ${issued} was issued by that CA`,
      {
        hint: 'restore the Secret, or delete all certificate Secrets to reissue them under a new CA',
      },
    );
  }
  const created = await createAuthority(builtInProfiles.ca, now);
  await secrets.create(secret, toSecretData(created));
  return created;
}

/** Whether a Secret's certificate is due for renewal, is corrupt, or differs from a fresh one in its names or CA. */
function isOutdated(present: Data, { certificatePem }: CertificateWithKey, now: Date): boolean {
  const [old] = certificatesOf(present, 'tls.crt');
  const next = new X509Certificate(certificatePem);
  if (old === undefined || isDue(old, now) || old.subjectAltName !== next.subjectAltName)
    return true;
  // Check that the same CA key signed both certificates. Comparing issuer names is not enough, because two CAs can have
  // the same name.
  const keys = certificatesOf(present, 'ca.crt').map(({ publicKey }) => publicKey);
  return !keys.some((key) => old.verify(key) && next.verify(key));
}

/**
 * Parses the certificates in a Secret field. Returns an empty list if the PEM is corrupt, so that the caller reissues
 * the certificate.
 */
function certificatesOf(data: Data, name: string): X509Certificate[] {
  try {
    return parseCertificates({ name, content: data[name] ?? '' }).map((one) => one.certificate);
  } catch {
    return [];
  }
}

function toSecretData({ certificatePem, keyPem }: CertificateWithKey): Data {
  return { 'tls.crt': certificatePem, 'tls.key': keyPem };
}

/** Accesses this namespace's Secrets and tracks which were read and written. */
class Secrets {
  readonly #api: KubernetesApi;
  readonly #labels: Data;
  readonly #seen = new Set<string>();
  readonly #written = new Set<string>();

  constructor(api: KubernetesApi, cluster: string) {
    this.#api = api;
    this.#labels = { 'mokv/secret-of': cluster };
  }

  async read(name: string): Promise<Data | undefined> {
    this.#seen.add(name);
    const found = await this.#api.get<{ data?: Data }>({ apiVersion: 'v1', kind: 'Secret', name });
    return found && transcode(found.data ?? {}, 'base64', 'utf8');
  }

  /**
   * Creates a Secret. Uses a unique server-side apply field manager, so that the write fails with a conflict if a
   * concurrent run created the Secret first.
   */
  create(name: string, data: Data): Promise<void> {
    return this.#write(name, data, { fieldManager: `mokv-${randomUUID()}`, force: false });
  }

  replace(name: string, data: Data): Promise<void> {
    return this.#write(name, data, { fieldManager: 'mokv', force: true });
  }

  outcome(): GeneratedFiles {
    const kept = [...this.#seen].filter((name) => !this.#written.has(name));
    return { made: [...this.#written], kept };
  }

  async #write(name: string, data: Data, manager: FieldManager): Promise<void> {
    const type = 'tls.crt' in data ? 'kubernetes.io/tls' : 'Opaque';
    const metadata = { name, labels: this.#labels };
    const fields = { metadata, type, data: transcode(data, 'utf8', 'base64') };
    await this.#api.apply({ apiVersion: 'v1', kind: 'Secret', name }, fields, manager);
    this.#written.add(name);
  }
}

function transcode(data: Data, from: BufferEncoding, to: BufferEncoding): Data {
  const entries = Object.entries(data);
  return Object.fromEntries(
    entries.map(([key, text]) => [key, Buffer.from(text, from).toString(to)]),
  );
}
