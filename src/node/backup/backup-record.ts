import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import * as z from 'zod';
import { readSmallText } from '../../shared/files/small-file.ts';
import { writeDataFile } from '../storage/directory.ts';

const recordSchema = z.object({
  /** The cluster that all of this is about. */
  cluster: z.string().optional(),
  /** Names the files of this node while the cluster has no id. A node that was emptied gets another one. */
  series: z.string().regex(/^[0-9a-z]+$/),
  /** The newest backup of any node. */
  newest: z.object({ node: z.string(), timeMs: z.number() }).optional(),
  /** The newest backup of this node. */
  saved: z
    .object({ timeMs: z.number(), file: z.string(), bytes: z.number(), durationMs: z.number() })
    .optional(),
  /** Why the last attempt of this node failed. `ofCommand`: the file is good, and only the command has to run again. */
  failure: z.object({ timeMs: z.number(), reason: z.string(), ofCommand: z.boolean() }).optional(),
});

/** What a node knows about backups. It is kept in the data directory, so that a restart forgets nothing. */
export type BackupRecord = Readonly<z.infer<typeof recordSchema>>;

export function emptyRecord(cluster: string | undefined): BackupRecord {
  return { cluster, series: `unnamed${randomBytes(4).toString('hex')}` };
}

/** Undefined if the file is missing or damaged, which costs one backup more. */
export function readRecord(dataDir: string): Promise<BackupRecord | undefined> {
  return readSmallText(pathIn(dataDir))
    .then((text) => recordSchema.parse(JSON.parse(text)))
    .catch(() => undefined);
}

export function writeRecord(dataDir: string, record: BackupRecord): Promise<void> {
  return writeDataFile(pathIn(dataDir), `${JSON.stringify(record)}\n`);
}

function pathIn(dataDir: string): string {
  return join(dataDir, 'backup.json');
}
