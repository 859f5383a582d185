import { execFileSync } from 'node:child_process';
import { globSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const isBuilt = Symbol.for('mokv is built');
const root = fileURLToPath(new URL('../../..', import.meta.url));

/** Everything that the build reads. A directory's time shows deletions, and that of `.git` a new commit. */
const inputs = ['{src,scripts,proto,certs,example}/**', '*.{json,md}', 'LICENSE', '.git'];

/** Builds dist/ before the end-to-end tests, unless `npm ci` or an earlier run has. */
export function setup(): void {
  // The flag is global because each Vitest project loads its own copy of this module.
  if (isBuilt in globalThis) return;
  // .ci/run has already built dist/.
  if (process.env.MOKV_TEST_IS_BUILT === 'true') return;
  Object.assign(globalThis, { [isBuilt]: true });
  if (isUpToDate()) return;
  execFileSync(process.execPath, ['scripts/build.ts', '--types'], { cwd: root, stdio: 'inherit' });
}

function isUpToDate(): boolean {
  const changedMs = (path: string): number =>
    statSync(join(root, path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  // A complete build writes this file last.
  const builtMs = changedMs('dist/SHA256SUMS');
  return globSync(inputs, { cwd: root }).every((path) => changedMs(path) < builtMs);
}
