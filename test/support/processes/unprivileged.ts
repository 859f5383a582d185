import { lchownSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const isRoot = process.getuid?.() === 0;
const nobody = 65_534;

/** A command prefix that enforces file permissions even when the tests run as root. */
export const withoutPrivileges: readonly string[] = isRoot
  ? ['setpriv', '--bounding-set=-all', '--inh-caps=-all']
  : [];

/** Runs `work` in this process as an unprivileged user who owns `directory`. */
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
