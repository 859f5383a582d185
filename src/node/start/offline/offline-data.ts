import { resolve } from 'node:path';
import type { ClusterIdentity } from '../../../shared/cluster/cluster-identity.ts';
import { MokvError } from '../../../shared/errors.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import type { Store } from '../../kv/store.ts';
import { type Entry, entryTypes } from '../../raft/entry.ts';
import type { Server } from '../../raft/membership/configuration.ts';
import type { DurableState } from '../../raft/persistence.ts';
import { preserveOwner } from '../../storage/directory.ts';
import { readDataOwner } from '../../storage/node-file.ts';
import { type OpenedStorage, openStorage } from '../../storage/open-storage.ts';
import { readStorage } from '../../storage/read-storage.ts';
import { type LoadProgress, loadStore, serversOf } from '../replica-disk.ts';

export interface DataLocation {
  readonly dataDir: string;
  /** The node that the data directory must belong to, or undefined to accept any node's data. */
  readonly nodeName: string | undefined;
}

/** The on-disk state of a stopped node, with all log entries applied, including uncommitted ones. */
export interface DiskContents {
  readonly nodeId: string;
  readonly store: Store;
  readonly durable: DurableState;
  readonly cluster: ClusterIdentity | undefined;
  readonly servers: readonly Server[];
  /** The last log entry. The most up-to-date disk in a cluster has the highest term, then the highest index. */
  readonly last: LogPosition;
  /** The highest index that the node knew to be committed. Later entries may or may not be. */
  readonly commitIndex: number;
}

export interface OfflineData extends DiskContents {
  readonly dataDir: string;
}

type LogPosition = Pick<Entry, 'index' | 'term'>;

/**
 * Reads a data directory with the same checks as node startup, without changing it. Rejects with CONFIG if it is empty,
 * in use or owned by another node, and if openStorage would find a fault in the data.
 */
export async function readOfflineData(
  location: DataLocation,
  onProgress: (progress: LoadProgress) => void,
): Promise<OfflineData> {
  const dataDir = resolve(location.dataDir);
  const owner = await readDataOwner(dataDir);
  if (owner === undefined) throw noDataError(dataDir);
  const nodeId = location.nodeName ?? owner;
  return readStorage(dataDir, nodeId, async (durable, snapshots) => {
    if (lastLogPosition(durable).index === 0) throw noDataError(dataDir);
    const store = await loadStore(snapshots, durable.snapshot, onProgress);
    return { dataDir, ...replayLog(nodeId, durable, store) };
  }).catch(rethrowInUse(dataDir));
}

/** Applies all log entries to a store that has already been loaded from the snapshot. */
export function replayLog(nodeId: string, durable: DurableState, store: Store): DiskContents {
  for (const entry of durable.entries) {
    if (entry.index > store.appliedIndex) applyEntry(store, entry);
  }
  const servers = serversOf(durable);
  const cluster = store.cluster ?? bootstrapIdentity(durable, servers);
  const commitIndex = Math.max(durable.commitIndex ?? 0, durable.snapshot?.index ?? 0);
  return { nodeId, cluster, servers, last: lastLogPosition(durable), commitIndex, store, durable };
}

/** Opens a data directory exclusively. Rejects with CONFIG if a node is using it, and whenever openStorage would. */
export function withStorage<Result>(
  dir: string,
  nodeId: string,
  use: (opened: OpenedStorage) => Promise<Result>,
): Promise<Result> {
  return preserveOwner(dir, async () => {
    const opened = await openIfNotInUse(dir, nodeId);
    try {
      return await use(opened);
    } finally {
      await opened.storage.close();
    }
  });
}

function openIfNotInUse(dir: string, nodeId: string): Promise<OpenedStorage> {
  const onFailure = (): void => undefined; // ignored: the failing storage call also rejects
  return openStorage({ dir, nodeId, onFailure }).catch(rethrowInUse(dir));
}

function rethrowInUse(dir: string): (error: unknown) => never {
  return (error) => {
    if (!isInUseError(error)) throw error;
    throw new MokvError('CONFIG', `${dir} is in use by a running node`, {
      hint: "stop the node first, or query it with 'mokv status' or 'mokv snapshot save'; another 'mokv data' command also locks the directory",
      cause: error,
    });
  };
}

/** Whether `withStorage` failed because a node is using the directory. */
export function isInUseError(error: unknown): boolean {
  return (
    error instanceof MokvError &&
    (errnoCodeOf(error.cause) === 'LEVEL_LOCKED' || isInUseError(error.cause))
  );
}

export function lastLogPosition({ entries, snapshot }: DurableState): LogPosition {
  const { index, term } = entries.at(-1) ?? snapshot ?? { index: 0, term: 0 };
  return { index, term };
}

/**
 * Returns the identity of a newly bootstrapped cluster. The first node keeps the identity in its Raft hard state until
 * it is written to the log. That copy is valid only while the node is the sole member.
 */
function bootstrapIdentity(
  { hardState }: DurableState,
  servers: readonly Server[],
): ClusterIdentity | undefined {
  return servers.length > 1 ? undefined : hardState.cluster;
}

function applyEntry(store: Store, entry: Entry): void {
  if (entry.type === entryTypes.command) store.apply(entry);
  else if (entry.type === entryTypes.cluster) store.applyCluster(entry);
  else store.advanceTo(entry.index);
}

function noDataError(dataDir: string): MokvError {
  return new MokvError('CONFIG', `${dataDir} contains no cluster data`, {
    hint: "pass the node's data directory with --data-dir; 'mokv serve --check-config' shows the path",
  });
}
