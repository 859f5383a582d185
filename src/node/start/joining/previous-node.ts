import { readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { InvitationToken } from '../../../api/invitation-token.ts';
import { readCertificates } from '../../../pki/inspect-certificate.ts';
import { unusedCluster } from '../../../shared/cluster/cluster-identity.ts';
import { MokvError } from '../../../shared/errors.ts';
import { readManagedFile } from '../../config/managed-file.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { readDataOwner } from '../../storage/node-file.ts';
import { isInUseError, lastLogPosition, withStorage } from '../offline/offline-data.ts';

/** The files in cert-dir that a join replaces. */
const nodeFiles =
  /^((ca|server|peer|root-client)(-key)?\.pem(\.old)?|crl\.pem|policy\.csv|model\.conf|gossip\.key|managed\.yaml|installed\.json|rotation)$/;

/** Users' certificates, which are only useful together with their CA. */
const userFiles = /-client(-key)?\.pem(\.old)?$/;

const separateDirectories = 'give the new node its own --cert-dir and --data-dir';

/** What a joining node's directories already contain. */
export interface PreviousNode {
  readonly clusterId: string;
  /** The files in cert-dir to set aside. */
  readonly files: string[];
  /** `own` is this node's data from the cluster that it is joining. */
  readonly data: 'none' | 'own' | 'other';
}

export interface JoinTarget {
  readonly token: InvitationToken;
  /** The names of saved contexts, by the paths of the files that they use. */
  readonly contextsByFile: ReadonlyMap<string, string>;
}

/** Rejects if joining would displace something that is still in use, or that `set-aside` does not name. */
export async function inspectPreviousNode(
  config: NodeConfig,
  certDir: string,
  { token, contextsByFile }: JoinTarget,
): Promise<PreviousNode> {
  const { dataDir, nodeName, setAside } = config;
  await rejectOtherNode(certDir, dataDir);
  const owner = await readDataOwner(dataDir);
  const dataId = owner && (await readClusterId(dataDir, owner));
  const clusterId = dataId ?? unusedCluster;
  const names = await readdir(certDir).catch((): string[] => []);
  const hasOtherCa = await hasOtherAuthority(certDir, names, token);
  const files = names.filter(
    (name) => nodeFiles.test(name) || (hasOtherCa && userFiles.test(name)),
  );
  // A member that missed a CA rotation has another CA too.
  if (dataId === token.clusterId && owner === nodeName) return { clusterId, files, data: 'own' };
  if (hasOtherCa) {
    const context = files.map((name) => contextsByFile.get(join(certDir, name))).find(Boolean);
    if (context !== undefined)
      throw inUseError(`the saved context "${context}" uses the certificates in ${certDir}`);
    if (names.includes('nodes'))
      throw inUseError(`${certDir} holds the CA of the nodes in ${join(certDir, 'nodes')}`);
  }
  if (setAside !== clusterId) {
    if (dataId !== undefined)
      throw occupiedError(
        `${dataDir} holds the data of node ${owner} in ${describeCluster(dataId, token)}`,
        clusterId,
      );
    if (hasOtherCa) throw occupiedError(`${certDir} holds another CA`, clusterId);
  }
  return { clusterId, files, data: owner === undefined ? 'none' : 'other' };
}

async function hasOtherAuthority(
  certDir: string,
  names: readonly string[],
  { ca }: InvitationToken,
): Promise<boolean> {
  if (!names.includes('ca.pem')) return names.includes('ca-key.pem');
  const trusted = await readCertificates(join(certDir, 'ca.pem')).catch(() => []);
  return !trusted.some(({ raw }) => raw.equals(ca.raw));
}

async function rejectOtherNode(certDir: string, dataDir: string): Promise<void> {
  const file = await readManagedFile(certDir);
  const other = resolve(certDir, String(file?.settings['data-dir'] ?? 'data'));
  const owner = other === dataDir ? undefined : await readDataOwner(other);
  if (owner !== undefined)
    throw inUseError(`${certDir} belongs to node ${owner}, whose data is in ${other}`);
}

/** Resolves with undefined if the node never belonged to a cluster. */
function readClusterId(dataDir: string, owner: string): Promise<string | undefined> {
  return withStorage(dataDir, owner, async ({ durable }) =>
    lastLogPosition(durable).index === 0
      ? undefined
      : (durable.hardState.cluster?.id ?? unusedCluster),
  ).catch((error: unknown) => {
    if (!isInUseError(error)) throw error;
    throw new MokvError(
      'CONFIG',
      `node ${owner} is already running on this machine, with its data in ${dataDir}`,
      {
        hint: `run this command on the new machine, or stop ${owner} first; a second node needs its own --node-name, --cert-dir, --data-dir and ports`,
      },
    );
  });
}

function describeCluster(id: string, { clusterId }: InvitationToken): string {
  if (id === unusedCluster) return 'another cluster';
  return id === clusterId ? 'this cluster' : `another cluster (${id})`;
}

function occupiedError(message: string, clusterId: string): MokvError {
  return new MokvError('CONFIG', message, {
    hint: `to move the old files to a subdirectory and join as an empty node, add --set-aside ${clusterId}; to keep using them, ${separateDirectories}`,
  });
}

function inUseError(message: string): MokvError {
  return new MokvError('CONFIG', message, { hint: separateDirectories });
}
