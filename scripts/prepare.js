// Builds the package after `npm ci` in a checkout, or during an install from git. This script is plain JavaScript
// because it may run on the system's Node version: the pinned Node version is a dev dependency, which npm skips in a
// global install.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { join, sep } from 'node:path';

const { npm_config_global_prefix: prefix = '', npm_config_cache: cache = '' } = process.env;
const checkout = realpathSync('.');
const isNpmClone = existsSync(cache) && checkout.startsWith(realpathSync(cache) + sep);

if (isNpmClone) unlinkClone();
// Build only once. During an install from git, npm runs this script twice in its temporary clone, and the `npm ci`
// below runs it again.
const isNeeded = !process.env.PREPARING_MOKV && !(isNpmClone && existsSync('dist/SHA256SUMS'));
if (isNeeded) {
  if (!existsSync('node_modules/rolldown'))
    run('npm', ['ci', '--include=dev', '--include=optional', '--no-audit']);
  run(process.execPath, ['scripts/build.ts', '--types', ...process.argv.slice(2)]);
}

/**
 * Restores mokv's global package directory, so that npm can unpack the package into it. During a global install from
 * git, npm runs `npm install` in a temporary clone. That nested command inherits --global and replaces the package
 * directory with a symlink to the clone.
 */
function unlinkClone() {
  const place = join(prefix, 'lib', 'node_modules', 'mokv');
  if (!existsSync(place) || realpathSync(place) !== checkout) return;
  unlinkSync(place);
  mkdirSync(place);
}

function run(command, args) {
  // These npm settings apply to installing mokv itself and must not affect installing its build tools.
  const isOuter = /^npm_config_(global|location|allow_scripts|dry_run)$/i;
  const inherited = Object.entries(process.env).filter(([name]) => !isOuter.test(name));
  const env = { ...Object.fromEntries(inherited), PREPARING_MOKV: 'true' };
  const { status, error } = spawnSync(command, args, { stdio: ['ignore', 2, 2], env });
  if (error !== undefined) process.stderr.write(`failed to build mokv: ${error.message}\n`);
  if (status !== 0) process.exit(status ?? 1);
}
