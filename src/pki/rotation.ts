import { rm } from 'node:fs/promises';
import { MokvError } from '../shared/errors.ts';
import { listTemporaryFiles } from '../shared/files/replace-files.ts';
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

const limits = { crlValidityMs: 365 * 86_400_000 } as const;

export function createNextAuthority(now: Date): Promise<CertificateWithKey> {
  // Include the date to distinguish the old and new CAs in messages.
  const name = `mokv CA ${now.toISOString().slice(0, 16).replace('T', ' ')}`;
  return createAuthority({ ...builtInProfiles.ca, subject: [{ field: 'CN', value: name }] }, now);
}

/**
 * CA rotation step 1: creates the new CA and adds it to every `ca.pem`. Works even if the old CA key is lost. Like the
 * other steps, resolves with the files it wrote.
 */
export async function trustNewAuthority(directory: string, now: Date): Promise<string[]> {
  const rotation =
    (await readRotation(directory)) ??
    (await beginRotation(directory, await createNextAuthority(now)));
  const others = await trustedCasExcept(rotation.new, directory);
  return publishAuthorities(directory, [...others, rotation.new]);
}

/** Saves the current and the new CA in the rotation directory. */
export async function beginRotation(
  directory: string,
  pair: CertificateWithKey,
): Promise<Rotation> {
  const { certificate, key } = authorityPaths(directory);
  const trusted = await readCertificates(certificate);
  const signer = await findCertificateForKey(trusted, key);
  const old = signer ?? trusted[0];
  await removeRotation(directory);
  await makePrivateDirectory(rotationDirectory(directory));
  const kept = rotationPaths(directory, 'old');
  await writeNewFile({
    path: kept.certificate,
    text: `${old}`,
    access: 'public',
    ifPresent: 'refuse',
  });
  if (signer !== undefined) await copyKey(key, kept.key);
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

/** CA rotation step 3: removes the old CA from every `ca.pem` and `crl.pem`, and deletes its key. */
export async function dropOldAuthority(
  directory: string,
  { old }: Pick<Rotation, 'old'>,
  now: Date,
): Promise<string[]> {
  const made: string[] = [];
  const lists = await readCrls(directory);
  if (lists.length > 0) {
    const authority = await readAuthority(directory);
    const dates = { thisUpdate: now, nextUpdate: new Date(now.getTime() + limits.crlValidityMs) };
    const signed = signNextCrl({ authority, serials: [] }, lists, dates);
    const kept = lists.filter((list) =>
      [old, authority.certificate].every((one) => !isSameAuthority(one, list.authority)),
    );
    made.push(...(await publishCrls(directory, [signed], kept)));
  }
  made.push(...(await publishAuthorities(directory, await trustedCasExcept(old, directory))));
  await removeRotation(directory);
  return made;
}

function renewAllRequest(directory: string, now: Date) {
  return { directory, files: [], isForced: false, validityMs: undefined, now };
}

async function trustedCasExcept(authority: Rotation['old'], directory: string) {
  const trusted = await readCertificates(authorityPaths(directory).certificate);
  return trusted.filter((one) => !isSameAuthority(one, authority));
}

function publishAuthorities(
  directory: string,
  authorities: readonly Rotation['old'][],
): Promise<string[]> {
  return publishFile(directory, `${authorityBase}.pem`, authorities.join(''));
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
async function removeRotation(directory: string): Promise<void> {
  const [old, next] = [rotationPaths(directory, 'old'), rotationPaths(directory, 'new')];
  // A crash while ca-key.pem was being written leaves a copy in a temporary file.
  for (const path of await listTemporaryFiles(authorityPaths(directory).key))
    await rm(path, { force: true });
  for (const path of [old.key, next.key, next.certificate, old.certificate])
    await rm(path, { force: true });
  await rm(rotationDirectory(directory), { recursive: true, force: true });
}
