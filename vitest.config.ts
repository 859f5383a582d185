import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** No test is retried: an intermittent failure is a bug in the test or a race in mokv. */
const realProcesses = {
  testTimeout: 120_000,
  hookTimeout: 180_000,
  // A rare failure may be known only by its message, which .ci/run repeats at its end.
  chaiConfig: { truncateThreshold: 4000 },
  globalSetup: 'test/support/processes/build-once.ts',
};

/**
 * The files of a worker share its modules: to load these anew for every file takes longer than the tests. The time
 * limit is for a busy machine.
 */
const oneProcess = {
  isolate: false,
  testTimeout: 50_000,
  hookTimeout: 50_000,
  setupFiles: 'test/support/compare-buffers.ts',
};

/** .ci/run gives it only the time that other tests leave. */
const simulation = { ...oneProcess, testTimeout: 1_200_000 };

const onOldestNode = {
  ...realProcesses,
  globalSetup: [realProcesses.globalSetup, 'test/node-20/oldest-node.ts'],
  setupFiles: 'test/node-20/use-oldest-node.ts',
};

/** Tests of one module that need another program, such as openssl or zsh. */
const besideTheCode = 'src/**/*.interop.test.ts';

const withEtcd = 'test/interop/{etcd*,fleet,from-etcd}.test.ts';

/** Long files start first, so that no worker is alone at the end. */
const firstFiles = [
  ...['debian', 'container-image', 'helm-chart', 'manual', 'prometheus'].map(
    (name) => `/test/interop/${name}.`,
  ),
  '/test/node-20/',
  '/test/e2e/',
  '/test/interop/etcd-clientv3.',
];

class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number => {
      const rank = firstFiles.findIndex((part) => moduleId.includes(part));
      return rank === -1 ? firstFiles.length : rank;
    };
    return (await super.sort(files)).sort((one, other) => rankOf(one) - rankOf(other));
  }
}

export default defineConfig({
  // As a program imports it, and from the source.
  resolve: {
    alias: [{ find: /^mokv$/, replacement: `${import.meta.dirname}/src/client/index.ts` }],
  },
  test: {
    // grpc-js causes DEP0123 for every endpoint that is an IP address.
    execArgv: ['--no-deprecation'],
    // Vitest leaves one processor idle by default, which is half of a machine with two. Many tests of `npm test`
    // wait, and none of them is heavy, so more workers fill the gaps.
    maxWorkers: process.env.npm_lifecycle_event === 'test' ? 4 : '100%',
    sequence: { sequencer: LongFilesFirst },
    // The default limit of a poll is one second, for which a busy machine may hold a process up.
    expect: { requireAssertions: true, poll: { timeout: 20_000, interval: 20 } },
    projects: [
      // `npm test` runs these. They need only Node, and must take less than five minutes on two cores.
      project(
        'unit',
        oneProcess,
        ['{src,scripts,test/bench,test/support}/**/*.test.ts'],
        [besideTheCode],
      ),
      project('scenarios', oneProcess, ['test/scenarios/**/*.test.ts']),
      project('contract', oneProcess, ['test/contract/**/*.test.ts']),
      project('sim', simulation, ['test/sim/**/*.test.ts'], ['test/sim/long']),
      project('e2e', realProcesses, ['test/e2e/**/*.test.ts']),
      // `.ci/run` adds these.
      project('long-sim', simulation, ['test/sim/long/*.test.ts']),
      project('system', realProcesses, ['test/system/**/*.test.ts', besideTheCode]),
      project('etcd', realProcesses, [withEtcd]),
      // `.ci/run --full` adds these.
      project('ecosystem', realProcesses, ['test/interop/**/*.test.ts'], [withEtcd]),
      project('node-20', onOldestNode, [
        'test/node-20/*.test.ts',
        'test/system/{certificates,repl-terminal,restore,revocation,top}.test.ts',
      ]),
    ],
  },
});

function project(name: string, settings: object, include: string[], exclude: string[] = []) {
  return { test: { name, include, exclude, ...settings } };
}
