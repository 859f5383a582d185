// Server CPU per operation of the working tree, relative to another commit: npm run bench:compare -- --help
import { spawnSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { connect } from '../../src/client/index.ts';
import { messageOf } from '../../src/shared/errors.ts';
import { buildCheckout, buildReleased } from '../support/processes/released-build.ts';
import { orUsageError } from '../support/usage-error.ts';
import { computeCost, formatComparisons, type Round } from './compare/costs.ts';
import { setGuards } from './compare/guards.ts';
import { type CompareSettings, parseSettings, usage, workload } from './compare/settings.ts';
import { LoadGenerator, type SystemLoad } from './load/load-generator.ts';
import { pinToOneCore } from './load/process-cpu.ts';
import { describeMachine, scratchDirectory } from './measure/machine.ts';
import { countText } from './report/words.ts';
import { clientFilesIn } from './systems/client-files.ts';
import { startMokv } from './systems/mokv-system.ts';
import { pidsOf, type System, shapeText, stopSystem } from './systems/system.ts';

/** The paths of mokv.js in both builds. `parent` is the scratch directory. */
type Builds = Readonly<Record<'parent' | 'commit' | 'own' | 'baseline', string>>;

interface Cluster {
  readonly name: string;
  readonly generator: LoadGenerator;
}

type ClusterPair = readonly [workingTree: Cluster, baseline: Cluster];

const root = join(import.meta.dirname, '../..');

const parsed = orUsageError(() => parseSettings(process.argv.slice(2)));
if (parsed === undefined) process.stdout.write(usage);
else {
  const commit = orUsageError(() => resolveCommit(parsed.revision));
  try {
    await compare(commit, parsed);
  } catch (error) {
    log(messageOf(error));
    process.exitCode = 1;
  }
  // As after Ctrl-C, the exit handlers kill the nodes and remove the scratch directory.
  process.exit();
}

function resolveCommit(revision: string): string {
  const resolve = (name: string, ...flags: string[]): string => {
    const args = ['rev-parse', '--verify', '--quiet', ...flags, '--end-of-options', name];
    const { error, status, stdout, stderr } = spawnSync('git', args, {
      cwd: root,
      encoding: 'utf8',
    });
    if (error) throw new Error(`cannot run git: ${error.message}`);
    if (status === 0 && /^[0-9a-f]+\n$/.test(stdout)) return stdout.trim();
    const reason = stderr && ` (${stderr.split('\n')[0]})`;
    throw new Error(`"${revision}" is not a commit in this repository${reason}`);
  };
  // Resolve in two steps, or the suffix would become part of a search pattern such as ":/subject".
  return resolve(`${resolve(revision)}^{commit}`, '--short=7');
}

async function compare(commit: string, settings: CompareSettings): Promise<void> {
  if (process.platform !== 'linux') throw new Error('bench:compare needs Linux: it reads /proc');
  const builds = await buildBoth(commit);
  const comparisons = settings.loads.map((load) => ({ ...load, starts: [] as Round[][] }));
  try {
    // Identical builds differ by up to a fifth from one process start to the next.
    for (let started = 1; started <= settings.clusters; started += 1) {
      log(`starting pair ${started} of ${settings.clusters}`);
      await using cleanup = new AsyncDisposableStack();
      const clusters = await startBoth(builds, settings, cleanup);
      const keys = await fillBoth(clusters, settings);
      for (const { starts, ...load } of comparisons)
        starts.push(await measureRounds(clusters, { ...load, keys }, settings));
    }
  } finally {
    // The rounds that finished before a failure are still valid.
    const measured = comparisons.filter(({ starts }) => starts.length > 0);
    const sections = [
      `${describeMachine()}. ${shapeText(workload)}, ${countText(settings.keys)} keys. Clusters per build: ${settings.clusters}. Rounds per cluster: ${settings.rounds}.`,
      formatComparisons(commit, measured),
      `Server CPU per operation: the mean of each pair's median round. A ratio above 1 means that the working tree uses more than ${commit}.`,
    ];
    if (measured.length > 0) process.stdout.write(`${sections.join('\n\n')}\n`);
  }
}

async function buildBoth(commit: string): Promise<Builds> {
  // Registered first, so that a build is killed before its directory is removed.
  const exiting = new AbortController();
  process.once('exit', () => exiting.abort());
  const { signal } = exiting;
  const parent = await scratchDirectory();
  log(`building the working tree and ${commit}`);
  const own = await withContext('cannot build the working tree', buildCheckout(root, signal));
  const baseline = await withContext(
    `cannot build ${commit}`,
    buildReleased(commit, { parent, signal }),
  );
  return { parent, commit, own, baseline: baseline.path };
}

function startBoth(
  { parent, commit, own, baseline }: Builds,
  settings: CompareSettings,
  cleanup: AsyncDisposableStack,
): Promise<ClusterPair> {
  const start = async (name: string, program: string): Promise<Cluster> => {
    const directory = await mkdtemp(join(parent, 'cluster-'));
    cleanup.defer(() => rm(directory, { recursive: true, maxRetries: 5 }));
    const request = { ...workload, program, directory };
    const system = await withContext(`cannot start ${name}`, startMokv(request));
    cleanup.defer(() => stopSystem(system));
    if (program === own) {
      await using client = await connect(`127.0.0.1:${system.ports[0]}`, clientFilesIn(directory));
      await setGuards(client, settings.guards);
    }
    pinToOneCore(pidsOf(system));
    if (settings.observesClients && program === own)
      cleanup.use(await observeClients(system, directory));
    return { name, generator: cleanup.use(new LoadGenerator(system)) };
  };
  return Promise.all([start('the working tree', own), start(commit, baseline)]);
}

/** Returns how many keys both clusters hold. */
async function fillBoth(clusters: ClusterPair, settings: CompareSettings): Promise<number> {
  log(`writing ${countText(settings.keys)} keys`);
  const filled = await runOnBoth(clusters, 'writing the keys', (generator) =>
    generator.fill(settings.keys, workload.valueBytes),
  );
  const keys = Math.min(...filled);
  if (keys < settings.keys) {
    const sizes = filled.map(countText).join(' and ');
    log(`warning: writing timed out at ${sizes} keys; the machine is too busy for reliable ratios`);
  }
  return keys;
}

/** Makes every node measure its clients until the result is disposed. A failing stream ends the benchmark. */
async function observeClients({ ports }: System, directory: string): Promise<Disposable> {
  const client = await connect(`127.0.0.1:${ports[0]}`, clientFilesIn(directory));
  for (const port of ports) {
    const reports = client.cluster.clients({ at: { host: '127.0.0.1', port } });
    await reports.next();
    void (async () => {
      while (!(await reports.next()).done);
    })().catch((error: unknown) => {
      if (client.state !== 'closed') throw error;
    });
  }
  return { [Symbol.dispose]: () => client.close() };
}

async function measureRounds(
  clusters: ClusterPair,
  load: SystemLoad,
  settings: CompareSettings,
): Promise<Round[]> {
  const { warmUpRounds, warmUpMs, measuredMs } = settings;
  log(`measuring ${load.scenario}, ${load.inFlight} in flight`);
  const rounds: Round[] = [];
  while (rounds.length < warmUpRounds + settings.rounds) {
    const round = await runOnBoth(clusters, `load "${load.scenario}"`, async (generator) =>
      computeCost(await generator.measure(load, warmUpMs, measuredMs)),
    );
    rounds.push(round);
  }
  return rounds.slice(warmUpRounds);
}

function runOnBoth(
  [own, baseline]: ClusterPair,
  step: string,
  work: (generator: LoadGenerator) => Promise<number>,
): Promise<[number, number]> {
  const run = ({ name, generator }: Cluster): Promise<number> =>
    withContext(`${step} failed on ${name}`, work(generator));
  return Promise.all([run(own), run(baseline)]);
}

function withContext<Result>(context: string, work: Promise<Result>): Promise<Result> {
  return work.catch((cause: unknown) => {
    throw new Error(`${context}: ${messageOf(cause)}`, { cause });
  });
}

function log(line: string): void {
  process.stderr.write(`${line}\n`);
}
