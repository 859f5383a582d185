import type { MetricFamily } from '../../observability/metric-families.ts';
import type { Backups } from './backups.ts';
import type { CoverageRecorder } from './coverage-recorder.ts';

export function backupMetrics(everyMs: number, backups: Backups): MetricFamily[] {
  return [
    {
      name: 'mokv_backup_interval_seconds',
      help: 'Configured backup interval (backup-every).',
      read: () => everyMs / 1000,
    },
    {
      name: 'mokv_backup_last_success_timestamp_seconds',
      help: 'Start time of the latest cluster backup known to this node, or 0 if none.',
      read: () => (backups.record.newest?.timeMs ?? 0) / 1000,
    },
    {
      name: 'mokv_backup_last_attempt_failed',
      help: '1 if the last backup or backup-command on this node failed. Resets on success, or when the cluster has a backup for a later interval.',
      read: () => Number(backups.record.failure !== undefined),
    },
    {
      name: 'mokv_backup_size_bytes',
      help: 'Size of the latest backup saved by this node, or 0 if none.',
      read: () => backups.record.saved?.bytes ?? 0,
    },
    {
      name: 'mokv_backup_duration_seconds',
      help: 'Time this node took to save and verify its latest backup, or 0 if none.',
      read: () => (backups.record.saved?.durationMs ?? 0) / 1000,
    },
  ];
}

export function coverageMetric(recorder: CoverageRecorder): MetricFamily {
  return {
    name: 'mokv_backup_members',
    help: 'Running members that have backup-dir. Absent unless the cluster expects scheduled backups.',
    read: () => recorder.runningMembers,
  };
}
