// Packages dist/ for Linux hosts without Node. Writes an install tree for /usr/local, a .tar.gz of that tree, and a
// .deb to release/.
//   node scripts/package.ts [amd64] [arm64]    amd64 by default
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { version } from '../src/shared/version.ts';
import { writeDebianPackage } from './package/debian-package.ts';
import { type Architecture, architectures } from './package/executable.ts';
import { writeInstallTree } from './package/install-tree.ts';

const chosen = process.argv.length > 2 ? process.argv.slice(2) : ['amd64'];
const unknown = chosen.find((name) => !Object.hasOwn(architectures, name));
if (unknown !== undefined) {
  const known = Object.keys(architectures).join(', ');
  process.stderr.write(`unsupported architecture "${unknown}": expected one of ${known}\n`);
  process.exit(2);
}

// Installed files must be world-readable, regardless of the build user's umask.
process.umask(0o022);
rmSync('release', { recursive: true, force: true });
mkdirSync('release');
const files: string[] = [];
for (const architecture of new Set(chosen))
  files.push(...(await pack(architecture as Architecture)));
const sums = files.map((file) => {
  const digest = createHash('sha256').update(readFileSync(join('release', file)));
  return `${digest.digest('hex')}  ${file}\n`;
});
writeFileSync('release/SHA256SUMS', sums.join(''));
for (const file of files) process.stdout.write(`release/${file}\n`);

/** Builds the release archives for one architecture and returns their file names. */
async function pack(architecture: Architecture): Promise<string[]> {
  const name = `mokv_${version}_linux_${architecture}`;
  const tree = join('release', name);
  const scratch = mkdtempSync(join(tmpdir(), 'mokv-package-'));
  try {
    await writeInstallTree(tree, architecture, scratch);
    const owner = ['--owner=root:0', '--group=root:0'];
    const [, deb] = await Promise.all([
      promisify(execFile)('tar', [...owner, '-czf', `${name}.tar.gz`, name], { cwd: 'release' }),
      writeDebianPackage(tree, architecture, scratch),
    ]);
    return [`${name}.tar.gz`, ...deb];
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
