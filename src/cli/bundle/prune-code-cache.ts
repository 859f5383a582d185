import { lstatSync, readdirSync, rmdirSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { unixTimeMs } from '../../shared/time/unix-time.ts';

const limits = { unusedMs: 30 * 24 * 60 * 60 * 1000 } as const;

/** Matches the directories of `CodeCache`: NODE_VERSION-ARCH-ENGINE-UID. */
const directoryPattern = /^v\d+\.\d+\.\d+.*-\w+-[\da-f]+-(\d+)$/;

/** Matches bytecode files, and the temporary files of killed processes. */
const filePattern = /\.cjs$|^\d+\.tmp$/;

/**
 * Deletes the current user's bytecode that no version of mokv or Node.js has used recently. Needs no lock, because a
 * process that loses a file only compiles the script again.
 */
export function pruneCodeCache(root: string): void {
  const uid = `${process.getuid?.() ?? 0}`;
  attempt(() => {
    for (const entry of readdirSync(root, { withFileTypes: true })) {
      if (entry.isDirectory() && directoryPattern.exec(entry.name)?.[1] === uid)
        attempt(() => pruneDirectory(join(root, entry.name)));
    }
  });
}

function pruneDirectory(directory: string): void {
  const names = readdirSync(directory);
  const unused = names.filter((name) => filePattern.test(name) && isUnused(join(directory, name)));
  for (const name of unused) attempt(() => unlinkSync(join(directory, name)));
  // Leave a directory that was already empty, because another process may be about to write to it.
  if (unused.length > 0 && unused.length === names.length) rmdirSync(directory);
}

function isUnused(path: string): boolean {
  const found = lstatSync(path, { throwIfNoEntry: false });
  return found?.isFile() === true && unixTimeMs() - found.mtimeMs > limits.unusedMs;
}

function attempt(work: () => void): void {
  try {
    work();
  } catch {
    // The cache does not exist yet, is read-only, or was changed by another process.
  }
}
