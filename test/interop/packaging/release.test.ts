// Builds a whole release of the working tree twice, in clones that share nothing but the commit and npm's cache.
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { oldestNode } from '../../../scripts/build/node-check.js';
import { version } from '../../../src/shared/version.ts';
import { canRun, hasProgram } from '../../support/prerequisites.ts';
import { runsPackages } from '../../support/processes/packaged-release.ts';
import { copyRepository, fetchTool, hasRegistry, pathOfUser } from './npm-user.ts';

const what = 'the tests of a whole release';
const asOtherUser = ['unshare', '--map-user=1', '--map-group=1'];
/** By default, faketime also shifts the file times that tar reads, which no real clock does. */
const nextYear = ['env', 'NO_FAKE_STAT=1', 'faketime', '-f', '+400d'];
const isPossible =
  runsPackages(what) &&
  hasProgram('dpkg-deb', what, '--version') &&
  canRun('faketime', what, [...nextYear, 'true']) &&
  canRun('namespaces', what, [...asOtherUser, 'true']) &&
  hasRegistry(what);
const hasHelm = hasProgram('helm', 'the test of the packaged chart');

it.each([
  [['--tag', 'v0.0.1'], `the tag "v0.0.1" does not match package.json: use v${version}`],
  [['--all', 'arm64'], '--all builds every architecture: remove "arm64"'],
  [['x64'], 'unsupported architecture "x64": expected one of amd64, arm64'],
])('refuses to package with %j', (args, message) => {
  const command = ['scripts/package.ts', ...args];
  expect(spawnSync(process.execPath, command, { encoding: 'utf8' })).toMatchObject({
    status: 2,
    stderr: expect.stringContaining(message),
  });
});

describe.runIf(isPossible)('a whole release', () => {
  const [first, second] = ['first', 'another/second clone'];
  let directory: string;
  const at = (...path: string[]): string => join(directory, ...path);
  const run = (cwd: string, command: string, ...args: string[]): string =>
    execFileSync(command, args, { cwd: at(cwd), encoding: 'utf8', stdio: 'pipe' });

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'mokv-release-'));
    copyRepository(at('origin'));
    const otherNode = fetchTool('node', oldestNode, directory);

    await build(first, '022', ['env', 'TZ=UTC', 'LC_ALL=C']);
    // Czech sorts "ch" after "h". npm stays offline, because the registry's certificate will have expired.
    const env = ['env', 'TZ=Pacific/Kiritimati', 'LC_ALL=cs_CZ.UTF-8', 'npm_config_offline=true'];
    await build(second, '077', [
      ...asOtherUser,
      ...nextYear,
      ...env,
      `PATH=${pathOfUser(otherNode)}`,
    ]);
  }, 1_800_000);

  afterAll(() => rmSync(directory, { recursive: true }));

  async function build(clone: string, umask: string, prefix: readonly string[]): Promise<void> {
    // `npm ci` builds dist/, so skip the second build that `npm run package` starts with.
    const script = `umask ${umask}; git clone --quiet origin "$0"; cd "$0"; npm ci --no-audit
      node scripts/package.ts --all --tag v${version}`;
    const [command = '', ...args] = [...prefix, 'sh', '-ec', script, clone];
    await promisify(execFile)(command, args, { cwd: directory });
  }

  it('has a correct checksum for every file', () => {
    expect(run(`${first}/release`, 'sha256sum', '-c', 'SHA256SUMS').trim().split('\n')).toEqual([
      `mokv_${version}_linux_amd64.tar.gz: OK`,
      `mokv_${version}_amd64.deb: OK`,
      `mokv_${version}_linux_arm64.tar.gz: OK`,
      `mokv_${version}_arm64.deb: OK`,
      `mokv-${version}.tgz: OK`,
      `mokv-chart-${version}.tgz: OK`,
      `mokv_${version}_sbom.cdx.json: OK`,
    ]);
    expect(run(first, 'git', 'status', '--porcelain')).toBe('');
  });

  it('is the same with another Node.js, directory, date, user, umask, time zone and locale', () => {
    const sums = (clone: string): string => readFileSync(at(clone, 'release/SHA256SUMS'), 'utf8');
    expect(sums(second)).toBe(sums(first));
  });

  it('rejects a Node.js whose hash is not the pinned one', () => {
    const script = `git clone --quiet origin tampered; cd tampered; ln -s ../first/node_modules .
      sed -i '/^ *.sha512-/s/==/AA/' scripts/package/shipped-node.ts; node scripts/package.ts`;
    expect(() => run('.', 'sh', '-ec', script)).toThrow(/has the hash .* is pinned/);
  });

  it('has an npm tarball that installs offline, without a build script', () => {
    const tarball = at(first, `release/mokv-${version}.tgz`);
    mkdirSync(at('project'));
    run('project', 'npm', 'install', '--offline', '--prefix', '.', tarball);
    const installed = 'project/node_modules/mokv';
    expect(run(installed, 'sha256sum', '--quiet', '-c', 'dist/SHA256SUMS')).toBe('');
    expect(readFileSync(at(installed, 'package.json'), 'utf8')).not.toContain('"prepare":');
    expect(run('project', at('project/node_modules/.bin/mokv'), 'version')).toContain(version);
  });

  it.runIf(hasHelm)('has a chart that renders as its source does', () => {
    const render = (chart: string): string =>
      run(first, 'helm', 'template', 'kv', chart, '--set=image.repository=mokv');
    expect(render(`./release/mokv-chart-${version}.tgz`)).toBe(render('./deploy/helm/mokv'));
  });
});
