import { readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import type { MokvError } from '../../shared/errors.ts';
import { syncPath } from '../../shared/files/replace-files.ts';
import type { Entry, SnapshotMeta } from '../raft/entry.ts';
import { type DurableState, type HardState, inTerm } from '../raft/persistence.ts';
import { exists, prepareDirectory } from './directory.ts';
import { corrupt, diskError, FailureLatch, type StorageFailure } from './disk-error.ts';
import {
  createLog,
  finishFirstStart,
  firstGeneration,
  removeUnfinishedLogs,
} from './first-start.ts';
import { HighWaterMark, type Mark } from './high-water-mark.ts';
import { openLogDatabase } from './log-database.ts';
import type { Head } from './log-records.ts';
import { LogStore, markOf } from './log-store.ts';
import { checkNodeFile, DirectoryFormat, nodeFileIn, wrongNodeError } from './node-file.ts';
import { type LoadedLog, readLog } from './read-log.ts';
import { Segments, segmentNumberOf } from './segments.ts';
import { chooseSnapshot, SnapshotDirectory } from './snapshot-directory.ts';
import { Storage } from './storage.ts';
import { verifyTables } from './verify-tables.ts';

export interface StorageOptions {
  readonly dir: string;
  readonly nodeId: string;
  /** Called once when the storage fails permanently. The node must stop. */
  readonly onFailure: (error: StorageFailure) => void;
  /** Overrides the segment size for the simulator, whose short logs would never fill a default segment. */
  readonly segmentBytes?: number;
}

export interface OpenedStorage {
  readonly storage: Storage;
  readonly durable: DurableState;
  /** Whether the directory is new: no vote or log entry has ever been written to it. */
  readonly firstStart: boolean;
  /** Errors for corrupt snapshots that were skipped because the log covers them. Reported to the operator. */
  readonly repairs: readonly MokvError[];
}

/**
 * Opens and verifies the data directory. A failure leaves the data intact. Throws CONFIG if the directory is in use or
 * belongs to another node or a newer mokv, CORRUPT if data is missing or corrupt, DISK, or FILE_PERMISSION.
 *
 * The first start creates the log, the high-water mark and node.json, in that order, syncing each before the next. A
 * crash in between leaves a usable directory, and a node.json without a log always indicates corruption.
 */
export async function openStorage(options: StorageOptions): Promise<OpenedStorage> {
  const dir = resolve(options.dir);
  const context: OpenContext = { ...options, paths: pathsIn(dir), opened: [] };
  try {
    return await openChecked(context);
  } catch (error) {
    for (const resource of context.opened.reverse()) await resource.close();
    throw diskError(dir, error);
  }
}

/** The number of bytes `openStorage` will load into memory. Skips unreadable files, which `openStorage` reports. */
export async function segmentBytesIn(dir: string): Promise<number> {
  const { log } = pathsIn(dir);
  let bytes = 0;
  for (const name of await readdir(log).catch(() => [])) {
    if (segmentNumberOf(name) === undefined) continue;
    bytes += (await stat(join(log, name)).catch(() => undefined))?.size ?? 0;
  }
  return bytes;
}

export interface Paths {
  readonly dir: string;
  readonly node: string;
  readonly log: string;
  readonly highWater: string;
  readonly snapshots: string;
}

interface OpenContext extends StorageOptions {
  readonly paths: Paths;
  /** Resources to close, in reverse order, when a check fails. */
  readonly opened: { close(): Promise<void> }[];
}

export function pathsIn(dir: string): Paths {
  return {
    dir,
    node: nodeFileIn(dir),
    log: join(dir, 'log'),
    highWater: join(dir, 'high-water'),
    snapshots: join(dir, 'snapshots'),
  };
}

async function openChecked(context: OpenContext): Promise<OpenedStorage> {
  const { paths, opened } = context;
  const failure = new FailureLatch(context.onFailure);
  await prepareLog(context);
  await verifyTables(paths.log);
  // Opening LevelDB acquires its lock, which gives this process exclusive access to the directory.
  const database = await openLogDatabase(paths.log, { createIfMissing: false });
  opened.push(database);
  const found = await readLog(database, paths.log);
  const snapshots = await openSnapshots(context, found.head);
  const { highWaterMark, mark } = await HighWaterMark.open(paths.highWater, failure);
  opened.push(highWaterMark);
  checkMark(paths, found.head, mark);
  const { snapshot, corrupt } = await chooseSnapshot(snapshots, found.head.base.index);
  const segments = await Segments.open(paths.log, found.segments, failure, context.segmentBytes);
  opened.push(segments);
  const format = await DirectoryFormat.of(paths.node);
  // If log segment files exist, raise the directory's format version to the one that introduced them, even if node.json
  // records an older version.
  if (found.segments.length > 0) await format.raise(clusterVersions.segments);
  // Fsync the directories, in case the previous process was killed before it synced them.
  for (const path of [paths.log, paths.snapshots, paths.dir]) await syncPath(path);
  if (found.head.generation > mark.generation) highWaterMark.advance(markOf(found.head));
  const log = new LogStore({ database, segments, format, highWaterMark, found });
  const { entries, reset } = reconcileLogWithSnapshot(paths, found, snapshot);
  if (reset !== undefined) await log.apply({ ...reset, entries: [] });
  for (const { name } of corrupt) await snapshots.remove(name);
  // A crash may have interrupted these removals, and the files may have purged values.
  segments.removeUnused(found.log);
  await snapshots.removeBefore(log.baseIndex);
  await snapshots.removeTemporaryFiles();
  await removeUnfinishedLogs(paths.dir);
  return {
    storage: new Storage({ paths, log, snapshots, format, failure }),
    durable: { hardState: log.hardState, snapshot, entries, commitIndex: log.commitIndex },
    firstStart: found.head.generation === firstGeneration,
    repairs: corrupt.map(({ error }) => error),
  };
}

async function prepareLog({ paths, nodeId }: OpenContext): Promise<void> {
  await prepareDirectory(paths.dir);
  const known = await checkNodeFile(paths.node, nodeId);
  if (!(await exists(paths.log))) {
    if (known) throw corrupt(paths.log, 'the Raft log is missing');
    await createLog(paths.log, nodeId);
  }
}

async function openSnapshots(context: OpenContext, head: Head): Promise<SnapshotDirectory> {
  const { paths, nodeId } = context;
  if (head.nodeId !== nodeId) throw wrongNodeError(paths.log, { owner: head.nodeId, nodeId });
  const snapshots = await SnapshotDirectory.open(paths.snapshots);
  if (await checkNodeFile(paths.node, nodeId)) return snapshots;
  await finishFirstStart(paths, head, snapshots.names.length);
  return snapshots;
}

/**
 * Checks the log against the high-water mark. The log is written first, so it may be newer than the mark but never
 * older.
 */
export function checkMark({ log, highWater }: Paths, head: Head, mark: Mark): void {
  if (head.generation < mark.generation) {
    const problem = `acknowledged writes were lost: the log ends at index ${head.last.index} (write ${head.generation}), but ${highWater} records index ${mark.lastIndex} (write ${mark.generation})`;
    throw corrupt(log, problem);
  }
  if (head.generation > mark.generation) return;
  if (head.last.index !== mark.lastIndex || head.last.chain !== mark.chain) {
    throw corrupt(log, `the log does not match ${highWater}`);
  }
}

interface Reconciled {
  readonly entries: readonly Entry[];
  readonly reset?: { readonly hardState: HardState; readonly resetTo: SnapshotMeta };
}

/**
 * Returns the entries to start with. If the log does not match the snapshot, the node crashed right after installing
 * the snapshot. A snapshot is committed state, so the log must be reset to start after it (Raft paper §7),
 * as the interrupted write would have done.
 */
export function reconcileLogWithSnapshot(
  paths: Paths,
  found: LoadedLog,
  snapshot: SnapshotMeta | undefined,
): Reconciled {
  const { entries, head } = found;
  if (snapshot === undefined) return { entries };
  const { base, last } = found.log;
  const { index, term } = snapshot;
  if (index <= last.index && found.log.positionOf(index).term === term) return { entries };
  if (index === base.index) {
    const problem = `snapshot ${index}-${term} does not match the log, which expects term ${base.term} at that index`;
    throw corrupt(paths.snapshots, problem);
  }
  // If the snapshot's term is later than the stored term, adopt it with no vote. Voting in that term would already have
  // updated the stored term.
  const hardState = head.hardState.term >= term ? head.hardState : inTerm(head.hardState, term);
  return { entries: [], reset: { hardState, resetTo: snapshot } };
}
