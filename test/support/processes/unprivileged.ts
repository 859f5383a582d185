import { lchownSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const isRoot = process.getuid?.() === 0;
const nobody = 65_534;

/** A prefix for a command, to which the modes of files apply even if root runs the tests. */
export const withoutPrivileges: readonly string[] = isRoot
  ? ['setpriv', '--bounding-set=-all', '--inh-caps=-all']
  : [];

/** The same within this process: runs `work` as an ordinary user who owns `directory`. */
export async function asOwnerOf<Result>(
  directory: string,
  work: () => Promise<Result>,
): Promise<Result> {
  if (!isRoot) return work();
  const names = ['.', ...readdirSync(directory, { recursive: true, encoding: 'utf8' })];
  for (const name of names) lchownSync(join(directory, name), nobody, -1);
  process.seteuid?.(nobody);
  try {
    return await work();
  } finally {
    process.seteuid?.(0);
  }
}
