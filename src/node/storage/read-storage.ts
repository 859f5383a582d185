import { access, constants, mkdtemp, readdir, rm, stat, symlink } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { errnoCodeOf, rethrowFileError } from '../../shared/files/file-error.ts';
import { cloneOrCopy } from '../../shared/files/replace-files.ts';
import {
  createTemporaryDirectory,
  rethrowTemporaryError,
} from '../../shared/files/temporary-directory.ts';
import type { DurableState } from '../raft/persistence.ts';
import { exists } from './directory.ts';
import { corrupt, diskError } from './disk-error.ts';
import { unfinishedPrefix } from './first-start.ts';
import { readMark } from './high-water-mark.ts';
import { inUseError, openLogDatabase } from './log-database.ts';
import { checkNodeFile, wrongNodeError } from './node-file.ts';
import { checkMark, pathsIn, reconcileLogWithSnapshot } from './open-storage.ts';
import { readLog } from './read-log.ts';
import { chooseSnapshot, SnapshotDirectory } from './snapshot-directory.ts';
import type { SnapshotSource } from './storage.ts';
import { verifyTables } from './verify-tables.ts';

/**
 * Passes `use` the state that `openStorage` would find in an initialized data directory, and throws the same errors. It
 * changes nothing there: LevelDB writes whenever it opens, so it gets a copy of its own files. It does not
 * detect a node in the same process, because fcntl locks only exclude other processes.
 */
export async function readStorage<Result>(
  dir: string,
  nodeId: string,
  use: (durable: DurableState, snapshots: SnapshotSource) => Promise<Result>,
): Promise<Result> {
  const paths = pathsIn(dir);
  const copies: string[] = [];
  const copyTo = async (created: Promise<string>): Promise<string> => {
    const copy = await created;
    copies.push(copy);
    await copyDatabase(paths.log, copy);
    return copy;
  };
  const read = async (): Promise<Result> => {
    await verifyTables(paths.log);
    // Without room in TMPDIR, a writable data directory will do. Startup removes the copy after a crash.
    const copy = await copyTo(createTemporaryDirectory('mokv-log-')).catch((error: unknown) =>
      copyTo(mkdtemp(join(dir, unfinishedPrefix))).catch(() => Promise.reject(error)),
    );
    await using database = await openLogDatabase(paths.log, { createIfMissing: false, copy });
    const found = await readLog(database, paths.log);
    const { head } = found;
    if (head.nodeId !== nodeId) throw wrongNodeError(paths.log, { owner: head.nodeId, nodeId });
    checkMark(paths, head, await readMark(paths.highWater));
    const snapshots = await SnapshotDirectory.list(paths.snapshots);
    const { snapshot } = await chooseSnapshot(snapshots, head.base.index);
    const { entries, reset } = reconcileLogWithSnapshot(paths, found, snapshot);
    return await use(
      { hardState: (reset ?? head).hardState, snapshot, entries, commitIndex: head.commitIndex },
      {
        snapshotSize: (meta) => snapshots.sizeOf(meta),
        readSnapshot: (meta) => snapshots.read(meta),
      },
    );
  };
  try {
    await checkNodeFile(paths.node, nodeId);
    if (!(await exists(paths.log))) throw corrupt(paths.log, 'the Raft log is missing');
    const before = await describeFiles(paths.log);
    const reading = read();
    await Promise.allSettled([reading]);
    // If the lock could not be held, a node may have started meanwhile. That also explains any error.
    if ((await describeFiles(paths.log)) !== before) throw inUseError(paths.log);
    return await reading;
  } catch (error) {
    throw diskError(dir, error);
  } finally {
    for (const copy of copies) await rm(copy, { recursive: true, force: true });
  }
}

/** The result changes when a node starts or writes. Omits LevelDB's LOG files, which a locked-out node also rotates. */
async function describeFiles(log: string): Promise<string> {
  const lines: string[] = [];
  for (const name of (await readdir(log)).filter((one) => !one.startsWith('LOG')).sort()) {
    const found = await stat(join(log, name)).catch(() => undefined);
    lines.push(`${name} ${found?.size} ${found?.mtimeMs}`);
  }
  return lines.join('\n');
}

/** The copy shares the original's lock if it can, which keeps a node from starting and does not modify the file. */
async function copyDatabase(log: string, copy: string): Promise<void> {
  const lock = join(log, 'LOCK');
  const denial = await access(lock, constants.W_OK).catch(errnoCodeOf);
  if (denial === undefined) await symlink(resolve(lock), join(copy, 'LOCK'));
  else if (denial !== 'ENOENT' && (await isLocked(lock))) throw inUseError(log);
  for (const name of await readdir(log)) {
    if (/^(CURRENT|MANIFEST-\d+|\d+\.(log|ldb))$/.test(name))
      await cloneOrCopy(join(log, name), join(copy, name)).catch((error: unknown) =>
        errnoCodeOf(error) === 'ENOSPC'
          ? rethrowTemporaryError(copy)(error)
          : rethrowFileError(`copy ${join(log, name)} to`, copy)(error),
      );
  }
}

/**
 * Tests for LevelDB's fcntl lock without write access. Node.js has no fcntl, but SQLite takes a read lock to query a
 * file, and accepts an empty one.
 */
async function isLocked(path: string): Promise<boolean> {
  // Unlike SQLite's error, this one names the file and the cause.
  await access(path, constants.R_OK).catch(rethrowFileError('read', path));
  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
  using database = new DatabaseSync(path, { readOnly: true });
  try {
    database.exec('PRAGMA schema_version');
    return false;
  } catch (error) {
    return Error.isError(error) && 'errcode' in error && error.errcode === 5; // SQLITE_BUSY
  }
}
