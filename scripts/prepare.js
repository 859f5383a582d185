// Builds the package, after `npm ci` in a checkout and when npm installs it from git. This is JavaScript because it may
// run on the system's Node: for a global install, npm calls it without having installed the tools.
import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { join, sep } from 'node:path';

const node = join('node_modules', 'node', 'bin', 'node');
const flags = process.argv.slice(2);
const hadTools = existsSync(node);

unlinkTemporaryClone();
// `npm ci` calls this file again, and so builds.
if (!hadTools) run('npm', ['ci', '--include=dev', '--include=optional', '--no-audit', '--no-fund']);
if (hadTools || flags.length > 0) run(node, ['scripts/build.ts', '--types', ...flags]);

/**
 * npm prepares a clone by running `npm install` in it, which inherits --global. That puts a link to the clone in the
 * place of the package, and the clone is deleted soon after. npm unpacks into the directory that it had made there.
 */
function unlinkTemporaryClone() {
  const { npm_config_global_prefix: prefix, npm_config_cache: cache } = process.env;
  if (prefix === undefined || cache === undefined || !existsSync(cache)) return;
  const clone = realpathSync('.');
  const place = join(prefix, 'lib', 'node_modules', 'mokv');
  const isLinked =
    existsSync(place) && lstatSync(place).isSymbolicLink() && realpathSync(place) === clone;
  if (!isLinked || !clone.startsWith(realpathSync(cache) + sep)) return;
  unlinkSync(place);
  mkdirSync(place);
}

function run(command, args) {
  // These settings were meant for the install of mokv, and not for that of its tools.
  const isOuter = /^npm_config_(global|location|allow_scripts|dry_run)$/i;
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !isOuter.test(name)),
  );
  const { status, error } = spawnSync(command, args, { stdio: 'inherit', env });
  if (error !== undefined) process.stderr.write(`mokv cannot be built: ${error.message}\n`);
  if (status !== 0) process.exit(status ?? 1);
}
