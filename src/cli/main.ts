#!/usr/bin/env node
// This file avoids newer syntax, so that old Node.js versions can parse it and reach the version check.
ignoreStraySignals();
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
// Keep in sync with `engines` in package.json. These versions can `require` an ES module.
if (!(major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19))) {
  const needed = major === 21 || major === 22 ? '22.12' : '20.19';
  process.stderr.write(
    `mokv: Node ${needed} or newer is required, found ${process.versions.node}\n`,
  );
  process.exitCode = 1;
} else {
  // Hide deprecation warnings from users; developers still see them in tests.
  process.noDeprecation = true;
  // Commands finish by calling process.exit. If the event loop drains first, a promise never settled, so exit with 13,
  // as Node.js does for an unsettled top-level await.
  process.exitCode = 13;
  // The build replaces this import with an entry point from bundle/.
  void import('./process-host.ts').then(({ start }) => start());
}

/**
 * Ignores signals whose default action is harmful. SIGUSR1 opens the Node.js debugger in a process that may hold all
 * the data, and SIGUSR2 terminates the process. SIGHUP would kill a node that is still starting, so
 * process-host.ts decides what it means.
 */
function ignoreStraySignals(): void {
  for (const signal of ['SIGUSR1', 'SIGUSR2', 'SIGHUP']) {
    process.on(signal, () => undefined);
  }
}
