// Builds the package after `npm ci` in a checkout, for `npm pack`, and during an install from git. Plain JavaScript in
// old syntax, so that an older Node.js reaches the version check.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { join, sep } from 'node:path';
import { checkNode, exitWith, oldestNode } from './build/node-check.js';

const { npm_config_global_prefix: prefix = '', npm_config_cache: cache = '' } = process.env;
const checkout = realpathSync('.');
const isNpmClone = existsSync(cache) && checkout.startsWith(realpathSync(cache) + sep);

if (isNpmClone) unlinkClone();
checkNode(oldestNode, exitWith);
// npm runs this script twice in its clone of a git URL.
if (!(isNpmClone && existsSync('dist/SHA256SUMS'))) {
  // A global install from git installs no dependencies in the clone. These flags override the ones that it passes on.
  if (!existsSync('node_modules/rolldown'))
    run(
      'npm',
      'ci --global=false --location=project --dry-run=false --include=dev --include=optional --ignore-scripts --no-audit'.split(
        ' ',
      ),
    );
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
  // npm rejects --allow-scripts in a project.
  const env = { ...process.env, npm_config_allow_scripts: undefined };
  const { status, error } = spawnSync(command, args, { stdio: ['ignore', 2, 2], env });
  if (error !== undefined) exitWith(`failed to build mokv: ${error.message}`);
  if (status !== 0) process.exit(status || 1);
}
