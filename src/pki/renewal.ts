import type { X509Certificate } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { MokvError } from '../shared/errors.ts';
import { failedTo } from '../shared/files/file-error.ts';
import { isPrivateKey } from '../shared/formats/pem.ts';
import { notAfterOf, notBeforeOf, validityOf } from '../shared/net/certificate-validity.ts';
import { backdateMs, issueCertificate, type LoadedAuthority } from './authority.ts';
import { issuerOf } from './certificate-chain.ts';
import {
  blocksOfFile,
  certificatePaths,
  isPresent,
  readAuthority,
  writeKeyedCertificate,
} from './certificate-files.ts';
import { keyOwnerOf, readRotation } from './directory-authority.ts';
import { readLists } from './directory-lists.ts';
import { readChain } from './inspect-certificate.ts';
import { nodeFolders } from './node-folders.ts';
import { builtInProfiles } from './profiles.ts';
import { isRevocationList, isRevokedBy, type RevocationList } from './revocation-list.ts';

/** A certificate is due when this share of its life is left, as with cert-manager and step-ca. */
const dueShare = 1 / 3;

export interface RenewalRequest {
  /** Where the CA is. */
  readonly directory: string;
  /** None means all of the directory and of its nodes. */
  readonly files: readonly string[];
  /** Renew those that are not due, too. */
  readonly isForced: boolean;
  /** Undefined keeps the lifetime of each. */
  readonly validityMs: number | undefined;
  readonly now: Date;
}

export type RenewalState = 'due' | 'not due' | 'revoked' | 'of another CA' | 'ends with its CA';

export interface Candidate {
  readonly path: string;
  readonly certificate: X509Certificate;
  readonly state: RenewalState;
  /** The CA that has signed it, if that is the directory's or the one that it replaces. */
  readonly issuer: X509Certificate | undefined;
  /** The rest of its file. */
  readonly intermediates: readonly X509Certificate[];
}

export interface Renewal {
  readonly path: string;
  readonly state: Exclude<RenewalState, 'due'> | 'renewed';
  /** When the certificate expires that is in the file now. */
  readonly notAfter: Date;
}

/**
 * Replaces the certificates that are due, and their keys. All files are read before the first is written. An
 * interruption may leave one new key beside an old certificate; that one is due the next time.
 */
export async function renewCertificates(request: RenewalRequest): Promise<Renewal[]> {
  const authority = await readAuthority(request.directory);
  const renewals: Renewal[] = [];
  for (const candidate of await findCandidates(request)) {
    const { path, state, certificate } = candidate;
    renewals.push(
      state === 'due'
        ? { path, state: 'renewed', notAfter: await renew(candidate, authority, request) }
        : { path, state, notAfter: notAfterOf(certificate) },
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
  await writeKeyedCertificate(placeOf(path), pair, 'replace');
  const [renewed] = await readChain(path);
  return notAfterOf(renewed);
}

/** The life of one that ends with its CA was cut short, and says nothing about what was wanted. */
function lifetimeOf(certificate: X509Certificate, issuer: X509Certificate | undefined): number {
  if (certificate.validTo === issuer?.validTo) return builtInProfiles.server.validityMs;
  const spanMs = notAfterOf(certificate).getTime() - notBeforeOf(certificate).getTime();
  return spanMs > backdateMs ? spanMs - backdateMs : spanMs;
}

interface Judge {
  readonly request: RenewalRequest;
  readonly signer: X509Certificate;
  readonly lists: readonly RevocationList[];
}

/** Reads the certificates of a request. Rejects with CONFIG if a named file is none that this CA may renew. */
export async function findCandidates(request: RenewalRequest): Promise<Candidate[]> {
  const { directory, files } = request;
  const { certificate: signer } = await readAuthority(directory);
  const rotation = await readRotation(directory);
  const own = rotation === undefined ? [signer] : [signer, rotation.old];
  const judge = { request, signer, lists: await readLists(directory) };
  const candidates: Candidate[] = [];
  for (const path of files.length > 0 ? new Set(files) : await certificateFilesIn(directory)) {
    const [certificate, ...intermediates] = await readChain(path);
    const issuer = issuerOf(certificate, own);
    if (files.length > 0) refuseNamed(path, certificate, issuer);
    if (certificate.ca) continue;
    const found = { path, certificate, issuer, intermediates };
    candidates.push({ ...found, state: await stateOf(found, judge) });
  }
  return candidates;
}

async function stateOf(
  { path, certificate, issuer }: Omit<Candidate, 'state'>,
  { request, signer, lists }: Judge,
): Promise<RenewalState> {
  const { isForced, files, now } = request;
  if (issuer === undefined) return 'of another CA';
  // A new certificate would let its owner in again. That takes its name and --force.
  const isWanted = isForced && files.length > 0;
  if (!isWanted && lists.some((list) => isRevokedBy(list, certificate))) return 'revoked';
  if (isForced || !issuer.raw.equals(signer.raw)) return 'due';
  const { key } = certificatePaths(placeOf(path));
  if ((await isPresent(key)) && (await keyOwnerOf([certificate], key)) === undefined) return 'due';
  if (notAfterOf(certificate) >= notAfterOf(signer)) return 'ends with its CA';
  return isDue(certificate, now) ? 'due' : 'not due';
}

export function isDue(certificate: X509Certificate, now: Date): boolean {
  const { validFromMs, expiryMs } = validityOf(certificate);
  return expiryMs - now.getTime() <= (expiryMs - validFromMs) * dueShare;
}

function refuseNamed(
  path: string,
  certificate: X509Certificate,
  issuer: X509Certificate | undefined,
): void {
  if (certificate.ca) {
    throw new MokvError('CONFIG', `${path} is a CA, which is not renewed but replaced`, {
      hint: "see 'mokv cert rotate-ca --help'",
    });
  }
  if (issuer === undefined) {
    throw new MokvError('CONFIG', `${path} comes from another CA`, {
      hint: 'give the directory of that CA with --dir',
    });
  }
  if (path.endsWith('.pem')) return;
  throw new MokvError(
    'CONFIG',
    `${path} is not named NAME.pem, so nobody can tell where its key is`,
  );
}

function placeOf(path: string) {
  return { directory: dirname(path), base: basename(path, '.pem') };
}

async function certificateFilesIn(directory: string): Promise<string[]> {
  const paths: string[] = [];
  for (const folder of [directory, ...(await nodeFolders(directory))]) {
    const names = await readdir(folder).catch(failedTo('read', folder));
    for (const name of names.filter((one) => /(?<!-key)\.pem$/.test(one)).sort()) {
      const path = join(folder, name);
      const blocks = await blocksOfFile(path);
      if (!blocks.some(isRevocationList) && !blocks.some(isPrivateKey)) paths.push(path);
    }
  }
  return paths;
}
