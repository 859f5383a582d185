import type { Shutdown } from '../../shared/shutdown.ts';
import { registerBackupMetrics } from '../backup/backup-metrics.ts';
import { readRecord } from '../backup/backup-record.ts';
import { type BackupPool, Backups, type BackupsOptions } from '../backup/backups.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { watchRestoredNode } from '../membership/restored-node.ts';
import type { Metrics } from '../observability/metrics.ts';
import type { Replica } from '../replica/replica.ts';

interface OpenBackupsOptions extends Omit<BackupsOptions, 'settings' | 'dataDir' | 'record'> {
  readonly config: NodeConfig;
  readonly metrics: Metrics;
}

/** Loads what the last run knew of backups, so that status and metrics have it at once. Undefined without backup-dir. */
export async function openBackups(options: OpenBackupsOptions): Promise<Backups | undefined> {
  const { backup: settings, dataDir } = options.config;
  if (settings === undefined) return undefined;
  const backups = new Backups({ ...options, settings, dataDir, record: await readRecord(dataDir) });
  registerBackupMetrics(options.metrics.registry, settings.everyMs, () => backups.record);
  return backups;
}

interface StartBackupsOptions {
  readonly config: NodeConfig;
  readonly replica: Replica;
  readonly pool: BackupPool;
  onFailure(error: unknown): void;
}

/** Starts what needs the gossip pool: the schedule of backups, and the guard of a node that was restored from one. */
export async function startBackups(
  shutdown: Shutdown,
  backups: Backups | undefined,
  { config, replica, pool, onFailure }: StartBackupsOptions,
): Promise<void> {
  backups?.start(pool);
  shutdown.addWriter(() => backups?.close());
  const view = { raft: () => replica.status(), members: () => pool.members() };
  shutdown.add(await watchRestoredNode({ config, ...view, onFailure }));
}
