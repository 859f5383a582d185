import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { exists, writeDataFile } from './directory.ts';
import { diskError } from './disk-error.ts';

/**
 * Records whether the node was last started with hold-version, for the commands that change its files. They often run
 * under sudo, without the service's variables. Older releases ignore the file.
 * @returns whether this ends a hold
 */
export async function recordHold(dataDir: string, holdsVersion: boolean): Promise<boolean> {
  if (holdsVersion === (await wasHeld(dataDir))) return false;
  const path = markerPath(dataDir);
  await (holdsVersion ? writeDataFile(path, '') : rm(path)).catch((error: unknown) => {
    throw diskError(path, error);
  });
  return !holdsVersion;
}

/** An unusable directory counts as not held here. The caller's own checks report it. */
export function wasHeld(dataDir: string): Promise<boolean> {
  return exists(markerPath(dataDir)).catch(() => false);
}

function markerPath(dataDir: string): string {
  return join(dataDir, 'hold-version');
}
