import type { X509Certificate } from 'node:crypto';
import { chmod, lstat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Identity } from '../../../pki/authority.ts';
import { issuerOf } from '../../../pki/certificate-chain.ts';
import {
  nodeIdOfCertificate,
  parseSubjectAltNames,
  toSubjectAltName,
} from '../../../pki/certificate-names.ts';
import { readChain } from '../../../pki/inspect-certificate.ts';
import { builtInProfiles } from '../../../pki/profiles.ts';
import { findOpenPermissions } from '../../../pki/secret-file.ts';
import { MokvError } from '../../../shared/errors.ts';
import { isMissingFile } from '../../../shared/files/file-error.ts';
import { readPemFile } from '../../../shared/files/small-file.ts';
import { parseKeyPair } from '../../../shared/formats/pem.ts';
import { commonNameOf, isDue } from '../../../shared/net/certificate-validity.ts';
import { earlyAuthorityHint } from '../../config/check-tls-files.ts';
import { splitList } from '../../config/check-value.ts';
import { isRemembering, type ManagedFile, updateManagedFile } from '../../config/managed-file.ts';
import type { ManagedConfig } from '../../config/node-config.ts';
import { isCertificateHost } from '../../config/value-rules.ts';
import type { Logger } from '../../runtime/logger.ts';

// Modules that need the X.509 library are imported lazily, because most checks find nothing to sign.

/**
 * The only certificates that a node renews. Root's comes first, so that it is valid by the time local clients can
 * reconnect.
 */
const ownPairs = ['root-client', 'server', 'peer'] as const;

type OwnPair = (typeof ownPairs)[number];

export interface RenewalInput {
  readonly nodeName: string;
  readonly managed: ManagedConfig;
  readonly file: ManagedFile;
  readonly now: Date;
  /** Whether the cluster has revoked a client certificate. Unknown before the store is loaded. */
  readonly isRevoked?: (certificate: X509Certificate) => boolean;
  /** The running node's current address, which the machine may not have had at startup. */
  readonly advertisedHost?: string;
}

export interface DuePair {
  readonly base: OwnPair;
  readonly reason: string;
  /** Names in the current certificate that the new one must keep. */
  readonly keptHosts: readonly string[];
}

export interface RenewalPlan {
  readonly due: readonly DuePair[];
  /** Certificates that the operator installed, from another CA or for another identity. They are never replaced. */
  readonly foreign: readonly OwnPair[];
}

/** Reads the certificate of the CA whose key is in the directory. Rejects with CONFIG or FILE_PERMISSION. */
export function readSigner(directory: string): Promise<X509Certificate> {
  return readPair(directory, 'ca');
}

/** Decides which certificates to reissue. Rejects if the CA cannot sign them now. */
export async function planRenewal(input: RenewalInput): Promise<RenewalPlan> {
  const { directory } = input.managed;
  const signer = await readSigner(directory);
  const due: DuePair[] = [];
  const foreign: OwnPair[] = [];
  for (const base of ownPairs) {
    const [certificate] = await readChain(join(directory, `${base}.pem`)).catch(
      (error: unknown) => {
        if (isMissingFile(error)) return [];
        throw error;
      },
    );
    if (certificate === undefined) due.push({ base, reason: 'it is missing', keptHosts: [] });
    else if (await isOwn({ base, certificate, signer }, input)) {
      due.push(...(await checkPair({ base, certificate, signer }, input)));
    } else if (base === 'peer' && nodeIdOfCertificate(certificate) !== input.nodeName) {
      // The directory is another node's, so this node's names don't belong in the server certificate either.
      return { due: [], foreign: ownPairs };
    } else foreign.push(base);
  }
  if (due.length > 0) requireValidSigner(signer, input);
  return { due, foreign };
}

/**
 * Makes the node's own keys private. Skips links, other users' files and the keys of `foreign` certificates, and leaves
 * a client key to the group that it was shared with. Never rejects: whatever reads a key reports its mode.
 */
export async function restrictKeys(
  directory: string,
  foreign: readonly OwnPair[],
  log: Logger,
): Promise<void> {
  const own = ownPairs.filter((base) => !foreign.includes(base));
  const bases = ['ca', 'rotation/old', 'rotation/new', 'nobody-client', ...own];
  const keys = bases.flatMap((base) => [`${base}-key.pem`, `${base}-key.pem.old`]);
  for (const name of [...keys, 'gossip.key']) {
    const file = join(directory, name);
    const found = await lstat(file).catch(() => undefined);
    const removed = name.includes('-client') ? 0o007 : 0o077;
    if (!found?.isFile() || found.uid !== process.geteuid?.() || !(found.mode & removed)) continue;
    if (!(await findOpenPermissions(file))) continue;
    await chmod(file, found.mode & ~removed).catch(() => undefined);
    if ((await lstat(file).catch(() => found)).mode !== found.mode)
      log.warn({ file, hint: 'if others may have read it, replace it' }, 'key made private');
  }
}

/** Issues the certificates with new keys. A crash between a key and its certificate makes the pair due again. */
export async function reissue(
  due: readonly DuePair[],
  input: RenewalInput,
  log: Logger,
): Promise<void> {
  if (due.length === 0) return;
  const { issueIdentity } = await import('../../../pki/authority.ts');
  const { readAuthority, writeCertificateAndKey } = await import(
    '../../../pki/certificate-files.ts'
  );
  const { nodeName, managed, now } = input;
  const { directory } = managed;
  const authority = await readAuthority(directory);
  for (const { base, reason, keptHosts } of due) {
    const addedHosts = wantedHosts(input).filter((host) => !keptHosts.includes(host));
    const identity: Identity =
      base === 'root-client'
        ? { type: 'client', user: 'root' }
        : { type: base, nodeId: nodeName, hosts: [...keptHosts, ...addedHosts] };
    const issued = await issueIdentity(authority, identity, {
      profile: builtInProfiles[identity.type],
      now,
    });
    const record = async (hosts: readonly string[]) => {
      if (base === 'server' && isRemembering(input.file))
        await updateManagedFile(directory, () => ({ addedHosts: [...new Set(hosts)] }));
    };
    // Record the names first. After a crash, an unrecorded name would count as the operator's, and stay for good.
    await record([...(input.file.addedHosts ?? []), ...addedHosts]);
    await writeCertificateAndKey({ directory, base }, issued, 'replace');
    log.info({ file: join(directory, `${base}.pem`), reason }, 'certificate issued');
    await record(addedHosts);
  }
}

/** The names that the server certificate needs, apart from the loopback names that every certificate has. */
export function wantedHosts({
  managed,
  file,
  advertisedHost = '',
}: Pick<RenewalInput, 'managed' | 'file' | 'advertisedHost'>): string[] {
  const hosts = [
    ...managed.hosts,
    ...[advertisedHost].filter(isCertificateHost),
    ...splitList(file.settings['tls-hosts'] ?? []),
  ];
  const canonical = new Set(hosts.map((host) => toSubjectAltName(host).value));
  return [...canonical].filter((host) => !builtInProfiles.server.hosts.includes(host));
}

interface InstalledPair {
  readonly base: OwnPair;
  readonly certificate: X509Certificate;
  readonly signer: X509Certificate;
}

async function isOwn(
  { base, certificate, signer }: InstalledPair,
  { nodeName, managed }: RenewalInput,
): Promise<boolean> {
  if (base === 'peer' && nodeIdOfCertificate(certificate) !== nodeName) return false;
  if (base === 'root-client' && commonNameOf(certificate) !== 'root') return false;
  if (issuerOf(certificate, [signer]) !== undefined) return true;
  const { readRotation } = await import('../../../pki/ca-directory.ts');
  const rotation = await readRotation(managed.directory);
  return rotation !== undefined && issuerOf(certificate, [rotation.old]) !== undefined;
}

async function checkPair(pair: InstalledPair, input: RenewalInput): Promise<DuePair[]> {
  const { base, certificate } = pair;
  const { directory } = input.managed;
  const hosts = parseSubjectAltNames(certificate.subjectAltName ?? '').map(({ value }) => value);
  const reason =
    findValidityReason(pair, input) ??
    (base === 'server' ? findHostsReason(hosts, input) : undefined) ??
    (await findKeyReason(directory, base));
  // Renewal must not readmit a node that a CRL has locked out.
  if (reason === undefined || (base !== 'root-client' && (await isInCrl(certificate, directory))))
    return [];
  return [
    { base, reason, keptHosts: hosts.filter((host) => !input.file.addedHosts?.includes(host)) },
  ];
}

function findValidityReason(
  { base, certificate, signer }: InstalledPair,
  { now, isRevoked }: RenewalInput,
): string | undefined {
  if (issuerOf(certificate, [signer]) === undefined) return 'the CA was rotated';
  if (base === 'root-client' && isRevoked?.(certificate)) return 'it was revoked';
  if (now < certificate.validFromDate) return 'it is not valid yet';
  if (now > certificate.validToDate) return 'it has expired';
  // A new certificate cannot outlive the CA either.
  const isCapped = certificate.validToDate >= signer.validToDate;
  return isDue(certificate, now) && !isCapped
    ? 'it is in the last third of its lifetime'
    : undefined;
}

function findHostsReason(hosts: readonly string[], input: RenewalInput): string | undefined {
  const wanted = wantedHosts(input);
  const missing = wanted.filter((host) => !hosts.includes(host));
  if (missing.length > 0) return `it does not cover ${missing.join(', ')}`;
  const stale = hosts.filter(
    (host) => input.file.addedHosts?.includes(host) && !wanted.includes(host),
  );
  return stale.length > 0 ? `the node no longer uses ${stale.join(', ')}` : undefined;
}

function findKeyReason(directory: string, base: OwnPair): Promise<string | undefined> {
  return readPair(directory, base).then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof MokvError && error.code === 'CONFIG') return 'it has no matching key';
      throw error;
    },
  );
}

async function readPair(directory: string, base: string): Promise<X509Certificate> {
  const certificates = await readPemFile(join(directory, `${base}.pem`));
  const key = await readPemFile(join(directory, `${base}-key.pem`));
  return parseKeyPair(certificates, key).chain[0].certificate;
}

async function isInCrl(certificate: X509Certificate, directory: string): Promise<boolean> {
  const { readCrls } = await import('../../../pki/directory-crls.ts');
  const { isRevokedBy } = await import('../../../pki/revocation-list.ts');
  return (await readCrls(directory)).some((list) => isRevokedBy(list, certificate));
}

/** A clock outside the CA's validity is probably wrong, and must not replace working certificates. */
function requireValidSigner(signer: X509Certificate, { managed, now }: RenewalInput): void {
  const [from, until] = [signer.validFromDate, signer.validToDate];
  if (now >= from && now < until) return;
  const span = `${from.toISOString()} to ${until.toISOString()}`;
  throw new MokvError(
    'CONFIG',
    `the CA is valid from ${span}, but the current time is ${now.toISOString()}`,
    {
      hint:
        now < from
          ? earlyAuthorityHint(managed.directory)
          : "check the system clock; to replace an expired CA, see 'mokv cert rotate-ca --help'",
      metadata: { reason: 'unusable-ca' },
    },
  );
}
