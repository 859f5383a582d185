import { access, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { MokvError } from '../shared/errors.ts';
import { errnoCodeOf, rethrowFileError, toFileError } from '../shared/files/file-error.ts';
import { checkPrivateDirectory } from '../shared/files/private-mode.ts';
import { linkOrCopy, replaceFiles } from '../shared/files/replace-files.ts';
import { readPemFile, readSmallFile } from '../shared/files/small-file.ts';
import { type PemBlock, parseKeyPair, parsePem } from '../shared/formats/pem.ts';
import { type CertificateWithKey, type LoadedAuthority, loadAuthority } from './authority.ts';
import { type NewFile, toReplacement } from './private-file.ts';

const limits = { rewritesMax: 20 } as const;

/** Location of `<base>.pem` and `<base>-key.pem`, following Go mökv's naming. */
export interface CertificateLocation {
  readonly directory: string;
  readonly base: string;
  /** Skips fsync for files that need not outlive the process. */
  readonly isTemporary?: boolean | undefined;
}

export const authorityBase = 'ca';

export function certificatePaths({ directory, base }: CertificateLocation): {
  readonly certificate: string;
  readonly key: string;
} {
  return {
    certificate: join(directory, `${base}.pem`),
    key: join(directory, `${base}-key.pem`),
  };
}

/**
 * Writes a certificate and its private key (readable only by the owner), and resolves with their paths. Replaced files
 * are backed up with an `.old` suffix, so that they can be restored if other nodes don't trust the new certificate's
 * CA. Both files are on disk before either is renamed, so a full disk leaves the old pair in place.
 */
export async function writeCertificateAndKey(
  location: CertificateLocation,
  pair: CertificateWithKey,
  ifPresent: NewFile['ifPresent'],
): Promise<readonly string[]> {
  const { certificate, key } = certificatePaths(location);
  const { isTemporary } = location;
  if (ifPresent === 'refuse') await rejectExisting(location);
  else {
    await checkPrivateDirectory(location.directory);
    await undoInterruptedWrite(location);
    for (const path of [key, certificate]) await backUp(path);
  }
  const files = [
    toReplacement({ path: key, text: pair.keyPem, access: 'private', ifPresent, isTemporary }),
    toReplacement({
      path: certificate,
      text: pair.certificatePem,
      access: 'public',
      ifPresent,
      isTemporary,
    }),
  ];
  // Replace a lone certificate first, so that a crash cannot leave what looks like a complete pair.
  if ((await isPresent(certificate)) && !(await isPresent(key))) files.reverse();
  await replaceFiles(...files);
  // Whoever renames last sees whether another process got between its two renames.
  const isMixed = async (): Promise<boolean> =>
    (`${await readBytes(key)}` === pair.keyPem) !==
    (`${await readBytes(certificate)}` === pair.certificatePem);
  for (let attempt = 1; await isMixed(); attempt += 1) {
    if (attempt > limits.rewritesMax)
      throw new MokvError('CONFIG', `another process keeps changing ${certificate}`);
    await replaceFiles(...files);
  }
  return [key, certificate];
}

/** Restores the previous key if a crash has left a new key with the previous certificate. Needs no disk space. */
async function undoInterruptedWrite(location: CertificateLocation): Promise<void> {
  const { certificate, key } = certificatePaths(location);
  const matches = async (path: string): Promise<boolean> => {
    try {
      parseKeyPair(await readPemFile(certificate), await readPemFile(path));
      return true;
    } catch {
      return false;
    }
  };
  if (!(await matches(`${key}.old`)) || (await matches(key))) return;
  await rename(`${key}.old`, key).catch(rethrowFileError('write', key));
}

/** Reads a directory's `ca.pem` and `ca-key.pem`. If `ca.pem` has several CAs, picks the one that matches the key. */
export async function readAuthority(directory: string): Promise<LoadedAuthority> {
  const { certificate, key } = certificatePaths({ directory, base: authorityBase });
  if (!(await isPresent(certificate))) {
    throw new MokvError('CONFIG', `${certificate} does not exist`, {
      hint: "pass your cluster's CA directory with --dir, or create a new CA with 'mokv cert init'",
    });
  }
  return loadAuthority(await readPemFile(certificate), await readPemFile(key));
}

export async function isPresent(path: string): Promise<boolean> {
  try {
    await access(path);
    return true;
  } catch (error) {
    if (errnoCodeOf(error) === 'ENOENT') return false;
    throw toFileError(error, 'read', path);
  }
}

/** Checks both files before either is written, so that no key is left without its certificate. */
async function rejectExisting(location: CertificateLocation): Promise<void> {
  const { certificate, key } = certificatePaths(location);
  for (const path of [key, certificate]) {
    if (!(await isPresent(path))) continue;
    throw new MokvError('ALREADY_EXISTS', `${path} already exists`, {
      hint:
        location.base === authorityBase
          ? 'use a different --dir: replacing this CA would invalidate every certificate that it issued'
          : 'pass --force to replace it',
    });
  }
}

async function backUp(path: string): Promise<void> {
  if (!(await isPresent(path))) return;
  const old = `${path}.old`;
  try {
    await rm(old, { force: true });
    await linkOrCopy(path, old);
  } catch (error) {
    throw toFileError(error, 'write', old);
  }
}

/**
 * Returns a file's PEM blocks, for detecting the file type. Returns an empty list on error; the error is reported
 * later, when the file is loaded.
 */
export function readPemBlocks(path: string): Promise<readonly PemBlock[]> {
  return readBytes(path)
    .then((content) => parsePem({ name: path, content }))
    .catch(() => []);
}

export async function readBytes(path: string): Promise<Buffer> {
  return (await readSmallFile(path)).bytes;
}
