import { readFile } from 'node:fs/promises';

/**
 * Fraction of the open file limit that connections may use. The rest is reserved, because failing to open a log or
 * snapshot file is fatal.
 */
const connectionsShare = 0.75;

/** Returns the open file limit and the share available for connections. Both are Infinity except on Linux. */
export async function openFilesMax(): Promise<{ all: number; connections: number }> {
  const table = await readFile('/proc/self/limits', 'latin1').catch(() => '');
  const all = Number(/^Max open files +(\d+)/m.exec(table)?.[1] ?? Number.POSITIVE_INFINITY);
  return { all, connections: Math.floor(connectionsShare * all) };
}
