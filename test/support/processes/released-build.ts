import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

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

/** Whether git has this commit here, which a shallow clone and an unpacked archive lack; says so when not. */
export function hasReleased(commit: string, what: string): boolean {
  try {
    execFileSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root, stdio: 'pipe' });
    return true;
  } catch (error) {
    const reason = error instanceof Error ? error.message.trim() : error;
    process.stderr.write(`${what} are skipped: they need the history of mokv. ${reason}\n`);
    return false;
  }
}

/** Builds the mokv.js of a released commit with its own script, and with the versions of its own lock file. */
export function buildReleased(commit: string): { readonly path: string; remove(): void } {
  const home = mkdtempSync(join(tmpdir(), 'mokv-released-'));
  const remove = (): void => rmSync(home, { recursive: true });
  try {
    const input = execFileSync('git', ['archive', commit], { cwd: root, maxBuffer: 2 ** 30 });
    execFileSync('tar', ['-x', '-C', home], { input });
    provideModules(home);
    execFileSync(process.execPath, ['scripts/build.ts'], { cwd: home, stdio: 'inherit' });
    return { path: join(home, 'dist/mokv.js'), remove };
  } catch (error) {
    remove();
    throw error;
  }
}

/** 321f01d loads it only with --reflection, and does not bundle it. */
const unneeded = ['@grpc/reflection'];

/** Lends the modules of this checkout if they are those of the release, because to install needs the registry. */
function provideModules(home: string): void {
  const { packages } = JSON.parse(readFileSync(join(home, 'package-lock.json'), 'utf8'));
  const { dependencies, optionalDependencies, devDependencies } = packages[''];
  const isSame = Object.keys({ ...dependencies, ...optionalDependencies, ...devDependencies })
    .filter((name) => !unneeded.includes(name))
    .every((name) => installedVersion(name) === packages[`node_modules/${name}`].version);
  if (isSame) {
    symlinkSync(join(root, 'node_modules'), join(home, 'node_modules'));
    return;
  }
  // esbuild and classic-level bring their binaries in packages, so no script has to run.
  const flags = [
    '--ignore-scripts',
    '--include=dev',
    '--prefer-offline',
    '--no-audit',
    '--no-fund',
  ];
  execFileSync('npm', ['ci', '--prefix', home, '--loglevel=error', ...flags], { cwd: home });
}

function installedVersion(name: string): string | undefined {
  const manifest = join(root, 'node_modules', name, 'package.json');
  return existsSync(manifest) ? JSON.parse(readFileSync(manifest, 'utf8')).version : undefined;
}
