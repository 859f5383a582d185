import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { clusterVersions, newClusterId } from '../../../shared/cluster/cluster-identity.ts';
import { ignoreMokvError, MokvError, withHint } from '../../../shared/errors.ts';
import { checkPrivateDirectory } from '../../../shared/files/private-mode.ts';
import { readSmallFile } from '../../../shared/files/small-file.ts';
import { formatHostPort } from '../../../shared/net/host-port.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { raiseRevisions } from '../../kv/snapshot/raise-revisions.ts';
import { SnapshotReader } from '../../kv/snapshot/snapshot-reader.ts';
import { encodeSnapshot } from '../../kv/snapshot/snapshot-writer.ts';
import type { StateView } from '../../kv/store-state.ts';
import { noSubjects, withRestoredAccess } from '../../kv/subjects.ts';
import { markRestored } from '../../membership/restored-node.ts';
import { policyCopyPath } from '../../server/access/rule-files.ts';
import { accessToRestore } from '../../server/administration/backup-reader.ts';
import { withListed } from '../../server/administration/restored-credentials.ts';
import { checkDirectory } from '../../storage/check-access.ts';
import { exists, prepareDirectoryLikeParent, writeDataFile } from '../../storage/directory.ts';
import { diskError } from '../../storage/disk-error.ts';
import { rejectForeignData } from '../../storage/node-file.ts';
import { dataParts } from '../../storage/set-aside.ts';
import type { Storage } from '../../storage/storage.ts';
import { saveSnapshot } from '../replica-disk.ts';
import { readUnenforcedCrl } from '../unenforced-crl.ts';
import { withStorage } from './offline-data.ts';
import { type Recovery, writeOfflineAuditRecord } from './recover-data.ts';

/**
 * The first log position of a restored cluster. Index 1 is avoided because it marks a freshly bootstrapped node. If the
 * original cluster still listed this node as a member, the restore would look like an accidental bootstrap, and the
 * operator would be advised to discard the data.
 */
const start = { index: 2, term: 1 } as const;

type RestoredNode = Pick<NodeConfig, 'dataDir' | 'nodeName' | 'advertised' | 'security'>;

/** Rejects with ALREADY_EXISTS if a node has ever used the directory. Unrelated files are allowed. */
export async function rejectUsedDirectory({ dataDir, nodeName }: RestoredNode): Promise<void> {
  for (const part of dataParts) {
    const isThere = await exists(join(dataDir, part)).catch((error: unknown) => {
      throw diskError(dataDir, error);
    });
    if (isThere) throw notEmptyError(dataDir);
  }
  await rejectForeignData(dataDir, nodeName);
}

/** Plans a new single-node cluster from a verified backup, without writing anything. */
export async function planRestore(
  config: RestoredNode,
  data: AsyncIterable<Uint8Array>,
  withUsers = false,
): Promise<Recovery> {
  const { nodeName, advertised } = config;
  const listed = await readUnenforcedCrl(config);
  const { backup, clusterId } = await readBackup(data);
  const { byName, trust } = backup.subjects;
  const source = { clusterId, trust: withListed(trust, listed), subjects: [...byName.values()] };
  const access = accessToRestore(source, withUsers, clusterVersions.current, []);
  const subjects = withRestoredAccess(noSubjects, access);
  const self = {
    id: nodeName,
    address: formatHostPort(advertised.rpc),
    suffrage: 'voter',
  } as const;
  const cluster = { id: newClusterId(Math.random), version: clusterVersions.current };
  const configuration = { servers: [self] };
  return {
    cluster,
    snapshot: { ...start, configuration, configurationIndex: start.index, cluster },
    // Raise the revisions to avoid reusing any. The original cluster kept running after the backup, so its clients may
    // have seen revisions newer than the backup's.
    state: { ...raiseRevisions(backup, unixTimeMs()), cluster, subjects },
  };
}

/**
 * Loads the store state from a backup. This is a separate function so that the temporary reader and store go out of
 * scope and do not pin the keys in memory.
 */
async function readBackup(
  data: AsyncIterable<Uint8Array>,
): Promise<{ backup: StateView; clusterId: string }> {
  const reader = new SnapshotReader(start.index);
  for await (const piece of data) reader.push(piece);
  return { backup: reader.finish().state(), clusterId: reader.clusterId };
}

/** Initializes an empty data directory with the planned cluster. On failure, the directory is emptied again. */
export async function restoreData(
  { dataDir, nodeName, security }: RestoredNode,
  plan: Recovery,
  file: string,
): Promise<void> {
  await checkDirectory(dataDir);
  await checkPrivateDirectory(dataDir);
  await prepareDirectoryLikeParent(dataDir).catch((error: unknown) => {
    throw diskError(dataDir, error);
  });
  await withStorage(dataDir, nodeName, async ({ storage, firstStart }) => {
    if (!firstStart) throw notEmptyError(dataDir);
    try {
      await markRestored(dataDir, plan.cluster.id);
      // As at a start with TLS, so that an inherited MOKV_INSECURE cannot open the restored keys.
      const policy =
        security && (await readSmallFile(security.acl.policyFile).catch(ignoreMokvError));
      if (policy) await writeDataFile(policyCopyPath(dataDir), policy.bytes);
      await writeCluster(storage, plan);
    } catch (error) {
      for (const part of dataParts) await rm(join(dataDir, part), { recursive: true, force: true });
      // The usual hint is to start the node, which would create an empty cluster.
      throw withHint(
        diskError(dataDir, error),
        'nothing was restored; fix the cause, then run the command again',
      );
    }
    await writeOfflineAuditRecord(dataDir, {
      node: nodeName,
      cluster: plan.cluster.id,
      revision: plan.state.revision,
      method: 'data/Restore',
      object: {
        file,
        keys: plan.state.items.size,
        ...(plan.state.subjects.byName.size > 0 && { with_users: true }),
      },
    });
  });
}

/**
 * Writes the restored cluster's Raft state and snapshot. The term is written first because a node with a stored term
 * never bootstraps. A crash partway through therefore cannot lead the node to start a new, empty cluster.
 */
async function writeCluster(storage: Storage, { cluster, snapshot, state }: Recovery) {
  const hardState = { term: snapshot.term, votedFor: '', votedForAddress: '', cluster };
  await storage.write({ sequence: 1, entries: [], hardState });
  await saveSnapshot(storage, snapshot, encodeSnapshot(state));
  await storage.write({ sequence: 2, entries: [], resetTo: snapshot, hardState });
}

function notEmptyError(dataDir: string): MokvError {
  return new MokvError('ALREADY_EXISTS', `${dataDir} already contains node data`, {
    hint:
      'nothing was changed; stop the node and move its data directory elsewhere, ' +
      "or restore into the running cluster with 'mokv snapshot restore'",
  });
}
