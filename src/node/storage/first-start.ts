import { mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { syncPath } from '../../shared/files/replace-files.ts';
import { exists, syncFilesIn, syncParents } from './directory.ts';
import { corrupt } from './disk-error.ts';
import { HighWaterMark } from './high-water-mark.ts';
import { openLogDatabase } from './log-database.ts';
import { encodeHead, type Head, headKey, originAt } from './log-records.ts';
import { markOf } from './log-store.ts';
import type { OpenFiles } from './needed-files.ts';
import { writeNodeFile } from './node-file.ts';

/** The write sequence number (`Head.generation`) of a newly created log. */
export const firstGeneration = 1;

/**
 * Creates an empty log under a temporary name and renames it to `path` once durable, so a log at `path` can always be
 * opened. If another process wins the race, its log is kept; it may also have removed our temporary log.
 */
export async function createLog(path: string, nodeId: string): Promise<void> {
  const unfinished = await mkdtemp(join(dirname(path), unfinishedPrefix));
  try {
    await writeFirstHead(unfinished, nodeId);
    await rename(unfinished, path);
  } catch (error) {
    if (!(await exists(path))) throw error;
    await rm(unfinished, { recursive: true, force: true });
  }
  await syncPath(dirname(path));
}

/**
 * Finishes initializing a new data directory once its log exists, by creating the high-water mark file and node.json.
 * Throws CORRUPT if the directory has been used before.
 */
export async function finishFirstStart(
  paths: OpenFiles['paths'],
  head: Head,
  snapshots: number,
): Promise<void> {
  if (head.generation !== firstGeneration || snapshots > 0) {
    throw corrupt(paths.node, 'file is missing, but the directory contains node state');
  }
  // If the file already exists, an earlier startup was killed after creating it, possibly before fsyncing the
  // directory.
  if (await exists(paths.highWater)) await syncPath(paths.dir);
  else await HighWaterMark.create(paths.highWater, markOf(head));
  // An interrupted startup or another program may have created the directory without fsyncing its parent.
  await syncParents(paths.dir);
  await writeNodeFile(paths.node, head.nodeId);
}

/** Removes temporary logs left by an interrupted first start. The caller must hold the log's lock. */
export async function removeUnfinishedLogs(dir: string): Promise<void> {
  for (const file of await readdir(dir)) {
    if (file.startsWith(unfinishedPrefix))
      await rm(join(dir, file), { recursive: true, force: true });
  }
}

export const unfinishedPrefix = 'log.new-';

async function writeFirstHead(path: string, nodeId: string): Promise<void> {
  const database = await openLogDatabase(path, { createIfMissing: true });
  try {
    await database.put(headKey, encodeHead(firstHead(nodeId)), { sync: true });
  } finally {
    await database.close();
  }
  await syncFilesIn(path);
}

function firstHead(nodeId: string): Head {
  const origin = originAt(0, 0);
  return {
    generation: firstGeneration,
    nodeId,
    hardState: { term: 0, votedFor: '', votedForAddress: '' },
    base: origin,
    last: origin,
  };
}
