// Server CPU per operation of the working tree, relative to another commit: npm run bench:compare -- --help
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { connect } from '../../src/client/index.ts';
import { messageOf } from '../../src/shared/errors.ts';
import { buildCheckout, buildReleased } from '../support/processes/released-build.ts';
import { orUsageError } from '../support/usage-error.ts';
import { type Comparison, computeCost, formatComparisons, type Round } from './compare/costs.ts';
import { type CompareSettings, parseSettings, usage, workload } from './compare/settings.ts';
import { LoadGenerator, type SystemLoad } from './load/load-generator.ts';
import { describeMachine, scratchDirectory } from './measure/machine.ts';
import { countText } from './report/words.ts';
import { clientFilesIn } from './systems/client-files.ts';
import { startMokv } from './systems/mokv-system.ts';
import { type System, shapeText } from './systems/system.ts';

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
  const clusters = await buildAndStart(commit, settings);
  log(`writing ${countText(settings.keys)} keys`);
  const filled = await runOnBoth(clusters, 'writing the keys', (generator) =>
    generator.fill(settings.keys, workload.valueBytes),
  );
  const keys = Math.min(...filled);
  if (keys < settings.keys) {
    const sizes = filled.map(countText).join(' and ');
    log(`warning: writing timed out at ${sizes} keys; the machine is too busy for reliable ratios`);
  }
  const comparisons: Comparison[] = [];
  try {
    for (const load of settings.loads) {
      comparisons.push({
        ...load,
        rounds: await measureRounds(clusters, { ...load, keys }, settings),
      });
    }
  } finally {
    // The loads that finished before a failure are still valid.
    const sections = [
      `${describeMachine()}. ${shapeText(workload)}, ${countText(keys)} keys. Rounds: ${settings.rounds}.`,
      formatComparisons(commit, comparisons),
      `Median server CPU per operation. A ratio above 1 means that the working tree uses more than ${commit}.`,
    ];
    if (comparisons.length > 0) process.stdout.write(`${sections.join('\n\n')}\n`);
  }
}

async function buildAndStart(commit: string, settings: CompareSettings): Promise<ClusterPair> {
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
  const start = async (name: string, folder: string, program: string): Promise<Cluster> => {
    const request = { ...workload, program, directory: join(parent, folder) };
    const system = await withContext(`cannot start ${name}`, startMokv(request));
    if (settings.observesClients && program === own)
      await observeClients(system, request.directory);
    return { name, generator: new LoadGenerator(system) };
  };
  log('starting both clusters');
  return Promise.all([
    start('the working tree', 'own', own),
    start(commit, 'baseline', baseline.path),
  ]);
}

/** Makes every node measure its clients until the benchmark exits. A failing stream ends the benchmark. */
async function observeClients({ ports }: System, directory: string): Promise<void> {
  const { cluster } = await connect(`127.0.0.1:${ports[0]}`, clientFilesIn(directory));
  for (const port of ports) {
    const reports = cluster.clients({ at: { host: '127.0.0.1', port } });
    await reports.next();
    void (async () => {
      while (!(await reports.next()).done);
    })();
  }
}

async function measureRounds(
  clusters: ClusterPair,
  load: SystemLoad,
  settings: CompareSettings,
): Promise<Round[]> {
  const { warmUpRounds, warmUpMs, measuredMs } = settings;
  log(`measuring ${load.scenario}`);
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
