import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import packageJson from '../../../package.json' with { type: 'json' };

/** The lowest version that `engines` allows. */
export const oldestVersion = `${/\d+\.\d+/.exec(packageJson.engines.node)}.0`;

const prefix = fileURLToPath(
  new URL(`../../../node_modules/.cache/node-${oldestVersion}`, import.meta.url),
);

export const oldestNode = join(prefix, 'node_modules/node/bin/node');

/** Installs the oldest supported Node.js version from npm, unless it is already cached. */
export function setup(): void {
  if (existsSync(oldestNode)) return;
  execFileSync('npm', ['install', '--prefix', prefix, `node@${oldestVersion}`], { stdio: 'pipe' });
}
