import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { managedFileName } from '../../shared/cluster/names.ts';
import { readSmallFileSync } from '../../shared/files/small-file.ts';
import { formatHostPort, parseHostPort } from '../../shared/net/host-port.ts';
import type { ConnectionEnvironment } from './connection-environment.ts';

/** The cert-dir of the systemd service. Only root and the service's user can read it. */
export const systemCertDir = '/etc/mokv/certs';

/**
 * Returns the directory of the default certificates: MOKV_CERT_DIR if a node remembers its settings there, else ~/.mokv
 * if it has a CA, else the local managed node's cert-dir.
 */
export function defaultCertDir({ home, certDir }: ConnectionEnvironment): string | undefined {
  const [own, named] = [home && join(home, '.mokv'), certDir && resolve(certDir)];
  if (readManagedValue(named, 'node-name')) return named;
  const has = (directory: string | undefined, name: string) =>
    directory && existsSync(join(directory, name));
  if (has(own, 'ca.pem')) return own;
  return [named, systemCertDir].find((one) => has(one, managedFileName)) ?? own;
}

/**
 * Returns the endpoints of the managed node in `directory`. A node that may share the directory records two
 * alternatives: the usual endpoint and its own. Commands such as `wait --ready` and `health` take every endpoint for a
 * node, so the usual one is dropped if only the node's own is listening.
 */
export async function readManagedEndpoints(
  directory: string | undefined,
): Promise<string | undefined> {
  const recorded = readManagedValue(directory, 'endpoint');
  const [usual, own] = recorded?.split(',').map(parseHostPort) ?? [];
  if (usual === undefined || own === undefined) return recorded;
  const { isListening } = await import('../../shared/net/listen.ts');
  return !(await isListening(usual)) && (await isListening(own)) ? formatHostPort(own) : recorded;
}

/** Reads one line of managed.yaml. Loading the YAML parser would slow down every command. */
function readManagedValue(directory: string | undefined, key: string): string | undefined {
  try {
    const text = directory
      ? readSmallFileSync(join(directory, managedFileName)).bytes.toString()
      : '';
    return new RegExp(`^${key}: "?([^"\\s]+)`, 'm').exec(text)?.[1];
  } catch {
    return undefined; // There is no managed node, or it belongs to another user.
  }
}
