import { join, resolve } from 'node:path';
import { MokvError } from '../../../shared/errors.ts';
import {
  defaultPort,
  formatHostPort,
  isLoopback,
  isWildcardAddress,
} from '../../../shared/net/host-port.ts';
import { isRemembering, type ManagedFile } from '../../config/managed-file.ts';
import type { ManagedConfig, NodeConfig } from '../../config/node-config.ts';
import { checkDirectory } from '../../storage/check-access.ts';
import { readDataOwner } from '../../storage/node-file.ts';
import { readSigner } from './own-certificates.ts';

/**
 * Whether the node is responsible for the certificates in cert-dir. Until settings are remembered, that ends when the
 * operator takes over: by forming a cluster by hand, removing or replacing the CA, or making the directory read-only.
 */
export async function managesCertificates(
  { directory, exclusion, isAlone }: ManagedConfig,
  file: ManagedFile,
): Promise<boolean> {
  if (exclusion !== undefined) return false;
  if (isRemembering(file)) return true;
  if (!isAlone) return false;
  return checkDirectory(directory)
    .then(() => readSigner(directory))
    .then(
      () => true,
      () => false,
    );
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

/** The address at which a client on the same machine reaches the node. */
export function localEndpoint({ rpcAddress: { host, port } }: NodeConfig): string {
  return formatHostPort({ host: isWildcardAddress(host) ? '127.0.0.1' : host, port });
}

/**
 * Until settings are remembered, several nodes may share cert-dir. The CLI therefore still tries its usual endpoint
 * first, and then only a node that is open to the network and uses the default port or data directory.
 */
export function trialEndpoint(
  config: NodeConfig,
  { directory }: ManagedConfig,
): Partial<ManagedFile> {
  const { host, port } = config.rpcAddress;
  if (port !== defaultPort && config.dataDir !== join(directory, 'data')) return {};
  const [usual, own] = [`127.0.0.1:${defaultPort}`, localEndpoint(config)];
  return { endpoint: isLoopback(host) || own === usual ? undefined : `${usual},${own}` };
}

/** The fix for a failed renewal. */
export function renewalFailureHint(error: unknown, directory: string): string {
  const { code, metadata, hint } = error instanceof MokvError ? error : {};
  if (hint && (code === 'INVALID_ARGUMENT' || metadata?.reason === 'unusable-ca')) return hint;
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
