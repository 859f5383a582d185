// Builds the package, after `npm ci` in a checkout and when npm installs it from git. This is JavaScript because it may
// run on the system's Node: for a global install, npm calls it without having installed the tools.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { join, sep } from 'node:path';

const { npm_config_global_prefix: prefix = '', npm_config_cache: cache = '' } = process.env;
const checkout = realpathSync('.');
const isCloneOfNpm = existsSync(cache) && checkout.startsWith(realpathSync(cache) + sep);
const node = join('node_modules', 'node', 'bin', 'node');

if (isCloneOfNpm) unlinkClone();
// npm calls this twice in its clone, and once more from the `npm ci` below.
const isNeeded = !process.env.PREPARING_MOKV && !(isCloneOfNpm && existsSync('dist/SHA256SUMS'));
if (isNeeded) {
  if (!existsSync(node)) run('npm', ['ci', '--include=dev', '--include=optional', '--no-audit']);
  run(node, ['scripts/build.ts', '--types', ...process.argv.slice(2)]);
}

/**
 * npm prepares a clone by running `npm install` in it, which inherits --global. That puts a link to the clone in the
 * place of the package, and the clone is deleted soon after. npm unpacks into the directory that it had made there.
 */
function unlinkClone() {
  const place = join(prefix, 'lib', 'node_modules', 'mokv');
  if (!existsSync(place) || realpathSync(place) !== checkout) return;
  unlinkSync(place);
  mkdirSync(place);
}

function run(command, args) {
  // These settings were meant for the install of mokv, and not for that of its tools.
  const isOuter = /^npm_config_(global|location|allow_scripts|dry_run)$/i;
  const inherited = Object.entries(process.env).filter(([name]) => !isOuter.test(name));
  const env = { ...Object.fromEntries(inherited), PREPARING_MOKV: 'true' };
  const { status, error } = spawnSync(command, args, { stdio: ['ignore', 2, 2], env });
  if (error !== undefined) process.stderr.write(`mokv cannot be built: ${error.message}\n`);
  if (status !== 0) process.exit(status ?? 1);
}
