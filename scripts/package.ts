// Packages dist/ into release/. Every clone of a commit produces the same bytes.
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { version } from '../src/shared/version.ts';
import { orUsageError } from '../test/support/usage-error.ts';
import { writeChecksums } from './build/package-contents.ts';
import { writeArchive } from './package/archive.ts';
import { checkArchiveServes } from './package/check-archive.ts';
import { writeDebianPackage } from './package/debian-package.ts';
import { type Architecture, architectures, ownArchitecture } from './package/executable.ts';
import { writeInstallTree } from './package/install-tree.ts';
import { shippedNode } from './package/shipped-node.ts';

const usage = `Writes an install tree for /usr/local, its .tar.gz, a .deb and their checksums to release/.

  npm run package -- [amd64] [arm64] [options]    amd64 by default

  --all      build a whole release: both architectures, the npm tarball, the Helm chart and
             the SBOM, and check that this machine's archive serves
  --tag TAG  fail unless TAG is the tag for the version in package.json
`;

const { values, positionals } = orUsageError(() =>
  parseArgs({
    options: { all: { type: 'boolean' }, tag: { type: 'string' }, help: { type: 'boolean' } },
    allowPositionals: true,
  }),
);
const known = Object.keys(architectures) as Architecture[];

if (values.help) process.stdout.write(usage);
else {
  checkArguments();
  await writeRelease();
}

function checkArguments(): void {
  const unknown = positionals.find((name) => !Object.hasOwn(architectures, name));
  if (unknown !== undefined)
    refuse(`unsupported architecture "${unknown}": expected one of ${known.join(', ')}`);
  if (values.tag !== undefined && values.tag !== `v${version}`)
    refuse(
      `the tag "${values.tag}" does not match package.json: use v${version}, or change the version`,
    );
  if (ownArchitecture === undefined && process.versions.node !== shippedNode.version)
    refuse(
      `packaging on this platform needs Node.js ${shippedNode.version}, the version that the packages ship`,
    );
  if (!values.all) return;
  if (positionals.length > 0) refuse(`--all builds every architecture: remove "${positionals[0]}"`);
  if (ownArchitecture === undefined || spawnSync('dpkg-deb', ['--version']).error !== undefined)
    refuse('--all needs dpkg-deb, on Linux for amd64 or arm64: run it on Debian or Ubuntu');
}

function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

async function writeRelease(): Promise<void> {
  // The packages must be readable by the user that apt runs as.
  process.umask(0o022);
  rmSync('release', { recursive: true, force: true });
  mkdirSync('release');
  const named = positionals.length > 0 ? positionals : ['amd64'];
  const files: string[] = [];
  for (const architecture of known.filter((name) => values.all || named.includes(name)))
    files.push(...(await inScratch((scratch) => packExecutable(architecture, scratch))));
  if (values.all && ownArchitecture !== undefined) {
    const tree = treeOf(ownArchitecture);
    // The components are the same for every architecture.
    const sbom = `mokv_${version}_sbom.cdx.json`;
    cpSync(`release/${tree}/share/doc/mokv/sbom.cdx.json`, `release/${sbom}`);
    files.push(await inScratch(packForNpm), await inScratch(packChart), sbom);
    await inScratch((scratch) => checkArchiveServes(`release/${tree}.tar.gz`, scratch));
    process.stderr.write(`checked that ${tree}.tar.gz serves\n`);
  }
  const sums = files.map((file) => {
    const digest = createHash('sha256').update(readFileSync(join('release', file)));
    return `${digest.digest('hex')}  ${file}\n`;
  });
  writeFileSync('release/SHA256SUMS', sums.join(''));
  for (const file of files) process.stdout.write(`release/${file}\n`);
}

function treeOf(architecture: Architecture): string {
  return `mokv_${version}_linux_${architecture}`;
}

/** Builds the archive and the Debian package for one architecture, and returns their file names. */
async function packExecutable(architecture: Architecture, scratch: string): Promise<string[]> {
  const name = treeOf(architecture);
  const tree = join('release', name);
  await writeInstallTree(tree, architecture, scratch);
  const [, deb] = await Promise.all([
    writeArchive(tree, `${tree}.tar.gz`),
    writeDebianPackage(tree, architecture, scratch),
  ]);
  return [`${name}.tar.gz`, ...deb];
}

/** Repacks the output of `npm pack`, which keeps the file modes of the checkout and so depends on the umask. */
async function packForNpm(scratch: string): Promise<string> {
  const name = `mokv-${version}.tgz`;
  // The `prepack` script would rebuild dist/ and edit the checkout's package.json, so edit the copy instead.
  execFileSync('npm', ['pack', '--ignore-scripts', '--pack-destination', scratch]);
  execFileSync('tar', ['-xzf', name], { cwd: scratch });
  const unpacked = join(scratch, 'package');
  execFileSync('npm', ['pkg', 'delete', 'scripts.prepare'], { cwd: unpacked });
  writeChecksums(unpacked);
  await writeArchive(unpacked, join('release', name), { isFilesOnly: true });
  return name;
}

/** A chart is a plain archive. `helm package` would add the file times, and give it the name of the npm tarball. */
async function packChart(scratch: string): Promise<string> {
  const name = `mokv-chart-${version}.tgz`;
  cpSync('deploy/helm/mokv', join(scratch, 'mokv'), { recursive: true, dereference: true });
  await writeArchive(join(scratch, 'mokv'), join('release', name), { isFilesOnly: true });
  return name;
}

async function inScratch<Result>(work: (scratch: string) => Promise<Result>): Promise<Result> {
  const scratch = mkdtempSync(join(tmpdir(), 'mokv-package-'));
  try {
    return await work(scratch);
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
