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
 * Builds the Go program in a directory, or another one that its module requires; modules are fetched
 * when they are not in Go's cache.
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
 * The path of a program that a module names as a `tool`. It is built into the module's `bin` unless it is up to date.
 * `go tool` would ignore the compiler flags in GOFLAGS, and so the cache that .ci/run has filled.
 * Processes take turns, because two that build at the same time would each do all the work.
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

/** The lock is a link to the id of its holder, and is removed when that process has ended. */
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
