// Archives whose bytes depend only on the commit, not on the clock, the umask, the user or the file system.
// https://reproducible-builds.org/docs/archives/
import { execFile, execFileSync } from 'node:child_process';
import { chmodSync, readdirSync, statSync, utimesSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { readCommitTime } from '../build/commit.ts';

/** The time of every packaged file, in Unix seconds. */
export const sourceDateEpoch: number = readCommitTime() ?? Math.floor(Date.now() / 1000);

/** Gives every file in `directory` the commit's time and a standard mode, and returns the sorted relative paths. */
export function normalizeFiles(directory: string): string[] {
  const names = ['', ...readdirSync(directory, { recursive: true, encoding: 'utf8' })].sort();
  for (const name of names) {
    const path = join(directory, name);
    chmodSync(path, statSync(path).mode & 0o100 ? 0o755 : 0o644);
    utimesSync(path, sourceDateEpoch, sourceDateEpoch);
  }
  return names;
}

/** Uses the gzip program, because the output of node:zlib depends on the Node.js that runs this script. */
export function gzip(input: string): Buffer {
  return execFileSync('gzip', ['-9', '--no-name'], { input });
}

/** Normalizes `directory` and writes it to a .tar.gz, in which it is the only top-level entry. */
export async function writeArchive(
  directory: string,
  archive: string,
  { isFilesOnly = false }: { readonly isFilesOnly?: boolean } = {},
): Promise<void> {
  const paths = normalizeFiles(directory)
    .filter((name) => !isFilesOnly || statSync(join(directory, name)).isFile())
    .map((name) => join(basename(directory), name));
  // Pass a sorted list, because the tar of macOS has no --sort.
  const flags = ['--format=ustar', '--owner=root:0', '--group=root:0', '--no-recursion'];
  await promisify(execFile)('tar', [...flags, '-czf', resolve(archive), ...paths], {
    cwd: dirname(directory),
  });
}
