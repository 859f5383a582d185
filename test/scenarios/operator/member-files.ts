import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readKeyFile } from '../../../src/node/gossip/key-file.ts';
import { readLocalAuthorities } from '../../../src/node/security/managed/rotation-files.ts';
import type { Machine } from './fleet.ts';

export const ruleFor = (user: string): string => `p, ${user}, a, read\n`;

/** The users of the rules from `ruleFor`. */
async function readGrantedUsers({ certDir }: Machine): Promise<string[]> {
  const policy = await readFile(join(certDir, 'policy.csv'), 'utf8');
  return [...policy.matchAll(/^p, (\w+), a, read$/gm)].map(([, user = '']) => user).sort();
}

/** Base64-encoded, the primary key first. */
export async function readGossipKeys({ certDir }: Machine): Promise<string[]> {
  const { keys } = await readKeyFile(join(certDir, 'gossip.key'));
  const [primary = '', ...others] = keys.map((key) => Buffer.from(key).toString('base64'));
  return [primary, ...others.sort()];
}

/** The parts of cert-dir that must be the same on every member. */
export async function readSharedFiles(machine: Machine) {
  const { signer, trusted, issuers, rotation } = await readLocalAuthorities(machine.certDir);
  return {
    users: await readGrantedUsers(machine),
    keys: await readGossipKeys(machine),
    authorities: { signer, trusted: trusted.toSorted(), issuers, rotation },
  };
}

/** Earlier results of `trusts`, by file contents. The model asks about every pair of members at each step. */
const verified = new Map<string, boolean>();

/** Whether `verifier` trusts the peer certificate of `holder`. */
export async function trusts(verifier: Machine, holder: Machine): Promise<boolean> {
  const bundle = await readFile(join(verifier.certDir, 'ca.pem'), 'utf8');
  const peer = await readFile(join(holder.certDir, 'peer.pem'), 'utf8');
  const isTrusted = verified.get(bundle + peer) ?? isIssuedBy(bundle, new X509Certificate(peer));
  verified.set(bundle + peer, isTrusted);
  return isTrusted;
}

function isIssuedBy(bundle: string, certificate: X509Certificate): boolean {
  const authorities = bundle.split(/(?=-----BEGIN)/).map((pem) => new X509Certificate(pem));
  return authorities.some(({ publicKey }) => certificate.verify(publicKey));
}
