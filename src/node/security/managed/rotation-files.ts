import { X509Certificate } from 'node:crypto';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { loadAuthority } from '../../../pki/authority.ts';
import {
  authorityPaths,
  findCertificateForKey,
  readRotation,
  rotationDirectory,
  rotationPaths,
  trustedMarkerPath,
} from '../../../pki/ca-directory.ts';
import { issuerOf } from '../../../pki/certificate-chain.ts';
import { isPresent } from '../../../pki/certificate-files.ts';
import { readCertificates } from '../../../pki/inspect-certificate.ts';
import { writeNewFile } from '../../../pki/private-file.ts';
import {
  beginRotation,
  distrustAuthority,
  removeRotation,
  signWithNewAuthority,
  trustAuthority,
} from '../../../pki/rotation.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { ClusterRotation } from '../../kv/trust.ts';
import { readSigner } from './own-certificates.ts';
import type { LocalAuthorities, RotationAction } from './rotation-action.ts';

export async function readLocalAuthorities(directory: string): Promise<LocalAuthorities> {
  const trusted = await readCertificates(authorityPaths(directory).certificate);
  const issuers: string[] = [];
  for (const name of ['server.pem', 'peer.pem']) {
    // Renewal replaces or reports a certificate that cannot be read.
    const [certificate] = await readCertificates(join(directory, name)).catch(() => []);
    const issuer = certificate && issuerOf(certificate, trusted);
    if (issuer) issuers.push(issuer.fingerprint256);
  }
  return {
    signer: (await readSigner(directory)).fingerprint256,
    trusted: trusted.map(({ fingerprint256 }) => fingerprint256),
    issuers,
    rotation: await readLocalRotation(directory),
    keysSetAside: (await findKeysSetAside(directory)).map(({ authority }) => authority),
  };
}

async function readLocalRotation(directory: string): Promise<LocalAuthorities['rotation']> {
  const found = await readRotation(directory);
  if (!found) return (await isPresent(rotationDirectory(directory))) ? 'partial' : undefined;
  return {
    old: found.old.fingerprint256,
    new: found.new.fingerprint256,
    hasNewKey: await isPresent(rotationPaths(directory, 'new').key),
    signsForUsers: await isPresent(trustedMarkerPath(directory)),
  };
}

async function findKeysSetAside(directory: string) {
  const keys: { readonly authority: string; readonly path: string }[] = [];
  for (const name of await readdir(directory)) {
    if (!/^aside-.+-certs$/.test(name)) continue;
    const aside = join(directory, name);
    const { certificate, key } = authorityPaths(aside);
    const trusted = await readCertificates(certificate).catch(() => []);
    for (const path of [key, rotationPaths(aside, 'old').key, rotationPaths(aside, 'new').key]) {
      const found = await findCertificateForKey(trusted, path).catch(() => undefined);
      if (found) keys.push({ authority: found.fingerprint256, path });
    }
  }
  return keys;
}

/** `keyPem` is the new CA's key, if an administrator has sent it. Without it, `store-key` rejects. */
export async function performRotationAction(
  directory: string,
  action: RotationAction,
  { certificate }: ClusterRotation,
  keyPem: string,
): Promise<void> {
  switch (action.type) {
    case 'trust':
      await trustAuthority(directory, new X509Certificate(certificate));
      return;
    case 'store-key':
      return storeKey(directory, certificate, keyPem);
    case 'sign-for-users': {
      const path = trustedMarkerPath(directory);
      return writeNewFile({ path, text: '', access: 'public', ifPresent: 'replace' });
    }
    case 'sign-for-nodes':
      return signWithNewAuthority(directory);
    case 'reissue':
      return;
    case 'distrust':
      return distrust(directory, action.authority);
    case 'delete-rotation':
      return removeRotation(directory);
    case 'delete-keys-set-aside':
      for (const { authority, path } of await findKeysSetAside(directory))
        if (authority === action.authority) await rm(path);
  }
}

async function distrust(directory: string, fingerprint: string): Promise<void> {
  const trusted = await readCertificates(authorityPaths(directory).certificate);
  const dropped = trusted.find(({ fingerprint256 }) => fingerprint256 === fingerprint);
  const kept = await readSigner(directory);
  if (dropped) await distrustAuthority(directory, { dropped, kept }, new Date());
}

async function storeKey(directory: string, certificatePem: string, keyPem: string): Promise<void> {
  if (keyPem === '') {
    throw new MokvError('CONDITION_FAILED', "the new CA's key has not been installed", {
      hint: "repeat the last step of 'mokv cert rotate-ca' on a member that has the key; if none has it, cancel the rotation",
    });
  }
  await loadAuthority(
    { name: 'the new CA', content: Buffer.from(certificatePem) },
    { name: 'the key', content: Buffer.from(keyPem) },
  ).catch(() => {
    // Omit the parser's message, which could quote the key.
    throw new MokvError('INVALID_ARGUMENT', 'the key does not belong to the new CA');
  });
  // The log does not list an attempt that was made offline, or replaced before cluster version 14.
  const found = await readRotation(directory);
  if (found && `${found.new}` !== certificatePem)
    await distrust(directory, found.new.fingerprint256);
  await beginRotation(directory, { certificatePem, keyPem });
}
