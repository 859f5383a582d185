import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { canRun } from '../prerequisites.ts';

const execute = promisify(execFile);

/** Contains one directory per released commit, with sample data written by that release. */
export const releasedSamples = fileURLToPath(new URL('../../compat/released', import.meta.url));

/** Oldest first. */
export const releasedCommits: readonly string[] = readdirSync(releasedSamples)
  .filter((name) => /^[0-9a-f]{7}$/.test(name))
  .sort((one, other) => versionOf(one).localeCompare(versionOf(other), 'en', { numeric: true }));

/** The only release that this build can share a cluster with, and go back to. */
export const newestRelease = releasedCommits.at(-1) as string;

export function versionOf(commit: string): string {
  return sampleFacts(commit).version;
}

/** Metadata about a release's sample data that cannot be read from the data itself. */
export interface SampleFacts {
  /** The release, such as 0.5.0. */
  readonly version: string;
  /** The request ID used to set the key `once`. */
  readonly requestId: string;
  /** When leased keys expire in the backup, which stores expiry times instead of leases. */
  readonly leaseEndsAtMs?: number;
}

export function sampleFacts(commit: string): SampleFacts {
  return JSON.parse(readFileSync(join(releasedSamples, commit, 'sample.json'), 'utf8'));
}

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** Whether the commit is available locally. It is missing from shallow clones and source archives. */
export function hasReleased(commit: string, what: string): boolean {
  return canRun('git-history', what, ['git', '-C', root, 'cat-file', '-e', `${commit}^{commit}`]);
}

/** `npm ci` empties this directory, so a cached build never outlives the modules that it links to. */
const cache = join(root, 'node_modules/.cache/mokv-releases');

/** Returns the path of a release's mokv.js. All tests share one build of each release. */
export async function releasedProgram(commit: string): Promise<string> {
  const home = join(cache, commit);
  const program = join(home, 'dist/mokv.js');
  if (existsSync(program)) return program;
  // Node does not run TypeScript under node_modules, so build elsewhere.
  const build = await buildReleased(commit);
  const draft = `${home}.${randomUUID()}`;
  try {
    for (const name of ['dist', 'node_modules', 'package.json']) {
      const options = { recursive: true, verbatimSymlinks: true };
      cpSync(join(build.path, '../..', name), join(draft, name), options);
    }
    renameSync(draft, home);
  } catch (error) {
    // Another worker may have finished the same build first.
    if (!existsSync(program)) throw error;
  } finally {
    rmSync(draft, { recursive: true, force: true });
    build.remove();
  }
  return program;
}

export interface ReleasedBuild {
  readonly path: string;
  remove(): void;
}

interface BuildOptions {
  /** Where the build directory is created. */
  readonly parent?: string;
  /** Kills the running build step. */
  readonly signal?: AbortSignal;
}

/** Builds mokv.js at any commit, using that commit's build script and lock file. */
export async function buildReleased(
  commit: string,
  { parent = tmpdir(), signal }: BuildOptions = {},
): Promise<ReleasedBuild> {
  const home = mkdtempSync(join(parent, 'mokv-released-'));
  const remove = (): void => rmSync(home, { recursive: true });
  try {
    const archive = join(home, 'source.tar');
    await execute('git', ['archive', '--output', archive, commit], { cwd: root, signal });
    await execute('tar', ['-xf', archive], { cwd: home, signal });
    await provideModules(home, signal);
    return { path: await buildCheckout(home, signal), remove };
  } catch (error) {
    remove();
    throw error;
  }
}

/** Runs a checkout's build script, and returns the path of its mokv.js. */
export async function buildCheckout(checkout: string, signal?: AbortSignal): Promise<string> {
  await execute(process.execPath, ['scripts/build.ts'], { cwd: checkout, signal });
  return join(checkout, 'dist/mokv.js');
}

/** Large tools that a build does not use. */
const unneeded = ['@biomejs/biome', '@node-20/node', 'knip', 'node', 'protobufjs-cli', 'vitest'];

/** Symlinks this checkout's modules where their versions match the release, which halves the build time. */
async function provideModules(home: string, signal?: AbortSignal): Promise<void> {
  const { packages } = JSON.parse(readFileSync(join(home, 'package-lock.json'), 'utf8'));
  const { dependencies, optionalDependencies, devDependencies } = packages[''];
  const needed = Object.entries({
    ...dependencies,
    ...optionalDependencies,
    ...devDependencies,
  }).filter(([name]) => !unneeded.includes(name));
  const differing = needed.filter(
    ([name]) => installedVersion(name) !== packages[`node_modules/${name}`].version,
  );
  if (differing.length > 0) await installOnly(Object.fromEntries(differing), home, signal);
  for (const [name] of needed) {
    const path = join(home, 'node_modules', name);
    mkdirSync(dirname(path), { recursive: true });
    if (!existsSync(path)) symlinkSync(join(root, 'node_modules', name), path);
  }
}

/** Installs a subset of the lock file by temporarily replacing package.json with just `dependencies`. */
async function installOnly(
  dependencies: object,
  home: string,
  signal?: AbortSignal,
): Promise<void> {
  const path = join(home, 'package.json');
  const manifest = readFileSync(path);
  writeFileSync(path, JSON.stringify({ dependencies }));
  // No install scripts are needed: esbuild and classic-level ship prebuilt binaries.
  const flags = [
    '--ignore-scripts',
    '--include=dev',
    '--prefer-offline',
    '--no-audit',
    '--no-fund',
  ];
  await execute('npm', ['ci', '--prefix', home, ...flags], { cwd: home, signal });
  writeFileSync(path, manifest);
}

function installedVersion(name: string): string | undefined {
  const manifest = join(root, 'node_modules', name, 'package.json');
  return existsSync(manifest) ? JSON.parse(readFileSync(manifest, 'utf8')).version : undefined;
}
