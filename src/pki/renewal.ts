import type { X509Certificate } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { MokvError } from '../shared/errors.ts';
import { rethrowFileError } from '../shared/files/file-error.ts';
import { isPrivateKey } from '../shared/formats/pem.ts';
import { isDue } from '../shared/net/certificate-validity.ts';
import { issueCertificate, type LoadedAuthority, withoutBackdating } from './authority.ts';
import { findCertificateForKey, readRotation } from './ca-directory.ts';
import { issuerOf } from './certificate-chain.ts';
import {
  certificatePaths,
  isPresent,
  readAuthority,
  readPemBlocks,
  writeCertificateAndKey,
} from './certificate-files.ts';
import { readCrls } from './directory-crls.ts';
import { readChain } from './inspect-certificate.ts';
import { listNodeDirectories } from './node-directories.ts';
import { builtInProfiles } from './profiles.ts';
import { isRevocationList, isRevokedBy, type RevocationList } from './revocation-list.ts';

export interface RenewalRequest {
  /** The CA directory. */
  readonly directory: string;
  /** Certificates to renew. Empty means all in the directory and its node directories. */
  readonly files: readonly string[];
  /** Also renew certificates that are not due. */
  readonly isForced: boolean;
  /** If undefined, each certificate keeps its original lifetime. */
  readonly validityMs: number | undefined;
  readonly now: Date;
}

export type RenewalState = 'due' | 'not due' | 'revoked' | 'of another CA' | 'ends with its CA';

export interface Candidate {
  readonly path: string;
  readonly certificate: X509Certificate;
  readonly state: RenewalState;
  /** The issuing CA, if it is the directory's current CA or the one being rotated out. */
  readonly issuer: X509Certificate | undefined;
  /** The intermediate CA certificates: all other certificates in the same file. */
  readonly intermediates: readonly X509Certificate[];
}

export interface Renewal {
  readonly path: string;
  readonly state: Exclude<RenewalState, 'due'> | 'renewed';
  /** Expiry of the certificate now in the file. */
  readonly notAfter: Date;
}

/**
 * Replaces the certificates that are due for renewal, along with their keys. Reads all files before writing anything.
 * If an interrupted run leaves a new key next to an old certificate, the next run renews that certificate.
 */
export async function renewCertificates(request: RenewalRequest): Promise<Renewal[]> {
  const authority = await readAuthority(request.directory);
  const renewals: Renewal[] = [];
  for (const candidate of await findCandidates(request)) {
    const { path, state, certificate } = candidate;
    renewals.push(
      state === 'due'
        ? { path, state: 'renewed', notAfter: await renew(candidate, authority, request) }
        : { path, state, notAfter: certificate.validToDate },
    );
  }
  return renewals;
}

async function renew(
  { path, certificate, issuer, intermediates }: Candidate,
  authority: LoadedAuthority,
  { validityMs = lifetimeOf(certificate, issuer), now }: RenewalRequest,
): Promise<Date> {
  const role = { type: 'like', der: certificate.raw } as const;
  const issued = await issueCertificate(authority, { subject: certificate, role, validityMs, now });
  const chain = issuer?.raw.equals(authority.certificate.raw) ? intermediates.join('') : '';
  const pair = { ...issued, certificatePem: issued.certificatePem + chain };
  await writeCertificateAndKey(locationOf(path), pair, 'replace');
  const [renewed] = await readChain(path);
  return renewed.validToDate;
}

/**
 * Returns the lifetime that was requested when the certificate was issued. If the certificate's expiry was capped at
 * the CA's, the requested lifetime is unknown, so returns the default.
 */
function lifetimeOf(certificate: X509Certificate, issuer: X509Certificate | undefined): number {
  if (certificate.validTo === issuer?.validTo) return builtInProfiles.server.validityMs;
  const spanMs = certificate.validToDate.getTime() - certificate.validFromDate.getTime();
  return withoutBackdating(spanMs);
}

interface RenewalContext {
  readonly request: RenewalRequest;
  readonly signer: X509Certificate;
  readonly lists: readonly RevocationList[];
}

/** Loads the requested certificates. Rejects with CONFIG if this CA cannot renew an explicitly listed file. */
export async function findCandidates(request: RenewalRequest): Promise<Candidate[]> {
  const { directory, files } = request;
  const { certificate: signer } = await readAuthority(directory);
  const rotation = await readRotation(directory);
  const own = rotation === undefined ? [signer] : [signer, rotation.old];
  const context = { request, signer, lists: await readCrls(directory) };
  const candidates: Candidate[] = [];
  for (const path of files.length > 0 ? new Set(files) : await certificateFilesIn(directory)) {
    const [certificate, ...intermediates] = await readChain(path);
    const issuer = issuerOf(certificate, own);
    if (files.length > 0) checkRenewable(path, certificate, issuer);
    if (certificate.ca) continue;
    const found = { path, certificate, issuer, intermediates };
    candidates.push({ ...found, state: await stateOf(found, context) });
  }
  return candidates;
}

async function stateOf(
  { path, certificate, issuer }: Omit<Candidate, 'state'>,
  { request, signer, lists }: RenewalContext,
): Promise<RenewalState> {
  const { isForced, files, now } = request;
  if (issuer === undefined) return 'of another CA';
  // Renewing a revoked certificate restores its owner's access, so require both an explicit path and --force.
  const isExplicit = isForced && files.length > 0;
  if (!isExplicit && lists.some((list) => isRevokedBy(list, certificate))) return 'revoked';
  if (isForced || !issuer.raw.equals(signer.raw)) return 'due';
  const { key } = certificatePaths(locationOf(path));
  if ((await isPresent(key)) && (await findCertificateForKey([certificate], key)) === undefined)
    return 'due';
  if (certificate.validToDate >= signer.validToDate) return 'ends with its CA';
  return isDue(certificate, now) ? 'due' : 'not due';
}

function checkRenewable(
  path: string,
  certificate: X509Certificate,
  issuer: X509Certificate | undefined,
): void {
  if (certificate.ca) {
    throw new MokvError(
      'CONFIG',
      `${path} is a CA certificate, which must be rotated instead of renewed`,
      {
        hint: "see 'mokv cert rotate-ca --help'",
      },
    );
  }
  if (issuer === undefined) {
    throw new MokvError('CONFIG', `${path} was issued by a different CA`, {
      hint: "pass that CA's directory with --dir",
    });
  }
  if (path.endsWith('.pem')) return;
  throw new MokvError(
    'CONFIG',
    `cannot locate the key for ${path}: the file name must end in .pem`,
  );
}

function locationOf(path: string) {
  return { directory: dirname(path), base: basename(path, '.pem') };
}

async function certificateFilesIn(directory: string): Promise<string[]> {
  const paths: string[] = [];
  for (const folder of [directory, ...(await listNodeDirectories(directory))]) {
    const names = await readdir(folder).catch(rethrowFileError('read', folder));
    for (const name of names.filter((one) => /(?<!-key)\.pem$/.test(one)).sort()) {
      const path = join(folder, name);
      const blocks = await readPemBlocks(path);
      if (!blocks.some(isRevocationList) && !blocks.some(isPrivateKey)) paths.push(path);
    }
  }
  return paths;
}
