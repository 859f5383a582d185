import { dirname } from 'node:path';
import { MokvError } from '../../../shared/errors.ts';
import { toFileError } from '../../../shared/files/file-error.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { version } from '../../../shared/version.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { Alarms } from '../../observability/alarms.ts';
import { Journal } from '../../observability/journal.ts';
import { LineFile } from '../../observability/line-file.ts';
import { LineWriter } from '../../observability/line-writer.ts';
import type { Metrics } from '../../observability/metrics.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { Shutdown } from '../../runtime/shutdown.ts';
import { onSpareThread } from '../../runtime/spare-threads.ts';
import type { DiskReserve } from '../../storage/disk-reserve.ts';
import { AdminEvents } from './admin-events.ts';
import { AuditLog } from './audit-log.ts';
import { OfflineRecords } from './audit-record.ts';

export interface OpenAuditOptions {
  readonly config: Pick<NodeConfig, 'audit' | 'dataDir' | 'nodeName'>;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly reserve: DiskReserve;
}

const streams: Readonly<Record<string, number>> = { stdout: 1, stderr: 2 };

/**
 * Opens the audit log, the event journal (seeded with events from previous runs) and the alarms. The caller must hold
 * the data directory lock. Rejects with CONFIG or FILE_PERMISSION if the audit file is unusable. Later write failures
 * do not stop the node.
 */
export async function openAudit(
  shutdown: Shutdown,
  { config, log, metrics, reserve }: OpenAuditOptions,
): Promise<{ readonly audit: AuditLog; readonly journal: Journal; readonly alarms: Alarms }> {
  const { audit: settings, dataDir, nodeName } = config;
  const file = new LineFile(streams[settings.file] ?? settings.file, reserve);
  await file.ensureOpen().catch((error: unknown) => rejectUnusableAuditFile(settings.file, error));
  const adminEvents = await AdminEvents.open(dataDir);
  shutdown.addWriter(() => adminEvents.close());
  const journal = new Journal(unixTimeMs, adminEvents.past);
  journal.follow((event) => adminEvents.append(event));
  const alarms = new Alarms(log, journal);
  const writer = new LineWriter({
    file,
    // Bypass the shared I/O queue if the audit file is in the data directory, so that a hung mount elsewhere cannot
    // block audit writes. If the data directory hangs, the whole node hangs anyway.
    onThread: dirname(settings.file) === dataDir ? (work) => work() : onSpareThread,
    lostLine: (count) => audit.formatLostRecords(count),
    onLost: () => metrics.auditRecordLost(),
    onFailed: (reason) => {
      log.error({ file: settings.file, reason }, 'audit records are not written');
      journal.record({ code: 'audit-failed', message: reason });
    },
    onRecovered: () => {
      log.info({ file: settings.file }, 'audit records are written again');
      journal.record({ code: 'audit-resumed' });
    },
  });
  const audit = new AuditLog({ nodeName, keys: settings, writer, journal });
  shutdown.addWriter(async () => {
    audit.recordLifecycle('Stop', {});
    const lost = await writer.close();
    if (lost > 0) log.error({ file: settings.file, lost }, 'audit records are lost');
  });
  const offline = new OfflineRecords(dataDir);
  const records = await offline.read();
  for (const record of records) audit.add(record);
  audit.recordLifecycle('Start', { version });
  if (records.length > 0) {
    // Commands run on the data directory while the node was stopped leave their audit records in a separate file.
    // Delete that file once the records are in the audit log. If the deletion fails, the next startup logs them again.
    void writer
      .whenWritten()
      .then((isWritten) => (isWritten ? offline.remove().catch(() => undefined) : undefined));
  }
  return { audit, journal, alarms };
}

export function rejectUnusableAuditFile(file: string, cause: unknown): void {
  const { code, message } = toFileError(cause, 'write', file);
  // A full disk must not block startup. The writer reports the failure and retries.
  if (code === 'DISK') return;
  throw new MokvError(code, `audit-file: ${message}`, {
    hint: 'use a file in a directory that the node can write to, or stdout',
    cause,
  });
}
