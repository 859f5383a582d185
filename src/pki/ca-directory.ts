import type { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { readPemFile } from '../shared/files/small-file.ts';
import { parsePrivateKey } from '../shared/formats/pem.ts';
import { type LoadedAuthority, loadAuthority } from './authority.ts';
import { authorityBase, certificatePaths, isPresent, readAuthority } from './certificate-files.ts';
import { readCertificates } from './inspect-certificate.ts';

/**
 * A CA rotation in progress. The rotation directory holds both CAs, and `ca-key.pem` determines which one signs. Each
 * step takes effect through a single file change, so an interrupted step can safely be rerun.
 */
export interface Rotation {
  /**
   * The last completed rotation step. After `trust`, both CAs are trusted and the old CA still signs certificates.
   * After `issue`, the new CA signs them.
   */
  readonly step: 'trust' | 'issue';
  readonly old: X509Certificate;
  readonly new: X509Certificate;
}

export function rotationDirectory(directory: string): string {
  return join(directory, 'rotation');
}

export function rotationPaths(directory: string, base: 'old' | 'new') {
  return certificatePaths({ directory: rotationDirectory(directory), base });
}

/** An empty file that a managed node creates once every member trusts the new CA. */
export function trustedMarkerPath(directory: string): string {
  return join(rotationDirectory(directory), 'trusted');
}

export function authorityPaths(directory: string) {
  return certificatePaths({ directory, base: authorityBase });
}

/** Resolves with undefined if no rotation is in progress. */
export async function readRotation(directory: string): Promise<Rotation | undefined> {
  const { certificate } = rotationPaths(directory, 'new');
  if (!(await isPresent(certificate))) return undefined;
  const [next] = await readCertificates(certificate);
  const [old] = await readCertificates(rotationPaths(directory, 'old').certificate);
  const signs = (await findCertificateForKey([next], authorityPaths(directory).key)) !== undefined;
  return { step: signs ? 'issue' : 'trust', old, new: next };
}

/** Finds the certificate that matches the key file. Undefined if none does, or if the file is missing or corrupt. */
export async function findCertificateForKey(
  certificates: readonly X509Certificate[],
  keyFile: string,
): Promise<X509Certificate | undefined> {
  if (!(await isPresent(keyFile))) return undefined;
  const source = await readPemFile(keyFile);
  try {
    const key = parsePrivateKey(source);
    return certificates.find((one) => one.checkPrivateKey(key));
  } catch {
    return undefined;
  }
}

/**
 * During a CA rotation, loads whichever of the two CAs is not issuing certificates, if its key exists. That CA is still
 * needed to sign its own CRL.
 */
export async function readOtherAuthority(directory: string): Promise<LoadedAuthority | undefined> {
  const rotation = await readRotation(directory);
  if (rotation === undefined) return undefined;
  const { certificate, key } = rotationPaths(directory, rotation.step === 'trust' ? 'new' : 'old');
  if (!(await isPresent(key))) return undefined;
  return loadAuthority(await readPemFile(certificate), await readPemFile(key));
}

/**
 * Loads the CA that signs user certificates. In a managed cluster's rotation, users switch to the new CA one step before
 * the nodes, so that they need only one new access file.
 */
export async function readUserAuthority(directory: string): Promise<LoadedAuthority> {
  const { certificate, key } = rotationPaths(directory, 'new');
  if (!(await isPresent(trustedMarkerPath(directory))) || !(await isPresent(key)))
    return readAuthority(directory);
  return loadAuthority(await readPemFile(certificate), await readPemFile(key));
}
