import { X509Certificate } from 'node:crypto';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { loadAuthority } from '../../pki/authority.ts';
import {
  authorityPaths,
  findCertificateForKey,
  type Rotation,
  readRotation,
  rotationPaths,
  trustedMarkerPath,
} from '../../pki/ca-directory.ts';
import { isPresent, readAuthority } from '../../pki/certificate-files.ts';
import { readCertificates } from '../../pki/inspect-certificate.ts';
import { writeNewFile } from '../../pki/private-file.ts';
import {
  beginRotation,
  dropOldAuthority,
  signWithNewAuthority,
  trustNewAuthority,
} from '../../pki/rotation.ts';
import { distributing } from '../../shared/cluster/rotation-steps.ts';
import { MokvError } from '../../shared/errors.ts';
import type { ClusterRotation } from '../kv/trust.ts';

/**
 * Brings a member's CA files up to the cluster's rotation step, except for dropping the old CA, which has to wait until
 * the node has new certificates. `keyPem` is needed only the first time. Safe to repeat after a crash. Resolves with the
 * directory's rotation, or undefined if it has finished.
 */
export async function installAuthority(
  directory: string,
  target: ClusterRotation,
  keyPem: string,
): Promise<Rotation | undefined> {
  const next = new X509Certificate(target.certificate);
  const found = await readRotation(directory);
  const resumed = found?.new.raw.equals(next.raw) ? found : undefined;
  const { certificate: signer } = await readAuthority(directory);
  if (signer.raw.equals(next.raw)) return resumed;
  const now = new Date();
  if (resumed === undefined) {
    await checkKey(target.certificate, keyPem);
    // Stop trusting the unused CA of an attempt that this one replaces.
    if (found)
      await dropOldAuthority(
        directory,
        { old: found.step === 'trust' ? found.new : found.old },
        now,
      );
    await beginRotation(directory, { certificatePem: target.certificate, keyPem });
  }
  await trustNewAuthority(directory, now);
  const path = trustedMarkerPath(directory);
  if (target.step !== distributing && !(await isPresent(path)))
    await writeNewFile({ path, text: '', access: 'public', ifPresent: 'replace' });
  if (target.step === 'issue' || target.step === 'drop') await signWithNewAuthority(directory);
  return readRotation(directory);
}

/** Deletes the dropped CA's key from the files that `invite --replace` has set aside. Other clusters' keys are kept. */
export async function deleteKeysSetAside(directory: string, oldFingerprint: string): Promise<void> {
  for (const name of await readdir(directory)) {
    if (!/^aside-.+-certs$/.test(name)) continue;
    const aside = join(directory, name);
    const { certificate, key } = authorityPaths(aside);
    const trusted = await readCertificates(certificate).catch(() => []);
    const dropped = trusted.filter(({ fingerprint256 }) => fingerprint256 === oldFingerprint);
    if (dropped.length === 0) continue;
    for (const path of [key, rotationPaths(aside, 'old').key, rotationPaths(aside, 'new').key]) {
      if (await findCertificateForKey(dropped, path)) await rm(path);
    }
  }
}

async function checkKey(certificatePem: string, keyPem: string): Promise<void> {
  if (keyPem === '') {
    throw new MokvError('CONDITION_FAILED', 'the new CA has not been installed', {
      hint: "run 'mokv cert rotate-ca trust' on a member that has it",
    });
  }
  await loadAuthority(
    { name: 'the new CA', content: Buffer.from(certificatePem) },
    { name: 'the key', content: Buffer.from(keyPem) },
  ).catch(() => {
    // Omit the parser's message, which could quote the key.
    throw new MokvError('INVALID_ARGUMENT', 'the key does not belong to the new CA');
  });
}
