import { messageOf } from '../../shared/errors.ts';
import { backupMetrics, coverageMetric } from '../maintenance/backup/backup-metrics.ts';
import { readRecord } from '../maintenance/backup/backup-record.ts';
import { Backups } from '../maintenance/backup/backups.ts';
import { CoverageRecorder } from '../maintenance/backup/coverage-recorder.ts';
import { watchRestoredNode } from '../membership/restored-node.ts';
import { reportReadableFiles } from '../observability/file-alarms.ts';
import { Interval, withoutOverlap } from '../runtime/interval.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import type { AccessWriter } from '../server/administration/access-writer.ts';
import type { NodeParts } from './node-parts.ts';

const limits = {
  /** How often the leader compares its record of the members that save backups with gossip. This does no I/O. */
  coveragePollMs: 1000,
} as const;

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
 * gossip. Also reports a data directory that cannot be kept private.
 */
export async function startBackups(
  shutdown: Shutdown,
  backups: Backups | undefined,
  { config, replica, gossip: pool, alarms, onFailure }: NodeParts,
): Promise<void> {
  await reportReadableFiles(alarms, config.dataDir);
  backups?.start(pool);
  shutdown.addWriter(() => backups?.close());
  const view = { raft: () => replica.status(), members: () => pool.members() };
  shutdown.add(await watchRestoredNode({ config, ...view, onFailure }));
}

/** Tracks which members save backups. Runs on every node, with or without backup-dir. */
export function startCoverageRecorder(
  shutdown: Shutdown,
  { node, gossip, metrics, log }: NodeParts,
  writer: Pick<AccessWriter, 'commit'>,
): CoverageRecorder {
  const recorder = new CoverageRecorder(node, gossip, writer);
  metrics.register([coverageMetric(recorder)]);
  const update = () =>
    recorder
      .update()
      .catch((error: unknown) =>
        log.debug({ reason: messageOf(error) }, 'backup members were not recorded'),
      );
  const timer = new Interval(withoutOverlap(update), limits.coveragePollMs).unref();
  shutdown.add(() => timer.close());
  return recorder;
}
