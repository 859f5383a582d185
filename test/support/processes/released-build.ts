import { execFile } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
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

/** A folder for each released commit, with what it has stored. */
export const releasedSamples = fileURLToPath(new URL('../../released', import.meta.url));

export const releasedCommits: readonly string[] = readdirSync(releasedSamples, {
  withFileTypes: true,
}).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []));

/** What the samples of a release do not say themselves. */
export interface SampleFacts {
  /** With which the key `once` was set. */
  readonly requestId: string;
  /** A backup has no leases. Their keys expire at this time in it. */
  readonly leaseEndsAtMs?: number;
}

export function sampleFacts(commit: string): SampleFacts {
  return JSON.parse(readFileSync(join(releasedSamples, commit, 'sample.json'), 'utf8'));
}

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** Whether git has this commit here, which a shallow clone and an unpacked archive lack. */
export function hasReleased(commit: string, what: string): boolean {
  return canRun('git-history', what, ['git', '-C', root, 'cat-file', '-e', `${commit}^{commit}`]);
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

/** Builds the mokv.js of any commit with its own script, and with the versions of its own lock file. */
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

/** 321f01d loads it only with --reflection, and does not bundle it. */
const unneeded = ['@grpc/reflection'];

/** Lends the modules of this checkout that are those of the release, which halves the time of a build. */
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
  // 321f01d loads classic-level, which it names only through level.
  for (const name of [...needed.map(([name]) => name), 'classic-level']) {
    const path = join(home, 'node_modules', name);
    mkdirSync(dirname(path), { recursive: true });
    if (!existsSync(path)) symlinkSync(join(root, 'node_modules', name), path);
  }
}

/** Of a lock file, npm installs what the manifest needs. */
async function installOnly(
  dependencies: object,
  home: string,
  signal?: AbortSignal,
): Promise<void> {
  const path = join(home, 'package.json');
  const manifest = readFileSync(path);
  writeFileSync(path, JSON.stringify({ dependencies }));
  // esbuild and classic-level bring their binaries in packages, so no script has to run.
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
