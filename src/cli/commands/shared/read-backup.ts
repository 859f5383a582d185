import { isUtf8 } from 'node:buffer';
import { basename } from 'node:path';
import type { mokv } from '../../../api/gen/messages.js';
import { readSnapshot } from '../../../api/snapshot-file.ts';
import { backupNamePattern } from '../../../api/snapshot-head.ts';
import type { Item } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { hasCode, wrapError } from '../../../shared/failures.ts';
import { isMissingFile } from '../../../shared/files/file-error.ts';
import { bufferOf } from '../../../shared/keys/byte-string.ts';
import { typeInStamp, typeNameOf } from '../../../shared/keys/value-type.ts';
import type { Backup } from '../../../trees/revert/from-backup.ts';
import { openInput } from '../../framework/arguments/read-input.ts';
import type { LocalRun } from '../../framework/command-context.ts';
import { createProgress } from '../../framework/output/progress.ts';

/**
 * Returns the selected keys of a backup once all of it is verified. Reads the input once, so a decrypted stream never
 * reaches the disk. Throws UNHEALTHY if it is corrupt, as `snapshot verify` does.
 */
export async function readBackup(
  run: LocalRun,
  file: string,
  isSelected: (key: string) => boolean,
): Promise<Backup> {
  if (file === '' || (file === '-' && run.stdin.isTTY)) {
    const why = file === '' ? 'the file name is empty' : 'stdin is a terminal';
    throw new MokvError('USAGE', `no backup given: ${why}`, {
      hint: 'pass a file to --from-backup, or pass - and pipe one to stdin from your shell',
    });
  }
  const items: Item[] = [];
  const onKey = (record: mokv.v1.SnapshotRecord): void => {
    const key = bufferOf(record.key).toString();
    if (isSelected(key)) items.push(toItem(key, record));
  };
  const progress = createProgress(run, { label: 'reading', unit: 'bytes' });
  try {
    return { ...(await readSnapshot(openInput(run, file), progress.add, onKey)), items };
  } catch (error) {
    throw toBackupError(error, file);
  } finally {
    progress.end();
  }
}

/** Maps CORRUPT to UNHEALTHY, because here a corrupt file is a failed check, and explains a missing scheduled backup. */
export function toBackupError(error: unknown, path: string): unknown {
  if (hasCode(error, 'CORRUPT')) return wrapError(error, { code: 'UNHEALTHY' });
  if (!isMissingFile(error) || !backupNamePattern.test(basename(path))) return error;
  return wrapError(error, {
    hint: "this command reads local files; copy the backup from the node that 'mokv snapshot list' shows, or run the command there",
  });
}

/** Copies the bytes, which would otherwise keep their whole chunk of the file in memory. */
function toItem(key: string, record: mokv.v1.SnapshotRecord): Item {
  const { createRevision, modRevision, version, formerLeaseId: leaseId } = record;
  const raw = isUtf8(record.key) ? {} : { rawKey: Buffer.from(record.key) };
  const [value, expiresAtMs] = [Buffer.from(record.value), record.expiresAtMs || undefined];
  const valueType = typeNameOf(typeInStamp(record.stamp.length, record.stamp.at(-1)));
  const item = { key, value, createRevision, modRevision, version, expiresAtMs, leaseId, ...raw };
  return valueType ? { ...item, valueType } : item;
}
