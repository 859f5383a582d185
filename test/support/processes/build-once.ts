import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const isBuilt = Symbol.for('mokv is built');

/** Builds dist/ before the end-to-end tests. */
export function setup(): void {
  // The flag is global because each Vitest project loads its own copy of this module.
  if (isBuilt in globalThis) return;
  // .ci/run has already built dist/.
  if (process.env.MOKV_TEST_IS_BUILT === 'true') return;
  Object.assign(globalThis, { [isBuilt]: true });
  const root = fileURLToPath(new URL('../../..', import.meta.url));
  execFileSync(process.execPath, ['scripts/build.ts', '--types'], { cwd: root, stdio: 'inherit' });
}
