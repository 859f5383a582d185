#!/usr/bin/env node
// This file uses only syntax that old versions of Node.js know, so that they reach the check of the version.
ignoreStraySignals();
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
// The same as `engines` in package.json: these can `require` an ES module.
if (!(major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19))) {
  const needed = major === 21 || major === 22 ? '22.12' : '20.19';
  process.stderr.write(
    `mokv: Node ${needed} or newer is needed, this is ${process.versions.node}\n`,
  );
  process.exitCode = 1;
} else {
  // Deprecation warnings concern the developers of mokv, who see them in the tests. TLS causes DEP0123 for
  // every endpoint that is an IP address.
  process.noDeprecation = true;
  // A command ends with process.exit. This is Node's code for one that waits for something which can never come.
  process.exitCode = 13;
  // The build puts a file of bundle/ in its place.
  void import('./start.ts').then(({ start }) => start());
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
