import { readFile } from 'node:fs/promises';

/** A node stops when no file is left for its log or a snapshot. */
const connectionsShare = 0.75;

/** How many files this process may open, and how many of them may be connections. Only Linux tells: else Infinity. */
export async function openFilesMax(): Promise<{ all: number; connections: number }> {
  const table = await readFile('/proc/self/limits', 'latin1').catch(() => '');
  const all = Number(/^Max open files +(\d+)/m.exec(table)?.[1] ?? Number.POSITIVE_INFINITY);
  return { all, connections: Math.floor(connectionsShare * all) };
}
