import { createHash } from 'node:crypto';
import { globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { OutputChunk } from 'rolldown';

interface BundledPackage {
  readonly directory: string;
  readonly name: string;
  readonly version: string;
  readonly license?: string;
}

interface LockedPackage {
  readonly version: string;
  readonly license?: string;
  readonly integrity?: string;
  /** Needed for development only. */
  readonly dev?: boolean;
}

interface Manifest {
  readonly version: string;
  readonly license: string;
  readonly files: readonly string[];
}

/** Writes the third-party license file and the SBOM. */
export function writePackageLists(chunks: readonly OutputChunk[]): void {
  writeFileSync('dist/THIRD-PARTY-LICENSES.txt', joinLicenses(collectLicenses(chunks)));
  writeBillOfMaterials(bundledPackages(chunks));
}

/** Returns the license texts of the packages bundled into these chunks. */
export function collectLicenses(chunks: readonly OutputChunk[]): string[] {
  return bundledPackages(chunks).map(readLicense);
}

export function joinLicenses(texts: readonly string[]): string {
  return [...new Set(texts)].join(`\n${'-'.repeat(80)}\n\n`);
}

/** Matches the directory of the innermost npm package in a file path. */
const packageOf = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//;

/** The packages whose code is bundled into dist/. */
function bundledPackages(chunks: readonly OutputChunk[]): BundledPackage[] {
  const sources = chunks.flatMap(({ moduleIds }) => moduleIds.map((id) => relative('.', id)));
  const directories = new Set(sources.flatMap((source) => packageOf.exec(source)?.[1] ?? []));
  return [...directories].sort().map((directory) => {
    const manifest = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
    return { ...(manifest as Omit<BundledPackage, 'directory'>), directory };
  });
}

function readLicense({ directory, name, version, license }: BundledPackage): string {
  // scripts/build/licenses/ holds the license texts that packages omit from their tarballs.
  const patterns = [
    `${directory}/{LICEN[CS]E,licen[cs]e,NOTICE}*`,
    `scripts/build/licenses/${name}.txt`,
  ];
  const files = globSync(patterns).sort();
  if (files.length === 0 && license === undefined) {
    throw new Error(`${directory} does not declare a license`);
  }
  const texts = files.map((file) => readFileSync(file, 'utf8').trim());
  return `${[`${name} ${version} (${license})`, ...texts].join('\n\n')}\n`;
}

/**
 * Writes dist/sbom.cdx.json, which lists bundled packages and runtime dependencies in CycloneDX 1.5 format.
 * https://cyclonedx.org/docs/1.5/json/
 */
function writeBillOfMaterials(bundled: readonly BundledPackage[]): void {
  const { packages } = readJson<{ readonly packages: Readonly<Record<string, LockedPackage>> }>(
    'package-lock.json',
  );
  const directories = new Set(bundled.map(({ directory }) => directory));
  const delivered = Object.entries(packages).filter(
    ([directory, { dev }]) => directory !== '' && (directories.has(directory) || dev !== true),
  );
  const components = delivered.map(([directory, locked]) =>
    toSbomComponent(directory.replace(/^.*node_modules\//, ''), locked),
  );
  const { version, license } = manifest();
  const bill = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: {
      component: { ...toSbomComponent('mokv', { version, license }), type: 'application' },
    },
    // npm may install one version in several directories, but CycloneDX requires distinct components.
    components: [...new Map(components.map((one) => [one.purl, one])).values()],
  };
  writeFileSync('dist/sbom.cdx.json', `${JSON.stringify(bill, undefined, 2)}\n`);
}

const checksumsFile = 'dist/SHA256SUMS';

/** Writes checksums for the package's files, so `sha256sum -c dist/SHA256SUMS` can verify an installation. */
export function writeChecksums(root = '.'): void {
  const { files } = manifest();
  const exclude = files.flatMap((entry) => (entry.startsWith('!') ? entry.slice(1) : []));
  const patterns = files.flatMap((entry) => (entry.startsWith('!') ? [] : `${entry}/**/*`));
  const paths = globSync(patterns, { cwd: root, exclude })
    .concat('LICENSE', 'README.md', 'package.json')
    .filter((path) => path !== checksumsFile && statSync(join(root, path)).isFile())
    .sort();
  const lines = paths.map(
    (path) =>
      `${createHash('sha256')
        .update(readFileSync(join(root, path)))
        .digest('hex')}  ${path}\n`,
  );
  writeFileSync(join(root, checksumsFile), lines.join(''));
}

function toSbomComponent(name: string, { version, license, integrity }: LockedPackage) {
  const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`;
  const [, digest] = /^sha512-(.+)$/.exec(integrity ?? '') ?? [];
  return {
    type: 'library',
    'bom-ref': purl,
    name,
    version,
    purl,
    ...(license === undefined ? {} : { licenses: [{ expression: license }] }),
    ...(digest === undefined
      ? {}
      : { hashes: [{ alg: 'SHA-512', content: Buffer.from(digest, 'base64').toString('hex') }] }),
  };
}

function manifest(): Manifest {
  return readJson('package.json');
}

function readJson<Content>(file: string): Content {
  return JSON.parse(readFileSync(file, 'utf8')) as Content;
}
