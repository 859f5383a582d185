import { join } from 'node:path';
import type { LoadedAuthority } from './authority.ts';
import { authorityPaths, readRotation } from './ca-directory.ts';
import { isSameAuthority } from './certificate-chain.ts';
import { isPresent } from './certificate-files.ts';
import { readCertificates } from './inspect-certificate.ts';
import { publishFile } from './node-directories.ts';
import { crlName, type RevocationList, readRevocationFile } from './revocation-list.ts';
import { revocation, revocationListPem, signRevocationList } from './sign-revocation-list.ts';

/** Reads the CRLs in a directory's `crl.pem`. Returns none if the file is missing. */
export async function readCrls(directory: string): Promise<readonly RevocationList[]> {
  const path = join(directory, crlName);
  if (!(await isPresent(path))) return [];
  const rotation = await readRotation(directory);
  const trusted = await readCertificates(authorityPaths(directory).certificate);
  return readRevocationFile(path, [...trusted, ...(rotation ? [rotation.old, rotation.new] : [])]);
}

export interface CrlUpdate {
  readonly authority: LoadedAuthority;
  /** Serial numbers to revoke in addition to those already revoked. */
  readonly serials: readonly string[];
}

export interface SignedCrl {
  readonly pem: string;
  readonly number: bigint;
  readonly serials: readonly string[];
}

/** Signs a CA's next CRL, carrying over its entries from `before`. */
export function signNextCrl(
  { authority, serials }: CrlUpdate,
  before: readonly RevocationList[],
  { thisUpdate, nextUpdate }: { readonly thisUpdate: Date; readonly nextUpdate: Date },
): SignedCrl {
  const own = before.filter((list) => isSameAuthority(list.authority, authority.certificate));
  const revoked = new Map(own.flatMap((list) => [...list.revoked]));
  for (const serial of serials) {
    if (!revoked.has(serial)) revoked.set(serial, revocation(serial, thisUpdate));
  }
  const number = own.reduce((most, { number = 0n }) => (number > most ? number : most), 0n) + 1n;
  const content = {
    number,
    thisUpdate,
    nextUpdate,
    revoked: [...revoked.values()],
  };
  return { pem: signRevocationList(authority, content), number, serials: [...revoked.keys()] };
}

/**
 * Writes `crl.pem` to the CA directory and to each node directory. `update` returns the newly signed CRLs and the
 * unchanged CRLs of other CAs. It runs again if another process changes the file, so that no revocation is lost.
 */
export function publishCrls(
  directory: string,
  update: (old: readonly RevocationList[]) => readonly (SignedCrl | RevocationList)[],
): Promise<string[]> {
  return publishFile(directory, crlName, async () =>
    update(await readCrls(directory))
      .map((list) => ('pem' in list ? list.pem : revocationListPem(list.der)))
      .join(''),
  );
}
