import { isDeepStrictEqual } from 'node:util';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { corrupt, diskError } from './disk-error.ts';
import type { LevelDatabase } from './level-database.ts';
import { headKey } from './log-records.ts';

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
  const database = new LevelDatabase(path, createIfMissing, limits.logFileBytes);
  try {
    await database.open();
  } catch (error) {
    throw openError(path, error);
  }
  return database;
}

/**
 * LevelDB keeps each table that was read mapped into the process, although a node never reads it
 * again. Only closing ends that. Another process can take the lock in that moment, and then this
 * one gives way.
 */
export async function unmapTables(database: LogDatabase): Promise<void> {
  const head = await database.get(headKey);
  await database.close();
  try {
    await database.open();
  } catch (error) {
    throw openError(database.location, error);
  }
  if (!isDeepStrictEqual(await database.get(headKey), head)) throw inUse(database.location);
}

/**
 * The package classic-level is the only one that is not in the bundle, because clients do not need
 * it.
 */
export async function loadLevelDb(): Promise<typeof import('./level-database.ts')> {
  try {
    return await import('./level-database.ts');
  } catch (error) {
    throw error instanceof MokvError ? error : missingLevelDb(error);
  }
}

function missingLevelDb(cause: unknown): MokvError {
  const message = 'a node needs the package classic-level: npm install classic-level';
  return new MokvError('CONFIG', message, { cause });
}

export const limits = {
  /**
   * LevelDB's write buffer, and about the length at which it starts another log file. Four times
   * the default, so that it changes files and compacts a quarter as often.
   */
  logFileBytes: 16 * 1024 * 1024,
} as const;

function openError(path: string, error: unknown): MokvError {
  const reason = error instanceof Error && error.cause !== undefined ? error.cause : error;
  const code = reason instanceof Error && 'code' in reason ? reason.code : undefined;
  if (code === 'LEVEL_LOCKED') return inUse(path, reason);
  const text = messageOf(reason);
  if (code === 'LEVEL_IO_ERROR' && !/No such file|not a directory/i.test(text)) {
    return diskError(path, reason);
  }
  return corrupt(path, `LevelDB cannot open the log: ${text.replaceAll(/\s+/g, ' ')}`, reason);
}

function inUse(path: string, cause?: unknown): MokvError {
  return new MokvError('CONFIG', `${path}: another mokv is running on this data directory`, {
    hint: 'stop it, or give this node a data-dir of its own',
    cause,
  });
}
