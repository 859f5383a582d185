import { hostname, userInfo } from 'node:os';
import {
  type ClusterIdentity,
  clusterVersions,
  newClusterId,
} from '../../../shared/cluster/cluster-identity.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { Random } from '../../../shared/random.ts';
import { raiseRevisions } from '../../kv/snapshot/raise-revisions.ts';
import { encodeSnapshot } from '../../kv/snapshot/snapshot-writer.ts';
import type { StateView } from '../../kv/store-state.ts';
import { withRestoredAccess } from '../../kv/subjects.ts';
import { inheritTrust, noTrust, type RevokedCertificate } from '../../kv/trust.ts';
import type { SnapshotMeta } from '../../raft/entry.ts';
import { type AuditRecord, OfflineRecords } from '../../security/audit/audit-record.ts';
import { withListed } from '../../server/administration/restored-credentials.ts';
import { preserveOwner } from '../../storage/directory.ts';
import { copyAside } from '../../storage/set-aside.ts';
import { saveSnapshot } from '../replica-disk.ts';
import {
  type DiskContents,
  lastLogPosition,
  type OfflineData,
  withStorage,
} from './offline-data.ts';

/** A new single-node cluster containing all the data from one disk. */
export interface Recovery {
  readonly cluster: ClusterIdentity;
  readonly snapshot: SnapshotMeta;
  readonly state: StateView;
}

export type Recoverable<Data> = Omit<Data, 'store'> & { readonly state: StateView };

/**
 * Replaces the `Store` in `data` with a point-in-time view of its contents. Dropping the reference to the `Store` lets
 * keys be garbage-collected as `planRecovery` copies them.
 */
export function toRecoverable<Data extends DiskContents>({
  store,
  ...rest
}: Data): Recoverable<Data> {
  return { ...rest, state: store.state() };
}

interface RecoveredNode {
  /** Used if the node is not in the Raft configuration. */
  readonly address: string;
  readonly holdsVersion?: boolean;
  /** The certificates in the node's own CRL. */
  readonly listed?: readonly RevokedCertificate[];
}

/**
 * Plans what `recover` will write, without touching the disk. Drains the keys from `data.state`.
 */
export function planRecovery(
  data: Recoverable<DiskContents>,
  { address, holdsVersion, listed = [] }: RecoveredNode,
  random: Random,
  timeMs: number,
): Recovery {
  const { nodeId, servers, durable, last, state } = data;
  const known = servers.find(({ id }) => id === nodeId);
  const self = { id: nodeId, address: known?.address ?? address, suffrage: 'voter' } as const;
  // The trust state lets access files and tokens outlast the change of cluster ID.
  const held = Math.max(state.cluster?.version ?? 0, clusterVersions.trust);
  const cluster = {
    id: newClusterId(random),
    version: holdsVersion ? held : clusterVersions.current,
  };
  const index = last.index + 1;
  const source = {
    trust: withListed(state.subjects.trust, listed),
    clusterId: data.cluster?.id ?? '',
  };
  const subjects = withRestoredAccess(
    { ...state.subjects, trust: noTrust },
    { trust: inheritTrust(source, true) ?? {} },
  );
  return {
    cluster,
    snapshot: {
      index,
      term: durable.hardState.term + 1,
      configuration: { servers: [self] },
      configurationIndex: index,
      cluster,
    },
    state: { ...raiseRevisions(state, timeMs), cluster, subjects },
  };
}

/**
 * Converts the data directory to the new cluster, keeping the old contents in a subdirectory. The commit point is the
 * rename of the new snapshot. After a crash before the rename, the node starts with its old data. After a later crash,
 * it starts as the new cluster, because startup prefers a snapshot over a log that does not match it.
 * @returns the subdirectory.
 */
export async function recover(
  { dataDir, nodeId, cluster, durable, last }: Omit<OfflineData, 'store'>,
  { snapshot, state, cluster: newCluster }: Recovery,
): Promise<string> {
  const name = `${cluster?.id ?? 'unnamed'}-${last.term}-${last.index}`;
  const aside = await preserveOwner(dataDir, () => copyAside(dataDir, name));
  await withStorage(dataDir, nodeId, async ({ storage, durable: found }) => {
    const { index, term } = lastLogPosition(found);
    const isSame = index === last.index && term === last.term;
    if (!isSame || found.hardState.term !== durable.hardState.term) {
      throw new MokvError('CONDITION_FAILED', `${dataDir} was modified by a node during recovery`, {
        hint: 'nothing was changed; stop the node and try again',
      });
    }
    await saveSnapshot(storage, snapshot, encodeSnapshot(state));
    const vote = { term: snapshot.term, votedFor: '', votedForAddress: '' };
    await storage.write({
      sequence: 1,
      entries: [],
      resetTo: snapshot,
      hardState: { ...vote, cluster: newCluster },
    });
    await writeOfflineAuditRecord(dataDir, {
      node: nodeId,
      cluster: newCluster.id,
      revision: state.revision,
      method: 'data/Recover',
      object: { cluster_before: cluster?.id ?? '', aside },
    });
  });
  return aside;
}

/**
 * Writes an audit record for a change to a stopped node's data directory. Never rejects, because the change has already
 * taken effect and must not be reported as failed.
 */
export async function writeOfflineAuditRecord(
  dataDir: string,
  change: Omit<AuditRecord, 'time' | 'kind' | 'actor' | 'outcome'>,
): Promise<void> {
  const actor = { system_user: systemUser(), host: hostname() };
  await new OfflineRecords(dataDir)
    .append({ ...change, time: new Date().toISOString(), kind: 'admin', actor, outcome: 'OK' })
    .catch(() => undefined);
}

/** The user running this process. In a container, the user may have no name. */
function systemUser(): string {
  try {
    return userInfo().username;
  } catch {
    return `uid ${process.getuid?.()}`;
  }
}
