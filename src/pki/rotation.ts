import type { X509Certificate } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { authorityId } from '../shared/cluster/rotation-steps.ts';
import { MokvError } from '../shared/errors.ts';
import { cancelWrites } from '../shared/files/replace-files.ts';
import { type CertificateWithKey, createAuthority } from './authority.ts';
import {
  authorityPaths,
  findCertificateForKey,
  type Rotation,
  readRotation,
  rotationDirectory,
  rotationPaths,
} from './ca-directory.ts';
import { isSameAuthority } from './certificate-chain.ts';
import {
  authorityBase,
  readAuthority,
  readBytes,
  writeCertificateAndKey,
} from './certificate-files.ts';
import { publishCrls, readCrls, signNextCrl } from './directory-crls.ts';
import { readCertificates } from './inspect-certificate.ts';
import { publishFile } from './node-directories.ts';
import { makePrivateDirectory, writeNewFile } from './private-file.ts';
import { builtInProfiles } from './profiles.ts';
import { findCandidates, renewCertificates } from './renewal.ts';
import type { RevocationList } from './revocation-list.ts';

const limits = { crlValidityMs: 365 * 86_400_000 } as const;

/** The name includes the date, to tell the CAs apart in messages, and the ID of the CA that this one replaces. */
export function createNextAuthority(
  oldFingerprint: string,
  now: Date,
): Promise<CertificateWithKey> {
  const name = `mokv CA ${now.toISOString().slice(0, 16).replace('T', ' ')}${successorSuffix(oldFingerprint)}`;
  return createAuthority({ ...builtInProfiles.ca, subject: [{ field: 'CN', value: name }] }, now);
}

function successorSuffix(oldFingerprint: string): string {
  return ` after ${authorityId(oldFingerprint)}`;
}

function replaces(next: X509Certificate, old: X509Certificate): boolean {
  return next.subject.endsWith(successorSuffix(old.fingerprint256));
}

/**
 * CA rotation step 1: creates the new CA and adds it to every `ca.pem`. Works even if the old CA key is lost. Like the
 * other steps, resolves with the files it wrote.
 */
export async function trustNewAuthority(directory: string, now: Date): Promise<string[]> {
  const rotation = await readRotation(directory);
  if (rotation !== undefined) return trustAuthority(directory, rotation.new);
  const { old } = await readCurrentAuthority(directory);
  const pair = await createNextAuthority(old.fingerprint256, now);
  return trustAuthority(directory, (await beginRotation(directory, pair)).new);
}

export async function trustAuthority(directory: string, next: X509Certificate): Promise<string[]> {
  const trusted = await readCertificates(authorityPaths(directory).certificate);
  return publishAuthorities(directory, [
    ...trusted.filter((one) => !isSameAuthority(one, next)),
    next,
  ]);
}

async function readCurrentAuthority(directory: string) {
  const { certificate, key } = authorityPaths(directory);
  const trusted = await readCertificates(certificate);
  const signer = await findCertificateForKey(trusted, key);
  return { old: signer ?? trusted[0], hasKey: signer !== undefined };
}

/** Saves the current and the new CA in the rotation directory. */
export async function beginRotation(
  directory: string,
  pair: CertificateWithKey,
): Promise<Rotation> {
  const { old, hasKey } = await readCurrentAuthority(directory);
  await removeRotation(directory);
  await makePrivateDirectory(rotationDirectory(directory));
  const kept = rotationPaths(directory, 'old');
  await writeNewFile({
    path: kept.certificate,
    text: `${old}`,
    access: 'public',
    ifPresent: 'refuse',
  });
  if (hasKey) await copyKey(authorityPaths(directory).key, kept.key);
  const place = { directory: rotationDirectory(directory), base: 'new' };
  await writeCertificateAndKey(place, pair, 'refuse');
  const [next] = await readCertificates(rotationPaths(directory, 'new').certificate);
  return { step: 'trust', old, new: next };
}

/** CA rotation step 2: switches signing to the new CA and reissues the old CA's certificates. */
export async function issueFromNewAuthority(directory: string, now: Date): Promise<string[]> {
  const made = await trustNewAuthority(directory, now);
  await signWithNewAuthority(directory);
  const renewals = await renewCertificates(renewAllRequest(directory, now));
  return [...made, ...renewals.filter(({ state }) => state === 'renewed').map(({ path }) => path)];
}

export function signWithNewAuthority(directory: string): Promise<void> {
  return copyKey(rotationPaths(directory, 'new').key, authorityPaths(directory).key);
}

/** Rejects with CONFIG if an interrupted `issue` step left certificates from the old CA. */
export async function rejectOldCertificates(
  directory: string,
  { old }: Rotation,
  now: Date,
): Promise<void> {
  const candidates = await findCandidates(renewAllRequest(directory, now));
  const left = candidates.find(
    ({ issuer, state }) => state === 'due' && issuer?.raw.equals(old.raw),
  );
  if (left === undefined) return;
  throw new MokvError('CONFIG', `${left.path} is still signed by the old CA`, {
    hint: "run 'mokv cert rotate-ca issue' again",
  });
}

interface AuthorityChoice {
  readonly dropped: X509Certificate;
  /** The CA that signs from now on. */
  readonly kept: X509Certificate;
}

/** Finishes a rotation (step 3) or cancels it, by removing one of its CAs and deleting that CA's key. */
export async function endRotation(
  directory: string,
  choice: AuthorityChoice,
  now: Date,
): Promise<string[]> {
  const made = await distrustAuthority(directory, choice, now);
  await removeRotation(directory);
  return made;
}

/**
 * Removes a CA from every `ca.pem` and `crl.pem`. Also removes the other CA of an earlier rotation to or from it, which
 * a `ca.pem` still contains if it was restored from a copy made during that rotation.
 */
export async function distrustAuthority(
  directory: string,
  { dropped, kept }: AuthorityChoice,
  now: Date,
): Promise<string[]> {
  const isDropped = (one: X509Certificate): boolean =>
    !isSameAuthority(one, kept) &&
    (isSameAuthority(one, dropped) || replaces(one, dropped) || replaces(dropped, one));
  const made: string[] = [];
  const lists = await readCrls(directory);
  if (lists.some((list) => isDropped(list.authority))) {
    const authority = await readAuthority(directory);
    const dates = { thisUpdate: now, nextUpdate: new Date(now.getTime() + limits.crlValidityMs) };
    const isKept = (list: RevocationList): boolean =>
      !isDropped(list.authority) && !isSameAuthority(list.authority, kept);
    const paths = await publishCrls(directory, (old) => [
      signNextCrl({ authority, serials: [] }, old, dates),
      ...old.filter(isKept),
    ]);
    made.push(...paths);
  }
  const trusted = await readCertificates(authorityPaths(directory).certificate);
  const remaining = trusted.filter((one) => !isDropped(one));
  return [...made, ...(await publishAuthorities(directory, remaining))];
}

function renewAllRequest(directory: string, now: Date) {
  return { directory, files: [], isForced: false, validityMs: undefined, now };
}

function publishAuthorities(
  directory: string,
  authorities: readonly X509Certificate[],
): Promise<string[]> {
  return publishFile(directory, `${authorityBase}.pem`, () => authorities.join(''));
}

async function copyKey(from: string, path: string): Promise<void> {
  await writeNewFile({
    path,
    text: await readBytes(from),
    access: 'private',
    ifPresent: 'replace',
  });
}

/**
 * Deletes the CA rotation files. The private keys are deleted before the certificate that marks the rotation as in
 * progress, so that a finished rotation never leaves a key behind.
 */
export async function removeRotation(directory: string): Promise<void> {
  const [old, next] = [rotationPaths(directory, 'old'), rotationPaths(directory, 'new')];
  // A crash while ca-key.pem was being written leaves a copy in a temporary file.
  await cancelWrites(authorityPaths(directory).key);
  for (const path of [old.key, next.key, next.certificate, old.certificate])
    await rm(path, { force: true });
  await rm(rotationDirectory(directory), { recursive: true, force: true });
}
