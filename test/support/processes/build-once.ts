import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const isBuilt = Symbol.for('mokv is built');

/** Builds dist/ before the tests that run it as a user does. */
export function setup(): void {
  // Each project calls this, and has the module anew.
  if (isBuilt in globalThis) return;
  // .ci/run has built it already.
  if (process.env.MOKV_TEST_IS_BUILT === 'true') return;
  Object.assign(globalThis, { [isBuilt]: true });
  const root = fileURLToPath(new URL('../../..', import.meta.url));
  execFileSync(process.execPath, ['scripts/build.ts', '--types'], { cwd: root, stdio: 'inherit' });
}
