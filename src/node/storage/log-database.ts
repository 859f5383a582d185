import { MokvError, messageOf } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { corrupt, diskError } from './disk-error.ts';
import type { LevelDatabase } from './level-database.ts';

export type LogDatabase = LevelDatabase;

/**
 * Opens and locks the LevelDB at `path`. Use `createIfMissing` only for a path that has never held a log, or a corrupt
 * log could be silently replaced with an empty one. With `copy`, it opens that directory instead, but errors name
 * `path`.
 */
export async function openLogDatabase(
  path: string,
  { createIfMissing, copy }: { createIfMissing: boolean; copy?: string },
): Promise<LogDatabase> {
  const { LevelDatabase } = await loadLevelDb();
  const database = new LevelDatabase(copy ?? path, createIfMissing);
  try {
    await database.open();
  } catch (error) {
    throw openError(path, error);
  }
  return database;
}

/** classic-level is a native module, so it is the only dependency that is not bundled. */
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
      hint: "run 'npx node-gyp rebuild' in the mokv package's node_modules/classic-level",
      cause,
    });
  }
  const message = 'running a node requires the classic-level package: npm install classic-level';
  return new MokvError('CONFIG', message, { cause });
}

function openError(path: string, error: unknown): MokvError {
  const reason = Error.isError(error) && error.cause !== undefined ? error.cause : error;
  const code = errnoCodeOf(reason);
  if (code === 'LEVEL_LOCKED') return inUseError(path, reason);
  const text = messageOf(reason);
  if (code === 'LEVEL_IO_ERROR' && !/No such file|not a directory/i.test(text)) {
    return diskError(path, reason);
  }
  return corrupt(path, `LevelDB cannot open the log: ${text.replaceAll(/\s+/g, ' ')}`, reason);
}

/** `isInUseError` recognizes it by the code of its cause. */
export function inUseError(
  path: string,
  cause: unknown = Object.assign(new Error('the log is locked'), { code: 'LEVEL_LOCKED' }),
): MokvError {
  return new MokvError('CONFIG', `${path}: another mokv is running on this data directory`, {
    hint: 'stop it, or use a different data-dir for this node',
    cause,
  });
}
