import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { QuietReporter } from './test/support/quiet-reporter.ts';

/** No test is retried: an intermittent failure is a bug in the test or a race in mokv. */
const realProcesses = {
  testTimeout: 120_000,
  hookTimeout: 180_000,
  // Keep assertion messages long: the summary from .ci/run may be the only record of a rare failure.
  chaiConfig: { truncateThreshold: 4000 },
  globalSetup: 'test/support/processes/build-once.ts',
};

/** Test files in a worker share modules, because reloading them per file takes longer than the tests themselves. */
const sharedWorkers = {
  isolate: false,
  // Node loads the source itself. Vite's runner is slower to load it, and turns each use of an import into a getter call.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  setupFiles: 'test/support/setup/resolve-source.ts',
  execArgv: [
    '--import=./test/support/setup/load-modules.ts',
    '--conditions=mokv-source',
    // With V8's defaults, almost a third of the CPU time goes to garbage collection and to optimizing short-lived code.
    '--min-semi-space-size=32',
    '--initial-old-space-size=256',
    '--external-memory-accounted-in-global-limit',
    '--single-threaded-gc',
    '--no-memory-reducer',
    '--no-flush-bytecode',
    '--invocation-count-for-turbofan=30000',
  ],
};

/** The timeouts allow for a busy machine. */
const oneProcess = {
  ...sharedWorkers,
  testTimeout: 50_000,
  hookTimeout: 50_000,
  setupFiles: [
    'resolve-source',
    'compare-buffers',
    'restore-option-names',
    'seed-randomness',
    'share-compile-cache',
    'skip-fsync',
  ].map((name) => `test/support/setup/${name}.ts`),
  // The same build of React as in the bundle.
  env: { NODE_ENV: 'production' },
};

/** Simulations need a long timeout, because .ci/run runs them at low CPU priority. */
const simulation = { ...oneProcess, testTimeout: 1_200_000 };

/** Seeded tests with a short form in `npm test`, and a full one in `long`. See test/support/run-length.ts. */
const shortenedTests = [
  'src/cli/commands/revert/many-keys.test.ts',
  'src/node/server/**/{cluster-users,import-keys,policy,range-keys,revision-at}.test.ts',
  'src/node/server/grpc/unauthenticated-connections.test.ts',
  'src/client/keys/pipeline.test.ts',
  'src/node/kv/{apply-command,overdue-keys,request-ids,store}.test.ts',
  'src/node/kv/{retention/retention,snapshot/snapshot,snapshot/snapshot-history,tree/items}.test.ts',
  'src/node/{gossip/core/pool,maintenance/verification/contents-report,storage/restart}.test.ts',
  'src/tui/{frame-writer,screen/dashboard,text/text}.test.ts',
  'test/contract/gossip-fuzz.test.ts',
  'test/scenarios/{operator/histories,trees/model}.test.ts',
  'test/sim/{sim,gossip-stalls}.test.ts',
];

const fullLength = { ...simulation, env: { ...oneProcess.env, MOKV_TEST_LONG: 'true' } };

/** Single-module tests that need an external program, such as openssl or zsh. */
const colocatedInteropTests = 'src/**/*.interop.test.ts';

/** System tests that only `.ci/run --full` has time for. The gate covers their features in process or by simulation. */
const longSystemTests = [
  'test/system/{repl,tui}/*.test.ts',
  'test/system/cli/{administration,bench,dev,diagnosis,hints-*,node-in-a-terminal}.test.ts',
  'test/system/cli/{example-scripts,get-set-list-delete,watch-txn-batch}.test.ts',
  'test/system/client/clocks.test.ts',
  'test/system/cluster/{address-changes,advertised-addresses,own-address}.test.ts',
  'test/system/cluster/{gossip-commands,leadership,operator-history,removed-nodes,sites}.test.ts',
  'test/system/keys/leader-transfers.test.ts',
  'test/system/node/check-config.test.ts',
  'test/system/security/{certificate-reload,differing-policies}.test.ts',
  'test/system/storage/{backups,slow-disks}.test.ts',
  'test/system/supervisor/{output-files,process-trees,run}.test.ts',
];

const withEtcd = 'test/interop/etcd/*.test.ts';

/** The slowest files start first, so that all workers finish at about the same time. */
const firstFiles = [
  ...[
    'release',
    'debian',
    'npm-install',
    'container-image',
    'helm-chart',
    'helm-chart-etcd',
    'code-blocks',
    'alerts',
  ].map((name) => `/${name}.test.ts`),
  '/test/interop/etcd-applications/suites.',
  '/test/e2e/',
  '/test/system/cluster/leadership.',
  '/test/compat/stored-data.',
  '/test/system/keys/leader-crashes.',
  '/test/compat/upgrade.',
  '/test/compat/rollback.',
  '/test/interop/etcd/clientv3.',
];

/** These run `mokv data`, which tunes the garbage collector of their worker for a small heap, for good. */
const lastFiles = /\/src\/cli\/.*\/(data|snapshot)\.test\.ts$/;

class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number => {
      if (lastFiles.test(moduleId)) return firstFiles.length + 1;
      const rank = firstFiles.findIndex((part) => moduleId.includes(part));
      return rank === -1 ? firstFiles.length : rank;
    };
    return (await super.sort(files)).sort((one, other) => rankOf(one) - rankOf(other));
  }
}

export default defineConfig({
  // Lets tests import 'mokv' as an application would, but resolves it to the source.
  resolve: {
    alias: [{ find: /^mokv$/, replacement: `${import.meta.dirname}/src/client/index.ts` }],
  },
  test: {
    // By default, Vitest leaves one CPU idle, which is half of a two-core machine. The `npm test` suites are light and
    // often wait, so extra workers improve utilization.
    maxWorkers: process.env.npm_lifecycle_event === 'test' ? 4 : '100%',
    reporters: [new QuietReporter()],
    sequence: { sequencer: LongFilesFirst },
    // Raise the poll timeout, because a busy machine can stall a process for longer than the 1 s default.
    expect: { requireAssertions: true, poll: { timeout: 20_000, interval: 20 } },
    projects: [
      // Projects run by `npm test`. They need only Node.
      project(
        'unit',
        oneProcess,
        ['{src,scripts,test/bench,test/support}/**/*.test.ts'],
        [colocatedInteropTests],
      ),
      project('scenarios', oneProcess, ['test/scenarios/**/*.test.ts']),
      project('contract', oneProcess, ['test/contract/**/*.test.ts']),
      project('sim', simulation, ['test/sim/**/*.test.ts'], ['test/sim/long']),
      project('e2e', { ...realProcesses, ...sharedWorkers }, ['test/e2e/**/*.test.ts']),
      // Additional projects run by `.ci/run`.
      project('long-sim', simulation, ['test/sim/long/*.test.ts']),
      project(
        'system',
        { ...realProcesses, ...sharedWorkers },
        ['test/system/**/*.test.ts', 'test/compat/*.test.ts', colocatedInteropTests],
        longSystemTests,
      ),
      project('etcd', realProcesses, [withEtcd]),
      // Additional projects run by `.ci/run --full`.
      project('long', fullLength, shortenedTests),
      project('long-system', { ...realProcesses, ...sharedWorkers }, longSystemTests),
      project('memory', { ...realProcesses, ...sharedWorkers }, ['test/{leaks,memory}/*.test.ts']),
      project('ecosystem', realProcesses, ['test/interop/**/*.test.ts'], [withEtcd]),
    ],
  },
});

function project(name: string, settings: object, include: string[], exclude: string[] = []) {
  return { test: { name, include, exclude, ...settings } };
}
