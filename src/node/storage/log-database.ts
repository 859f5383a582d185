import { MokvError, messageOf } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { corrupt, diskError } from './disk-error.ts';
import type { LevelDatabase } from './level-database.ts';

export type LogDatabase = LevelDatabase;

/**
 * Opens the LevelDB in `path`. It is locked for this process until it is closed. `createIfMissing`
 * is only for a path that never held a log: elsewhere it would silently replace a damaged log by an
 * empty one.
 */
export async function openLogDatabase(
  path: string,
  { createIfMissing }: { createIfMissing: boolean },
): Promise<LogDatabase> {
  const { LevelDatabase } = await loadLevelDb();
  const database = new LevelDatabase(path, createIfMissing);
  try {
    await database.open();
  } catch (error) {
    throw openError(path, error);
  }
  return database;
}

/** The package classic-level is native code, and so the only one that is not in the bundle. */
export async function loadLevelDb(): Promise<typeof import('./level-database.ts')> {
  try {
    return await import('./level-database.ts');
  } catch (error) {
    throw error instanceof MokvError ? error : missingLevelDb(error);
  }
}

function missingLevelDb(cause: unknown): MokvError {
  if (!String(errnoCodeOf(cause)).endsWith('MODULE_NOT_FOUND')) {
    const [reason] = messageOf(cause).split('\n');
    return new MokvError('CONFIG', `LevelDB is not built for this platform: ${reason}`, {
      hint: "run 'npx node-gyp rebuild' in node_modules/classic-level of the package mokv",
      cause,
    });
  }
  const message = 'a node needs the package classic-level: npm install classic-level';
  return new MokvError('CONFIG', message, { cause });
}

function openError(path: string, error: unknown): MokvError {
  const reason = error instanceof Error && error.cause !== undefined ? error.cause : error;
  const code = errnoCodeOf(reason);
  if (code === 'LEVEL_LOCKED') return inUse(path, reason);
  const text = messageOf(reason);
  if (code === 'LEVEL_IO_ERROR' && !/No such file|not a directory/i.test(text)) {
    return diskError(path, reason);
  }
  return corrupt(path, `LevelDB cannot open the log: ${text.replaceAll(/\s+/g, ' ')}`, reason);
}

function inUse(path: string, cause: unknown): MokvError {
  return new MokvError('CONFIG', `${path}: another mokv is running on this data directory`, {
    hint: 'stop it, or give this node a data-dir of its own',
    cause,
  });
}
