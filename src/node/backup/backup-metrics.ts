import { Gauge, type Registry } from 'prom-client';
import type { BackupRecord } from './backup-record.ts';

export function registerBackupMetrics(
  registry: Registry,
  everyMs: number,
  record: () => BackupRecord,
): void {
  const gauge = (name: string, help: string, read: (record: BackupRecord) => number): void => {
    new Gauge({
      name: `mokv_backup_${name}`,
      help,
      registers: [registry],
      collect() {
        this.set(read(record()));
      },
    });
  };
  gauge('interval_seconds', 'The configured backup-every.', () => everyMs / 1000);
  gauge(
    'last_success_timestamp_seconds',
    'When the newest backup of any node began, as far as this node knows; 0: there is none.',
    ({ newest }) => (newest?.timeMs ?? 0) / 1000,
  );
  gauge(
    'last_attempt_failed',
    '1 if the last backup of this node or its command failed, until it succeeds or a later period has its backup.',
    ({ failure }) => (failure === undefined ? 0 : 1),
  );
  gauge(
    'size_bytes',
    'Size of the newest backup that this node has saved; 0: there is none.',
    ({ saved }) => saved?.bytes ?? 0,
  );
  gauge(
    'duration_seconds',
    'Time that this node took to save and verify its newest backup; 0: there is none.',
    ({ saved }) => (saved?.durationMs ?? 0) / 1000,
  );
}
