import { spawnSync } from 'node:child_process';

/**
 * Reports a missing prerequisite for the tests described by `what`. Throws unless MOKV_TEST_WITHOUT lists `name`, so
 * that a green run cannot hide tests that never ran. Otherwise, the caller skips the tests.
 */
export function missing(name: string, what: string, cause: string): false {
  const excused = (process.env.MOKV_TEST_WITHOUT ?? '').split(/[\s,]+/);
  if (!excused.includes(name)) {
    throw new Error(
      `cannot run ${what}: ${cause}\nhint: fix that, or skip them by adding ${name} to MOKV_TEST_WITHOUT (comma-separated)`,
    );
  }
  process.stderr.write(`skipping ${what}: ${cause}\n`);
  return false;
}

/** Returns whether the command succeeds. On failure, reports the prerequisite `name` as missing. */
export function canRun(name: string, what: string, words: readonly string[]): boolean {
  const [command = '', ...args] = words;
  const { status, error, stderr } = spawnSync(command, args, { encoding: 'utf8' });
  if (status === 0) return true;
  const cause = error ? `is not installed (${error.message})` : `failed: ${stderr.trim()}`;
  return missing(name, what, `${command} ${cause}`);
}

export function hasProgram(name: string, what: string, versionFlag = 'version'): boolean {
  return canRun(name, what, [name, versionFlag]);
}

export function hasRoot(what: string): boolean {
  return process.getuid?.() === 0 || missing('root', what, 'the user is not root');
}

export function canMount(): boolean {
  const mount = ['unshare', '-rm', 'mount', '-t', 'tmpfs', 'none', '/mnt'];
  return canRun('namespaces', 'the tests of full or lost disks', mount);
}
