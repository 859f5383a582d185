import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { version } from '../../../src/shared/version.ts';
import { missing } from '../prerequisites.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

export interface PackagedRelease {
  /** Contains bin/mokv, lib/ and share/. */
  readonly directory: string;
  readonly archive: string;
  readonly deb: string;
}

/** Whether the packages built by `npm run package` can run on this machine. */
export function runsPackages(what: string): boolean {
  const runs = process.platform === 'linux' && process.arch === 'x64';
  return runs || missing('linux-x64', what, 'the packages are built for Linux on x64');
}

/** Packages dist/ as `npm run package` does. Runs once per build; all test files share the result. */
export async function packagedRelease(): Promise<PackagedRelease> {
  const script = '[ release/SHA256SUMS -nt dist/mokv.js ] || "$0" scripts/package.ts';
  await promisify(execFile)('flock', ['build.lock', 'sh', '-c', script, process.execPath], {
    cwd: root,
  });
  const directory = join(root, `release/mokv_${version}_linux_amd64`);
  const deb = join(root, `release/mokv_${version}_amd64.deb`);
  return { directory, archive: `${directory}.tar.gz`, deb };
}
