import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { corrupt } from './disk-error.ts';
import type { DiskReader } from './disk-reader.ts';
import { decodeFrames, hasTrailingData } from './frames.ts';
import { newestMark } from './high-water-mark.ts';
import type { LogStore } from './log-store.ts';
import { checkNodeFile } from './node-file.ts';
import { type Segment, segmentPath } from './segments.ts';
import { type SnapshotDirectory, verifySnapshot } from './snapshot-directory.ts';
import { findJournalCorruption, verifyTable } from './verify-tables.ts';

const limits = {
  /**
   * Verification yields to the event loop after this many frames or `bytesPerSlice` bytes: about a millisecond of work.
   */
  framesPerSlice: 512,
  bytesPerSlice: 1024 * 1024,
} as const;

/** A file that the node needs in order to restart. */
export interface NeededFile {
  readonly path: string;
  /** Whether taking a snapshot and calling `Storage.renewLog` rewrites the file or makes it obsolete. */
  readonly isRenewable: boolean;
  /** Rejects with CORRUPT or a system error. A concurrent write can cause either one spuriously. */
  verify(reader: DiskReader): Promise<unknown>;
}

export interface OpenFiles {
  readonly paths: Readonly<Record<'dir' | 'node' | 'highWater', string>>;
  readonly log: LogStore;
  readonly snapshots: SnapshotDirectory;
}

/** Lists the files needed for a restart, each with the integrity check that startup runs on it. */
export async function neededFiles({ paths, log, snapshots }: OpenFiles): Promise<NeededFile[]> {
  const levelDbFiles = (await readdir(log.path)).flatMap(
    (name) => levelDbFile(log.path, name) ?? [],
  );
  return [
    {
      path: paths.node,
      isRenewable: false,
      verify: async ({ readFile }) => {
        if (await checkNodeFile(paths.node, log.nodeId, readFile)) return;
        throw corrupt(paths.node, 'file is missing');
      },
    },
    {
      path: paths.highWater,
      isRenewable: true,
      verify: async ({ readFile }) => newestMark(paths.highWater, await readFile(paths.highWater)),
    },
    ...levelDbFiles,
    ...log.segments.map((segment, index, all) =>
      segmentFile(log.path, segment, index === all.length - 1),
    ),
    ...snapshots.names
      .filter(({ index }) => index >= log.baseIndex)
      .map((name) => ({
        path: snapshots.pathOf(name),
        isRenewable: true,
        verify: ({ open }: DiskReader) => verifySnapshot(snapshots, name, open),
      })),
  ];
}

/** The newest segment is read only up to its last complete frame, since a write may be in progress after that. */
function segmentFile(directory: string, { number, end }: Segment, isNewest: boolean): NeededFile {
  const path = segmentPath(directory, number);
  const verify = async ({ readFile }: DiskReader): Promise<void> => {
    const segment = { number, bytes: await readFile(path, isNewest ? end : undefined) };
    let intactTo = 0;
    let slice = { frames: 0, from: 0 };
    for (const frame of decodeFrames(segment)) {
      intactTo = frame.end;
      slice.frames += 1;
      if (slice.frames < limits.framesPerSlice && intactTo - slice.from < limits.bytesPerSlice)
        continue;
      await setImmediate();
      slice = { frames: 0, from: intactTo };
    }
    if (intactTo < end || hasTrailingData(segment, end)) {
      throw corrupt(path, `corrupt data at byte ${intactTo}`);
    }
  };
  return { path, isRenewable: true, verify };
}

/**
 * Returns undefined for files that LevelDB does not read. Never open its LOCK file: closing it would release the lock.
 */
function levelDbFile(directory: string, name: string): NeededFile | undefined {
  const path = join(directory, name);
  if (/^\d+\.ldb$/.test(name)) {
    const verify = ({ readFile }: DiskReader) => verifyTable(directory, name, readFile);
    return { path, isRenewable: false, verify };
  }
  if (!/^(\d+\.log|MANIFEST-\d+|CURRENT)$/.test(name)) return undefined;
  const verify = async ({ readFile }: DiskReader): Promise<void> => {
    const bytes = await readFile(path);
    const problem =
      name === 'CURRENT' ? await checkCurrentFile(directory, bytes) : findJournalCorruption(bytes);
    if (problem !== undefined) throw corrupt(path, problem);
  };
  return { path, isRenewable: name.endsWith('.log'), verify };
}

async function checkCurrentFile(directory: string, file: Buffer): Promise<string | undefined> {
  const name = /^(MANIFEST-\d+)\n$/.exec(file.toString('latin1'))?.[1] ?? '';
  return (await readdir(directory)).includes(name)
    ? undefined
    : 'does not point to an existing manifest';
}
