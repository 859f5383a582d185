import { defineConfig } from 'vitest/config';

/**
 * Real processes with real timeouts, on a machine that others may hold up for seconds: such a test is run
 * once more before it counts as failed, and the report names it. What fails elsewhere is a bug:
 * a property that fails prints the seed that repeats it.
 */
const realProcesses = {
  retry: 1,
  testTimeout: 120_000,
  globalSetup: 'test/support/processes/build-once.ts',
};

/**
 * The files of a worker share its modules: to load these anew for every file takes longer than the tests. The time
 * limit is for a busy machine.
 */
const oneProcess = { isolate: false, testTimeout: 30_000, hookTimeout: 30_000 };

export default defineConfig({
  // As a program imports it, and from the source.
  resolve: {
    alias: [{ find: /^mokv$/, replacement: `${import.meta.dirname}/src/client/index.ts` }],
  },
  test: {
    // grpc-js causes DEP0123 for every endpoint that is an IP address.
    execArgv: ['--no-deprecation'],
    // Vitest leaves one processor idle by default, which is half of a machine with two.
    maxWorkers: '100%',
    expect: { requireAssertions: true },
    projects: [
      {
        test: {
          name: 'unit',
          include: ['{src,scripts,test/bench}/**/*.test.ts'],
          ...oneProcess,
        },
      },
      { test: { name: 'scenarios', include: ['test/scenarios/**/*.test.ts'], ...oneProcess } },
      { test: { name: 'contract', include: ['test/contract/**/*.test.ts'], ...oneProcess } },
      {
        test: {
          name: 'sim',
          include: ['test/sim/**/*.test.ts'],
          ...oneProcess,
          testTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'e2e',
          include: ['test/e2e/**/*.test.ts'],
          hookTimeout: 60_000,
          ...realProcesses,
        },
      },
      {
        test: {
          name: 'interop',
          include: ['test/interop/**/*.test.ts'],
          hookTimeout: 180_000,
          ...realProcesses,
        },
      },
    ],
  },
});
