import { lstat, readdir, rmdir, unlink } from 'node:fs/promises';
import { join } from 'node:path';

const limits = {
  /** Age at which a copy counts as abandoned. Another `mokv run` may still be validating a newer one. */
  abandonedMs: 24 * 60 * 60 * 1000,
} as const;

/** An output is drafted as `.mokv-XXXXXX/draft`, and then staged as `.mokv-XXXXXX.NAME`. */
export const workspacePrefix = '.mokv-';
export const draftName = 'draft';

const copyPattern = /^\.mokv-[A-Za-z\d]{6}(?:\.(.+))?$/s;

/** Removes the drafts, and the staged copies of the output `outputName`, that killed processes left. Never rejects. */
export async function removeAbandonedCopies(directory: string, outputName: string): Promise<void> {
  for (const name of await readdir(directory).catch(() => [])) {
    const match = copyPattern.exec(name);
    if (match === null) continue;
    const path = join(directory, name);
    try {
      const found = await lstat(path);
      if (Date.now() - found.mtimeMs < limits.abandonedMs) continue;
      if (match[1] === outputName) await unlink(path);
      else if (match[1] === undefined && found.isDirectory()) await removeWorkspace(path);
    } catch {
      // The entry is not ours, or another process has removed it.
    }
  }
}

/** Requires a lone draft, because a user's directory such as `.mokv-backup` also matches the pattern. */
async function removeWorkspace(path: string): Promise<void> {
  if ((await readdir(path)).join('/') !== draftName) return;
  await unlink(join(path, draftName));
  await rmdir(path);
}
