// Checks that nodes stay within their memory limit under the most demanding loads: npm run bench:memory -- --help
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/shared/errors.ts';
import { count } from '../../src/shared/text/quantity.ts';
import { currentProgram } from '../support/processes/mokv-process.ts';
import { orUsageError } from '../support/usage-error.ts';
import { describeMachine, scratchDirectory } from './measure/machine.ts';
import { ClientProcess } from './memory/client-process.ts';
import { FilledStore } from './memory/filled-store.ts';
import { type Load, loads } from './memory/loads.ts';
import { SmallCluster } from './memory/small-cluster.ts';
import { type Bench, mebibyte, secondsSince } from './memory/traffic.ts';
import { fleetPrefix } from './memory/watching-fleet.ts';
import { parseChoices, parseCount } from './settings.ts';

const usage = `Runs a series of loads on three nodes. Fails if a node exceeds its memory limit, if a healthy client's
call fails, or if a watch or a lease is lost. Linux only.
  --mebibytes N        memory limit per node (512)
  --store-mebibytes N  maximum total size of keys and values
  --only NAMES         comma-separated: ${Object.keys(loads).join(', ')}
  --short              a quarter of the traffic and, without --only, fewer loads
  --program FILE       mokv build to run (dist/mokv.js)
  -- FLAGS             passed to mokv serve
`;

const shortNames = 'small,backup,lagging,mixed,restore,overwrite,sets';

const settings = orUsageError(() => {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const;
  const { values, positionals: flags } = parseArgs({
    options: {
      mebibytes: text,
      'store-mebibytes': text,
      only: text,
      short: flag,
      program: text,
      help: flag,
    },
    allowPositionals: true,
  });
  const { help, short, only = short ? shortNames : undefined, 'store-mebibytes': cap } = values;
  const program = resolve(values.program ?? currentProgram);
  if (!help && !existsSync(program)) throw new Error(`${program} does not exist`);
  return {
    help,
    flags,
    program,
    bytes: mebibyte * parseCount('--mebibytes', values.mebibytes ?? '512'),
    capBytes: mebibyte * (cap === undefined ? Infinity : parseCount('--store-mebibytes', cap)),
    scale: short ? 1 / 4 : 1,
    names: parseChoices('--only', only, Object.keys(loads)),
  };
});
if (settings.help) process.stdout.write(usage);
else process.exit((await measure()) ? 0 : 1);

async function measure(): Promise<boolean> {
  const { bytes, program, capBytes, scale, names } = settings;
  const flags = ['--client-auth=certificate,token', ...settings.flags];
  await using cluster = new SmallCluster(await scratchDirectory(), { bytes, program, flags });
  await cluster.start();
  await using kv = await cluster.connect();
  const grant = [{ action: 'read', object: `${fleetPrefix}*` }];
  await kv.access.changeSubject({ name: 'nobody', add: true, grant }); // the watcher fleet's second user
  await using probe = new ClientProcess(cluster.home);
  await probe.ask('startProbe', cluster.endpoints);
  const bench = { cluster, kv, probe, scale, store: new FilledStore(kv, capBytes) };
  const limit = cluster.isEnforced ? 'in a cgroup' : 'by `memory-max` alone';
  print(`${describeMachine()}. Each node has ${bytes / mebibyte} MiB ${limit}.\n`);
  print('| name | load | peak of each node, MiB | slowest small write, ms | s | result |');
  print('| - | - | - | - | - | - |');
  let hasPassed = true;
  for (const [name, load] of Object.entries(loads)) {
    if (!names.includes(name) || bytes < (load.bytesMin ?? 0)) continue;
    if (await runLoad(name, load, bench)) continue;
    hasPassed = false;
    for (const { log } of cluster.nodes) process.stderr.write(`${log.slice(-2000)}\n`);
    if (!cluster.isIntact) break;
  }
  return hasPassed;
}

/** Prints the load's row, and returns whether it passed. */
async function runLoad(name: string, { title, run }: Load, bench: Bench): Promise<boolean> {
  const { cluster, probe, kv } = bench;
  const startedMs = performance.now();
  const remarks: string[] = [];
  const failures: string[] = [];
  let slowest = '';
  cluster.resetPeaks();
  try {
    // A follower that still lags after the previous load would reject this load's clients.
    for (const node of cluster.nodes) await cluster.whileIntact(cluster.untilCaughtUp(node, kv));
    const before = await kv.cluster.leaderStatus({});
    remarks.push(await cluster.whileIntact(run(bench)));
    const { term } = await kv.cluster.leaderStatus({});
    if (term > before.term) remarks.push(count(term - before.term, 'election'));
  } catch (error) {
    failures.push(messageOf(error));
  }
  if (cluster.isIntact) {
    const report = await probe.ask('checkProbe', undefined);
    slowest = report.slowestWriteMs.toFixed(0);
    remarks.push(...report.remarks);
    failures.push(...report.failures);
  }
  const result = [...failures.map((failure) => `FAILED: ${failure}`), ...remarks].filter(Boolean);
  const cells = [name, title, cluster.peaks, slowest, secondsSince(startedMs), result.join('; ')];
  print(`| ${cells.join(' | ')} |`);
  return failures.length === 0;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
