#!/usr/bin/env node
// This file uses only syntax that old versions of Node.js know, so that they reach the check of the version.
import module from 'node:module';
import { join } from 'node:path';

ignoreStraySignals();
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 22 || (major === 22 && minor < 12)) {
  process.stderr.write(`mokv: Node 22.12 or newer is needed, this is ${process.versions.node}\n`);
  process.exitCode = 1;
} else {
  // Deprecation warnings concern the developers of mokv, who see them in the tests. TLS causes DEP0123 for
  // every endpoint that is an IP address.
  process.noDeprecation = true;
  enableCompileCache();
  const { start } = await import('./start.ts');
  await start();
}

/**
 * Ignores signals whose default action does harm. SIGUSR1 opens the debugger of Node.js in a process that may hold
 * all data, and SIGUSR2 ends the process. SIGHUP asks a node to reload, but would end it while it is loading.
 */
function ignoreStraySignals(): void {
  const isNode = process.argv.some((word) => word === 'serve' || word.startsWith('--config-file'));
  for (const signal of ['SIGUSR1', 'SIGUSR2', ...(isNode ? ['SIGHUP'] : [])]) {
    process.on(signal, () => undefined);
  }
}

/**
 * Shortens the start by a third. The cache is not in the shared temporary directory, where other users could plant
 * code.
 */
function enableCompileCache(): void {
  const { NODE_COMPILE_CACHE, XDG_CACHE_HOME, HOME } = process.env;
  const cacheHome = XDG_CACHE_HOME || (HOME && join(HOME, '.cache'));
  if (NODE_COMPILE_CACHE) module.enableCompileCache();
  else if (cacheHome) module.enableCompileCache(join(cacheHome, 'mokv'));
}
