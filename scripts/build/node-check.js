// Plain JavaScript in old syntax, because it runs on the Node.js versions that it rejects.
import { readFileSync } from 'node:fs';

const manifest = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));

export const oldestNode = manifest.engines.node.replace('>=', '');

/** The build copies this function's source into the bundles, so it must not refer to anything else in this file. */
export function checkNode(oldest, fail) {
  const { node, deno, bun } = process.versions;
  const rank = (version) => version.split('.')[0] * 1000 + Number(version.split('.')[1]);
  // Deno and Bun report a Node.js version that is unrelated to their JavaScript engine.
  if (!deno && !bun && rank(node) < rank(oldest))
    fail(`mokv: Node.js ${oldest} or newer is required, found ${node}`);
}

export function exitWith(message) {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}
