import { existsSync } from 'node:fs';
import { readlink } from 'node:fs/promises';
import {
  encodeSnapshotFile,
  type SnapshotParts,
  writeSnapshotFile,
} from '../../../api/snapshot-file.ts';
import { encodeOrigin, type SnapshotOrigin } from '../../../api/snapshot-head.ts';
import { MokvError } from '../../../shared/errors.ts';
import { hasCode, wrapError } from '../../../shared/failures.ts';
import { isStdout, isStream, writeStream } from '../../../shared/files/stream-file.ts';
import { invariant } from '../../../shared/invariant.ts';
import { count, formatBytes } from '../../../shared/text/quantity.ts';
import { flag } from '../../framework/arguments/flags.ts';
import type { LocalRun } from '../../framework/command-context.ts';
import { printResult, printWarning, write } from '../../framework/output/output.ts';
import { createProgress, type Progress } from '../../framework/output/progress.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';

export const replaceFileFlag = flag('--force', 'overwrite an existing file');

/**
 * Opens a snapshot, passes its parts to `consume`, and returns the result of `consume`. `canRestart` is false for a
 * stream, where partial output can't be taken back.
 */
type SnapshotSource = <Result>(
  consume: (parts: SnapshotParts) => Promise<Result>,
  canRestart: boolean,
) => Promise<Result>;

interface Saved {
  readonly origin: SnapshotOrigin;
  readonly fileBytes: number;
}

export async function saveParts(
  run: LocalRun<typeof replaceFileFlag>,
  file: string,
  source: SnapshotSource,
): Promise<void> {
  if (await isStdout(file)) return saveToStdout(run, source);
  const isFile = !(await isStream(file));
  if (isFile && !run.options.force && existsSync(file)) {
    throw new MokvError('ALREADY_EXISTS', `${file} already exists`, {
      hint: 'choose another name, or pass --force to overwrite it',
    });
  }
  const lostTarget = existsSync(file) ? undefined : await readlink(file).catch(() => undefined);
  const { origin, fileBytes } = await (isFile
    ? saveWithProgress(run, source, (pieces) => writeSnapshotFile(file, pieces), true)
    : writeStream(file, run.signal, (put) => saveToStream(run, source, put)));
  const line = `saved ${count(origin.keys, 'key')} of revision ${origin.revision} from ${origin.nodeId} to ${file}, ${formatBytes(fileBytes)}`;
  const record = { file, ...encodeOrigin(origin), file_bytes: fileBytes };
  await printResult(run, { lines: [line], record });
  if (lostTarget === undefined) return;
  await printWarning(
    run,
    `${file} was a link to ${lostTarget}, which does not exist, so the backup replaced the link`,
    'check that its volume is mounted',
  );
}

async function saveToStdout(run: LocalRun, source: SnapshotSource): Promise<void> {
  if (run.stdout.isTTY) {
    throw new MokvError('USAGE', 'cannot write a snapshot to a terminal', {
      hint: "specify a file, or redirect stdout in your shell: 'mokv snapshot save - > backup.snap'",
    });
  }
  await saveToStream(run, source, (piece) => write(run.stdout, piece));
}

async function saveToStream(
  run: LocalRun,
  source: SnapshotSource,
  put: (piece: Uint8Array) => Promise<void>,
): Promise<Saved> {
  let bytes = 0;
  try {
    return await saveWithProgress(run, source, async (pieces) => {
      for await (const piece of pieces) {
        bytes += piece.length;
        await put(piece);
      }
      return bytes;
    });
  } catch (error) {
    if (bytes === 0 || !(hasCode(error, 'RESOURCE_EXHAUSTED') || hasCode(error, 'UNAVAILABLE')))
      throw error;
    throw wrapError(error, {
      message: `the snapshot is incomplete: ${error.message}`,
      hint: "a snapshot on stdout or a pipe cannot resume after a long pause or a failover; save it to a file first: 'mokv snapshot save FILE'",
    });
  }
}

async function saveWithProgress(
  run: LocalRun,
  source: SnapshotSource,
  consume: (pieces: AsyncIterable<Uint8Array>) => Promise<number>,
  canRestart = false,
): Promise<Saved> {
  let started: { readonly origin: SnapshotOrigin; readonly progress: Progress } | undefined;
  const onRecords = (origin: SnapshotOrigin, records: number): void => {
    const task = { label: 'saving', unit: 'keys', total: origin.keys } as const;
    // A new snapshot header (`origin`) means that the download has restarted, so reset the progress bar.
    if (started?.origin !== origin) {
      started?.progress.end();
      started = { origin, progress: createProgress(run, task) };
    }
    started.progress.set(records);
  };
  try {
    const encode = (parts: SnapshotParts) => consume(encodeSnapshotFile(parts, onRecords));
    const fileBytes = await source(encode, canRestart);
    invariant(started !== undefined, 'a snapshot must contain at least a header');
    return { origin: started.origin, fileBytes };
  } finally {
    started?.progress.end();
  }
}

export function savedSnapshotSchema(parts: SchemaParts) {
  return snapshotOriginSchema(parts).extend({ file: parts.z.string() });
}

/** Schema for the snapshot metadata printed by every command that reads or writes a snapshot. */
export function snapshotOriginSchema({ z, revisionSchema, unixMs }: SchemaParts) {
  return z.object({
    index: z.number().describe('log index'),
    term: z.number(),
    rev: revisionSchema,
    keys: z.number(),
    time_ms: unixMs,
    node: z.string().describe('the node that the snapshot was taken from'),
    version: z.string().describe('mokv version'),
    file_bytes: z.number(),
  });
}
