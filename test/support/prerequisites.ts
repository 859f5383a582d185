import { spawnSync } from 'node:child_process';

/**
 * Reports that the tests described by `what` lack a prerequisite. Throws unless MOKV_TEST_WITHOUT excuses `name`, so
 * that a green run cannot hide tests that never ran. The caller skips the tests.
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

/** Whether the command succeeds. If it fails, the prerequisite `name` is missing. */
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
