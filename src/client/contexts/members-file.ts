import { randomUUID } from 'node:crypto';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isClusterId } from '../../shared/cluster/cluster-identity.ts';
import { sha256Of } from '../../shared/sha256.ts';
import { readContextText } from './context-file.ts';
import type { SavedContext } from './parse-contexts.ts';

/** A cluster's ID and its members' client addresses. */
export interface Members {
  readonly cluster: string;
  readonly addresses: readonly string[];
}

export const membersFilePattern = /^members-[0-9a-f]{16}\.json$/;

/**
 * Returns the file in which a context remembers its members. It is separate from the contexts file, which rejects
 * unknown fields. The name depends on the endpoints and the pinned ID, so a context keeps its members when it is
 * renamed or gets new credentials, but not when it is pointed at another cluster.
 */
export function membersPath(contextsPath: string, { endpoints, cluster }: SavedContext): string {
  const hash = sha256Of(`${endpoints} ${cluster}`);
  return join(dirname(contextsPath), `members-${hash.slice(0, 16)}.json`);
}

export function readMembers(path: string): Members | undefined {
  try {
    const { cluster, addresses }: Members = JSON.parse(readContextText(path) ?? '');
    return isClusterId(cluster) ? { cluster, addresses: addresses.map(String) } : undefined;
  } catch {
    return undefined; // The file is missing, corrupt or not private. The next write replaces it.
  }
}

/** Replaces the file atomically if it differs. Synchronous, because a command exits as soon as it has its result. */
export function writeMembers(path: string, members: Members): void {
  const text = JSON.stringify(members);
  if (text === JSON.stringify(readMembers(path))) return;
  const temporary = `${path}.${randomUUID()}.tmp`;
  try {
    try {
      writeFileSync(temporary, text, { mode: 0o600 });
      renameSync(temporary, path);
    } finally {
      rmSync(temporary, { force: true });
    }
  } catch {
    // The directory is read-only or full. The context still works through its endpoints.
  }
}
