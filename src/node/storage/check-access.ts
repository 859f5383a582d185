import { access, constants, readdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { errnoCodeOf, fileErrorOf } from '../../shared/files/file-error.ts';
import { exists, refuseForeignLink } from './directory.ts';
import { corrupt, isMissing } from './disk-error.ts';
import { loadLevelDb } from './log-database.ts';
import { nodeFileIn } from './node-file.ts';
import { segmentNumberOf } from './segments.ts';

const { R_OK, W_OK, X_OK } = constants;

/**
 * Rejects if this process could not open the data directory, as far as that shows without its lock. It changes nothing,
 * and works beside a running node.
 */
export async function checkDataDirectory(dir: string): Promise<void> {
  await loadLevelDb();
  if (!(await checkDirectory(dir))) return;
  await refuseForeignLink(dir);
  const log = join(dir, 'log');
  const isKnown = await exists(nodeFileIn(dir));
  if (await checkDirectory(log)) {
    // A start by root leaves files that the user of the service cannot open.
    for (const name of await readdir(log)) {
      const isWritten = name === 'LOCK' || segmentNumberOf(name) !== undefined;
      await checkRights(join(log, name), isWritten ? R_OK | W_OK : R_OK);
    }
  } else if (isKnown) throw corrupt(log, 'the log of this node is gone');
  await checkDirectory(join(dir, 'snapshots'));
  await checkRights(join(dir, 'high-water'), R_OK | W_OK);
  await checkRights(join(dir, 'gossip.snapshot'), R_OK);
}

/**
 * Resolves with whether the directory exists. Rejects with CONFIG or FILE_PERMISSION unless this process may write in
 * it, or may make it.
 */
export async function checkDirectory(path: string): Promise<boolean> {
  let nearest = path;
  while (!(await exists(nearest).catch((error: unknown) => refuse(error, path)))) {
    nearest = dirname(nearest);
  }
  const found = await stat(nearest).catch((error: unknown) => refuse(error, nearest));
  if (!found.isDirectory()) {
    throw new MokvError('CONFIG', `${nearest} is not a directory`, {
      hint: 'name a directory, or a place where one can be made',
    });
  }
  const rights = nearest === path ? R_OK | W_OK | X_OK : W_OK | X_OK;
  await access(nearest, rights).catch((error: unknown) => refuse(error, path));
  return nearest === path;
}

/** Rejects with the error of the system unless this process may append to the file, or may create it. */
export async function checkAppending(path: string): Promise<void> {
  if (!(await exists(path))) return access(`${dirname(path)}/`, W_OK | X_OK);
  const isDirectory = await stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );
  if (isDirectory) throw Object.assign(new Error(`${path} is a directory`), { code: 'EISDIR' });
  // A link to a file that is not there yet passes.
  await access(path, W_OK).catch((error: unknown) => {
    if (!isMissing(error)) throw error;
  });
}

/** A missing file passes: it is made later, or a running node has just removed it. */
async function checkRights(path: string, rights: number): Promise<void> {
  await access(path, rights).catch((error: unknown) => isMissing(error) || refuse(error, path));
}

function refuse(cause: unknown, path: string): never {
  const error = fileErrorOf(cause, 'write to', path);
  if (error.code !== 'FILE_PERMISSION') throw error;
  if (errnoCodeOf(cause) === 'EROFS') {
    throw new MokvError(error.code, `cannot write to ${path}: the file system is read-only`, {
      hint: 'mount a volume there; in a unit of systemd, name it in ReadWritePaths',
      cause,
    });
  }
  const user = process.getuid?.();
  throw new MokvError(error.code, error.message, {
    hint: `give it to user ${user}, who runs mokv; this shows whose it is: namei -l ${path}`,
    cause,
  });
}
