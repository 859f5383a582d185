import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '../support/poll.ts';
import { canRun, hasProgram } from '../support/prerequisites.ts';

export function hasGo(what = 'tests against the real hashicorp/raft'): boolean {
  return hasProgram('go', what);
}

/** Whether the modules of a Go program are in Go's cache or can be fetched. */
export function hasGoModules(directory: string, what: string): boolean {
  return canRun('go', what, ['go', '-C', directory, 'mod', 'download']);
}

/**
 * Builds the Go program in `directory`, or `program` from its dependencies. Downloads any modules that are not cached.
 */
export function buildGoProgram(
  directory: string,
  program = '.',
): { readonly path: string; remove(): void } {
  const home = mkdtempSync(join(tmpdir(), 'mokv-go-'));
  const path = join(home, 'program');
  execFileSync('go', ['build', '-o', path, program], { cwd: directory, stdio: 'inherit' });
  return { path, remove: () => rmSync(home, { recursive: true }) };
}

/**
 * Builds a module's `tool` into its `bin` directory if needed, and returns the path. `go tool` would ignore the
 * compiler flags in GOFLAGS and miss the cache filled by .ci/run. A lock keeps concurrent processes from duplicating
 * the build.
 */
export async function goTool(directory: string, tool: string): Promise<string> {
  const lock = join(directory, 'build.lock');
  await until(lock, () => tryLock(lock), Number.POSITIVE_INFINITY);
  try {
    await promisify(execFile)('go', ['build', '-o', 'bin/', 'tool'], { cwd: directory });
    return join(directory, 'bin', tool);
  } finally {
    rmSync(lock, { force: true });
  }
}

/** The lock is a symlink to the holder's PID, and is removed if that process has exited. */
function tryLock(lock: string): true | undefined {
  try {
    symlinkSync(`${process.pid}`, lock);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  try {
    process.kill(Number(readlinkSync(lock)), 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') rmSync(lock, { force: true });
  }
  return undefined;
}
