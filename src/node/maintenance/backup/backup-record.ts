import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import * as z from 'zod';
import { readSmallText } from '../../../shared/files/small-file.ts';
import { writeDataFile } from '../../storage/directory.ts';

const recordSchema = z.object({
  /** ID of the cluster this record belongs to. */
  cluster: z.string().optional(),
  /**
   * A random placeholder for the cluster ID in this node's backup file names, used until the cluster has an ID.
   * Regenerated if the node is wiped.
   */
  series: z.string().regex(/^[0-9a-z]+$/),
  /** The latest backup saved by any node. */
  newest: z.object({ node: z.string(), timeMs: z.number() }).optional(),
  /** The latest backup saved by this node. */
  saved: z
    .object({ timeMs: z.number(), file: z.string(), bytes: z.number(), durationMs: z.number() })
    .optional(),
  /** This node's last failure. If `ofCommand` is set, the file was saved and only backup-command must be retried. */
  failure: z.object({ timeMs: z.number(), reason: z.string(), ofCommand: z.boolean() }).optional(),
});

/** A node's backup state, persisted in the data directory so that it survives restarts. */
export type BackupRecord = Readonly<z.infer<typeof recordSchema>>;

export function emptyRecord(cluster: string | undefined): BackupRecord {
  return { cluster, series: `unnamed${randomBytes(4).toString('hex')}` };
}

/** Returns undefined if the file is missing or corrupt. At worst, this causes one extra backup. */
export function readRecord(dataDir: string): Promise<BackupRecord | undefined> {
  return readSmallText(recordPath(dataDir))
    .then((text) => recordSchema.parse(JSON.parse(text)))
    .catch(() => undefined);
}

export function writeRecord(dataDir: string, record: BackupRecord): Promise<void> {
  return writeDataFile(recordPath(dataDir), `${JSON.stringify(record)}\n`);
}

function recordPath(dataDir: string): string {
  return join(dataDir, 'backup.json');
}
