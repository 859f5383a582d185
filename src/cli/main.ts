#!/usr/bin/env node
// The build puts a check of the Node.js version before this code (scripts/build/node-check.js).
ignoreStraySignals();
// Hide deprecation warnings from users; developers still see them in tests.
process.noDeprecation = true;
// Commands finish by calling process.exit. If the event loop drains first, a promise never settled, so exit with 13, as
// Node.js does for an unsettled top-level await.
process.exitCode = 13;
// The build replaces this import with an entry point from bundle/.
void import('./process-host.ts').then(({ start }) => start());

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
