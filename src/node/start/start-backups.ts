import { backupMetrics } from '../backup/backup-metrics.ts';
import { readRecord } from '../backup/backup-record.ts';
import { Backups } from '../backup/backups.ts';
import { watchRestoredNode } from '../membership/restored-node.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import type { NodeParts } from './node-parts.ts';

/** Loads the saved backup state so that status and metrics report it immediately. Undefined without backup-dir. */
export async function openBackups(parts: NodeParts): Promise<Backups | undefined> {
  const { backup: settings, dataDir } = parts.config;
  if (settings === undefined) return undefined;
  const backups = new Backups({ ...parts, settings, dataDir, record: await readRecord(dataDir) });
  parts.metrics.register(backupMetrics(settings.everyMs, backups));
  return backups;
}

/**
 * Starts the backup schedule and, on a node restored from a backup, the check for a conflicting cluster. Both need
 * gossip.
 */
export async function startBackups(
  shutdown: Shutdown,
  backups: Backups | undefined,
  { config, replica, gossip: pool, onFailure }: NodeParts,
): Promise<void> {
  backups?.start(pool);
  shutdown.addWriter(() => backups?.close());
  const view = { raft: () => replica.status(), members: () => pool.members() };
  shutdown.add(await watchRestoredNode({ config, ...view, onFailure }));
}
