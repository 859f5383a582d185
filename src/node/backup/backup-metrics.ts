import type { MetricFamily } from '../observability/metric-families.ts';
import type { Backups } from './backups.ts';

export function backupMetrics(everyMs: number, backups: Backups): MetricFamily[] {
  return [
    {
      name: 'mokv_backup_interval_seconds',
      help: 'The configured backup-every.',
      read: () => everyMs / 1000,
    },
    {
      name: 'mokv_backup_last_success_timestamp_seconds',
      help: 'When the newest backup of any node began, as far as this node knows; 0: there is none.',
      read: () => (backups.record.newest?.timeMs ?? 0) / 1000,
    },
    {
      name: 'mokv_backup_last_attempt_failed',
      help: '1 if the last backup of this node or its command failed, until it succeeds or a later period has its backup.',
      read: () => Number(backups.record.failure !== undefined),
    },
    {
      name: 'mokv_backup_size_bytes',
      help: 'Size of the newest backup that this node has saved; 0: there is none.',
      read: () => backups.record.saved?.bytes ?? 0,
    },
    {
      name: 'mokv_backup_duration_seconds',
      help: 'Time that this node took to save and verify its newest backup; 0: there is none.',
      read: () => (backups.record.saved?.durationMs ?? 0) / 1000,
    },
  ];
}
