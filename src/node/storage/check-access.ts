import { access, constants, readdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { errnoCodeOf, toFileError } from '../../shared/files/file-error.ts';
import { checkPrivateDirectory } from '../../shared/files/private-mode.ts';
import { exists, rejectForeignLink } from './directory.ts';
import { corrupt, isMissing } from './disk-error.ts';
import { loadLevelDb } from './log-database.ts';
import { nodeFileIn } from './node-file.ts';
import { segmentNumberOf } from './segments.ts';

const { R_OK, W_OK, X_OK } = constants;

/**
 * Checks that this process could open the data directory, as far as possible without locking it, and that a new one
 * would be private. Safe to run while a node is using the directory.
 */
export async function checkDataDirectory(dir: string): Promise<void> {
  await loadLevelDb();
  if (!(await checkDirectory(dir))) return checkPrivateDirectory(dir);
  await rejectForeignLink(dir);
  const log = join(dir, 'log');
  const isKnown = await exists(nodeFileIn(dir));
  if (!isKnown) await checkPrivateDirectory(dir);
  if (await checkDirectory(log)) {
    // Running the node as root leaves files that the service user cannot open.
    for (const name of await readdir(log)) {
      const isWritten = name === 'LOCK' || segmentNumberOf(name) !== undefined;
      await checkPermissions(join(log, name), isWritten ? R_OK | W_OK : R_OK);
    }
  } else if (isKnown) throw corrupt(log, 'the Raft log is missing');
  await checkDirectory(join(dir, 'snapshots'));
  await checkPermissions(join(dir, 'high-water'), R_OK | W_OK);
  await checkPermissions(join(dir, 'gossip.snapshot'), R_OK);
}

/**
 * Resolves to whether the directory exists. Rejects with CONFIG or FILE_PERMISSION if this process cannot write to it
 * or create it.
 */
export async function checkDirectory(path: string): Promise<boolean> {
  let nearest = path;
  while (!(await exists(nearest).catch((error: unknown) => throwAccessError(error, path)))) {
    nearest = dirname(nearest);
  }
  const found = await stat(nearest).catch((error: unknown) => throwAccessError(error, nearest));
  if (!found.isDirectory()) {
    throw new MokvError('CONFIG', `${nearest} is not a directory`, {
      hint: 'specify an existing directory, or a path where one can be created',
    });
  }
  const mode = nearest === path ? R_OK | W_OK | X_OK : W_OK | X_OK;
  await access(nearest, mode).catch((error: unknown) => throwAccessError(error, path));
  return nearest === path;
}

/** Rejects with the system error if this process cannot append to the file or create it. */
export async function checkAppending(path: string): Promise<void> {
  if (!(await exists(path))) return access(`${dirname(path)}/`, W_OK | X_OK);
  const isDirectory = await stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );
  if (isDirectory) throw Object.assign(new Error(`${path} is a directory`), { code: 'EISDIR' });
  // Ignore a not-found error: it means that the path is a dangling symlink, whose target is created on open.
  await access(path, W_OK).catch((error: unknown) => {
    if (!isMissing(error)) throw error;
  });
}

/** A missing file is accepted: it will be created later, or a running node has just removed it. */
async function checkPermissions(path: string, mode: number): Promise<void> {
  await access(path, mode).catch(
    (error: unknown) => isMissing(error) || throwAccessError(error, path),
  );
}

function throwAccessError(cause: unknown, path: string): never {
  const error = toFileError(cause, 'write to', path);
  if (error.code !== 'FILE_PERMISSION') throw error;
  if (errnoCodeOf(cause) === 'EROFS') {
    throw new MokvError(error.code, `cannot write to ${path}: the file system is read-only`, {
      hint: 'mount a writable volume at that path; under systemd, add the path to ReadWritePaths',
      cause,
    });
  }
  const user = process.getuid?.();
  throw new MokvError(error.code, error.message, {
    hint: `change its owner to UID ${user}, which runs mokv; to see the current owner, run: namei -l ${path}`,
    cause,
  });
}
