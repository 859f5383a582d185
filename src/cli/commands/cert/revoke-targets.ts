import type { X509Certificate } from 'node:crypto';
import type { mokv } from '../../../api/gen/messages.js';
import { isPresent } from '../../../pki/certificate-files.ts';
import { readChain } from '../../../pki/inspect-certificate.ts';
import { isUserName } from '../../../shared/cluster/names.ts';
import { MokvError } from '../../../shared/errors.ts';
import { normalizeSerial, parseSerial } from '../../../shared/formats/serial-number.ts';
import { advice, sh } from '../../../shared/text/hint.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { rejectSecret } from '../../../shared/text/secret-text.ts';
import type { LocalRun } from '../../framework/command-context.ts';
import { indexBySerial, readCredential } from './read-credential.ts';

/** A certificate named on the command line. */
export interface Target {
  readonly word: string;
  readonly serial: string;
  /** Undefined if `word` is a serial number. */
  readonly certificate: X509Certificate | undefined;
  /** How to describe it to the cluster. */
  readonly request: mokv.v1.IRevocationTarget;
  /** Set for the `.old` copy of a named file. */
  readonly isImplied?: true;
}

/** Resolves files and serial numbers to certificates, and access files with a token to the token's ID. */
export async function readTargets(
  run: LocalRun,
  words: readonly string[],
  directory: string | undefined,
): Promise<{ targets: Target[]; tokenIds: string[] }> {
  const targets: Target[] = [];
  const tokenIds: string[] = [];
  const paths = directory && words.some(parseSerial) ? await indexBySerial(directory) : undefined;
  for (const word of new Set(words)) {
    rejectSecret(word, 'the argument');
    if (word !== '-' && !(await isPresent(word))) {
      targets.push(await readSerial(word, paths));
      continue;
    }
    const { certificates, access, tokenId = '' } = await readCredential(run, word);
    const leaf = certificates.find(({ ca }) => !ca) ?? certificates[0];
    if (leaf === undefined) tokenIds.push(tokenId);
    else {
      targets.push(
        toTarget(word, [leaf, ...certificates.filter((one) => one !== leaf)], access?.cluster),
      );
      if (access === undefined) targets.push(...(await readPredecessor(word, leaf)));
    }
  }
  return { targets, tokenIds };
}

function toTarget(
  word: string,
  chain: readonly [X509Certificate, ...X509Certificate[]],
  clusterId = '',
): Target {
  const [certificate] = chain;
  const request = { certificate: chain.join(''), clusterId };
  return { word, serial: normalizeSerial(certificate.serialNumber), certificate, request };
}

/** Sends the certificate itself if it is at hand, because the cluster has no record of those issued offline. */
async function readSerial(
  word: string,
  paths: ReadonlyMap<string, string> | undefined,
): Promise<Target> {
  const serial = parseSerial(word);
  if (serial === undefined) {
    const user = isUserName(word) && !/\.(pem|crt|mokv)$/.test(word) ? word : 'NAME';
    throw new MokvError('USAGE', `${quoted(word)} is neither a file nor a serial number`, {
      hint: advice`'${sh`mokv user show ${user}`}' lists serial numbers, and '${sh`mokv cert revoke --user=${user}`}' revokes all of a user's certificates`,
    });
  }
  const path = paths?.get(serial);
  const request = path === undefined ? { serial } : toTarget(path, await readChain(path)).request;
  return { word, serial, certificate: undefined, request };
}

/**
 * Finds the `.old` backup that was saved when the certificate was renewed. If the backup is still valid, it must be
 * revoked too, because its owner may still be using it.
 */
async function readPredecessor(word: string, present: X509Certificate): Promise<Target[]> {
  const path = `${word}.old`;
  if (!(await isPresent(path))) return [];
  const chain = await readChain(path);
  const isInUse = chain[0].subject === present.subject && chain[0].validToDate > new Date();
  return isInUse ? [{ ...toTarget(path, chain), isImplied: true }] : [];
}
