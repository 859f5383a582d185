import { resolve } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { isRemembering, type ManagedFile } from '../config/managed-file.ts';
import type { ManagedConfig, NodeConfig } from '../config/node-config.ts';
import { readDataOwner } from '../storage/node-file.ts';
import { readSigner } from './own-certificates.ts';

/**
 * Whether the node is responsible for the certificates in cert-dir. A trial node's directory is not managed once the
 * operator has removed the CA key or installed another cluster's files.
 */
export async function managesCertificates(
  { directory, exclusion }: ManagedConfig,
  file: ManagedFile,
): Promise<boolean> {
  if (exclusion !== undefined) return false;
  return isRemembering(file) || (await readSigner(directory).catch(() => undefined)) !== undefined;
}

/** Returns the remembered data directory if it is not this node's and still holds data. */
export async function findOtherDataDir(
  { dataDir }: NodeConfig,
  directory: string,
  { settings }: ManagedFile,
): Promise<string | undefined> {
  const remembered = resolve(directory, String(settings['data-dir'] ?? dataDir));
  if (remembered === dataDir) return undefined;
  const owner = await readDataOwner(remembered).catch(() => undefined);
  return owner !== undefined && owner === settings['node-name'] ? remembered : undefined;
}

/** The fix for a failed renewal. */
export function renewalFailureHint(error: unknown, directory: string): string {
  const isAboutFile = !(error instanceof MokvError) || error.message.includes(directory);
  if (!isAboutFile && error.hint !== undefined) return error.hint;
  return (
    `make ${directory} writable by the node, copy a lost ca.pem or ca-key.pem from another member, ` +
    'and delete a corrupt server, peer or root-client certificate'
  );
}

/** Explains why a node cannot sign certificates. */
export function unmanagedError({ nodeName, security, managed }: NodeConfig): MokvError {
  if (security === undefined) {
    return new MokvError('CONDITION_FAILED', `${nodeName} runs without TLS, so it has no CA`, {
      hint: 'to add a node, start it with --insecure --start-join-addrs HOST:PORT',
    });
  }
  const init =
    managed === undefined || managed.exclusion !== undefined
      ? `'mokv init' needs a node without *-tls-*-file and statefulset settings, in its own cert-dir`
      : `run 'mokv init' on ${nodeName}, with the CA's ca-key.pem in ${managed.directory}`;
  return new MokvError('CONDITION_FAILED', `${nodeName} does not manage its own certificates`, {
    hint: `${init}; to keep the CA key off the nodes, issue their files with 'mokv cert node NAME'`,
  });
}
