// Other projects' conformance suites, each against its own three-node cluster with mutual TLS.
// MOKV_SUITE_SERVER=etcd or 'etcd 3.6' runs them against etcd, to tell a bug in mokv from one in a suite or driver.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { CommandResult } from '../../support/processes/mokv-process.ts';
import { type Cluster, startEtcdCluster, startMokvCluster } from '../etcd/clusters.ts';
import { buildMs } from '../etcd/programs.ts';
import { hasGo, hasGoModules } from '../go-program.ts';
import { installPython } from './python.ts';
import { parseResults } from './suite-results.ts';

/** The reason for each case that must fail, by `SUITE CASE`. Check a failure against etcd before you add it. */
const expectedFailures: Readonly<Record<string, string>> = {
  'kubernetes TestStorage/RunTestWatchFromZero':
    'expects the error that a missing prev_kv causes at the compaction revision, where mokv still has the value',
};

/** The counts are exact, so that a case cannot drop out unnoticed. `ran` includes expected failures. */
const suites = [
  { name: 'kubernetes', prepare: goSuite('kubernetes', '-skip=^TestModel$'), ran: 570, skipped: 3 },
  {
    name: 'kubernetes-model',
    prepare: goSuite('kubernetes', '-run=^TestModel$'),
    ran: 137,
    skipped: 0,
  },
  { name: 'vitess', prepare: goSuite('vitess'), ran: 19, skipped: 0 },
  { name: 'dapr', prepare: goSuite('dapr'), ran: 96, skipped: 0 },
  { name: 'tooz', prepare: toozSuite, ran: 68, skipped: 18 },
] as const;

it.for(suites)('$name', { timeout: 2 * buildMs }, async (suite, { skip, signal }) => {
  const command = await suite.prepare();
  if (!command) return skip('a prerequisite is missing');
  const cluster = await startCluster();
  onTestFinished(() => cluster.end());
  const { code, stdout, stderr } = await runSuite(command, cluster, signal);
  const results = parseResults(stdout);
  expect(results.length, `no case ran: ${stdout}${stderr}`).toBeGreaterThan(0);

  const failed = results.filter(({ outcome }) => outcome === 'fail');
  const skipped = results.filter(({ outcome }) => outcome === 'skip');
  const ran = results.length - skipped.length;
  const fullName = ({ name }: { name: string }): string => `${suite.name} ${name}`;
  const summary = [
    `${suite.name}: ${ran - failed.length} passed, ${failed.length} failed, ${skipped.length} skipped`,
    ...skipped.map(({ name, output }) => `  skipped ${name}: ${output.trim()}`),
    ...failed.map(
      (one) =>
        `  failed ${one.name}: ${expectedFailures[fullName(one)] ?? one.output.slice(-2000)}`,
    ),
  ].join('\n');
  process.stderr.write(`${summary}\n`);
  const listed = Object.keys(expectedFailures).filter((name) => name.startsWith(`${suite.name} `));
  expect(failed.map(fullName).sort(), summary).toEqual(listed.sort());
  expect({ ran, skipped: skipped.length }).toEqual({ ran: suite.ran, skipped: suite.skipped });
  if (failed.length === 0) expect(code, stderr).toBe(0);
});

function goSuite(name: string, ...flags: string[]): () => string[] | undefined {
  const [directory, what] = [join(import.meta.dirname, name), `the ${name} suite`];
  return () => {
    if (!hasGo(what) || !hasGoModules(directory, what)) return undefined;
    return ['go', '-C', directory, 'test', '-json', '-count=1', '-vet=off', ...flags];
  };
}

async function toozSuite(): Promise<string[] | undefined> {
  const python = await installPython('the tooz suite');
  return python && [...python, join(import.meta.dirname, 'python/run_tooz.py')];
}

function startCluster(): Promise<Cluster> {
  const shape = { nodes: 3, security: 'TLS' } as const;
  const server = process.env.MOKV_SUITE_SERVER || 'mokv';
  if (server === 'mokv') return startMokvCluster(shape);
  if (server !== 'etcd' && server !== 'etcd 3.6') throw new Error(`unknown server "${server}"`);
  // Kubernetes waits 30 s for a progress notification, and etcd's default interval is 10 minutes.
  return startEtcdCluster(shape, ['--watch-progress-notify-interval=5s'], server);
}

/**
 * The suites are written for a single server, so they get one endpoint. It is a follower, which has to forward writes
 * and wait for the leader's reads.
 */
async function runSuite(
  [command = '', ...args]: readonly string[],
  cluster: Cluster,
  signal: AbortSignal,
): Promise<CommandResult> {
  const leader = await cluster.leader();
  const env = {
    ...process.env,
    ETCDCTL_ENDPOINTS: cluster.nodes.find((node) => node !== leader)?.url,
    ETCDCTL_CACERT: cluster.tls?.ca,
    ETCDCTL_CERT: cluster.tls?.cert,
    ETCDCTL_KEY: cluster.tls?.key,
  };
  return new Promise((done) => {
    const options = { env, signal, maxBuffer: Number.POSITIVE_INFINITY };
    const child = execFile(command, args, options, (_error, stdout, stderr) =>
      done({ code: child.exitCode, stdout, stderr }),
    );
  });
}
